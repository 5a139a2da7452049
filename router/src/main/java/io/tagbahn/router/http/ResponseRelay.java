// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Streams an instance's response, with its trailers, to the client. */
final class ResponseRelay {

    private final Exchange exchange;
    private final Attempt attempt;
    private final HttpClientResponse from;
    private final HttpServerRequest request;
    private final HttpServerResponse to;
    private final Backpressure flow;
    /** Bytes of the body that are still to come, or negative if the length is unknown. */
    private long remaining;
    /** Held back so that a small response leaves in one write. */
    private @Nullable Buffer lastChunk;

    private boolean ended;

    ResponseRelay(
            Exchange exchange, ProxyLoop loop, Attempt attempt, HttpClientResponse from, HttpServerRequest request) {
        this.exchange = exchange;
        this.attempt = attempt;
        this.from = from;
        this.request = request;
        this.to = request.response();
        this.remaining = ProxyHeaders.length(from.getHeader(HttpHeaders.CONTENT_LENGTH));
        PausedInput input = exchange.pausedInput(from.version(), remaining);
        this.flow = new Backpressure(loop, from, to, input, exchange.head().grpc() ? null : exchange::abort);
    }

    void start() {
        adjustFraming();
        if (isCloseDelimited()) {
            ConnectionGuard.of(request).resetOnClose(true); // or a part would look like the whole
        }
        boolean streamed = remaining < 0 && hasBody();
        if (streamed) {
            to.setChunked(true);
        }
        if (attempt.isResponseEnded()) {
            end();
            return;
        }
        from.handler(this::write).endHandler(done -> end());
        Buffer first = attempt.firstChunk();
        if (first != null) {
            write(first);
            return;
        }
        // A gRPC status without messages must end the stream with its headers.
        if (streamed
                && request.version() != HttpVersion.HTTP_1_0
                && !from.headers().contains(ProxyHeaders.GRPC_STATUS)) {
            to.writeHead();
        }
        from.resume();
    }

    private void adjustFraming() {
        if (remaining >= 0) {
            if (from.version() == HttpVersion.HTTP_2
                    && request.version() == HttpVersion.HTTP_1_1
                    && hasBody()
                    && from.headers().contains(ProxyHeaders.TRAILER)) {
                to.headers().remove(HttpHeaders.CONTENT_LENGTH); // HTTP/1.1 has trailers only after chunks
                remaining = -1;
            }
        } else if (request.version() == HttpVersion.HTTP_2 || !hasBody()) {
            // Vert.x adds a length of 0, which a gRPC client would see as metadata and a cache would store.
            to.headersEndHandler(ready -> to.headers().remove(HttpHeaders.CONTENT_LENGTH));
        } else {
            List<String> codings = ProxyHeaders.transferCodings(from);
            if (!codings.isEmpty()) {
                to.headersEndHandler(ready -> to.headers()
                        .set(HttpHeaders.TRANSFER_ENCODING, String.join(", ", codings))
                        .add(HttpHeaders.TRANSFER_ENCODING, HttpHeaders.CHUNKED));
            }
        }
    }

    private boolean hasBody() {
        return from.statusCode() != 204
                && from.statusCode() != 304
                && !request.method().equals(HttpMethod.HEAD);
    }

    private void write(Buffer chunk) {
        if (remaining > 0) {
            remaining -= chunk.length();
            if (remaining == 0) {
                lastChunk = chunk;
                return;
            }
        }
        if (chunk.length() > 0) {
            flow.write(chunk);
        }
    }

    private void end() {
        ended = true;
        attempt.markResponseEnded();
        MultiMap trailers = from.trailers();
        if (!trailers.isEmpty()) {
            trailers.forEach((name, value) -> {
                if (ProxyHeaders.isAllowedInTrailers(name)) {
                    to.trailers().add(name, value);
                }
            });
        }
        if (isCloseDelimited()) {
            ConnectionGuard.of(request).resetOnClose(false);
        }
        exchange.responseEnded(isCloseDelimited());
        exchange.afterResponse(lastChunk == null ? to.end() : to.end(lastChunk));
    }

    /** Only the end of the connection can tell an HTTP/1.0 client where a body of unknown length ends. */
    private boolean isCloseDelimited() {
        return remaining < 0 && request.version() == HttpVersion.HTTP_1_0;
    }

    boolean isEnded() {
        return ended;
    }

    void stop() {
        flow.stop();
    }
}
