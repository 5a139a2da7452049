// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.CalledHost;
import io.tagbahn.client.calls.FailureKind;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.client.internal.config.Limits;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.ResponseInfo;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** One request of an {@code HttpCaller}. It makes an {@link HttpAttempt} for each host that the caller picks, and chooses the response. */
public final class HttpCall<T> implements ProtocolCall<Integer> {

    private final CallerRuntime caller;
    private final CallerContext context;
    private final HttpTransport transport;
    private final Destination destination;
    private final HttpRequest request;
    private final BodyHandler<T> handler;
    private final Duration timeout;
    private final long startNanos;
    private boolean isBlocking;
    private volatile @Nullable Connecting connection;
    private volatile boolean wasSentEarlier;

    /** Empty if the last attempt has failed before it had a request. */
    private volatile Optional<HttpAttempt<T>> current = Optional.empty();

    /** The newest attempt comes first. */
    @GuardedBy("this")
    private final Deque<HttpAttempt<T>> attempts = new ArrayDeque<>(2);

    @GuardedBy("this")
    private boolean isEnded;

    public HttpCall(
            CallerRuntime caller,
            HttpTransport transport,
            Destination destination,
            HttpRequest request,
            BodyHandler<T> handler) {
        this.caller = caller;
        this.context = caller.context();
        this.transport = transport;
        this.destination = destination;
        this.request = Objects.requireNonNull(request, "request");
        this.handler = Objects.requireNonNull(handler, "handler");
        this.timeout = Limits.usable(request.timeout().orElse(context.config().timeout()));
        this.startNanos = context.nanos().getAsLong();
    }

    /** Both forms declare the call idempotent, because {@link #mayRetry} applies the rules of HTTP. */
    public HttpResponse<T> send() {
        isBlocking = true;
        RuntimeException failure = null;
        try {
            caller.callBlocking(destination, timeout, Idempotency.IDEMPOTENT, this);
        } catch (RuntimeException e) {
            failure = e;
        }
        try {
            return end(failure).get();
        } catch (ExecutionException e) {
            throw CallerRuntime.withStack(CallerRuntime.unchecked(e.getCause()));
        } catch (InterruptedException e) {
            endAttempts().forEach(HttpAttempt::abandon);
            Thread.currentThread().interrupt();
            throw CallerRuntime.unchecked(failure == null ? e : failure);
        }
    }

    public CompletableFuture<HttpResponse<T>> sendAsync() {
        CompletionStage<Integer> call = new GuardedCall<>(
                        context,
                        destination,
                        Idempotency.IDEMPOTENT,
                        timeout,
                        this,
                        context.callTimer(),
                        /* hasOwnTimeout= */ true)
                .start();
        CompletableFuture<HttpResponse<T>> result = new CompletableFuture<>();
        // The application's continuations may block, so they must not run on a thread of the HTTP client.
        call.whenCompleteAsync(
                (status, failure) -> {
                    CompletableFuture<HttpResponse<T>> last = end(failure);
                    var _ = last.whenCompleteAsync(
                            (response, error) -> hand(result, response, error),
                            last.isDone() ? Runnable::run : context.callbacks());
                },
                context.callbacks());
        var _ = result.whenComplete((response, error) -> {
            if (!call.toCompletableFuture().cancel(true) && result.isCancelled()) {
                endAttempts().forEach(HttpAttempt::abandon);
            }
        });
        return result;
    }

    private void hand(CompletableFuture<HttpResponse<T>> result, HttpResponse<T> response, @Nullable Throwable error) {
        if (error != null) {
            result.completeExceptionally(error instanceof CompletionException ? error : new CompletionException(error));
        } else if (!result.complete(response)) {
            endAttempts().forEach(HttpAttempt::abandon); // nobody would close the response's stream
        }
    }

    /** Returns the response to the last attempt that a host may have executed, or else the call's failure. An earlier 429 must not hide an unknown outcome. */
    private CompletableFuture<HttpResponse<T>> end(@Nullable Throwable failure) {
        HttpAttempt<T> answered = null;
        boolean isDecided = failure instanceof CancellationException;
        for (HttpAttempt<T> attempt : endAttempts()) {
            if (!isDecided && attempt.hasResponse()) {
                answered = attempt;
            } else {
                attempt.discard();
            }
            isDecided |= !attempt.isUnsent() && !attempt.lackedBody();
        }
        return answered == null
                ? CompletableFuture.failedFuture(Objects.requireNonNull(failure))
                : answered.deliver(timeout.minusNanos(context.nanos().getAsLong() - startNanos), failure)
                        .toCompletableFuture();
    }

    private synchronized List<HttpAttempt<T>> endAttempts() {
        isEnded = true;
        return List.copyOf(attempts);
    }

    private synchronized void add(HttpAttempt<T> attempt) {
        if (isEnded) {
            throw new CancellationException("the call has ended");
        }
        attempts.push(attempt);
        current = Optional.of(attempt);
    }

    @Override
    public void beforeAttempt(Connecting next) {
        connection = next;
        wasSentEarlier = false;
        current = Optional.empty();
    }

    /** Makes an attempt, whose result is the response's status. */
    @Override
    public CompletionStage<Integer> on(CalledHost host) throws InterruptedException {
        HttpClient client = transport.get();
        HttpAttempt<T> attempt = new HttpAttempt<>(context, client, request, host, handler, this::isSafeToRepeat);
        add(attempt);
        attempt.startTimers(host.remaining(), transport, Objects.requireNonNull(connection));
        return isBlocking ? attempt.send(client, transport) : attempt.sendAsync(client, transport);
    }

    @Override
    public boolean isConnecting() {
        return current.filter(HttpAttempt::isConnecting).isPresent();
    }

    @Override
    public boolean gotNoConnection(Throwable cause) {
        wasSentEarlier =
                current.filter(attempt -> attempt.failedToReconnect(cause)).isPresent();
        return wasSentEarlier || current.map(HttpAttempt::isUnsent).orElse(true);
    }

    @Override
    public boolean wasSentEarlier() {
        return wasSentEarlier;
    }

    @Override
    public boolean wasAwaitingOwnBody() {
        return current.filter(HttpAttempt::wasAwaitingOwnBody).isPresent();
    }

    @Override
    public boolean mayRetry(FailureKind kind) {
        return current.map(attempt -> attempt.mayRetry(kind)).orElse(true);
    }

    /** Without a limit, the router also treats a 503 as a rejection. */
    @Override
    public boolean needsAnotherHost(FailureKind kind) {
        return ProtocolCall.super.needsAnotherHost(kind)
                || (current.flatMap(HttpAttempt::head).isPresent() && !isRanked());
    }

    private boolean isRanked() {
        return destination.target() instanceof CallTarget.Selected selected
                && selected.selector().limit() < Integer.MAX_VALUE;
    }

    private boolean isSafeToRepeat(FailureKind kind) {
        return HttpRules.isSafeToRepeat(kind, HttpRules.isIdempotent(request.method()), isRanked());
    }

    @Override
    public boolean isAwaitingHost() {
        return current.filter(HttpAttempt::isAwaitingHost).isPresent();
    }

    @Override
    public boolean isErrorResponse() {
        return current.flatMap(HttpAttempt::head)
                .filter(head -> head.statusCode() >= 400)
                .isPresent();
    }

    @Override
    public Optional<Duration> retryAfter() {
        return current.flatMap(HttpAttempt::head)
                .filter(head -> HttpRules.isOverloaded(head.statusCode()))
                .map(ResponseInfo::headers)
                .flatMap(headers -> HttpRules.retryAfter(
                        headers.firstValue("Retry-After").orElse(null),
                        headers.firstValue("Date").orElse(null),
                        CallerRuntime.CLOCK.instant()));
    }
}
