// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.concurrent.Scheduler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpResponse.ResponseInfo;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One request of an {@link HttpCaller}, with all its attempts. The body of a response that another host might improve on is held back
 * unread, because a body handler may work only once.
 */
final class HttpCall<T> implements ProtocolCall<Integer> {

    /** An unwanted body is read for this long, which keeps its connection usable. */
    private static final Duration DRAIN_MAX = Duration.ofMillis(500);

    private final Caller caller;
    private final HttpClients clients;
    private final Destination destination;
    private final HttpRequest request;
    private final BodyHandler<T> handler;
    private final Duration timeout;
    private final long startNanos;
    private final Scheduler timer;
    private boolean isBlocking;
    private volatile HttpClient client;
    private volatile @Nullable Attempt current;

    /** The last attempt that has got a response. */
    @GuardedBy("this")
    private @Nullable Attempt responded;

    /** How many later attempts may have reached a host. An earlier 429 must not hide that one of them may have been executed. */
    @GuardedBy("this")
    private int unanswered;

    @GuardedBy("this")
    private boolean isEnded;

    HttpCall(Caller caller, HttpClients clients, Destination destination, HttpRequest request, BodyHandler<T> handler) {
        this.caller = caller;
        this.clients = clients;
        this.client = clients.quick();
        this.destination = destination;
        this.request = Objects.requireNonNull(request, "request");
        this.handler = Objects.requireNonNull(handler, "handler");
        this.timeout = request.timeout().orElse(caller.context().config().timeout());
        this.startNanos = caller.context().nanos().getAsLong();
        this.timer = caller.context().callTimer();
    }

    /** Uses the client's blocking method, because the other one costs a change of threads. {@link #mayRetry} applies the idempotency. */
    HttpResponse<T> send() {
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
            throw Caller.withStack(Caller.unchecked(e.getCause()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Caller.unchecked(failure == null ? e : failure);
        }
    }

    CompletableFuture<HttpResponse<T>> sendAsync() {
        CompletionStage<Integer> call = caller.callAsyncAt(destination, timeout, Idempotency.IDEMPOTENT, this);
        CompletableFuture<HttpResponse<T>> result = new CompletableFuture<>();
        call.handle((status, error) -> end(error))
                .thenCompose(response -> response)
                .whenComplete((response, error) -> Futures.complete(result, response, error));
        CompletionStage<?> abandoned = result;
        abandoned.whenComplete((response, error) -> call.toCompletableFuture().cancel(true));
        return result;
    }

    /** Returns the last response if there is one, and otherwise the call's failure. */
    private CompletableFuture<HttpResponse<T>> end(@Nullable Throwable failure) {
        Attempt last;
        boolean isFinal;
        synchronized (this) {
            isEnded = true;
            last = responded;
            isFinal = unanswered == 0 && !(failure instanceof CancellationException);
        }
        if (last != null) {
            if (isFinal) {
                return last.deliver(failure);
            }
            last.discard();
        }
        return CompletableFuture.failedFuture(Objects.requireNonNull(failure));
    }

    @Override
    public void beforeAttempt(BooleanSupplier hasAlternative) {
        client = hasAlternative.getAsBoolean() ? clients.quick() : clients.patient();
    }

    /** Makes an attempt, whose result is the response's status. */
    @Override
    public CompletionStage<Integer> on(CalledHost host) throws InterruptedException {
        Attempt attempt = new Attempt();
        current = attempt;
        HttpRequest addressed = addressedTo(host);
        synchronized (this) {
            unanswered++;
        }
        if (isBlocking) {
            Scheduler.Scheduled deadline = timer.after(host.remaining(), attempt.body::expire);
            try {
                attempt.ended(client.send(addressed, attempt), null);
            } catch (IOException | RuntimeException e) {
                attempt.ended(null, e);
            } finally {
                deadline.cancel();
            }
        } else {
            CompletionStage<HttpResponse<T>> exchange = client.sendAsync(addressed, attempt);
            exchange.whenComplete(attempt::ended);
            CompletionStage<Integer> status = attempt.status;
            status.whenComplete((code, error) -> {
                if (attempt.status.isCancelled()) {
                    attempt.abandon(exchange.toCompletableFuture());
                }
            });
        }
        return attempt.status;
    }

    private HttpRequest addressedTo(CalledHost host) {
        URI uri = request.uri();
        String query = uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery();
        HttpRequest.Builder copy = HttpRequest.newBuilder(request, (name, value) -> true)
                .timeout(host.remaining().isZero() ? Limits.TIME_MIN : host.remaining());
        try {
            return copy.uri(URI.create(uri.getScheme() + "://" + host.address() + uri.getRawPath() + query))
                    .build();
        } catch (IllegalArgumentException e) {
            throw new NotSent("the JDK's HTTP client does not accept the address " + host.address(), e);
        }
    }

    @Override
    public boolean mayRetry(FailureKind kind) {
        return !Objects.requireNonNull(current).isHandled && isRepeatable(kind);
    }

    /** Without a limit, the router also treats a 503 as a rejection. */
    @Override
    public boolean needsAnotherHost(FailureKind kind) {
        return ProtocolCall.super.needsAnotherHost(kind) || (currentHead().isPresent() && !isRanked());
    }

    private boolean isRanked() {
        return destination.target() instanceof CallTarget.Selected selected
                && selected.selector().limit() < Integer.MAX_VALUE;
    }

    private boolean isRepeatable(FailureKind kind) {
        // A stream that was read once may be empty the second time, and nothing would notice.
        boolean isStream =
                request.bodyPublisher().filter(body -> body.contentLength() < 0).isPresent();
        return (kind == FailureKind.NOT_SENT || !isStream)
                && HttpRules.isSafeToRepeat(kind, HttpRules.isIdempotent(request.method()), isRanked());
    }

    private Optional<ResponseInfo> currentHead() {
        return Optional.ofNullable(current).map(attempt -> attempt.head);
    }

    @Override
    public boolean isAwaitingHost() {
        return currentHead().isEmpty();
    }

    @Override
    public Optional<Duration> retryAfter() {
        return currentHead()
                .filter(head -> HttpRules.isOverloaded(head.statusCode()))
                .map(ResponseInfo::headers)
                .flatMap(headers -> HttpRules.retryAfter(
                        headers.firstValue("Retry-After").orElse(null),
                        headers.firstValue("Date").orElse(null),
                        Instant.now()));
    }

    /** The exchange with one host. */
    private final class Attempt implements BodyHandler<T> {
        final CompletableFuture<Integer> status = new CompletableFuture<>();
        final HandledBody<T> body = new HandledBody<>();
        volatile @Nullable ResponseInfo head;
        /** Whether the application's handler has got the response. */
        volatile boolean isHandled;

        private volatile Flow.@Nullable Publisher<List<ByteBuffer>> heldBody;
        private volatile @Nullable HttpResponse<T> response;

        @Override
        public BodySubscriber<T> apply(ResponseInfo received) {
            synchronized (this) {
                head = received;
            }
            int code = received.statusCode();
            if (status.isDone() || (HttpRules.isOverloaded(code) && isRepeatable(HttpRules.kindOf(code)))) {
                return BodySubscribers.mapping(BodySubscribers.ofPublisher(), unread -> {
                    heldBody = unread;
                    return null;
                });
            }
            isHandled = true;
            return body.open(handler, received);
        }

        /**
         * Cancelling an exchange closes its connection, even if the JDK has read the body and given the connection to another request. So
         * once the response has started, only its body is cancelled. The lock keeps it from starting during the cancellation.
         */
        void abandon(CompletableFuture<?> exchange) {
            body.expire();
            synchronized (this) {
                if (head == null) {
                    exchange.cancel(true);
                }
            }
        }

        void ended(@Nullable HttpResponse<T> received, @Nullable Throwable error) {
            if (error != null && body.handlerFailure().isEmpty()) {
                failed(Futures.cause(error));
                return;
            }
            response = received;
            Attempt unwanted = this;
            synchronized (HttpCall.this) {
                if (!isEnded && !status.isDone()) {
                    unwanted = responded;
                    responded = this;
                    unanswered = 0;
                }
            }
            if (unwanted != null) {
                unwanted.discard();
            }
            int code = Objects.requireNonNull(head).statusCode();
            switch (HttpRules.kindOf(code)) {
                case ANSWERED -> status.complete(code);
                case REJECTED -> status.completeExceptionally(new HostRejected("status " + code));
                default -> status.completeExceptionally(new IOException("status " + code));
            }
        }

        private void failed(Throwable cause) {
            if (head == null
                    && (cause instanceof UncheckedIOException || cause.getCause() instanceof UncheckedIOException)) {
                // The JDK's publishers fail in this way, which says nothing about the host.
                status.completeExceptionally(new CallFailed("cannot read the request's body", cause));
                return;
            }
            if (FailureKind.of(cause) == FailureKind.NOT_SENT) {
                synchronized (HttpCall.this) {
                    unanswered--;
                }
            }
            // The client reports some malformed responses as illegal arguments.
            status.completeExceptionally(cause instanceof RuntimeException ? new IOException(cause) : cause);
        }

        /** @param failure takes the place of a held response whose body does not arrive */
        CompletableFuture<HttpResponse<T>> deliver(@Nullable Throwable failure) {
            HttpResponse<T> received = response;
            if (received == null) {
                return CompletableFuture.failedFuture(
                        Caller.unchecked(body.handlerFailure().orElseThrow()));
            }
            if (isHandled) {
                return CompletableFuture.completedFuture(received);
            }
            HandledBody<T> held = new HandledBody<>();
            return readHeld(
                            held,
                            handler,
                            timeout.minusNanos(caller.context().nanos().getAsLong() - startNanos))
                    .<HttpResponse<T>>handle((value, error) -> {
                        if (error != null) {
                            throw Caller.unchecked(held.handlerFailure().orElse(failure));
                        }
                        return new ReadResponse<>(received, value);
                    })
                    .toCompletableFuture();
        }

        void discard() {
            if (!isHandled) {
                readHeld(new HandledBody<>(), BodyHandlers.discarding(), DRAIN_MAX);
            }
        }

        private <B> CompletionStage<B> readHeld(HandledBody<B> target, BodyHandler<B> reader, Duration limit) {
            Objects.requireNonNull(heldBody).subscribe(target.open(reader, Objects.requireNonNull(head)));
            Scheduler.Scheduled deadline = timer.after(limit, target::expire);
            return target.getBody().whenComplete((value, error) -> deadline.cancel());
        }
    }
}
