// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.annotation.Internal;
import io.tagbahn.client.Ranking;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.Watches;
import io.tagbahn.client.calls.InstanceListGuard.EmptyList;
import io.tagbahn.concurrent.SerialExecutor;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.RankedInstance;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Unreachable;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * Keeps the instance list of a target up to date until it is closed. Use it to feed a load balancer other than
 * {@link Caller}.
 *
 * <p>While the registry is unavailable, the last list stays in effect. Instances missing from a list that is
 * incomplete, is empty or follows an outage are retained for {@code kept.refillTime} (30 s), because a restarted registry
 * may know only the instances that have registered again. Those that the registry reports as deregistered or drained are removed at once.
 *
 * <p>Thread-safe.
 */
public final class InstanceWatch implements AutoCloseable {

    /**
     * Receives changes in order, one at a time, on a callback thread of the client. A listener may block. It then skips
     * intermediate lists, while {@link #instances} stays current.
     */
    @FunctionalInterface
    public interface Listener {

        /** A listener that ignores all changes. */
        Listener NONE = instances -> {};

        /** Called with the full current list: once initially, and then whenever it changes. */
        void changed(List<Instance> instances);

        /** Called when a request to the registry fails. The last list stays in effect. */
        default void failed(RegistryException why) {}
    }

    /**
     * A listener that also follows the backups. {@link #changed} is called even if only they have changed.
     *
     * @hidden
     */
    @Internal
    public interface RankingListener extends Listener {
        /** Called just before {@link #changed}, with the ranking that belongs to its list. */
        void ranking(Ranking ranking);
    }

    /** A listener with the additional event that a {@link Relay} needs. */
    interface RelayListener extends RankingListener {
        /** Called before the list of a query, with each instance's rank. Returns whether the ranks have changed. */
        boolean ranked(List<RankedInstance> instances);
    }

    private final CallTarget target;
    private final HostFeed feed;
    private final Listener listener;
    private final BiConsumer<Duration, Runnable> after;
    private final LongSupplier nanos;
    private final CompletableFuture<List<Instance>> first = new CompletableFuture<>();
    private final AtomicBoolean listed = new AtomicBoolean();
    private final AtomicInteger unfinishedDeliveries = new AtomicInteger();
    private final Executor callbacks;
    /** Runs {@link #deliver}. */
    private final Executor deliveries;
    /** Guards itself and the fields below that are not volatile. */
    private final InstanceListGuard guard;

    private Optional<List<Instance>> delivered = Optional.empty();
    private Optional<RegistryException> undeliveredError = Optional.empty();
    private Ranking ranking = Ranking.NONE;
    private boolean deliveryQueued;
    private boolean waking;
    private boolean listIsComplete;
    private volatile Optional<RegistryException> error = Optional.empty();
    private volatile List<String> termWarnings = List.of();
    private volatile boolean closed;

    /**
     * @param after runs a task after a delay, but not concurrently with the feed's updates
     * @param callbacks runs application code
     */
    InstanceWatch(
            CallTarget target,
            HostFeed feed,
            Listener listener,
            InstanceListGuard guard,
            LongSupplier nanos,
            BiConsumer<Duration, Runnable> after,
            Executor callbacks) {
        this.target = target;
        this.feed = feed;
        this.listener = listener;
        this.guard = guard;
        this.after = after;
        this.nanos = nanos;
        this.callbacks = callbacks;
        this.deliveries = new SerialExecutor(callbacks);
        feed.start(new HostFeed.Sink() {
            private Ranking nextRanking = Ranking.NONE;

            @Override
            public void ranking(Ranking next) {
                nextRanking = next;
            }

            @Override
            public void listed(Collection<Instance> instances, boolean complete) {
                synchronized (guard) {
                    error = Optional.empty();
                    undeliveredError = error;
                    listIsComplete = complete;
                    if (listener instanceof RankingListener && !nextRanking.equals(ranking)) {
                        delivered = Optional.empty();
                    }
                    ranking = nextRanking;
                    guard.listed(instances, complete, nanos.getAsLong());
                }
                notifyListener();
            }

            @Override
            public void ranked(List<RankedInstance> instances, boolean complete) {
                if (listener instanceof RelayListener relay && relay.ranked(instances)) {
                    synchronized (guard) {
                        delivered = Optional.empty();
                    }
                }
                HostFeed.Sink.super.ranked(instances, complete);
            }

            @Override
            public void withdrawn(Set<InstanceId> ids) {
                synchronized (guard) {
                    guard.withdraw(ids);
                }
                notifyListener();
            }

            @Override
            public List<Instance> retained() {
                synchronized (guard) {
                    return guard.retained(nanos.getAsLong());
                }
            }

            @Override
            public void warned(List<String> warnings) {
                termWarnings = warnings;
            }

            @Override
            public void ended(RegistryException why) {
                error = Optional.of(why);
                first.completeExceptionally(why);
            }

            @Override
            public void recovered() {
                error = Optional.empty();
            }

            @Override
            public void restarted() {
                synchronized (guard) {
                    guard.restarted(nanos.getAsLong());
                }
            }

            @Override
            public void unavailable(RegistryException why) {
                synchronized (guard) {
                    guard.unavailable(nanos.getAsLong());
                    error = Optional.of(why);
                    undeliveredError = error;
                }
                notifyListener();
            }
        });
    }

    private void notifyListener() {
        Optional<List<Instance>> now;
        boolean queued;
        synchronized (guard) {
            long nowNanos = nanos.getAsLong();
            now = guard.effective(nowNanos);
            queued = deliveryQueued;
            deliveryQueued = true;
            Optional<Duration> graceLeft = guard.graceLeft(nowNanos);
            // One scheduled task is enough: a later grace period ends later, and that task schedules the next.
            if (graceLeft.isPresent() && !waking) {
                waking = true;
                after.accept(graceLeft.get(), this::wake);
            }
        }
        if (now.isPresent() && !listed.getAndSet(true)) {
            callbacks.execute(() -> first.complete(now.get()));
        }
        if (!queued) {
            unfinishedDeliveries.incrementAndGet();
            deliveries.execute(this::deliver);
        }
    }

    private void deliver() {
        Optional<List<Instance>> changed;
        Optional<RegistryException> failure;
        Ranking current;
        synchronized (guard) {
            Optional<List<Instance>> now = guard.effective(nanos.getAsLong());
            changed = now.equals(delivered) ? Optional.empty() : now;
            failure = undeliveredError;
            current = ranking;
            delivered = now;
            undeliveredError = Optional.empty();
            deliveryQueued = false;
        }
        try {
            changed.filter(each -> !closed).ifPresent(instances -> {
                if (listener instanceof RankingListener follower) {
                    follower.ranking(current);
                }
                listener.changed(instances);
            });
        } finally {
            unfinishedDeliveries.decrementAndGet();
            failure.filter(each -> !closed).ifPresent(listener::failed);
        }
    }

    private void wake() {
        synchronized (guard) {
            waking = false;
        }
        notifyListener();
    }

    /**
     * Starts watching and returns immediately.
     *
     * @param registry must stay open while the watch is in use
     * @throws io.tagbahn.model.InvalidArgument if a tag of the target is invalid
     */
    public static InstanceWatch of(RegistryClient registry, CallTarget target, Listener listener) {
        return start(registry, new RegistryFeed(registry, target), target, listener, EmptyList.SUSPECT);
    }

    /**
     * Like {@link #of(RegistryClient, CallTarget, Listener)}, but removes the last instance as soon as the registry no longer lists it.
     * The instances are still retained if the empty list is incomplete, or arrives within {@code kept.refillTime} after a failed request.
     */
    public static InstanceWatch trustingEmptyLists(RegistryClient registry, CallTarget target, Listener listener) {
        return start(registry, new RegistryFeed(registry, target), target, listener, EmptyList.TRUSTED);
    }

    /**
     * Starts watching the hosts that inference in the client selects, and returns immediately. A host that is registered and no
     * longer matches is never retained. The listener also hears of a query or a reasoner that fails without an earlier result.
     *
     * @param copy must stay open while the watch is in use
     * @param query a {@link MatchQuery} or a {@link SparqlSelector}
     * @throws io.tagbahn.model.InvalidArgument if a selector lacks a value, or the copy's reasoner does not read the tags
     */
    public static InstanceWatch of(SemanticCopy copy, HostQuery query, Listener listener) {
        return start(copy, query, listener, EmptyList.SUSPECT);
    }

    /** Like {@link #trustingEmptyLists(RegistryClient, CallTarget, Listener)}, for the hosts that a copy selects. */
    public static InstanceWatch trustingEmptyLists(SemanticCopy copy, HostQuery query, Listener listener) {
        return start(copy, query, listener, EmptyList.TRUSTED);
    }

    private static InstanceWatch start(SemanticCopy copy, HostQuery query, Listener listener, EmptyList emptyList) {
        RegistryClient registry = Watches.clientOf(copy);
        RegistryFeed feed = new RegistryFeed(copy, query, Watches.raw(registry).refillTime());
        return start(registry, feed, RegistryFeed.targetOf(query), listener, emptyList);
    }

    private static InstanceWatch start(
            RegistryClient registry, RegistryFeed feed, CallTarget target, Listener listener, EmptyList emptyList) {
        return new InstanceWatch(
                target,
                feed,
                Objects.requireNonNull(listener, "listener"),
                new InstanceListGuard(emptyList, Watches.raw(registry).refillTime()),
                registry.ticker(),
                feed::after,
                task -> registry.schedule(Duration.ZERO, task));
    }

    public CallTarget target() {
        return target;
    }

    /** Returns the current live instances without duplicates, or empty before the first list has arrived. */
    public Optional<List<Instance>> instances() {
        synchronized (guard) {
            return guard.effective(nanos.getAsLong());
        }
    }

    /**
     * Returns the backups of {@link #instances}, which has none of them.
     *
     * @hidden
     */
    @Internal
    public Ranking ranking() {
        synchronized (guard) {
            return ranking;
        }
    }

    /** Returns whether {@link #instances} may be out of date, as {@link io.tagbahn.model.Freshness#stale} does for a lookup. */
    public boolean isStale() {
        synchronized (guard) {
            return closed || error.isPresent() || guard.isRetaining(nanos.getAsLong());
        }
    }

    /** Returns whether live instances may be missing, as {@link io.tagbahn.model.Degradable#mayBeIncomplete} does for a lookup. */
    public boolean mayBeIncomplete() {
        synchronized (guard) {
            return !listIsComplete || isStale();
        }
    }

    /** Returns whether a newer list is on its way to the listener. */
    boolean isCatchingUp() {
        return feed.isCatchingUp() || unfinishedDeliveries.get() > 0;
    }

    /** Returns the registry's current warnings about the terms of the target. */
    List<String> termWarnings() {
        return termWarnings;
    }

    /** Returns the newest error from the registry, unless it has responded since. */
    Optional<RegistryException> error() {
        return error;
    }

    /** Returns a stage that completes with the first list. It has no timeout, but fails if the watch or its client is closed. */
    public CompletionStage<List<Instance>> first() {
        return first.minimalCompletionStage();
    }

    /** Stops the watch and its notifications. The last list stays readable. Idempotent. */
    @Override
    public void close() {
        closed = true;
        feed.close();
        first.completeExceptionally(new Unreachable("the watch is closed"));
    }

    @Override
    public String toString() {
        return "InstanceWatch[" + target + "]";
    }
}
