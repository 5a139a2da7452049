// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.netty.handler.codec.http2.Http2Error;
import io.tagbahn.client.calls.CalledHost;
import io.tagbahn.client.calls.FailureKind;
import io.tagbahn.client.internal.calls.DeclaredSelection;
import io.tagbahn.client.internal.calls.HttpRules;
import io.tagbahn.client.internal.calls.Relay;
import io.tagbahn.client.internal.calls.RelayedCall;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.RegistryException;
import io.tagbahn.router.Dispatcher;
import io.tagbahn.router.RateLimiter;
import io.tagbahn.router.RoutedCall;
import io.tagbahn.router.routes.Route;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.text.Causes;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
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
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One request and its response. Confined to the event loop of the client's connection.
 *
 * <p>The {@link Relay} owns the request until the response starts, and applies the deadline and retries. An upload or a
 * gRPC stream is released from it earlier, so that its duration neither hits the deadline nor counts as latency. Its
 * response still counts for or against the instance.
 */
final class Exchange implements RelayedCall<Attempt>, RequestBody.Observer {

    /** A request that is still sending after this time is a stream. */
    private static final Duration STREAM_AFTER = Duration.ofSeconds(1);
    /** Recorded if the client leaves before the response starts, as nginx does. */
    private static final int CLIENT_GONE = 499;

    /** HTTP defines statuses up to 599, but some services use all three digits. */
    static final int STATUS_MAX = 999;

    private static final String[] STATUS_LABELS =
            IntStream.rangeClosed(0, STATUS_MAX).mapToObj(Integer::toString).toArray(String[]::new);

    private static final Logger log = LoggerFactory.getLogger(Exchange.class);

    private final ProxyLoop loop;
    private final ConnectionGuard guard;
    private final HttpServerRequest request;
    private final RoutedCall call;
    private final InterimResponses interim;
    private final long openedNanos;
    private CacheKeys cacheKeys = CacheKeys.NONE;
    private boolean isPreflightForValues;
    private @Nullable Routed routed;
    private @Nullable CompletableFuture<?> relayed;
    private @Nullable Attempt current;
    private Runnable onConnected = () -> {};
    /** An error response that the client gets unless another instance does better. */
    private @Nullable Attempt held;

    private @Nullable ResponseRelay response;
    private Scheduler.Scheduled timer = () -> {};
    /** The status of the response that has started, or 0. */
    private int status;

    private boolean stream;
    /** Whether an attempt before the current one may have been processed. */
    private boolean deliveredBefore;

    private boolean closeAfterResponse;
    private boolean finished;

    private record Routed(
            RequestHead head, Route route, @Nullable SparqlSelector values, RequestBody body, Duration timeout) {}

    Exchange(ProxyLoop loop, ConnectionGuard guard, HttpServerRequest request) {
        this.loop = loop;
        this.guard = guard;
        this.request = request;
        this.interim = new InterimResponses(request);
        this.openedNanos = request.version() == HttpVersion.HTTP_2
                ? loop.dispatcher.nanos().getAsLong()
                : 0;
        String uri = Objects.requireNonNullElse(request.uri(), "");
        int query = uri.indexOf('?'); // not recorded, because it may hold secrets
        this.call = loop.dispatcher.begin(
                HttpListener.HTTP,
                loop.headers.caller(request, guard.peer()),
                ProxyHeaders.callerName(request),
                request.method().name(),
                query < 0 ? uri : uri.substring(0, query),
                request.getHeader(ProxyHeaders.TRACE_PARENT));
    }

    // ------------------------------------------------------------ the request

    void start() {
        request.response().exceptionHandler(error -> clientGone()).closeHandler(closed -> {
            if (!isResponseEnded()) {
                clientGone();
            }
        });
        RequestHead head;
        try {
            head = RequestHead.of(request);
        } catch (Refusal malformed) {
            closeAfterResponse = request.version() != HttpVersion.HTTP_2;
            refuse(malformed);
            return;
        }
        if (!admitHead()) {
            cutOff();
            return;
        }
        try {
            route(head);
        } catch (Refusal | IllegalArgumentException e) {
            refuse(refusalOf(e, Optional.empty()));
        }
    }

    /** Reserves the memory of a head that is larger than usual. */
    private boolean admitHead() {
        long bytes = RequestHead.extraBytes(request);
        return (bytes == 0 || call.admit(bytes)) && guard.heads.admit(bytes);
    }

    PausedInput pausedInput(HttpVersion version, long length) {
        return new PausedInput(call, version, length, this::cutOff);
    }

    PausedInput pausedTunnel() {
        return PausedInput.ofTunnel(call, this::cutOff);
    }

    /** Ends an exchange for which there is no memory. An HTTP/1.1 connection would keep its buffers, so it is closed. */
    private void cutOff() {
        if (status == 0) {
            closeAfterResponse = request.version() != HttpVersion.HTTP_2;
            refuse(Refusal.memoryExhausted());
        } else {
            abort();
        }
    }

    private void route(RequestHead head) {
        interim.readExpectation(head);
        Route route = loop.routes.find(head, request, keys -> cacheKeys = keys);
        if (CrossOrigin.isPreflight(request)) {
            isPreflightForValues = route.destination().takesValues() && CrossOrigin.removeValuesFrom(request.headers());
            route = CrossOrigin.routeOfPreflight(route, head.target());
        }
        SparqlSelector values = RequestValues.of(route, head.target(), request.headers());
        loop.headers.forward(request, head, route, guard.peer());
        ProxyHeaders.propagateTrace(request.headers(), call.traceParent());
        Duration timeout =
                route.timeout().orElse(loop.dispatcher.config().calls().timeout());
        PausedInput input = pausedInput(request.version(), head.length());
        routed = new Routed(head, route, values, new RequestBody(loop, request, head, input, this), timeout);
        if (head.length() == 0) {
            relay();
            return;
        }
        request.exceptionHandler(error -> clientGone());
        // By then, a small body has been read and can be sent in one piece.
        timer = loop.after(Duration.ZERO, this::relay);
    }

    private void relay() {
        Route route = routed().route();
        RateLimiter limiter = route.limiter().orElse(loop.dispatcher.rateLimiter());
        if (route.rows() == Route.Rows.BODY) {
            relayed = new RowListing(this, loop, call, route, request.response())
                    .start(routed().values(), limiter, routed().timeout());
            return;
        }
        CompletableFuture<Attempt> answered =
                call.relay(route.destination(), routed().values(), routed().timeout(), limiter, this);
        relayed = answered;
        var _ = answered.handle(this::relayEnded).exceptionally(this::crashed);
    }

    void setTimer(Duration delay, Runnable task) {
        timer.cancel();
        timer = loop.after(delay, task);
    }

    void beginOwnResponse(int ownStatus) {
        status = ownStatus;
        cacheKeys.addTo(request.response().headers());
        announceClose();
    }

    boolean isFinished() {
        return finished;
    }

    // ------------------------------------------------------------ attempts

    @Override
    public void beforeAttempt(Connecting connection) {
        onConnected = connection.onEstablished();
    }

    @Override
    public CompletionStage<Attempt> on(CalledHost host) {
        Attempt previous = current;
        timer.cancel();
        if (previous != null && !previous.equals(held)) {
            previous.close();
        }
        deliveredBefore |= previous != null && previous.delivery().compareTo(Attempt.Delivery.SENT) >= 0;
        // If one pooled connection was stale, the others may be too.
        current = new Attempt(this, loop, host, head().upgrade() || (previous != null && previous.isConnectionLost()));
        return current.start();
    }

    /** Sends the request on an attempt's connection. */
    void send(Attempt attempt, HttpClientRequest upstream) {
        onConnected.run();
        RequestHead head = head();
        RequestBody body = routed().body();
        if (held != null && isRanked()) {
            held.close(); // an earlier 429 would tell the client that nobody has executed its request
        }
        upstream.setURI(head.target().forwarded(routed().route()));
        upstream.headers().addAll(request.headers());
        if (upstream.version() != HttpVersion.HTTP_2 && request.headers().contains(ProxyHeaders.TE)) {
            upstream.headers().add(HttpHeaders.CONNECTION, ProxyHeaders.TE); // RFC 9110, section 10.1.4
        }
        if (head.authority() != null) {
            upstream.authority(head.authority());
        }
        if (head.upgrade()) {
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
        interim.awaitContinue(loop);
        body.sendTo(upstream);
    }

    /** gRPC has its own deadlines, and a streaming method may stay silent for hours. */
    private boolean isUnbounded() {
        return head().grpc() && routed().route().timeout().isEmpty();
    }

    /** Returns whether the route selects only the best providers, and has the next ones as backups. */
    boolean isRanked() {
        return routed().route()
                .destination()
                .selection()
                .filter(DeclaredSelection::hasLimit)
                .isPresent();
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
        if (isRanked() && kind == FailureKind.HOST_FAILED && reported == FailureKind.REJECTED) {
            return false; // the relay would go on to another provider
        }
        boolean safe = HttpRules.isSafeToRepeat(
                kind, head().isIdempotent() || routed().route().idempotent(), isRanked());
        boolean useful = !current.equals(held) || current.isOverloaded();
        boolean retry = safe && useful && routed().body().isReplayable();
        if (retry) {
            routed().body().detach(); // or it could outgrow the replay buffer before the next attempt starts
        }
        return retry;
    }

    @Override
    public boolean wasDeclined() {
        return current != null && current.delivery() == Attempt.Delivery.DECLINED;
    }

    @Override
    public boolean isConnecting() {
        return current != null && current.delivery() == Attempt.Delivery.NONE;
    }

    @Override
    public boolean isStream() {
        return stream;
    }

    @Override
    public Optional<CompletionStage<?>> streamOutcome() {
        return Objects.requireNonNull(current).streamOutcome();
    }

    /** A gRPC client may wait for a response before it ends its request. */
    @Override
    public boolean isAwaitingHost() {
        RequestBody body = routed().body();
        return Objects.requireNonNull(current).isSilent()
                && (body.isEnded() || body.isPaused() || head().grpc() || isConnecting());
    }

    @Override
    public boolean isErrorResponse() {
        return current != null && current.isErrorResponse();
    }

    @Override
    public Optional<Duration> retryAfter() {
        return Objects.requireNonNull(current).retryAfter();
    }

    private boolean relayEnded(@Nullable Attempt attempt, @Nullable Throwable failure) {
        if (finished) {
            return false;
        }
        routed().body().forget();
        if (attempt == null) {
            if (held != null && held.response() != null) {
                respond(held);
            } else if (!forwardReset()) {
                refuse(refusalOf(Objects.requireNonNull(failure), call.registryError()));
            }
        } else if (stream) {
            watchStream(request.bytesRead());
        } else {
            respond(attempt);
        }
        return true;
    }

    /** Reports a bug that the future would otherwise hide, and leaves no client waiting. */
    boolean crashed(Throwable bug) {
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
    public void flushed() {
        if (isResponseEnded()) {
            finish(status, false);
        }
    }

    @Override
    public void malformed(IllegalArgumentException cause) {
        refuse(new Refusal(400, "malformed trailers: " + Causes.reason(cause)));
    }

    @Override
    public void stalled() {
        if (current != null) {
            current.failStream(new TimeoutException("no response to a stream"));
        }
        refuse(Refusal.timeout());
    }

    // ------------------------------------------------------------ the response

    void interim(MultiMap headers) {
        if (!finished && status == 0) {
            interim.forward(headers);
        }
    }

    /** Only HTTP/1.1 can label a body with a transfer coding, and never together with a length (RFC 9112, 6.3). */
    boolean canCarryTransferCodings(HttpClientResponse upstream) {
        return request.version() == HttpVersion.HTTP_1_1 && !upstream.headers().contains(HttpHeaders.CONTENT_LENGTH);
    }

    /** Starts to pass an attempt's response to the client. */
    void respond(Attempt attempt) {
        HttpClientResponse upstream = attempt.response();
        if (finished || status != 0 || upstream == null) {
            return;
        }
        timer.cancel();
        interim.stop();
        Attempt other = attempt.equals(held) ? current : held;
        if (other != null && !other.equals(attempt)) {
            other.close();
        }
        current = attempt;
        try {
            loop.headers.reverse(upstream, request, attempt.instance(), routed().route());
        } catch (IllegalArgumentException e) { // a header that HTTP/2 allows and HTTP/1.1 does not
            refuse(Refusal.badGateway());
            return;
        }
        addOwnHeaders(request.response().headers(), attempt);
        status = upstream.statusCode();
        if (status == 101) {
            Tunnel.open(this, loop, upstream, request);
            return;
        }
        announceClose();
        response = new ResponseRelay(this, loop, attempt, upstream, request);
        response.start();
    }

    private void addOwnHeaders(MultiMap headers, Attempt attempt) {
        cacheKeys.addTo(headers);
        if (isPreflightForValues) {
            CrossOrigin.allowValues(headers);
        }
        if (routed().route().rows() == Route.Rows.HEADER) {
            headers.set(ProxyHeaders.ROW, RowOutput.header(attempt.row(), loop.failures::warn));
            CrossOrigin.exposeRow(headers);
        }
    }

    /** Ends the exchange, unless the instance has accepted the request early and still reads its body. */
    void responseEnded(boolean closeConnection) {
        boolean uploading = status < 300
                && routed().body().isSending()
                && Objects.requireNonNull(current).delivery() == Attempt.Delivery.SENT
                && !(closeConnection || closeAfterResponse || head().grpc());
        if (uploading) {
            watchStream(request.bytesRead());
        } else {
            finish(status, closeConnection);
        }
    }

    /** Handles the failure of an attempt that the relay no longer owns. */
    void failed(Attempt attempt) {
        if (attempt.equals(current) && (stream || status != 0) && !forwardReset()) {
            refuse(Refusal.badGateway());
        }
    }

    /**
     * Passes on the instance's reset, if there was one and the client speaks HTTP/2. gRPC derives a status from its code,
     * and clients repeat a refused stream themselves, even if its body was too large for the router to replay.
     */
    private boolean forwardReset() {
        if (finished || current == null || current.resetCode().isEmpty() || request.version() != HttpVersion.HTTP_2) {
            return false;
        }
        long code = current.resetCode().getAsLong();
        if (code == Http2Error.REFUSED_STREAM.code() && (deliveredBefore || !wasDeclined())) {
            return false;
        }
        finish(wasDeclined() ? 503 : 502, false);
        request.response().reset(code);
        return true;
    }

    Refusal refusalOf(Throwable failure, Optional<RegistryException> registryError) {
        return loop.headers.isIngress ? Refusal.forOutsiders(failure) : Refusal.of(failure, registryError);
    }

    void refuse(Refusal refusal) {
        if (finished) {
            return;
        }
        HttpServerResponse to = request.response();
        finish(isResponseEnded() ? status : refusal.status(), false);
        if (!to.headWritten()) {
            cacheKeys.addTo(to.headersEndHandler(null).headers().clear());
            announceClose();
            afterResponse(refusal.send(to.setStatusCode(200), RequestHead.isGrpc(request)));
        } else if (head().grpc() && !isResponseEnded()) {
            refusal.describeForGrpc(to.trailers());
            to.end();
        } else {
            to.reset(Http2Error.INTERNAL_ERROR.code()); // the client must not take the part for the whole
        }
    }

    private void announceClose() {
        if (request.version() != HttpVersion.HTTP_2 && interim.isBodyWithheld()) {
            // The client may now send the body or its next request, and they cannot be told apart.
            closeAfterResponse = true;
            guard.condemn();
        }
        if (request.version() != HttpVersion.HTTP_2
                && (closeAfterResponse || loop.dispatcher.state() == Dispatcher.State.DRAINING)) {
            request.response().headers().add(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
        }
    }

    void afterResponse(Future<Void> written) {
        if (closeAfterResponse) {
            written.onComplete(done -> request.connection().close());
        } else if (request.version() != HttpVersion.HTTP_2) {
            written.onComplete(done -> guard.halfClose.responseSent(request.response()));
        }
    }

    void clientGone() {
        if (status != 101 && !finished) {
            finish(status == 0 ? CLIENT_GONE : status, false);
            if (request.version() != HttpVersion.HTTP_2) {
                guard.abort();
            } else if (status == 0) {
                guard.streamReset(request, openedNanos);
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
        interim.stop();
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

    private boolean isResponseEnded() {
        return response != null && response.isEnded();
    }

    RequestHead head() {
        return routed().head();
    }

    private Routed routed() {
        return Objects.requireNonNull(routed);
    }
}
