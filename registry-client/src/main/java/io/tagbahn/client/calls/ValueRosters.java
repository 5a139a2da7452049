// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Keeps a roster for each set of values that the calls of one caller have recently brought. They share its {@link HostPool}. Thread-safe. */
final class ValueRosters {

    /** Beyond either limit, the least recently used values are dropped, unless a call is waiting for their first list. */
    private static final int VALUES_MAX = 100;

    private static final int HOSTS_MAX = 20_000;

    /** How long after a call its values count as asked in the record of callers. The copy checks more often than this. */
    private static final Duration IN_USE_FOR = Duration.ofSeconds(15);

    private final CallerContext context;
    private final HostFeed source;

    /** Changed only under this object's lock. */
    private final Map<SparqlSelector, Values> bySelector = new ConcurrentHashMap<>();

    ValueRosters(CallerContext context, HostFeed source) {
        this.context = context;
        this.source = source;
    }

    /** @throws InvalidArgument if the selector cannot run */
    Destination destination(SparqlSelector selector) {
        Values known = bySelector.get(Objects.requireNonNull(selector, "selector"));
        if (known != null) {
            return known;
        }
        source.requireRunnable(selector);
        return new Values(selector);
    }

    Stream<HostRoster> rosters() {
        return bySelector.values().stream().map(values -> values.roster);
    }

    private synchronized HostRoster follow(Values wanted, long deadlineNanos) {
        if (context.isClosed().getAsBoolean()) {
            return wanted.roster;
        }
        Values values = bySelector.get(wanted.selector);
        if (values == null) {
            values = wanted.isDropped ? new Values(wanted.selector) : wanted;
            values.start();
            makeRoom();
            bySelector.put(values.selector, values);
        }
        if (deadlineNanos - values.awaitedUntilNanos > 0) {
            values.awaitedUntilNanos = deadlineNanos;
        }
        return values.roster;
    }

    private void makeRoom() {
        long nowNanos = context.nanos().getAsLong();
        while (bySelector.size() >= VALUES_MAX
                || rosters().mapToInt(roster -> roster.hosts().size()).sum() > HOSTS_MAX) {
            Optional<Values> oldest = bySelector.values().stream()
                    .filter(values -> values.roster.hosts().known() || nowNanos - values.awaitedUntilNanos > 0)
                    .max(Comparator.comparingLong(values -> nowNanos - values.usedNanos));
            if (oldest.isEmpty()) {
                return;
            }
            oldest.get().drop();
        }
    }

    synchronized void close() {
        bySelector.values().forEach(Values::drop);
    }

    /** One set of values and its hosts. */
    private final class Values implements Destination {
        final SparqlSelector selector;
        final HostRoster roster = new HostRoster(context.config(), context.nanos(), context.counters(), context.pool());
        volatile long usedNanos = context.nanos().getAsLong();
        volatile boolean isDropped;
        long awaitedUntilNanos = usedNanos;
        Optional<HostFeed> feed = Optional.empty();

        Values(SparqlSelector selector) {
            this.selector = selector;
        }

        @Override
        public CallTarget target() {
            return new CallTarget.Selected(selector);
        }

        @Override
        public HostRoster rosterUntil(long deadlineNanos) {
            usedNanos = context.nanos().getAsLong();
            return roster.hosts().known() && !isDropped ? roster : follow(this, deadlineNanos);
        }

        void start() {
            feed = Optional.of(
                    source.forSelector(selector, () -> context.nanos().getAsLong() - usedNanos < IN_USE_FOR.toNanos()));
            feed.get().start(new RosterSink(roster));
        }

        void drop() {
            isDropped = true;
            bySelector.remove(selector);
            feed.ifPresent(HostFeed::close);
            roster.close();
        }
    }
}
