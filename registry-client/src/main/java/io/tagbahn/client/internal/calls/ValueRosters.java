// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.internal.runtime.CopyEngine;
import io.tagbahn.client.resilience.Displacement;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the hosts for the values that the calls of one caller bring. New values are answered once, and values that come again are
 * followed. All rosters share the caller's {@link HostPool}. Thread-safe.
 */
final class ValueRosters {

    /** Beyond either limit, the least recently used values are dropped, unless a call is waiting for their first list. */
    private static final int VALUES_MAX = 100;

    private static final int HOSTS_MAX = 20_000;

    /** How long after a call its values count as asked in the record of callers. The copy checks more often than this. */
    private static final Duration IN_USE_FOR = Duration.ofSeconds(15);

    private final CallerContext context;
    private final HostFeed source;
    private final HealthMemory health;
    private final AtomicInteger waitingNew = new AtomicInteger();
    private final Displacement displacement = new Displacement(VALUES_MAX);

    /** Changed only under this object's lock. */
    private final Map<SparqlSelector, Followed> bySelector = new ConcurrentHashMap<>();

    ValueRosters(CallerContext context, HostFeed source) {
        this.context = context;
        this.source = source;
        this.health = new HealthMemory(context, source);
    }

    /** @throws InvalidArgument if the selector cannot run */
    Destination destination(SparqlSelector asked) {
        SparqlSelector selector = Objects.requireNonNull(asked, "selector").forCalls();
        Followed known = bySelector.get(selector);
        if (known != null) {
            return known;
        }
        source.requireRunnable(selector);
        displacement.count(context.nanos().getAsLong()).ifPresent(since -> dropUnusedSince(since, _ -> true));
        return new Unfollowed(selector, Destination.Use.FIRST);
    }

    /** Like {@link #destination}, for values that are known to be new. */
    Destination destinationOfNew(SparqlSelector asked) {
        SparqlSelector selector = asked.forCalls();
        Followed known = bySelector.get(selector);
        return known != null ? known : new Unfollowed(selector, Destination.Use.NEW);
    }

    /** Returns the number of calls with new values that have no hosts yet. */
    int waitingNewValues() {
        return waitingNew.get();
    }

    private synchronized void dropUnusedSince(long sinceNanos, Predicate<SparqlSelector> isDroppable) {
        bySelector.values().stream()
                .filter(values -> values.outcome.isDone()
                        && values.usedNanos - sinceNanos < 0
                        && isDroppable.test(values.selector))
                .forEach(Followed::drop);
    }

    /** See {@link HealthMemory#sweep}. It also drops the idle values of a query that has {@code NOW()}, which would go on running. */
    List<List<TrackedHost>> sweep() {
        dropUnusedSince(context.nanos().getAsLong() - IN_USE_FOR.toNanos(), SparqlSelector::lacksTime);
        return health.sweep();
    }

    void ejectionsChanged() {
        health.forgetLists();
    }

    /** Returns the hosts that values without a roster have selected recently. */
    List<TrackedHost> recentHosts() {
        return health.selectedSince(context.nanos().getAsLong() - IN_USE_FOR.toNanos());
    }

    Stream<HostRoster> followedRosters() {
        return bySelector.values().stream().map(values -> values.roster);
    }

    private static boolean isFull(List<HostRoster> rosters) {
        return rosters.size() >= VALUES_MAX
                || rosters.stream().mapToInt(roster -> roster.hosts().size()).sum() > HOSTS_MAX;
    }

    private synchronized CompletableFuture<HostRoster> follow(SparqlSelector selector, long deadlineNanos) {
        if (context.isClosed().getAsBoolean()) {
            return CompletableFuture.completedFuture(context.roster());
        }
        Followed values = bySelector.get(selector);
        if (values == null) {
            values = new Followed(selector);
            try {
                values.start();
            } catch (RegistryException e) {
                return CompletableFuture.failedFuture(e);
            }
            makeRoom();
            bySelector.put(selector, values);
        }
        if (deadlineNanos - values.awaitedUntilNanos > 0) {
            values.awaitedUntilNanos = deadlineNanos;
        }
        return values.roster.hosts().known() ? values.roster.first() : values.outcome;
    }

    private void makeRoom() {
        long nowNanos = context.nanos().getAsLong();
        while (isFull(followedRosters().toList())) {
            Optional<Followed> oldest = bySelector.values().stream()
                    .filter(values -> values.outcome.isDone() || nowNanos - values.awaitedUntilNanos > 0)
                    .max(Comparator.comparingLong(values -> nowNanos - values.usedNanos));
            if (oldest.isEmpty()) {
                return;
            }
            oldest.get().drop();
        }
    }

    synchronized void close() {
        bySelector.values().forEach(Followed::drop);
    }

    /** The values of one call, which were not followed when it began. */
    private final class Unfollowed implements Destination {

        private final SparqlSelector selector;
        private final Use first;
        private final CompletableFuture<Void> waitEnded = new CompletableFuture<>();
        private volatile BooleanSupplier isOutdated = () -> true;
        private volatile Future<?> query = CompletableFuture.completedFuture(null);

        Unfollowed(SparqlSelector selector, Use first) {
            this.selector = selector;
            this.first = first;
        }

        @Override
        public CallTarget target() {
            return new CallTarget.Selected(selector);
        }

        @Override
        public CompletableFuture<HostRoster> rosterUntil(long deadlineNanos) {
            CompletableFuture<HostRoster> roster = select(first)
                    .thenCompose(once -> once.map(HostRoster::first).orElseGet(() -> follow(selector, deadlineNanos)));
            if (first == Use.NEW && !roster.isDone()) {
                waitingNew.incrementAndGet();
                var _ = waitEnded.thenRun(waitingNew::decrementAndGet);
                var _ = roster.whenComplete((found, error) -> waitEnded.complete(null));
            }
            return roster;
        }

        private CompletableFuture<Optional<HostRoster>> select(Use use) {
            CompletableFuture<Optional<CopyEngine.Selection>> selected = source.selectOnce(selector, use);
            query = selected;
            return selected.thenApply(once -> {
                once.ifPresent(found -> isOutdated = found.isOutdated());
                return once.map(health::rosterOf);
            });
        }

        @Override
        public void callEnded() {
            query.cancel(false);
            waitEnded.complete(null);
        }

        @Override
        public CompletableFuture<HostRoster> rosterForRetry(HostRoster used, Use use) {
            Followed followed = bySelector.get(selector);
            if (followed != null && followed.roster.hosts().known()) {
                return CompletableFuture.completedFuture(followed.roster);
            }
            return !isOutdated.getAsBoolean()
                    ? CompletableFuture.completedFuture(used)
                    : select(use).handle((once, error) -> error == null ? once.orElse(used) : used);
        }

        @Override
        public Optional<RegistryException> lastFailure() {
            return Optional.ofNullable(bySelector.get(selector)).flatMap(Followed::lastFailure);
        }
    }

    /** One set of values and its hosts. */
    private final class Followed implements Destination {

        final SparqlSelector selector;
        final HostRoster roster = new Roster();

        /** Completes with the first list, or fails if calls should not wait for it. */
        final CompletableFuture<HostRoster> outcome = roster.first().copy();

        volatile long usedNanos = context.nanos().getAsLong();
        volatile boolean isDropped;
        long awaitedUntilNanos = usedNanos;
        Optional<HostFeed> feed = Optional.empty();

        Followed(SparqlSelector selector) {
            this.selector = selector;
        }

        @Override
        public CallTarget target() {
            return new CallTarget.Selected(selector);
        }

        @Override
        public CompletableFuture<HostRoster> rosterUntil(long deadlineNanos) {
            usedNanos = context.nanos().getAsLong();
            return roster.hosts().known() && !isDropped ? roster.first() : follow(selector, deadlineNanos);
        }

        @Override
        public Optional<RegistryException> lastFailure() {
            return roster.lastFailure();
        }

        @Override
        public CompletableFuture<HostRoster> rosterForRetry(HostRoster used, Use use) {
            return isDropped
                    ? new Unfollowed(selector, Use.FIRST).rosterForRetry(used, use)
                    : CompletableFuture.completedFuture(used);
        }

        void start() {
            feed = Optional.of(
                    source.follow(selector, () -> context.nanos().getAsLong() - usedNanos < IN_USE_FOR.toNanos()));
            roster.catchUpWhile(feed.get()::isCatchingUp);
            feed.get().start(roster);
        }

        private final class Roster extends HostRoster {
            Roster() {
                super(context.config(), context.nanos(), context.counters(), context.pool());
            }

            @Override
            public void listed(HostList list) {
                super.listed(hosts().known() ? list : list.usable(host -> true));
            }

            /** Calls that wait for hosts fill the bulkhead, so they wait for the registry only while no other call can succeed. */
            @Override
            public void unavailable(RegistryException why) {
                super.unavailable(why);
                if (why instanceof InvalidArgument
                        || source.isReady()
                        || context.roster().hosts().known()
                        || followedRosters().anyMatch(other -> other.hosts().known())) {
                    outcome.completeExceptionally(why);
                }
            }
        }

        void drop() {
            isDropped = true;
            bySelector.remove(selector);
            feed.ifPresent(HostFeed::close);
            roster.close();
        }
    }
}
