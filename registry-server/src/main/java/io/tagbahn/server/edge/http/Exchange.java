// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.Criticality;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Signal;
import io.tagbahn.server.edge.AdmissionController;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One HTTP request: routing, admission, execution and the mapping of its outcome to a response. */
final class Exchange {

    private static final Pattern IPV4 = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}");

    /** The largest body accepted before authentication, so that anonymous clients can tie up little memory. */
    private static final int UNKNOWN_BYTES_MAX = 4_096;

    private static final String WHY = AdmissionController.OVERLOADED_MESSAGE;

    private final HttpShared shared;
    private final HttpRequest request;
    private final SocketAddress peer;
    private final long arrivedNanos;
    private Router.Found found = new Router.Found.NoSuchPath();
    private @Nullable RequestTarget target;
    private Optional<WebResponse> refusal = Optional.empty();
    private Optional<AdmissionController.LoopDoor> door = Optional.empty();
    private boolean isKnown;
    private boolean waits;
    private Criticality waitsAs = Criticality.NORMAL;
    private long begunNanos;

    /** The outcome of a request. */
    sealed interface Outcome {
        record Done(HttpReply.Whole reply) implements Outcome {}

        record Streaming(Events events, Events.Event first) implements Outcome {}

        record Failed(Throwable failure) implements Outcome {}
    }

    Exchange(HttpShared shared, HttpRequest request, SocketAddress peer) {
        this.shared = shared;
        this.request = request;
        this.peer = peer;
        this.arrivedNanos = shared.ticker.getAsLong();
    }

    boolean isHead() {
        return request.method().equals(HttpMethod.HEAD);
    }

    /** Returns true if the client uses HTTP/1.0. */
    boolean isOld() {
        return request.protocolVersion().equals(HttpVersion.HTTP_1_0);
    }

    /** Returns the response to a request that could not be decoded. */
    WebResponse undecodable(Throwable cause) {
        if (cause instanceof TooLongHttpLineException) {
            return Problems.Problem.of(
                            414,
                            "target-too-long",
                            "Request line too long",
                            "the limit is " + shared.limits.headBytesMax() + " bytes")
                    .response();
        } else if (cause instanceof TooLongHttpHeaderException) {
            return Problems.Problem.of(
                            431,
                            "headers-too-large",
                            "Request headers too large",
                            "the limit is " + shared.limits.headBytesMax() + " bytes")
                    .response();
        }
        return badRequest(String.valueOf(cause.getMessage()));
    }

    private static WebResponse badRequest(String why) {
        return Problems.Problem.of(400, "bad-request", "Malformed request", why).response();
    }

    static Problems.Problem full() {
        return Problems.of(new Overloaded(
                "the memory limit for request and response bodies is reached; retry later",
                Signal.RETRY_AFTER,
                Optional.of(Duration.ofSeconds(1))));
    }

    /** Returns the error response if the request was rejected. */
    Optional<WebResponse> refusal() {
        return refusal;
    }

    /** Routes and admits the request, using only its request line and headers. */
    void open(Optional<AdmissionController.LoopDoor> loopDoor, long waitedNanos, long nowNanos) {
        door = loopDoor;
        try {
            refusal = refused(waitedNanos, nowNanos);
        } catch (InvalidArgument e) {
            refusal = Optional.of(Problems.of(e).response());
        }
    }

    /** Rejects the request if a body of this size requires authentication and the caller is not authenticated. */
    void expect(long bodyBytes) {
        if (bodyBytes > UNKNOWN_BYTES_MAX && !isKnown && refusal.isEmpty()) {
            try {
                shared.authenticator.accept(Headers.context(Headers.of(request.headers())));
                isKnown = true;
            } catch (RegistryException e) {
                refusal = Optional.of(Problems.of(e).response());
            }
        }
    }

    private Optional<WebResponse> refused(long waitedNanos, long nowNanos) {
        List<String> hosts = request.headers().getAll(HttpHeaderNames.HOST);
        if (hosts.size() > 1 || (hosts.isEmpty() && !isOld())) {
            return Optional.of(badRequest("the request must have exactly one Host header"));
        }
        if (request.protocolVersion().majorVersion() != 1) {
            return Optional.of(Problems.Problem.of(505, "bad-version", "HTTP version not supported", "use HTTP/1.1")
                    .response());
        }
        if (shared.isLocal && !hosts.isEmpty() && !isLocalName(hosts.get(0))) {
            return Optional.of(Problems.misdirected(hosts.get(0)).response());
        }
        String expectation = request.headers().get(HttpHeaderNames.EXPECT);
        if (expectation != null && !HttpUtil.is100ContinueExpected(request)) {
            return Optional.of(Problems.Problem.of(417, "expectation-failed", "Expectation failed", expectation)
                    .response());
        }
        RequestTarget asked = RequestTarget.parse(request.uri());
        target = asked;
        String method = request.method().name();
        found = shared.router.find(method, asked);
        if (found instanceof Router.Found.NoSuchPath) {
            return Optional.of(Problems.noPath(asked.path()).response());
        } else if (found instanceof Router.Found.NoSuchMethod other) {
            Map<String, String> allow = Map.of("allow", String.join(", ", other.allowed()));
            return Optional.of(
                    method.equals("OPTIONS")
                            ? new WebResponse(204, "", ByteBuffer.allocate(0), allow)
                            : Problems.noMethod(method, asked.path()).response(allow));
        }
        if (HttpUtil.getContentLength(request, 0L) > shared.limits.bodyBytesMax()) {
            return Optional.of(Problems.tooLarge(shared.limits.bodyBytesMax()).response());
        }
        return busy(((Router.Found.At) found).route(), waitedNanos, nowNanos);
    }

    /**
     * Returns true if the Host header is localhost or an IP address. This prevents DNS rebinding, in which a web page
     * reaches a loopback port through a name that its author controls.
     */
    private static boolean isLocalName(String host) {
        // A colon inside brackets is part of an IPv6 address.
        int end = host.indexOf(':', Math.max(0, host.indexOf(']')));
        String name = (end < 0 ? host : host.substring(0, end)).toLowerCase(Locale.ROOT);
        return name.equals("localhost")
                || name.endsWith(".localhost")
                || (name.startsWith("[") && name.endsWith("]"))
                || IPV4.matcher(name).matches();
    }

    private Optional<WebResponse> busy(Route route, long waitedNanos, long nowNanos) {
        if (route.kind().criticality().isEmpty()) {
            return Optional.empty();
        }
        if (shared.counters.outboundBytes.get() > shared.limits.outboundBytesMax()) {
            return Optional.of(full().response());
        }
        return door.flatMap(loop -> loop.refusal(route.kind().criticality().get(), waitedNanos, nowNanos))
                .map(refused -> Problems.of(new Overloaded(
                                WHY,
                                refused.elsewhere() ? Signal.TRY_ELSEWHERE : Signal.RETRY_AFTER,
                                refused.elsewhere()
                                        ? Optional.empty()
                                        : Optional.of(Duration.ofMillis(Math.round(refused.waitMillis())))))
                        .response());
    }

    /** Executes the request and calls back once with the outcome, on any thread. */
    void run(ByteBuffer body, BiConsumer<Exchange, Outcome> told) {
        begunNanos = shared.ticker.getAsLong();
        if (refusal.isPresent()) {
            WebResponse response = refusal.get();
            told.accept(this, new Outcome.Done(new HttpReply.Whole(() -> response)));
            return;
        }
        CompletionStage<? extends Outcome> outcome;
        Router.Found.At at = (Router.Found.At) found;
        BiConsumer<Exchange, Outcome> ended = (exchange, end) -> {
            shared.meters.ended(at.route(), end, shared.ticker.getAsLong() - arrivedNanos);
            told.accept(exchange, end);
        };
        try {
            outcome = begin(at, body);
        } catch (RegistryException e) {
            ended.accept(this, new Outcome.Failed(e));
            return;
        } catch (RuntimeException | Error e) {
            // Includes OutOfMemoryError: the client must still get a response.
            ended.accept(this, new Outcome.Failed(e));
            return;
        }
        if (at.route().kind().feedsConcurrencyLimit()
                && !outcome.toCompletableFuture().isDone()) {
            waits = true;
            waitsAs = at.route().kind().criticality().orElse(Criticality.NORMAL);
            door.ifPresent(loop -> loop.waits(waitsAs));
        }
        outcome.whenComplete((done, error) ->
                ended.accept(this, done == null ? new Outcome.Failed(error == null ? nothing() : error) : done));
    }

    private static Throwable nothing() {
        return new NullPointerException("handler returned no outcome");
    }

    private CompletionStage<? extends Outcome> begin(Router.Found.At at, ByteBuffer body) {
        Map<String, String> headers = Headers.of(request.headers());
        CallContext told = Headers.context(headers);
        RequestTarget asked = target;
        if (asked == null) {
            throw new IllegalArgumentException("request has no target");
        }
        CallContext context = at.route()
                .kind()
                .criticality()
                .map(usual -> admitted(usual, told))
                .orElse(told);
        // The audit log records the address of callers that change something.
        CallContext known =
                request.method().equals(HttpMethod.GET) ? context : context.withFrom(AdmissionController.shown(peer));
        WebRequest web =
                new WebRequest(request.method().name(), asked.path(), asked.parameters(), headers, body, known);
        Router.check(at.route(), web);
        HttpCall call = new HttpCall(web, at.names());
        return at.route().operation().run(call).thenCompose(reply -> outcome(reply, call));
    }

    private CallContext admitted(Criticality usual, CallContext told) {
        door.ifPresent(loop -> loop.resume(usual));
        return shared.front.admitted(told, arrivedNanos, peer);
    }

    private static CompletionStage<? extends Outcome> outcome(HttpReply reply, HttpCall call) {
        if (reply instanceof HttpReply.Stream streaming) {
            // Poll once without waiting, so that an invalid query gets an error status instead of an event stream.
            return streaming
                    .events()
                    .source()
                    .next(call.token(), Duration.ZERO)
                    .thenApply(first -> new Outcome.Streaming(streaming.events(), first));
        }
        return CompletableFuture.completedFuture(new Outcome.Done((HttpReply.Whole) reply));
    }

    /** Renders an outcome as a response. Runs on the connection's event loop. */
    WebResponse written(Outcome outcome) {
        if (outcome instanceof Outcome.Done done) {
            try {
                return done.reply().response().get();
            } catch (RegistryException e) {
                return failure(e);
            } catch (RuntimeException | Error e) {
                return failure(e);
            }
        }
        return failure(((Outcome.Failed) outcome).failure());
    }

    private WebResponse failure(Throwable failure) {
        Throwable cause = Futures.cause(failure);
        if (cause instanceof RegistryException error) {
            return Problems.of(error).response();
        }
        if (cause instanceof HttpCall.UnsupportedBody body) {
            return body.problem().response();
        }
        shared.logFailure(request.method() + " " + (target == null ? "" : target.path()), cause);
        return Problems.failed().response();
    }

    /** Reports the request's latency to the concurrency limit. Runs on the connection's event loop. */
    void ended() {
        if (waits) {
            waits = false;
            long tookNanos = shared.ticker.getAsLong() - begunNanos;
            door.ifPresent(loop -> loop.answered(waitsAs, tookNanos));
        }
    }

    /** Releases the request's concurrency slot after the client has disconnected. */
    void gone() {
        ended();
    }
}
