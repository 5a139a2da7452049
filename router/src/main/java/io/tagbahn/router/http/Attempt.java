// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.tagbahn.client.ProviderRow;
import io.tagbahn.client.calls.CalledHost;
import io.tagbahn.client.calls.FailureKind;
import io.tagbahn.client.calls.HostRejected;
import io.tagbahn.client.calls.NotSent;
import io.tagbahn.client.internal.calls.HttpRules;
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
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to get a response from one instance. It succeeds with the first bytes of the response body, because until
 * then the client has seen nothing and the request can still go elsewhere.
 *
 * <p>A refused HTTP/2 stream counts neither against the instance nor against the retry budget, so gRPC servers can
 * renew their connections without failing a call. If the request cannot be repeated, an HTTP/2 client gets
 * {@code REFUSED_STREAM}, which gRPC libraries retry themselves.
 */
final class Attempt {

    /** How long the head of a response of unknown length waits for the first bytes of its body. */
    private static final Duration HEAD_DELAY_MAX = Duration.ofMillis(50);
    /** An unwanted response up to this size is read to its end, which keeps the connection usable. */
    private static final int DRAINED_BYTES_MAX = 64 << 10;

    private final Exchange exchange;
    private final ProxyLoop loop;
    private final CalledHost host;
    private final boolean dedicated;
    private final CompletableFuture<Attempt> result = new CompletableFuture<>();
    /** Takes the place of the result once the attempt has been released as a stream. */
    private @Nullable CompletableFuture<Attempt> streamOutcome;

    private @Nullable HttpClientRequest request;
    private @Nullable HttpClientResponse response;
    private @Nullable Buffer firstChunk;
    private Scheduler.Scheduled headTimer = () -> {};
    private Optional<FailureKind> excusedFailure = Optional.empty();
    private OptionalLong resetCode = OptionalLong.empty();
    private Delivery delivery = Delivery.NONE;
    private boolean requestEnded;
    private boolean responseEnded;
    private boolean overloaded;
    private boolean hasInterimResponse;
    private boolean broken;
    private boolean closed;

    /** How far the request has got. */
    enum Delivery {
        NONE,
        /** The instance guarantees that it has not processed the request (RFC 9113, section 8.7). */
        DECLINED,
        /** The instance may have processed the request. */
        SENT,
        /** As {@link #SENT}, and the instance takes no more of the body. */
        CUT
    }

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
        // The handshake fails if the instance does not offer the protocol.
        boolean connected = cause instanceof SSLException || FailureKind.of(cause) != FailureKind.NOT_SENT;
        if (connected && Upstreams.isUnannounced(host.instance(), exchange.head())) {
            excusedFailure = Optional.of(FailureKind.of(failure));
            return new HostRejected("the instance may not speak the request's protocol");
        }
        return failure;
    }

    private void opened(HttpClientRequest opened) {
        request = opened;
        opened.exceptionHandler(this::sendingFailed);
        if (closed || result.isDone()) {
            abort(opened);
            return;
        }
        delivery = Delivery.SENT;
        opened.earlyHintsHandler(headers -> {
            if (!closed) {
                hasInterimResponse = true;
                exchange.interim(headers);
            }
        });
        opened.response().onComplete(this::responded, this::failed);
        try {
            exchange.send(this, opened);
        } catch (IllegalArgumentException e) { // a header that HTTP/2 allows and HTTP/1.1 does not
            result.completeExceptionally(e);
        }
    }

    private void sendingFailed(Throwable cause) {
        ProxyLoop.connectionFailed(cause);
        if (!closed && delivery == Delivery.SENT) {
            delivery = Delivery.CUT;
            exchange.flushed();
        }
    }

    private void responded(HttpClientResponse received) {
        received.exceptionHandler(this::failed);
        Upstreams.shortenKeepAlive(received.headers());
        int status = received.statusCode();
        if (closed) {
            return;
        }
        if (status > Exchange.STATUS_MAX
                || (status < 200 && !(status == 101 && exchange.head().upgrade()))) {
            failed(new IOException("unsupported status " + status));
            return;
        }
        if (!ProxyHeaders.transferCodings(received).isEmpty() && !exchange.canCarryTransferCodings(received)) {
            close();
            end(new IllegalArgumentException(new Refusal(502, "the response's transfer coding cannot be forwarded")));
            return;
        }
        response = received;
        String grpcStatus = exchange.head().grpc() ? received.getHeader(ProxyHeaders.GRPC_STATUS) : null;
        // The gRPC statuses are RESOURCE_EXHAUSTED and UNAVAILABLE.
        FailureKind kind = HttpRules.kindOf(status);
        boolean rejected = kind == FailureKind.REJECTED || "8".equals(grpcStatus);
        overloaded = rejected || HttpRules.isOverloaded(status) || "14".equals(grpcStatus);
        if (overloaded || kind == FailureKind.HOST_FAILED) {
            respondedWithError(
                    received, rejected ? new HostRejected("status " + status) : requestFailed("status " + status));
        } else if (status == 101 || (exchange.head().grpc() && grpcStatus == null)) {
            succeed();
        } else {
            awaitBody(received);
        }
    }

    private void respondedWithError(HttpClientResponse received, Exception failure) {
        if (result.isDone()) {
            failStream(failure);
            awaitBody(received);
        } else {
            received.pause();
            exchange.hold(this);
            result.completeExceptionally(failure);
        }
    }

    /**
     * Returns the failure of a request that a running instance may have executed. Usually that lowers the instance's share, and
     * counts toward its breaker only if another instance has no such errors: one client's failing path must not lock out the rest.
     * A ranked provider has no share to lower, so only its breaker can move requests to a backup.
     */
    private Exception requestFailed(String reason) {
        return exchange.isRanked() ? new IOException(reason) : new HostRejected(reason);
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
            if (streamOutcome != null) {
                streamOutcome.complete(this);
            }
            exchange.respond(this); // it was released as a stream
        }
    }

    /** Ends the call to the relay without a response, so that no deadline applies to the rest of the exchange. */
    void releaseAsStream() {
        streamOutcome = new CompletableFuture<>();
        result.complete(this);
    }

    Optional<CompletionStage<?>> streamOutcome() {
        return Optional.ofNullable(streamOutcome);
    }

    /** Reports a failure, if this is a stream that has no outcome yet. */
    void failStream(Exception failure) {
        if (streamOutcome != null) {
            streamOutcome.completeExceptionally(failure);
        }
    }

    private void failed(Throwable cause) {
        if (closed || broken) {
            return;
        }
        broken = true;
        Exception failure;
        if (response == null && request != null && isUnprocessed(request, cause)) {
            delivery = Delivery.DECLINED;
            resetCode = OptionalLong.of(Http2Error.REFUSED_STREAM.code());
            failure = new NotSent("the instance declined the stream", cause);
        } else if (cause instanceof StreamResetException reset) {
            failure = wasReset(reset);
        } else {
            loop.failures.warn("no valid response from " + host.instance().id() + ": " + Causes.describe(cause));
            failure = reported(new IOException(cause), cause);
        }
        failStream(failure);
        close();
        end(failure);
    }

    private void end(Exception failure) {
        if (!result.completeExceptionally(failure)) {
            exchange.failed(this);
        }
    }

    /** Returns whether the stream was refused, was never started, or is above the last one that a GOAWAY accepts. */
    private static boolean isUnprocessed(HttpClientRequest request, Throwable cause) {
        if (!(Pipelines.context(request.connection()).handler() instanceof Http2ConnectionHandler codec)) {
            return false;
        }
        // Vert.x remembers only the first GOAWAY, but a graceful shutdown names the last stream in its second.
        int lastAccepted = codec.connection().local().lastStreamKnownByPeer();
        return (cause instanceof StreamResetException reset && reset.getCode() == Http2Error.REFUSED_STREAM.code())
                || request.streamId() < 0
                || (lastAccepted >= 0 && request.streamId() > lastAccepted);
    }

    /** A reset comes from a running instance and concerns one request. */
    private Exception wasReset(StreamResetException reset) {
        resetCode = OptionalLong.of(reset.getCode());
        if (reset.getCode() == Http2Error.CANCEL.code()) {
            return new CancellationException("the instance cancelled the stream");
        }
        excusedFailure = Optional.of(FailureKind.HOST_FAILED);
        return requestFailed("the instance reset the stream with code " + reset.getCode());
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
        if (streamOutcome != null && !streamOutcome.isDone()) {
            streamOutcome.cancel(false);
        }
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
        if (exclusive) {
            // A half-sent request must not return to the pool, and the instance may never read what is still unsent.
            var _ = Pipelines.context(upstream.connection()).close();
        } else if (upstream.version() == HttpVersion.HTTP_2) {
            Http2Retirement.cancel(upstream);
        } else {
            upstream.cancel();
        }
    }

    ProviderRow row() {
        return host.row();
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

    /** Returns whether the instance has sent nothing so far. */
    boolean isSilent() {
        return response == null && !hasInterimResponse;
    }

    boolean isErrorResponse() {
        if (response == null) {
            return false;
        }
        String grpcStatus = response.getHeader(ProxyHeaders.GRPC_STATUS);
        return response.statusCode() >= 400 || (grpcStatus != null && !grpcStatus.equals("0"));
    }

    Optional<Duration> retryAfter() {
        return overloaded && response != null
                ? HttpRules.retryAfter(
                        response.getHeader(HttpHeaders.RETRY_AFTER),
                        response.getHeader(HttpHeaders.DATE),
                        Instant.now())
                : Optional.empty();
    }

    /** Returns the true kind of a failure that the relay knows as a rejection. */
    Optional<FailureKind> excusedFailure() {
        return excusedFailure;
    }

    /** Returns the HTTP/2 error code with which the instance ended the stream. */
    OptionalLong resetCode() {
        return resetCode;
    }

    Delivery delivery() {
        return delivery;
    }

    boolean isDone() {
        return result.isDone();
    }

    /** Returns whether the connection failed without notice. */
    boolean isConnectionLost() {
        return broken && resetCode.isEmpty();
    }
}
