// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.concurrent.Futures;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.ResponseInfo;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes one response body to a handler, and can end it at a deadline, because the JDK's timeout covers only the headers. It also tells
 * the handler's own failures from those of the host. Thread-safe.
 */
final class HandledBody<T> implements BodySubscriber<T> {

    private final CompletableFuture<T> body = new CompletableFuture<>();
    private volatile @Nullable BodySubscriber<T> subscriber;
    private volatile Flow.@Nullable Subscription subscription;
    private volatile @Nullable Throwable handlerFailure;
    private volatile boolean isBroken;

    /** Whether the subscriber has got its last signal. Guarded by this, which also keeps the signals serial. */
    private boolean isEnded;

    /** Applies the handler. Call it once, before this object subscribes. */
    HandledBody<T> open(BodyHandler<T> handler, ResponseInfo head) {
        guarded(() -> subscriber = Objects.requireNonNull(handler.apply(head), "the body handler returned null"));
        return this;
    }

    Optional<Throwable> handlerFailure() {
        return Optional.ofNullable(handlerFailure);
    }

    /** Fails the body and closes its connection, unless the handler has finished. */
    void expire() {
        abort(new HttpTimeoutException("the response body did not arrive in time"));
    }

    private void abort(Throwable cause) {
        if (body.completeExceptionally(cause)) {
            isBroken = true;
            Flow.Subscription running = subscription;
            if (running != null) {
                running.cancel();
                onError(cause);
            }
        }
    }

    private void failed(Throwable cause) {
        if (!isBroken && !body.isDone()) {
            handlerFailure = cause;
        }
        abort(cause);
    }

    private void guarded(Runnable applicationCode) {
        try {
            applicationCode.run();
        } catch (RuntimeException e) {
            failed(e);
        }
    }

    @Override
    public CompletionStage<T> getBody() {
        BodySubscriber<T> target = subscriber;
        if (target != null) {
            guarded(() -> target.getBody().whenComplete((value, error) -> {
                if (error == null) {
                    body.complete(value);
                } else {
                    failed(Futures.cause(error));
                }
            }));
        }
        return body;
    }

    @Override
    public synchronized void onSubscribe(Flow.Subscription given) {
        subscription = given;
        signal(target -> target.onSubscribe(given));
        if (body.isCompletedExceptionally()) {
            given.cancel();
            onError(new CancellationException("the call has ended"));
        }
    }

    @Override
    public void onNext(List<ByteBuffer> buffers) {
        signal(target -> target.onNext(buffers));
    }

    @Override
    public void onError(Throwable cause) {
        isBroken = true;
        signalEnd(target -> target.onError(cause));
    }

    @Override
    public void onComplete() {
        signalEnd(BodySubscriber::onComplete);
    }

    private void signalEnd(Consumer<BodySubscriber<T>> event) {
        signal(target -> {
            isEnded = true;
            event.accept(target);
        });
    }

    private synchronized void signal(Consumer<BodySubscriber<T>> event) {
        BodySubscriber<T> target = subscriber;
        if (target != null && !isEnded) {
            guarded(() -> event.accept(target));
        }
    }
}
