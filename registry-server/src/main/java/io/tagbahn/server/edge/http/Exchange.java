// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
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
import io.tagbahn.model.Origin;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Signal;
import io.tagbahn.net.LocalNames;
import io.tagbahn.net.UnsentResponses;
import io.tagbahn.server.edge.AdmissionController;
import io.tagbahn.server.edge.Operation;
import io.tagbahn.server.limits.ResponseMemory;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** One HTTP request: routing, admission, execution and the mapping of its outcome to a response. */
final class Exchange {

    /** The largest body accepted before authentication, so that anonymous clients can tie up little memory. */
    private static final int UNAUTHENTICATED_BYTES_MAX = 4_096;

    private static final Set<Operation> POSTED_READS =
            EnumSet.of(Operation.TAG_DISCOVER, Operation.QUERY, Operation.WATCH, Operation.RESOURCE);

    private static final String OVERLOADED_MESSAGE = AdmissionController.OVERLOADED_MESSAGE;

    /** The target that Netty's decoder substitutes if it cannot read the request line. */
    private static final String UNREADABLE_TARGET = "/bad-request";

    private final HttpShared shared;
    private final HttpRequest request;
    private final SocketAddress peer;
    private final long arrivedNanos;
    private Router.Found found = new Router.Found.NoSuchPath();
    private @Nullable RequestTarget target;
    private Dialect dialect = Dialect.NATIVE;
    private Operation operation = Operation.DIAGNOSTIC;
    private Optional<WebResponse> rejection = Optional.empty();
    private Optional<AdmissionController.LoopGate> gate = Optional.empty();
    private boolean isAuthenticated;
    private boolean waits;
    private Criticality waitsAs = Criticality.NORMAL;
    private long begunNanos;

    /** The outcome of a request. */
    sealed interface Outcome {
        record Done(HttpReply.Complete reply) implements Outcome {}

        /** @param ended to be completed when the connection closes */
        record Streaming(Events events, Events.Event first, CompletableFuture<Void> ended) implements Outcome {}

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
    boolean isHttp10() {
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
        return badRequest(malformedPart(String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT)));
    }

    /** Describes a decoding error. The decoder's own message only helps to tell which part is wrong. */
    private String malformedPart(String decoderMessage) {
        if (!request.decoderResult().isFailure()) {
            return "the chunked body is malformed; each chunk must start with its size in hexadecimal and CR LF";
        } else if (request.uri().equals(UNREADABLE_TARGET)) {
            return "the request line must be METHOD PATH HTTP/1.1, ended by CR LF; encode spaces in the path as %20"
                    + (shared.isEncrypted() ? "" : ", and use http://, not https://");
        } else if (decoderMessage.contains("content-length") || decoderMessage.contains("transfer-encoding")) {
            return "send either one Content-Length with a number of bytes, or Transfer-Encoding: chunked";
        }
        return "each header must be NAME: VALUE, ended by CR LF, without spaces in the name or control characters";
    }

    private static WebResponse badRequest(String why) {
        return Problems.Problem.of(400, "bad-request", "Malformed request", why).response();
    }

    static Problems.Problem memoryExhausted() {
        return Problems.of(ResponseMemory.exhausted());
    }

    HttpRequest request() {
        return request;
    }

    /** Returns the error response if the request was rejected. */
    Optional<WebResponse> rejection() {
        return rejection;
    }

    /** Routes and admits the request, using only its request line and headers. */
    void open(AdmissionController.LoopGate loopGate, long waitedNanos, long nowNanos) {
        gate = Optional.of(loopGate);
        try {
            rejection = route(waitedNanos, nowNanos);
        } catch (InvalidArgument e) {
            rejection = Optional.of(Problems.of(e).response());
        }
    }

    /** Rejects the request if a body of this size requires authentication and the caller is not authenticated. */
    void expect(long bodyBytes) {
        if (bodyBytes > UNAUTHENTICATED_BYTES_MAX && !isAuthenticated && rejection.isEmpty()) {
            try {
                shared.authenticator.accept(context(Headers.of(request.headers())));
                isAuthenticated = true;
            } catch (RegistryException e) {
                rejection = Optional.of(response(Problems.of(e)));
            }
        }
    }

    private Optional<WebResponse> route(long waitedNanos, long nowNanos) {
        List<String> hosts = request.headers().getAll(HttpHeaderNames.HOST);
        if (hosts.size() > 1 || (hosts.isEmpty() && !isHttp10())) {
            return Optional.of(badRequest("the request must have exactly one Host header"));
        }
        if (request.protocolVersion().majorVersion() != 1) {
            return Optional.of(Problems.Problem.of(505, "bad-version", "HTTP version not supported", "use HTTP/1.1")
                    .response());
        }
        if (shared.isLocal && !hosts.isEmpty() && !isAllowedHost(hosts.get(0))) {
            return Optional.of(Problems.misdirected(hosts.get(0)).response());
        }
        // An HTTP/1.0 request may carry 100-continue, which is then ignored (RFC 9110, section 10.1.1).
        String expectation = request.headers().get(HttpHeaderNames.EXPECT, "");
        if (!expectation.isEmpty() && !HttpHeaderValues.CONTINUE.contentEqualsIgnoreCase(expectation)) {
            return Optional.of(Problems.Problem.of(
                            417,
                            "expectation-failed",
                            "Expectation failed",
                            "Expect must be 100-continue, got '" + expectation + "'")
                    .response());
        }
        RequestTarget parsed = RequestTarget.parse(request.uri());
        target = parsed;
        String method = request.method().name();
        found = shared.router.find(method, parsed);
        if (found instanceof Router.Found.NoSuchPath) {
            return Optional.of(
                    Problems.noPath(parsed.path(), shared.router.advice(parsed)).response());
        } else if (found instanceof Router.Found.NoSuchMethod other) {
            if (shared.router.find(other.allowed().iterator().next(), parsed) instanceof Router.Found.At at) {
                dialect = at.route().dialect();
            }
            Map<String, String> allow = Map.of("allow", String.join(", ", other.allowed()));
            return Optional.of(
                    method.equals("OPTIONS")
                            ? new WebResponse(204, "", ByteBuffer.allocate(0), allow)
                            : rendered(Problems.noMethod(method, parsed.path()), allow));
        }
        Route route = ((Router.Found.At) found).route();
        dialect = route.dialect();
        operation = dialect.operation(route, parsed.parameters());
        if (HttpUtil.getContentLength(request, 0L) > shared.limits.bodyBytesMax()) {
            return Optional.of(response(Problems.tooLarge(shared.limits.bodyBytesMax())));
        }
        return admit(waitedNanos, nowNanos);
    }

    /**
     * Returns true if the Host header is localhost, an IP address or configured. This prevents DNS rebinding, in
     * which a web page reaches a loopback port through a name that its author controls.
     */
    private boolean isAllowedHost(String host) {
        // A colon inside brackets is part of an IPv6 address.
        int end = host.indexOf(':', Math.max(0, host.indexOf(']')));
        String name = (end < 0 ? host : host.substring(0, end)).toLowerCase(Locale.ROOT);
        return LocalNames.isLocal(name) || shared.limits.allowedHosts().contains(name);
    }

    private Optional<WebResponse> admit(long waitedNanos, long nowNanos) {
        if (operation.criticality().isEmpty()) {
            return Optional.empty();
        }
        return gate.flatMap(loop -> loop.reject(operation, waitedNanos, nowNanos))
                .map(shed -> response(Problems.of(new Overloaded(
                        OVERLOADED_MESSAGE,
                        shed.elsewhere() ? Signal.TRY_ELSEWHERE : Signal.RETRY_AFTER,
                        shed.elsewhere()
                                ? Optional.empty()
                                : Optional.of(Duration.ofMillis(Math.round(shed.waitMillis())))))));
    }

    /** Executes the request and calls back once with the outcome, on any thread. */
    void run(ByteBuffer body, BiConsumer<Exchange, Outcome> callback) {
        begunNanos = shared.ticker.getAsLong();
        if (rejection.isPresent()) {
            WebResponse response = rejection.get();
            callback.accept(this, new Outcome.Done(new HttpReply.Complete(() -> response)));
            return;
        }
        CompletionStage<? extends Outcome> outcome;
        Router.Found.At at = (Router.Found.At) found;
        BiConsumer<Exchange, Outcome> ended = (exchange, end) -> {
            shared.meters.ended(at.route(), end, shared.ticker.getAsLong() - arrivedNanos);
            callback.accept(exchange, end);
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
        if (operation.feedsConcurrencyLimit() && !outcome.toCompletableFuture().isDone()) {
            waits = true;
            waitsAs = operation.criticality().orElse(Criticality.NORMAL);
            gate.ifPresent(loop -> loop.waitStarted(waitsAs));
        }
        outcome.whenComplete((done, error) ->
                ended.accept(this, done == null ? new Outcome.Failed(error == null ? missingOutcome() : error) : done));
    }

    private static Throwable missingOutcome() {
        return new NullPointerException("handler returned no outcome");
    }

    private CompletionStage<? extends Outcome> begin(Router.Found.At at, ByteBuffer body) {
        Map<String, String> headers = Headers.of(request.headers());
        CallContext sent = context(headers);
        RequestTarget parsed = target;
        if (parsed == null) {
            throw new IllegalArgumentException("request has no target");
        }
        Optional<InetSocketAddress> caller =
                ForwardedFor.caller((InetSocketAddress) peer, headers, shared.isTrustedProxy);
        // A caller whose proxy names no host counts as that proxy.
        SocketAddress from = caller.isPresent() ? caller.get() : peer;
        CallContext requested = sent.withOrigin(Origin.of(dialect.api(), from));
        // The audit log records the address of callers that change something, and the impact report that of watchers.
        CallContext known = request.method().equals(HttpMethod.GET) && operation != Operation.WATCH
                ? requested
                : requested.withFrom(AdmissionController.formatAddress(from));
        Map<String, List<String>> parameters = parsed.parameters();
        List<String> variables = at.names();
        Optional<String> inQuery = variables.equals(List.of(Route.IN_QUERY))
                ? at.route().variable().filter(parameters::containsKey)
                : Optional.empty();
        if (inQuery.isPresent()) {
            parameters = new LinkedHashMap<>(parameters);
            variables = Objects.requireNonNull(parameters.remove(inQuery.get()));
            if (variables.size() > 1) {
                throw new InvalidArgument(
                        inQuery.get(), "must be given only once, got " + variables.size() + " values");
            }
        }
        WebRequest web = new WebRequest(request.method().name(), parsed.path(), parameters, headers, body, known);
        web = at.route().dialect().scoped(web, at.route(), variables);
        if (operation.criticality().isPresent()) {
            // This follows the choice of the namespace, because each has its own quotas.
            web = web.with(web.parameters(), admitted(operation.criticality().get(), web.context(), from));
        }
        Router.check(at.route(), web);
        HttpCall call = new HttpCall(web, variables, caller);
        return at.route().handler().run(call).thenCompose(reply -> outcome(reply, call));
    }

    private CallContext context(Map<String, String> headers) {
        CallContext context = Headers.context(headers);
        Optional<String> token = dialect.token(headers, target == null ? Map.of() : target.parameters());
        return token.isPresent() ? context.withToken(token) : context;
    }

    private CallContext admitted(Criticality criticality, CallContext requested, SocketAddress from) {
        gate.ifPresent(loop -> loop.resume(criticality));
        return shared.admission.admitted(requested, arrivedNanos, from);
    }

    private static CompletionStage<? extends Outcome> outcome(HttpReply reply, HttpCall call) {
        if (reply instanceof HttpReply.Stream streaming) {
            // Poll once without waiting, so that an invalid query gets an error status instead of an event stream.
            CompletableFuture<Void> ended = new CompletableFuture<>();
            return streaming
                    .events()
                    .opening()
                    .apply(ended)
                    .next(call.token(), Duration.ZERO)
                    .thenApply(first -> new Outcome.Streaming(streaming.events(), first, ended));
        }
        return CompletableFuture.completedFuture(new Outcome.Done((HttpReply.Complete) reply));
    }

    /** Renders an outcome as a response. Runs on the connection's event loop. */
    WebResponse render(Outcome outcome) {
        if (outcome instanceof Outcome.Done done) {
            try {
                return shared.compressor.encode(done.reply().response().get(), this::acceptsGzip);
            } catch (RegistryException e) {
                return failure(e);
            } catch (RuntimeException | Error e) {
                return failure(e);
            }
        }
        return failure(((Outcome.Failed) outcome).failure());
    }

    private boolean acceptsGzip() {
        String accepted = String.join(",", request.headers().getAll(HttpHeaderNames.ACCEPT_ENCODING));
        return Accepted.lists(accepted, ResponseCompressor.GZIP);
    }

    /**
     * Returns the response, or a refusal if there is no room for it. A body outside the heap needs none, because the
     * connections share it. The caller of a write must learn that it took effect.
     */
    WebResponse withinMemory(WebResponse response, UnsentResponses.Reader reader) {
        ByteBuffer body = response.body();
        return isWatch() || body.isDirect() || !isRepeatable() || reader.admitsRead(body.remaining())
                ? response
                : response(memoryExhausted());
    }

    boolean isWatch() {
        return operation == Operation.WATCH;
    }

    private boolean isRepeatable() {
        return operation.criticality().isPresent()
                && (request.method().equals(HttpMethod.GET) || POSTED_READS.contains(operation));
    }

    private WebResponse failure(Throwable failure) {
        Throwable cause = Futures.cause(failure);
        if (cause instanceof RegistryException error) {
            return response(Problems.of(error));
        }
        if (cause instanceof Preconditions.Failed failed) {
            return Problems.preconditionFailed(String.valueOf(failed.getMessage()))
                    .response();
        }
        if (cause instanceof HttpCall.UnsupportedBody body) {
            return body.problem().response();
        }
        shared.logFailure(request.method() + " " + (target == null ? "" : target.path()), cause);
        return response(Problems.failed());
    }

    /** Renders a problem in the form that this client can recover from. */
    private WebResponse response(Problems.Problem problem) {
        if (problem.isTransient()
                && followsChanges()
                && HttpCall.prefersEvents(String.join(",", request.headers().getAll(HttpHeaderNames.ACCEPT)))) {
            return EventStream.retryLater(problem);
        }
        // 401 rejects the Authorization header, and would make a browser forget its login to the proxy.
        if (problem.status() == 401 && request.headers().contains(Headers.TOKEN)) {
            return rendered(problem.withStatus(403), Map.of());
        }
        return rendered(problem, Map.of());
    }

    private WebResponse rendered(Problems.Problem problem, Map<String, String> headers) {
        return dialect.error(
                problem.response(headers),
                problem.field().map(field -> field + ": ").orElse("") + problem.detail(),
                problem.causes());
    }

    /** Returns true for a long poll or a request for an event stream. */
    boolean followsChanges() {
        return operation == Operation.WATCH || operation == Operation.CATALOG;
    }

    /** Reports the request's latency to the concurrency limit. Runs on the connection's event loop. */
    void ended() {
        if (waits) {
            waits = false;
            long tookNanos = shared.ticker.getAsLong() - begunNanos;
            gate.ifPresent(loop -> loop.waitEnded(waitsAs, tookNanos));
        }
    }

    /** Releases the request's concurrency slot after the client has disconnected. */
    void disconnected() {
        ended();
    }
}
