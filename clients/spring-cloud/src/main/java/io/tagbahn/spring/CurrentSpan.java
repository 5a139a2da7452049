// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.micrometer.tracing.TraceContext;
import io.micrometer.tracing.Tracer;
import io.tagbahn.client.TraceSource;
import java.util.Optional;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;

/** Propagates Micrometer Tracing's current span as the parent of calls to the registry. */
final class CurrentSpan implements TraceSource, SmartInitializingSingleton {

    private static final int TRACE_ID_DIGITS = 32;

    private final ObjectProvider<Tracer> tracers;
    private volatile Tracer tracer = Tracer.NOOP;

    CurrentSpan(ObjectProvider<Tracer> tracers) {
        this.tracers = tracers;
    }

    /**
     * Resolves the tracer late, because a tracer that finds its collector through the registry needs the client first.
     */
    @Override
    public void afterSingletonsInstantiated() {
        tracer = tracers.getIfUnique(() -> Tracer.NOOP);
    }

    @Override
    public Optional<String> traceParent() {
        TraceContext span = tracer.currentTraceContext().context();
        if (span == null || span.traceId().isEmpty()) {
            return Optional.empty();
        }
        // A trace that started with B3 may have a 64-bit id.
        String zeros = "0".repeat(Math.max(0, TRACE_ID_DIGITS - span.traceId().length()));
        String flags = Boolean.TRUE.equals(span.sampled()) ? "01" : "00";
        return Optional.of("00-" + zeros + span.traceId() + "-" + span.spanId() + "-" + flags);
    }
}
