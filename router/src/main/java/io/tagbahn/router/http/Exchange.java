// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.tagbahn.client.calls.CalledHost;
import io.tagbahn.client.calls.FailureKind;
import io.tagbahn.client.calls.Relay;
import io.tagbahn.client.calls.RelayedCall;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.router.Dispatcher;
import io.tagbahn.router.RoutedCall;
import io.tagbahn.router.routes.Route;
import io.tagbahn.text.Causes;
import io.vertx.core.Future;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One request and its response. Confined to the event loop of the client's connection.
 *
 * <p>The {@link Relay} owns the request until the response starts, and applies the deadline and retries. An upload or a
 * gRPC stream is released from it earlier, so that its duration neither hits the deadline nor counts as latency.
 */
final class Exchange implements RelayedCall<Attempt>, RequestBody.Observer {

    /** A request that is still sending after this time is a stream. */
    private static final Duration STREAM_AFTER = Duration.ofSeconds(1);
    /** Recorded if the client leaves before the response starts, as nginx does. */
    private static final int CLIENT_GONE = 499;

    private static final int HTTP2_INTERNAL_ERROR = 2;

    private static final String[] STATUS_LABELS =
            IntStream.range(0, 600).mapToObj(Integer::toString).toArray(String[]::new);

    private static final Logger log = LoggerFactory.getLogger(Exchange.class);

    private final ProxyLoop loop;
    private final ConnectionGuard guard;
    private final HttpServerRequest request;
    private final RoutedCall call;
    private @Nullable Routed routed;
    private @Nullable CompletableFuture<Attempt> relayed;
    private @Nullable Attempt current;
    /** An error response that the client gets unless another instance does better. */
    private @Nullable Attempt held;

    private @Nullable ResponseRelay response;
    private Scheduler.Scheduled timer = () -> {};
    /** The status of the response that has started, or 0. */
    private int status;

    private boolean stream;
    private boolean closeAfterResponse;
    private boolean finished;

    private record Routed(RequestHead head, Route route, RequestBody body, Duration timeout) {}

    Exchange(ProxyLoop loop, ConnectionGuard guard, HttpServerRequest request) {
        this.loop = loop;
        this.guard = guard;
        this.request = request;
        String uri = Objects.requireNonNullElse(request.uri(), "");
        int query = uri.indexOf('?'); // not recorded, because it may hold secrets
        this.call = loop.dispatcher.begin(
                HttpListener.HTTP,
                loop.headers.caller(request, guard.peer()),
                request.method().name(),
                query < 0 ? uri : uri.substring(0, query),
                request.getHeader(ProxyHeaders.TRACE_PARENT));
    }

    // ------------------------------------------------------------ the request

    void start() {
        request.response().closeHandler(closed -> clientGone()).exceptionHandler(error -> clientGone());
        RequestHead head;
        try {
            head = validHead();
        } catch (Refusal malformed) {
            closeAfterResponse = request.version() != HttpVersion.HTTP_2;
            refuse(malformed);
            return;
        }
        try {
            route(head);
        } catch (Refusal | IllegalArgumentException e) {
            refuse(Refusal.of(e, Optional.empty()));
        }
    }

    private RequestHead validHead() {
        Throwable undecodable = request.decoderResult().cause();
        if (undecodable instanceof TooLongHttpLineException) {
            throw new Refusal(414, "the request line exceeds " + HttpListener.REQUEST_LINE_BYTES_MAX + " bytes");
        }
        if (undecodable instanceof TooLongHttpHeaderException) {
            throw new Refusal(431, "the headers exceed " + HttpListener.HEADER_BYTES_MAX + " bytes");
        }
        if (undecodable != null) {
            throw new Refusal(400, "malformed request: " + Causes.reason(undecodable));
        }
        return RequestHead.of(request);
    }

    private void route(RequestHead head) {
        boolean expectsContinue = head.length() != 0
                && request.headers().contains(HttpHeaders.EXPECT, HttpHeaders.CONTINUE, true)
                && request.version() != HttpVersion.HTTP_1_0;
        // After a refusal, the client may send the body or its next request, and they cannot be told apart.
        closeAfterResponse = expectsContinue && request.version() != HttpVersion.HTTP_2;
        Route route = loop.routes.find(head, request.headers());
        loop.headers.forward(request, head, route, guard.peer());
        String traceParent = call.traceParent();
        if (traceParent != null) {
            request.headers().set(ProxyHeaders.TRACE_PARENT, traceParent);
        }
        Duration timeout =
                route.timeout().orElse(loop.dispatcher.config().calls().timeout());
        routed = new Routed(head, route, new RequestBody(loop, request, head.length(), this), timeout);
        if (head.length() == 0) {
            relay();
            return;
        }
        request.exceptionHandler(error -> clientGone());
        // By then, a small body has been read and can be sent in one piece.
        timer = loop.after(Duration.ZERO, () -> {
            relay();
            if (expectsContinue && !finished) {
                closeAfterResponse = false;
                request.response().writeContinue();
            }
        });
    }

    private void relay() {
        Route route = routed().route();
        relayed = call.relay(
                route.target(), routed().timeout(), route.limiter().orElse(loop.dispatcher.rateLimiter()), this);
        var unused = relayed.handle(this::relayEnded).exceptionally(this::crashed);
    }

    // ------------------------------------------------------------ attempts

    @Override
    public CompletionStage<Attempt> on(CalledHost host) {
        Attempt previous = current;
        timer.cancel();
        if (previous != null && !previous.equals(held)) {
            previous.close();
        }
        // If one pooled connection was stale, the others may be too.
        current = new Attempt(this, loop, host, head().webSocket() || (previous != null && previous.isBroken()));
        return current.start();
    }

    /** Sends the request on an attempt's connection. */
    void send(Attempt attempt, HttpClientRequest upstream) {
        RequestHead head = head();
        RequestBody body = routed().body();
        upstream.setURI(
                routed().route().rewrite(head.target().path()) + head.target().query());
        upstream.headers().addAll(request.headers());
        if (head.authority() != null) {
            upstream.authority(head.authority());
        }
        if (head.webSocket()) {
            upstream.connect();
            return;
        }
        if (!body.isEnded() || isUnbounded()) {
            Duration half = attempt.remaining().dividedBy(2);
            timer = loop.after(half.compareTo(STREAM_AFTER) < 0 ? half : STREAM_AFTER, () -> {
                if (!body.isEnded() || isUnbounded()) {
                    outgrown();
                }
            });
        }
        body.sendTo(upstream);
    }

    /** gRPC has its own deadlines, and a streaming method may stay silent for hours. */
    private boolean isUnbounded() {
        return head().grpc() && routed().route().timeout().isEmpty();
    }

    void stopSendingTo(HttpClientRequest upstream) {
        if (routed().body().isSendingTo(upstream)) {
            routed().body().detach();
        }
    }

    void hold(Attempt attempt) {
        if (held != null) {
            held.close();
        }
        held = attempt;
    }

    @Override
    public Scheduler loop() {
        return loop;
    }

    @Override
    public boolean mayRetry(FailureKind reported) {
        FailureKind kind = Objects.requireNonNull(current).excusedFailure().orElse(reported);
        boolean safe = kind == FailureKind.NOT_SENT
                || head().isIdempotent()
                || routed().route().idempotent();
        boolean useful = kind != FailureKind.REJECTED || (held != null && held.isOverloaded());
        boolean retry = safe && useful && routed().body().isReplayable();
        if (retry) {
            routed().body().detach(); // or it could outgrow the replay buffer before the next attempt starts
        }
        return retry;
    }

    @Override
    public boolean isStream() {
        return stream;
    }

    private boolean relayEnded(@Nullable Attempt attempt, @Nullable Throwable failure) {
        if (finished) {
            return false;
        }
        routed().body().forget();
        if (attempt == null) {
            if (held != null && held.response() != null) {
                respond(held);
            } else {
                refuse(Refusal.of(Objects.requireNonNull(failure), call.registryError()));
            }
        } else if (stream) {
            watchStream(request.bytesRead());
        } else {
            respond(attempt);
        }
        return true;
    }

    /** Reports a bug that the future would otherwise hide, and leaves no client waiting. */
    private boolean crashed(Throwable bug) {
        log.error("cannot relay a response", bug);
        abort();
        return false;
    }

    // ------------------------------------------------------------ streams

    @Override
    public void outgrown() {
        if (current != null && status == 0 && !stream && !current.isDone()) {
            stream = true;
            current.releaseAsStream();
        }
    }

    /** Bounds the wait for the response to a released request: first for the client's bytes, then for the instance. */
    private void watchStream(long bytesRead) {
        RequestBody body = routed().body();
        timer.cancel();
        if (body.isEnded() && !isUnbounded()) {
            timer = loop.after(routed().timeout(), this::stalled);
        } else if (!head().grpc()) {
            timer = loop.after(loop.limits.stallTimeout(), () -> {
                if (request.bytesRead() == bytesRead && !body.isPaused()) {
                    closeAfterResponse = request.version() != HttpVersion.HTTP_2;
                    refuse(new Refusal(408, "the request body has stalled"));
                } else {
                    watchStream(request.bytesRead());
                }
            });
        }
    }

    @Override
    public void received() {
        if (stream && status == 0 && !finished) {
            watchStream(request.bytesRead());
        }
    }

    @Override
    public void sent() {
        if (current != null) {
            current.markRequestEnded();
        }
    }

    @Override
    public void stalled() {
        refuse(Refusal.timeout());
    }

    // ------------------------------------------------------------ the response

    /** Starts to pass an attempt's response to the client. */
    void respond(Attempt attempt) {
        HttpClientResponse upstream = attempt.response();
        if (finished || status != 0 || upstream == null) {
            return;
        }
        timer.cancel();
        Attempt other = attempt.equals(held) ? current : held;
        if (other != null && !other.equals(attempt)) {
            other.close();
        }
        current = attempt;
        try {
            ProxyHeaders.reverse(upstream, request.response(), attempt.instance());
        } catch (IllegalArgumentException e) { // a header that HTTP/2 allows and HTTP/1.1 does not
            refuse(Refusal.badGateway());
            return;
        }
        status = upstream.statusCode();
        if (status == 101) {
            Tunnel.open(this, loop, upstream, request);
            return;
        }
        announceClose();
        response = new ResponseRelay(this, loop, attempt, upstream, request);
        response.start();
    }

    /** Handles the failure of an attempt that the relay no longer owns. */
    void failed(Attempt attempt) {
        if (attempt.equals(current) && (stream || status != 0)) {
            refuse(Refusal.badGateway());
        }
    }

    private void refuse(Refusal refusal) {
        if (finished) {
            return;
        }
        HttpServerResponse to = request.response();
        finish(refusal.status(), false);
        if (to.headWritten()) {
            to.reset(HTTP2_INTERNAL_ERROR); // the client must not take the part for the whole
        } else {
            to.headers().clear();
            announceClose();
            afterResponse(refusal.send(to.setStatusCode(200), RequestHead.isGrpc(request)));
        }
    }

    private void announceClose() {
        if (request.version() != HttpVersion.HTTP_2
                && (closeAfterResponse || loop.dispatcher.state() == Dispatcher.State.DRAINING)) {
            request.response().putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
        }
    }

    void afterResponse(Future<Void> written) {
        if (closeAfterResponse) {
            written.onComplete(done -> request.connection().close());
        }
    }

    void clientGone() {
        if (status != 101 && !finished) {
            finish(status == 0 ? CLIENT_GONE : status, false);
            if (request.version() != HttpVersion.HTTP_2) {
                guard.abort();
            }
        }
    }

    /** Cuts the client off, without waiting for it to read. */
    void abort() {
        finish(status == 0 ? 500 : status, false);
        if (request.version() == HttpVersion.HTTP_2) {
            request.response().cancel();
        } else {
            guard.abort();
        }
    }

    /** Releases everything and records the exchange. Call it before the last write, which may start the next request. */
    void finish(int finalStatus, boolean closeConnection) {
        if (finished) {
            return;
        }
        finished = true;
        timer.cancel();
        closeAfterResponse |= closeConnection;
        if (closeAfterResponse) {
            guard.condemn();
        }
        if (relayed != null && !relayed.isDone()) {
            relayed.cancel(false);
        }
        if (response != null) {
            response.stop();
        }
        if (current != null) {
            current.close();
        }
        if (held != null) {
            held.close();
        }
        if (routed != null) {
            routed.body().discard();
        }
        guard.end();
        call.end(STATUS_LABELS[finalStatus], finalStatus >= 500);
    }

    RequestHead head() {
        return routed().head();
    }

    private Routed routed() {
        return Objects.requireNonNull(routed);
    }
}
