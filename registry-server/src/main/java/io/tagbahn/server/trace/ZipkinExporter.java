// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.trace;

import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import io.tagbahn.text.Causes;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import zipkin2.Endpoint;
import zipkin2.codec.SpanBytesEncoder;

/**
 * Exports spans to Zipkin, which does not accept OTLP natively. OpenTelemetry no longer releases a Zipkin exporter.
 * Called only by the batch export thread.
 *
 * @see <a href="https://zipkin.io/zipkin-api/">Zipkin's API, POST /spans</a>
 */
final class ZipkinExporter implements SpanExporter {
    private static final Logger log = LoggerFactory.getLogger(ZipkinExporter.class);
    private static final Endpoint SERVICE =
            Endpoint.newBuilder().serviceName(Tracing.SERVICE).build();

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final URI endpoint;
    private final Duration timeout;
    private boolean failing;

    ZipkinExporter(URI endpoint, Duration timeout) {
        this.endpoint = endpoint;
        this.timeout = timeout;
    }

    @Override
    public CompletableResultCode export(Collection<SpanData> spans) {
        byte[] json = SpanBytesEncoder.JSON_V2.encodeList(
                spans.stream().map(ZipkinExporter::translated).toList());
        HttpRequest request = HttpRequest.newBuilder(endpoint)
                .timeout(timeout)
                .header("content-type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofByteArray(json))
                .build();
        try {
            HttpResponse<InputStream> response = client.send(request, HttpResponse.BodyHandlers.ofInputStream());
            response.body().close(); // the timeout does not cover reading the body
            if (response.statusCode() / 100 != 2) {
                return failed("status " + response.statusCode());
            }
            failing = false;
            return CompletableResultCode.ofSuccess();
        } catch (IOException e) {
            return failed(Causes.reason(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return CompletableResultCode.ofFailure();
        }
    }

    private CompletableResultCode failed(String why) {
        if (!failing) {
            log.warn("dropping spans until Zipkin at {} accepts them: {}", endpoint.getHost(), why);
        }
        failing = true;
        return CompletableResultCode.ofFailure();
    }

    private static zipkin2.Span translated(SpanData span) {
        zipkin2.Span.Builder built = zipkin2.Span.newBuilder()
                .traceId(span.getTraceId())
                .id(span.getSpanId())
                .name(span.getName())
                .kind(span.getKind() == SpanKind.CLIENT ? zipkin2.Span.Kind.CLIENT : zipkin2.Span.Kind.SERVER)
                .localEndpoint(SERVICE)
                .timestamp(TimeUnit.NANOSECONDS.toMicros(span.getStartEpochNanos()))
                .duration(Math.max(
                        1, TimeUnit.NANOSECONDS.toMicros(span.getEndEpochNanos() - span.getStartEpochNanos())));
        if (span.getParentSpanContext().isValid()) {
            built.parentId(span.getParentSpanId());
        }
        span.getAttributes().forEach((key, value) -> built.putTag(key.getKey(), value.toString()));
        if (span.getStatus().getStatusCode() == StatusCode.ERROR) {
            built.putTag("error", span.getStatus().getDescription());
        }
        return built.build();
    }

    @Override
    public CompletableResultCode flush() {
        return CompletableResultCode.ofSuccess();
    }

    @Override
    public CompletableResultCode shutdown() {
        return CompletableResultCode.ofSuccess();
    }
}
