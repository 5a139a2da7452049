// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.watches;

import io.tagbahn.client.internal.transport.CoalescingTask;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.transport.PollingContext;
import io.tagbahn.model.RegistryException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Fetches a value that cannot be watched periodically, and reports its changes and failures. Thread-safe. */
public final class Poll<T> {

    private final PollingContext polling;
    private final Duration interval;

    /** Null once closed, so that the timer of the next poll keeps nothing large alive. */
    private volatile @Nullable Supplier<CompletableFuture<T>> fetch;

    private final CoalescingTask listener;
    private final AtomicBoolean started = new AtomicBoolean();
    private final CompletableFuture<Void> first = new CompletableFuture<>();
    private volatile Optional<T> last = Optional.empty();
    private volatile Optional<RegistryException> failure = Optional.empty();

    /** @param thread runs the listener */
    public Poll(
            PollingContext polling,
            Duration interval,
            Supplier<CompletableFuture<T>> fetch,
            Executor thread,
            Runnable listener) {
        this.polling = polling;
        this.interval = interval;
        this.fetch = fetch;
        this.listener = new CoalescingTask(thread, polling.timer(), listener);
    }

    /** Starts polling. Idempotent. */
    public void start() {
        if (started.compareAndSet(false, true)) {
            poll();
        }
    }

    /** Completes when the first value has arrived. */
    public CompletableFuture<Void> first() {
        return first;
    }

    /**
     * Returns the current value, or empty before the first one.
     *
     * @throws RegistryException if the last poll failed
     */
    public Optional<T> value() {
        Optional<RegistryException> failed = failure;
        if (failed.isPresent()) {
            throw failed.get();
        }
        return last;
    }

    /** Returns why the last poll failed, if it did. */
    public Optional<RegistryException> failure() {
        return failure;
    }

    /** Returns the last value, even if a later poll failed. */
    public Optional<T> last() {
        return last;
    }

    private void poll() {
        Supplier<CompletableFuture<T>> source = fetch;
        if (source != null && !polling.isClosed().getAsBoolean()) {
            CompletionStage<T> call = source.get();
            call.whenComplete(this::responded);
        }
    }

    private void responded(@Nullable T value, @Nullable Throwable error) {
        boolean changed = error != null || failure.isPresent() || !last.equals(Optional.ofNullable(value));
        if (value != null) {
            last = Optional.of(value);
            first.complete(null);
        }
        failure = Optional.ofNullable(error).map(Failures::of);
        if (changed) {
            listener.request();
        }
        polling.afterAbout(interval, this::poll);
    }

    public void close() {
        fetch = null;
        listener.end();
    }
}
