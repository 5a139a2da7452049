// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.netty.handler.codec.http2.Http2Exception;
import io.tagbahn.client.calls.CalledHost;
import io.tagbahn.client.calls.FailureKind;
import io.tagbahn.client.calls.HostRejected;
import io.tagbahn.client.calls.NotSent;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.Instance;
import io.tagbahn.text.Causes;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.StreamResetException;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to get a response from one instance. It succeeds with the first bytes of the response body, because until
 * then the client has seen nothing and the request can still go elsewhere.
 */
final class Attempt {

    /** How long the head of a response of unknown length waits for the first bytes of its body. */
    private static final Duration HEAD_DELAY_MAX = Duration.ofMillis(50);
    /** An unwanted response up to this size is read to its end, which keeps the connection usable. */
    private static final int DRAINED_BYTES_MAX = 64 << 10;

    /** Guarantees that the instance has not processed the request (RFC 9113, section 8.7). */
    private static final long HTTP2_REFUSED_STREAM = 7;

    private final Exchange exchange;
    private final ProxyLoop loop;
    private final CalledHost host;
    private final boolean dedicated;
    private final CompletableFuture<Attempt> result = new CompletableFuture<>();
    private @Nullable HttpClientRequest request;
    private @Nullable HttpClientResponse response;
    private @Nullable Buffer firstChunk;
    private Scheduler.Scheduled headTimer = () -> {};
    private Optional<FailureKind> excusedFailure = Optional.empty();
    private boolean requestEnded;
    private boolean responseEnded;
    private boolean overloaded;
    private boolean broken;
    private boolean closed;

    /** @param dedicated whether to bypass the connection pool */
    Attempt(Exchange exchange, ProxyLoop loop, CalledHost host, boolean dedicated) {
        this.exchange = exchange;
        this.loop = loop;
        this.host = host;
        this.dedicated = dedicated;
    }

    CompletableFuture<Attempt> start() {
        loop.upstreams().open(host.instance(), exchange.head(), dedicated).onComplete(this::opened, this::unreachable);
        return result;
    }

    private void unreachable(Throwable cause) {
        loop.failures.warn("cannot connect to " + host.instance().id() + ": " + Causes.describe(cause));
        result.completeExceptionally(reported(new NotSent("cannot connect to " + host.address(), cause), cause));
    }

    /** Returns a failure for the relay. What a client can provoke must not open the instance's breaker for the others. */
    private Exception reported(Exception failure, Throwable cause) {
        if (cause instanceof Http2Exception.HeaderListSizeException tooLarge && !tooLarge.duringDecode()) {
            return new IllegalArgumentException(new Refusal(431, "the headers exceed the instance's limit"));
        }
        if (Upstreams.isUnannounced(host.instance(), exchange.head())
                && FailureKind.of(cause) != FailureKind.NOT_SENT) {
            excusedFailure = Optional.of(FailureKind.of(failure));
            return new HostRejected("the instance may not speak the request's protocol");
        }
        return failure;
    }

    private void opened(HttpClientRequest opened) {
        request = opened;
        opened.exceptionHandler(ProxyLoop::connectionFailed);
        if (closed || result.isDone()) {
            abort(opened);
            return;
        }
        opened.response().onComplete(this::responded, this::failed);
        try {
            exchange.send(this, opened);
        } catch (IllegalArgumentException e) { // a header that HTTP/2 allows and HTTP/1.1 does not
            result.completeExceptionally(e);
        }
    }

    private void responded(HttpClientResponse received) {
        received.exceptionHandler(this::failed);
        Upstreams.shortenKeepAlive(received.headers());
        int status = received.statusCode();
        if (closed) {
            return;
        }
        if (status > 599 || (status < 200 && !(status == 101 && exchange.head().webSocket()))) {
            failed(new IOException("unsupported status " + status));
            return;
        }
        response = received;
        String grpcStatus = exchange.head().grpc() ? received.getHeader(ProxyHeaders.GRPC_STATUS) : null;
        // The gRPC statuses are RESOURCE_EXHAUSTED and UNAVAILABLE.
        overloaded =
                status == 429 || status == 503 || status == 508 || "8".equals(grpcStatus) || "14".equals(grpcStatus);
        if ((overloaded || status >= 500) && !result.isDone()) {
            // Lowers the instance's share, but spares its breaker: one client's failing path must not lock out the
            // rest.
            received.pause();
            exchange.hold(this);
            result.completeExceptionally(new HostRejected("status " + status));
        } else if (status == 101 || (exchange.head().grpc() && grpcStatus == null)) {
            succeed();
        } else {
            awaitBody(received);
        }
    }

    private void awaitBody(HttpClientResponse received) {
        received.handler(chunk -> {
            firstChunk = chunk;
            succeed();
        });
        received.endHandler(done -> {
            responseEnded = true;
            succeed();
        });
        if (!received.headers().contains(HttpHeaders.CONTENT_LENGTH)) {
            headTimer = loop.after(HEAD_DELAY_MAX, this::succeed);
        }
    }

    private void succeed() {
        headTimer.cancel();
        if (!closed && !result.complete(this)) {
            exchange.respond(this); // it was released as a stream
        }
    }

    /** Ends the call to the relay without a response, so that no deadline applies to the rest of the exchange. */
    void releaseAsStream() {
        result.complete(this);
    }

    private void failed(Throwable cause) {
        if (closed || broken) {
            return;
        }
        broken = true;
        loop.failures.warn("no valid response from " + host.instance().id() + ": " + Causes.describe(cause));
        close();
        boolean refused = cause instanceof StreamResetException reset && reset.getCode() == HTTP2_REFUSED_STREAM;
        Exception failure = refused ? new NotSent("stream refused", cause) : new IOException(cause);
        if (!result.completeExceptionally(reported(failure, cause))) {
            exchange.failed(this);
        }
    }

    void markRequestEnded() {
        requestEnded = true;
    }

    void markResponseEnded() {
        responseEnded = true;
    }

    /** Releases the connection, and cancels the request if it is still in flight. Idempotent. */
    void close() {
        if (closed) {
            return;
        }
        closed = true;
        headTimer.cancel();
        if (request == null) {
            return;
        }
        exchange.stopSendingTo(request);
        boolean reusable = !dedicated && !broken && requestEnded && (responseEnded || isDrainable());
        if (response != null && !responseEnded) {
            if (reusable) {
                Scheduler.Scheduled limit = loop.after(loop.limits.stallTimeout(), request::cancel);
                response.end().onComplete(done -> limit.cancel());
            }
            response.handler(null).endHandler(null).resume();
        }
        if (!reusable) {
            abort(request);
        }
    }

    private boolean isDrainable() {
        long length = response == null ? -1 : ProxyHeaders.length(response.getHeader(HttpHeaders.CONTENT_LENGTH));
        return overloaded && length >= 0 && length <= DRAINED_BYTES_MAX;
    }

    private void abort(HttpClientRequest upstream) {
        boolean exclusive = dedicated || (upstream.version() != HttpVersion.HTTP_2 && !requestEnded);
        if (exclusive && upstream.connection() instanceof io.vertx.core.http.impl.HttpClientConnection connection) {
            // A half-sent request must not return to the pool, and the instance may never read what is still unsent.
            var unused = connection.channelHandlerContext().close();
        } else {
            upstream.cancel();
        }
    }

    Instance instance() {
        return host.instance();
    }

    Duration remaining() {
        return host.remaining();
    }

    /** Returns the response, unless none has arrived or its connection has failed. */
    @Nullable
    HttpClientResponse response() {
        return closed ? null : response;
    }

    /** Returns the part of the body that has been read. */
    @Nullable
    Buffer firstChunk() {
        return firstChunk;
    }

    boolean isResponseEnded() {
        return responseEnded;
    }

    /** Returns whether the response asks to try elsewhere, and is not just an error. */
    boolean isOverloaded() {
        return overloaded;
    }

    /** Returns the true kind of a failure that the relay knows as a rejection. */
    Optional<FailureKind> excusedFailure() {
        return excusedFailure;
    }

    boolean isDone() {
        return result.isDone();
    }

    boolean isBroken() {
        return broken;
    }
}
