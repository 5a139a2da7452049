// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.trace;

import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import io.tagbahn.concurrent.Futures;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Records the spans of one node and exports them in batches on a dedicated thread. A slow or unavailable collector
 * causes dropped spans but does not affect requests.
 */
public final class Tracing implements AutoCloseable {

    static final String SERVICE = "tagbahn";

    private static final Duration SEND_INTERVAL = Duration.ofSeconds(1);
    private static final Duration SEND_TIMEOUT = Duration.ofSeconds(5);
    private static final int BATCH_MAX = 512;
    private static final String TRACE_PARENT = "traceparent";

    private static final TextMapGetter<String> PARENT = new TextMapGetter<>() {
        @Override
        @SuppressWarnings("deprecation") // abstract in the older versions that an application may impose
        public Iterable<String> keys(String parent) {
            return List.of(TRACE_PARENT);
        }

        @Override
        public @Nullable String get(@Nullable String parent, String key) {
            return key.equals(TRACE_PARENT) ? parent : null;
        }
    };

    private final SdkTracerProvider provider;
    private final Tracer tracer;
    private final String node;

    /**
     * @param node the id of this node
     * @param version the node's software version
     */
    public Tracing(TraceTerms config, String node, String version) {
        this.node = node;
        SpanExporter exporter = config.isZipkin()
                ? new ZipkinExporter(config.endpoint(), SEND_TIMEOUT)
                : OtlpHttpSpanExporter.builder()
                        .setEndpoint(config.endpoint().toString())
                        .setTimeout(SEND_TIMEOUT)
                        .build();
        this.provider = SdkTracerProvider.builder()
                .setResource(Resource.builder()
                        .put("service.name", SERVICE)
                        .put("service.instance.id", node)
                        .put("service.version", version)
                        .build())
                .setSampler(Sampler.parentBased(Sampler.traceIdRatioBased(config.share())))
                .addSpanProcessor(BatchSpanProcessor.builder(exporter)
                        .setMaxQueueSize(config.spansQueuedMax())
                        .setMaxExportBatchSize(Math.min(BATCH_MAX, config.spansQueuedMax()))
                        .setScheduleDelay(SEND_INTERVAL)
                        .setExporterTimeout(SEND_TIMEOUT)
                        .build())
                .build();
        this.tracer = provider.get("io.tagbahn.server");
    }

    /**
     * Starts a server span for an incoming call.
     *
     * @param name the operation name
     * @param traceParent the caller's W3C Trace Context header; ignored if it is malformed
     * @return the span, or null if the call is not sampled
     */
    public @Nullable Span startServerSpan(String name, Optional<String> traceParent) {
        Context parent = traceParent
                .map(text -> W3CTraceContextPropagator.getInstance().extract(Context.root(), text, PARENT))
                .orElse(Context.root());
        return recorded(name, SpanKind.SERVER, parent);
    }

    private @Nullable Span recorded(String name, SpanKind kind, Context parent) {
        io.opentelemetry.api.trace.Span span = tracer.spanBuilder(name)
                .setSpanKind(kind)
                .setParent(parent)
                .setAttribute("tagbahn.node", node)
                .startSpan();
        return span.isRecording() ? new Recorded(span) : null;
    }

    private final class Recorded implements Span {
        private final io.opentelemetry.api.trace.Span span;

        Recorded(io.opentelemetry.api.trace.Span span) {
            this.span = span;
        }

        @Override
        public String traceParent() {
            return "00-" + span.getSpanContext().getTraceId() + "-"
                    + span.getSpanContext().getSpanId() + "-01";
        }

        @Override
        public Span startClientSpan(String name, String other) {
            return new Recorded(tracer.spanBuilder(name)
                    .setSpanKind(SpanKind.CLIENT)
                    .setParent(Context.root().with(span))
                    .setAttribute("tagbahn.node", node)
                    .setAttribute("tagbahn.asked", other)
                    .startSpan());
        }

        @Override
        public void end(@Nullable Throwable error) {
            if (error != null) {
                Throwable cause = Futures.cause(error);
                span.setStatus(StatusCode.ERROR, String.valueOf(cause.getMessage()));
                span.setAttribute("error.type", cause.getClass().getSimpleName());
            }
            span.end();
        }
    }

    /** Flushes the queued spans, waiting at most a few seconds. */
    @Override
    public void close() {
        CompletableResultCode flushed = provider.shutdown();
        flushed.join(SEND_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }
}
