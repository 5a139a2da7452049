// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.ProviderRow;
import io.tagbahn.client.calls.CallFailed;
import io.tagbahn.client.calls.CalledHost;
import io.tagbahn.client.calls.FailureKind;
import io.tagbahn.client.calls.HostRejected;
import io.tagbahn.client.internal.hosts.UriHosts;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.HostPort;
import io.tagbahn.text.Causes;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.ResponseInfo;
import java.net.http.HttpTimeoutException;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/**
 * The exchange of an {@link HttpCall} with one host. Thread-safe.
 *
 * <p>It uses none of the JDK's timeouts. The connect timeout can end a request that has been sent, and the request's timeout covers either no
 * body or, since Java 26, even a stream that the application is reading.
 *
 * <p>A pooled connection refers to its last attempt, and a client that is not closed ends only once it is unreachable. So no field may lead to the client.
 */
final class HttpAttempt<T> implements BodyHandler<T> {

    /** An unwanted body is read for this long, which keeps its connection usable. */
    private static final Duration DRAIN_MAX = Duration.ofMillis(500);

    private final CallerContext context;
    private final HostPort address;
    /** The application's request, which gets the host's address when it is sent. */
    private volatile HttpRequest request;

    private final ProviderRow row;
    private final BodyHandler<T> handler;
    private final Predicate<FailureKind> isSafeToRepeat;
    private final OutgoingBody requestBody;
    private final HandledBody<T> responseBody = new HandledBody<>();
    private final CompletableFuture<HttpResponse<T>> exchange = new CompletableFuture<>();
    private final boolean followsRedirects;
    private final boolean isJdkClient;

    /** Ends the attempt with the handler's result, with null if the response is held, or with the first failure. */
    private final CompletableFuture<T> outcome = new CompletableFuture<>();

    private volatile boolean isAsync;
    private volatile Runnable cancelExchange = () -> {};
    private volatile @Nullable ResponseInfo head;
    /** Whether the response stays unread, because another host might improve on it and a handler may work only once. */
    private volatile boolean isHeld;

    private volatile boolean isUnsent;
    private volatile boolean wasAwaitingOwnBody;

    HttpAttempt(
            CallerContext context,
            HttpClient client,
            HttpRequest original,
            CalledHost host,
            BodyHandler<T> handler,
            Predicate<FailureKind> isSafeToRepeat) {
        this.context = context;
        this.handler = handler;
        this.isSafeToRepeat = isSafeToRepeat;
        this.address = host.address();
        this.row = host.row();
        this.request = original;
        this.requestBody = new OutgoingBody(original.bodyPublisher().orElseGet(BodyPublishers::noBody));
        this.followsRedirects = client.followRedirects() != HttpClient.Redirect.NEVER;
        this.isJdkClient = HttpTransport.isOfJdk(client);
    }

    /** Copies all of a request but its method, body and timeout. */
    private static HttpRequest.Builder copyFor(HostPort address, HttpRequest request) {
        HttpRequest.Builder copy = HttpRequest.newBuilder().expectContinue(request.expectContinue());
        request.version().ifPresent(copy::version);
        request.headers().map().forEach((name, values) -> values.forEach(value -> copy.header(name, value)));
        URI uri = request.uri();
        String query = uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery();
        return copy.uri(URI.create(uri.getScheme() + "://" + address + uri.getRawPath() + query));
    }

    void startTimers(Duration timeout, HttpTransport transport, ProtocolCall.Connecting connection) {
        cancelAtEnd(context.callTimer().after(timeout, () -> fail(timedOut(timeout))));
        if (isJdkClient) {
            requestBody.onFirstUse(connection.onEstablished());
            limitConnecting(
                    transport.connectTimeout(timeout, /* hasAlternative= */ true),
                    timeout,
                    connection.hasAlternative());
            limitConnecting(transport.connectTimeout(timeout, /* hasAlternative= */ false), timeout, () -> true);
        }
    }

    private void limitConnecting(Duration limit, Duration timeout, BooleanSupplier applies) {
        if (limit.compareTo(timeout) < 0) {
            cancelAtEnd(context.pauses().after(context.callTimer(), limit, () -> {
                if (isConnecting() && applies.getAsBoolean() && requestBody.withdraw()) {
                    fail(timedOut(limit));
                }
            }));
        }
    }

    private void cancelAtEnd(Scheduler.Scheduled timer) {
        var _ = outcome.whenComplete((value, error) -> timer.cancel());
    }

    boolean isConnecting() {
        return isJdkClient && requestBody.isUntouched();
    }

    private IOException timedOut(Duration limit) {
        String within = " within " + limit.toMillis() + " ms";
        if (isJdkClient && requestBody.withdraw()) {
            return new HttpConnectTimeoutException("no connection" + within);
        }
        wasAwaitingOwnBody = requestBody.isAwaitingSource();
        return new HttpTimeoutException(
                (wasAwaitingOwnBody ? "the request's body was not supplied" : "no complete response") + within);
    }

    /**
     * Returns a stage that is complete. Only an interrupt ends an exchange, and ours could swallow the application's, so it runs on another
     * thread. A client that wraps the JDK's may need this thread, unless it would resolve a name there, which no timeout could end.
     */
    CompletionStage<Integer> send(HttpClient client, HttpTransport transport) throws InterruptedException {
        try {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            } else if (!isJdkClient && address.host().address().isPresent()) {
                sendHere(client);
            } else {
                sendAsync(client, transport);
            }
            outcome.get();
        } catch (ExecutionException | CancellationException e) {
            return status();
        } catch (InterruptedException e) {
            wasAwaitingOwnBody = requestBody.isAwaitingSource();
            fail(e);
            throw e;
        }
        return status();
    }

    private void sendHere(HttpClient client) throws InterruptedException {
        BlockingExchange blocking = new BlockingExchange();
        cancelExchange = blocking::cancel;
        try {
            exchange.complete(blocking.send(client, outgoing(), this));
            if (!opensAtOnce()) {
                open();
            }
            read();
        } catch (IOException | RuntimeException e) {
            fail(Futures.cause(e));
        }
    }

    /**
     * The JDK's {@code sendAsync} reports a failure through the common pool, which the application may have blocked, so another thread calls
     * its {@code send}. A client that wraps the JDK's starts on this thread if it can, because it may read the thread's trace.
     */
    CompletionStage<Integer> sendAsync(HttpClient client, HttpTransport transport) {
        if (isJdkClient || !UriHosts.accepts(address)) {
            transport.runExchange(client, () -> {
                try {
                    sendHere(client);
                } catch (InterruptedException | Error e) {
                    fail(e);
                }
            });
        } else {
            start(client);
        }
        CompletionStage<Integer> status = status();
        status.whenComplete((code, error) -> {
            if (error instanceof CancellationException) {
                fail(error);
            }
        });
        return status;
    }

    private void start(HttpClient client) {
        isAsync = true;
        responseBody.onReadable(this::read);
        try {
            CompletableFuture<HttpResponse<T>> running = client.sendAsync(outgoing(), this);
            cancelExchange = () -> running.cancel(true);
            var _ = running.whenComplete((response, error) -> {
                Futures.complete(exchange, response, error);
                if (error != null) {
                    fail(Futures.cause(error));
                }
            });
        } catch (UnknownHostException | RuntimeException e) {
            fail(e);
        }
        if (outcome.isCompletedExceptionally()) {
            cancelUnansweredExchange();
        }
    }

    /** Returns the request with the host's address and the observed body. Blocks if the JDK cannot resolve the host's name itself. */
    private HttpRequest outgoing() throws UnknownHostException {
        HttpRequest original = request;
        HttpRequest.Builder copy = copyFor(
                UriHosts.usable(address, "https".equalsIgnoreCase(original.uri().getScheme())), original);
        HttpRequest outgoing = copy.method(original.method(), requestBody).build();
        original.timeout().ifPresent(copy::timeout);
        request = copy.method(original.method(), original.bodyPublisher().orElseGet(BodyPublishers::noBody))
                .build();
        if (outcome.isDone()) {
            throw new CancellationException();
        }
        return outgoing;
    }

    @Override
    public BodySubscriber<T> apply(ResponseInfo received) {
        requestBody.close();
        isHeld = HttpRules.isOverloaded(received.statusCode()) && mayRetry(HttpRules.kindOf(received.statusCode()));
        synchronized (this) {
            head = received;
        }
        if (opensAtOnce()) {
            open();
        }
        return responseBody;
    }

    private void open() {
        if (!isHeld) {
            responseBody.open(handler, head().orElseThrow());
        }
    }

    /**
     * A blocking exchange opens the body only once an interrupt can no longer cancel the exchange. Under HTTP/2, a cancellation harms no other
     * request, and the JDK discards an unread body if the host closes the connection.
     */
    private boolean opensAtOnce() {
        return isAsync || head().orElseThrow().version() != HttpClient.Version.HTTP_1_1;
    }

    private void read() {
        if (isHeld && followsRedirects) {
            var _ = exchange.thenRun(() -> outcome.complete(null));
        } else if (isHeld) {
            outcome.complete(null);
        } else {
            responseBody.result().whenComplete((value, error) -> {
                if (error == null) {
                    outcome.complete(value);
                } else {
                    fail(error);
                }
            });
        }
    }

    private void fail(Throwable cause) {
        if (!outcome.isDone()) {
            requestBody.close();
            boolean isUntouched = requestBody.withdraw();
            isUnsent = isJdkClient ? isUntouched : failedToConnect(cause, isUntouched);
            if (outcome.completeExceptionally(
                    requestBody.failure().<Throwable>map(own -> own).orElse(cause))) {
                requestBody.abort(cause);
                cancelUnansweredExchange();
                responseBody.abort(cause);
            }
        }
    }

    /**
     * Another client may read the body before it connects, or send one of its own, which leaves only its exception as proof. Once it has the
     * body, the exception must not come from a second request.
     */
    private boolean failedToConnect(Throwable cause, boolean isUntouched) {
        return head == null
                && (isUntouched || !(followsRedirects || isRepeatedByJdk() || requestBody.wasReadByJdk()))
                && ConnectFailures.nothingWasSent(cause);
    }

    /**
     * Cancelling an exchange closes its connection, even if the JDK has read the body and given the connection to another request. So
     * once the response has started, only its body is cancelled. The lock keeps it from starting during the cancellation.
     */
    private synchronized void cancelUnansweredExchange() {
        if (head == null) {
            cancelExchange.run();
        }
    }

    /** Returns the response's status, as a failure if it counts against the host. */
    private CompletionStage<Integer> status() {
        CompletableFuture<Integer> status = new CompletableFuture<>();
        var _ = outcome.whenComplete((value, error) -> {
            if (!hasResponse()) {
                status.completeExceptionally(explain(error));
                return;
            }
            int code = head().orElseThrow().statusCode();
            switch (HttpRules.kindOf(code)) {
                case ANSWERED -> status.complete(code);
                case REJECTED -> status.completeExceptionally(new HostRejected("status " + code));
                default -> status.completeExceptionally(new IOException("status " + code));
            }
        });
        return status;
    }

    private static Throwable explain(Throwable error) {
        if (error instanceof ConnectException && Causes.include(error, ClosedChannelException.class)) {
            // The JDK connects a second time on the closed channel, and reports only that.
            return new ConnectException("connection refused, or no route to the host").initCause(error);
        }
        // The client reports some malformed responses as illegal arguments.
        return error instanceof RuntimeException
                        && !(error instanceof CallFailed || error instanceof CancellationException)
                ? new IOException(error)
                : error;
    }

    Optional<ResponseInfo> head() {
        return Optional.ofNullable(head);
    }

    boolean hasResponse() {
        return (outcome.isDone() && !outcome.isCompletedExceptionally())
                || responseBody.handlerFailure().isPresent();
    }

    /** Returns whether the attempt has failed, and no byte of its request can have reached the host. */
    boolean isUnsent() {
        return isUnsent;
    }

    /** Returns whether the attempt has failed because its body could not be read, so that the host got no complete request. */
    boolean lackedBody() {
        return head == null && requestBody.failure().isPresent();
    }

    /** Returns whether the JDK has tried to repeat the request after its connection broke, and has got no new connection. */
    boolean failedToReconnect(Throwable cause) {
        return !isUnsent
                && head == null
                && isRepeatedByJdk()
                && (cause instanceof ConnectException || Causes.include(cause, SSLHandshakeException.class));
    }

    private boolean isRepeatedByJdk() {
        return request.method().equals("GET") || request.method().equals("HEAD");
    }

    boolean mayRetry(FailureKind kind) {
        return (head == null || isHeld) && !wasRedirected() && requestBody.isRepeatable() && isSafeToRepeat.test(kind);
    }

    /** A host that redirects may have executed the request, whatever the next response is. */
    private boolean wasRedirected() {
        return followsRedirects
                && hasResponse()
                && exchange.join().previousResponse().isPresent();
    }

    boolean isAwaitingHost() {
        return head == null && !wasAwaitingOwnBody && !requestBody.isAwaitingSource();
    }

    boolean wasAwaitingOwnBody() {
        return wasAwaitingOwnBody;
    }

    /**
     * Returns the response of an attempt that has one. This applies the handler to a held response, and so may block.
     *
     * @param failure takes the place of a held response whose body does not arrive
     */
    CompletionStage<HttpResponse<T>> deliver(Duration timeout, @Nullable Throwable failure) {
        CompletionStage<T> body = isHeld ? readHeld(handler, timeout) : outcome;
        return body.handle((value, error) -> {
            if (error != null) {
                throw CallerRuntime.unchecked(responseBody.handlerFailure().orElse(failure));
            }
            return new ReadResponse<>(
                    followsRedirects ? Optional.empty() : Optional.of(request),
                    head().orElseThrow(),
                    exchange,
                    value,
                    row);
        });
    }

    /** Releases the connection of an attempt whose response will not be delivered. */
    void discard() {
        if (isHeld && hasResponse()) {
            readHeld(BodyHandlers.replacing(null), DRAIN_MAX);
        } else {
            abandon();
        }
    }

    /** Ends the exchange at any point, even after its response has been delivered. */
    void abandon() {
        CancellationException cause = new CancellationException("the call was abandoned");
        fail(cause);
        responseBody.abort(cause);
    }

    private CompletionStage<T> readHeld(BodyHandler<T> reader, Duration limit) {
        responseBody.open(reader, head().orElseThrow());
        Scheduler.Scheduled deadline = context.callTimer().after(limit, () -> responseBody.abort(timedOut(limit)));
        return responseBody.result().whenComplete((value, error) -> deadline.cancel());
    }
}
