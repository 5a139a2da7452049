// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import java.util.Optional;

/**
 * Supplies the trace context of each call from the application's tracing library. It runs on the calling thread and
 * should not block. If it throws, the call is sent without a trace context. With OpenTelemetry:
 *
 * <pre>{@code
 * TraceSource trace = () -> {
 *     SpanContext span = Span.current().getSpanContext();
 *     return span.isValid()
 *             ? Optional.of("00-" + span.getTraceId() + "-" + span.getSpanId() + "-" + span.getTraceFlags().asHex())
 *             : Optional.empty();
 * };
 * }</pre>
 */
@FunctionalInterface
public interface TraceSource {

    /** Propagates no trace context. */
    TraceSource NONE = Optional::empty;

    /** Returns the current span as a W3C Trace Context {@code traceparent} value, or empty if there is none. */
    Optional<String> traceParent();
}
