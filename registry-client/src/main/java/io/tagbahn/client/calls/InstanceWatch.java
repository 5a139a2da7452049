// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.annotation.Internal;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.internal.calls.HostFeed;
import io.tagbahn.client.internal.calls.HostList;
import io.tagbahn.client.internal.calls.RankingListener;
import io.tagbahn.client.internal.calls.RegistryFeed;
import io.tagbahn.client.internal.hosts.HostRetention.Policy;
import io.tagbahn.client.internal.hosts.Ranking;
import io.tagbahn.client.internal.hosts.RefusedHosts;
import io.tagbahn.client.internal.runtime.ClientEngine;
import io.tagbahn.client.internal.runtime.CopyEngine;
import io.tagbahn.concurrent.SerialExecutor;
import io.tagbahn.model.Instance;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Unreachable;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Keeps the instance list of a target up to date until it is closed. Use it to feed a load balancer other than
 * {@link Caller}.
 *
 * <p>While the registry is unavailable, the last list stays in effect. Missing instances are retained for {@code kept.refillTime} (30 s) if a
 * list is incomplete or follows an outage, because a restarted registry may know only the instances that have registered again. While no
 * other instance is listed, the same holds for those whose lease has expired or whose health check fails. Those that have deregistered or
 * are drained are removed at once.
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

    private final CallTarget target;
    private final RegistryFeed feed;
    private final Listener listener;
    private final CompletableFuture<List<Instance>> first = new CompletableFuture<>();
    private final AtomicReference<Optional<RegistryException>> undeliveredError =
            new AtomicReference<>(Optional.empty());
    private final AtomicBoolean isDeliveryQueued = new AtomicBoolean();

    /** Only {@link #deliver} uses it. */
    private Optional<HostList> delivered = Optional.empty();

    private volatile boolean closed;

    private InstanceWatch(ClientEngine registry, RegistryFeed feed, CallTarget target, Listener listener) {
        this.target = target;
        this.feed = feed;
        this.listener = Objects.requireNonNull(listener, "listener");
        Executor callbacks = task -> registry.after(Duration.ZERO, task);
        Executor deliveries = new SerialExecutor(callbacks);
        feed.start(new HostFeed.Sink() {
            private boolean hasList;

            @Override
            public void listed(HostList list) {
                if (!hasList) {
                    hasList = true;
                    callbacks.execute(() -> first.complete(list.hosts()));
                }
                notifyListener(feed.error().flatMap(error -> undeliveredError.get()));
            }

            @Override
            public void unavailable(RegistryException why) {
                notifyListener(Optional.of(why));
            }

            @Override
            public void ended(RegistryException why) {
                first.completeExceptionally(why);
            }

            private void notifyListener(Optional<RegistryException> error) {
                undeliveredError.set(error);
                if (!isDeliveryQueued.getAndSet(true)) {
                    deliveries.execute(InstanceWatch.this::deliver);
                }
            }
        });
    }

    private void deliver() {
        isDeliveryQueued.set(false);
        Optional<RegistryException> failure = Objects.requireNonNull(undeliveredError.getAndSet(Optional.empty()));
        Optional<HostList> before = delivered;
        delivered = feed.delivered();
        try {
            delivered
                    .filter(list -> !closed
                            && before.filter(former -> isSame(former, list)).isEmpty())
                    .ifPresent(list -> {
                        if (listener instanceof RankingListener follower) {
                            follower.ranking(list.ranking());
                        }
                        listener.changed(list.hosts());
                    });
        } finally {
            failure.filter(each -> !closed).ifPresent(listener::failed);
        }
    }

    private boolean isSame(HostList former, HostList next) {
        return former.hosts().equals(next.hosts())
                && (!(listener instanceof RankingListener) || former.ranking().equals(next.ranking()));
    }

    /**
     * Starts watching and returns immediately.
     *
     * @param registry must stay open while the watch is in use
     * @throws io.tagbahn.model.InvalidArgument if a tag of the target is invalid
     */
    public static InstanceWatch of(RegistryClient registry, CallTarget target, Listener listener) {
        return start(registry.engine(), target, listener, Policy.WATCH);
    }

    /**
     * Like {@link #of(RegistryClient, CallTarget, Listener)}, but removes the last instance as soon as the registry no longer lists it.
     * The instances are still retained if the empty list is incomplete, or arrives within {@code kept.refillTime} after a failed request.
     */
    public static InstanceWatch trustingEmptyLists(RegistryClient registry, CallTarget target, Listener listener) {
        return start(registry.engine(), target, listener, Policy.TRUSTING_WATCH);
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
        return start(copy.engine(), query, listener, Policy.WATCH);
    }

    /** Like {@link #trustingEmptyLists(RegistryClient, CallTarget, Listener)}, for the hosts that a copy selects. */
    public static InstanceWatch trustingEmptyLists(SemanticCopy copy, HostQuery query, Listener listener) {
        return start(copy.engine(), query, listener, Policy.TRUSTING_WATCH);
    }

    private static InstanceWatch start(CopyEngine copy, HostQuery query, Listener listener, Policy policy) {
        ClientEngine registry = copy.client();
        RegistryFeed feed =
                new RegistryFeed(copy, query, policy, registry.config().kept().refillTime());
        return new InstanceWatch(registry, feed, RegistryFeed.targetOf(query), listener);
    }

    private static InstanceWatch start(ClientEngine registry, CallTarget target, Listener listener, Policy policy) {
        RegistryFeed feed = new RegistryFeed(
                registry, target, policy, registry.config().kept().refillTime());
        return new InstanceWatch(registry, feed, target, listener);
    }

    public CallTarget target() {
        return target;
    }

    /** Returns the current live instances without duplicates, or empty before the first list has arrived. */
    public Optional<List<Instance>> instances() {
        return feed.delivered().map(HostList::hosts);
    }

    /**
     * Returns the backups of {@link #instances}, some of which it lists after an outage.
     *
     * @hidden
     */
    @Internal
    public Ranking ranking() {
        return feed.delivered().map(HostList::ranking).orElse(Ranking.NONE);
    }

    /**
     * Returns what the client knows about the hosts that have refused a connection.
     *
     * @hidden
     */
    @Internal
    public RefusedHosts refusedHosts() {
        return feed.refusedHosts();
    }

    /** Returns whether {@link #instances} may be out of date, as {@link io.tagbahn.model.Freshness#stale} does for a lookup. */
    public boolean isStale() {
        return feed.isStale();
    }

    /** Returns whether live instances may be missing, as {@link io.tagbahn.model.Degradable#mayBeIncomplete} does for a lookup. */
    public boolean mayBeIncomplete() {
        return feed.mayBeIncomplete();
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
