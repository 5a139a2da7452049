// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Records one span per call and exports them over OTLP. A slow collector loses spans and delays no call. */
final class Spans implements AutoCloseable {

    private static final Duration SEND_INTERVAL = Duration.ofSeconds(1);
    private static final Duration SEND_TIMEOUT = Duration.ofSeconds(5);

    private static final TextMapGetter<Map<String, String>> HEADERS = new TextMapGetter<>() {
        @Override
        @SuppressWarnings("deprecation") // abstract in the older versions that an application may impose
        public Iterable<String> keys(Map<String, String> headers) {
            return headers.keySet();
        }

        @Override
        public @Nullable String get(@Nullable Map<String, String> headers, String name) {
            return headers == null ? null : headers.get(name);
        }
    };

    private final SdkTracerProvider provider;
    private final Tracer tracer;

    Spans(RouterConfig.Tracing config) {
        var exporter = OtlpHttpSpanExporter.builder()
                .setEndpoint(config.endpoint().toString())
                .setTimeout(SEND_TIMEOUT);
        this.provider = SdkTracerProvider.builder()
                .setResource(
                        Resource.builder().put("service.name", "tagbahn-router").build())
                .setSampler(Sampler.parentBased(Sampler.traceIdRatioBased(config.share())))
                .addSpanProcessor(BatchSpanProcessor.builder(exporter.build())
                        .setScheduleDelay(SEND_INTERVAL)
                        .build())
                .build();
        this.tracer = provider.get("io.tagbahn.router");
    }

    /** Returns a new span, or null if the call is not sampled. A malformed parent is ignored. */
    @Nullable
    Span start(String name, @Nullable String traceParent) {
        Map<String, String> headers = traceParent == null ? Map.of() : Map.of("traceparent", traceParent);
        Span span = tracer.spanBuilder(name)
                .setSpanKind(SpanKind.SERVER)
                .setParent(W3CTraceContextPropagator.getInstance().extract(Context.root(), headers, HEADERS))
                .startSpan();
        return span.isRecording() ? span : null;
    }

    @Override
    public void close() {
        provider.shutdown().join(SEND_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }
}
