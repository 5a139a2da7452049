// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.concurrent.Futures;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.ResponseInfo;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/**
 * The body of one response. It stays unread until {@link #open} passes it to a handler, so the JDK's exchange ends with the headers, and
 * a response can be held back while other hosts are tried. It also tells the handler's own failures from those of the host. Thread-safe.
 */
final class HandledBody<T> implements BodySubscriber<T> {

    private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
    /** The subscriber's last signal. */
    private final CompletableFuture<Void> end = new CompletableFuture<>();

    private final CompletableFuture<T> result = new CompletableFuture<>();
    private volatile Runnable onReadable = () -> {};
    private volatile Optional<BodySubscriber<T>> opened = Optional.empty();
    private volatile @Nullable Throwable handlerFailure;

    /** Null before its first signal and after its last. The lock keeps the signals serial. */
    @GuardedBy("this")
    private @Nullable BodySubscriber<T> subscriber;

    /** Sets an action to run on a thread of the HTTP client on which a handler may block. */
    void onReadable(Runnable action) {
        onReadable = action;
    }

    /** Applies a handler, and offers it what has arrived. Call it at most once. */
    void open(BodyHandler<T> handler, ResponseInfo head) {
        if (!result.isDone()) {
            guarded(() -> {
                BodySubscriber<T> target =
                        Objects.requireNonNull(handler.apply(head), "the body handler returned null");
                opened = Optional.of(target);
                var _ = subscription.thenAccept(given -> subscribe(target, given));
            });
        }
    }

    /** Asks the handler for its result, which may block. Call it once, after {@link #open}. */
    CompletionStage<T> result() {
        opened.ifPresent(target -> guarded(() -> target.getBody().whenComplete((value, error) -> {
            if (error == null) {
                result.complete(value);
            } else {
                handlerFailed(Futures.cause(error));
            }
        })));
        return result;
    }

    private synchronized void subscribe(BodySubscriber<T> target, Flow.Subscription given) {
        subscriber = target;
        guarded(() -> target.onSubscribe(given));
        var _ = end.whenComplete((done, error) -> finish(target, error));
    }

    private synchronized void finish(BodySubscriber<T> target, @Nullable Throwable error) {
        subscriber = null;
        guarded(error == null ? target::onComplete : () -> target.onError(error));
    }

    Optional<Throwable> handlerFailure() {
        return Optional.ofNullable(handlerFailure);
    }

    /** Fails the body and closes its connection, even if the handler has returned a stream. A complete body keeps its connection. */
    void abort(Throwable cause) {
        result.completeExceptionally(cause);
        if (!end.isDone()) {
            var _ = subscription.thenAccept(Flow.Subscription::cancel);
            end.completeExceptionally(cause);
        }
    }

    private void handlerFailed(Throwable cause) {
        if (!result.isDone()) {
            handlerFailure = cause;
        }
        abort(cause);
    }

    private void guarded(Runnable applicationCode) {
        try {
            applicationCode.run();
        } catch (RuntimeException e) {
            handlerFailed(e);
        }
    }

    @Override
    public CompletionStage<T> getBody() {
        onReadable.run();
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void onSubscribe(Flow.Subscription given) {
        subscription.complete(given);
    }

    @Override
    public synchronized void onNext(List<ByteBuffer> buffers) {
        BodySubscriber<T> target = subscriber;
        if (target != null) {
            guarded(() -> target.onNext(buffers));
        }
    }

    @Override
    public void onError(Throwable cause) {
        result.completeExceptionally(cause);
        end.completeExceptionally(cause);
    }

    @Override
    public void onComplete() {
        end.complete(null);
    }
}
