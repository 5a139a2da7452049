// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.Instance;
import io.tagbahn.model.RegistryException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * The instances of a target, kept up to date by the registry until this is closed: for load balancers other than
 * {@link Caller}.
 *
 * <p>While the registry can't be asked, the last list stands. Instances that are missing from an incomplete or empty answer,
 * or from one that follows an outage of the registry, are kept for 30 s: a registry that was started anew knows only those
 * that have registered again. The listener is told when they go.
 *
 * <p>Safe for use by many threads.
 */
public final class InstanceWatch implements AutoCloseable {

    /** Is told of changes, on the thread {@code tagbahn-client-callbacks}, one after another. */
    @FunctionalInterface
    public interface Listener {

        /** One that is told nothing. */
        Listener NONE = instances -> {};

        /** The whole present list: the first one, and each that differs. */
        void changed(List<Instance> instances);

        /** The registry can't be asked at the moment; the watch goes on. */
        default void failed(RegistryException why) {}
    }

    private final CallTarget target;
    private final HostFeed feed;
    private final Listener listener;
    private final BiConsumer<Duration, Runnable> after;
    private final LongSupplier nanos;
    private final CompletableFuture<List<Instance>> first = new CompletableFuture<>();
    /** Guards itself, {@link #told} and {@link #waking}. */
    private final InstanceListGuard heard = new InstanceListGuard();

    private Optional<List<Instance>> told = Optional.empty();
    private boolean waking;
    private volatile boolean closed;

    /** @param after runs a task after a delay, on the thread on which the feed tells */
    InstanceWatch(
            CallTarget target,
            HostFeed feed,
            Listener listener,
            LongSupplier nanos,
            BiConsumer<Duration, Runnable> after) {
        this.target = target;
        this.feed = feed;
        this.listener = listener;
        this.after = after;
        this.nanos = nanos;
        feed.start(new HostFeed.Sink() {
            @Override
            public void listed(Collection<Instance> instances, boolean complete) {
                synchronized (heard) {
                    heard.listed(instances, complete, nanos.getAsLong());
                }
                tell();
            }

            @Override
            public void unheard(RegistryException why) {
                synchronized (heard) {
                    heard.unheard(nanos.getAsLong());
                }
                listener.failed(why);
            }
        });
    }

    private void tell() {
        Optional<List<Instance>> now;
        boolean changed;
        synchronized (heard) {
            long nowNanos = nanos.getAsLong();
            now = heard.believed(nowNanos);
            changed = !now.equals(told);
            told = now;
            Optional<Duration> doubtLeft = heard.doubtLeft(nowNanos);
            // One waiting task is enough: a later doubt ends later, and is waited for from there.
            if (doubtLeft.isPresent() && !waking) {
                waking = true;
                after.accept(doubtLeft.get(), this::wake);
            }
        }
        first.complete(now.orElseThrow());
        if (changed && !closed) {
            listener.changed(now.orElseThrow());
        }
    }

    private void wake() {
        synchronized (heard) {
            waking = false;
        }
        tell();
    }

    /**
     * Begins to watch; returns at once.
     *
     * @param registry stays open as long as this
     * @throws io.tagbahn.model.InvalidArgument where one of the target's tags is none
     */
    public static InstanceWatch of(RegistryClient registry, CallTarget target, Listener listener) {
        return new InstanceWatch(
                target, new RegistryFeed(registry, target), listener, registry.nanos(), registry::after);
    }

    public CallTarget target() {
        return target;
    }

    /** The instances as they are now, live ones and none twice; absent where the registry has not said anything yet. */
    public Optional<List<Instance>> instances() {
        synchronized (heard) {
            return heard.believed(nanos.getAsLong());
        }
    }

    /** Completes with the first list, however long that takes. */
    public CompletionStage<List<Instance>> first() {
        return first.minimalCompletionStage();
    }

    /** Nothing is told any more; what is known stays readable. May be called again. */
    @Override
    public void close() {
        closed = true;
        feed.close();
    }

    @Override
    public String toString() {
        return "InstanceWatch[" + target + "]";
    }
}
