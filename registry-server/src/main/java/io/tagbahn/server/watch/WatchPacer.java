// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

import io.tagbahn.server.watch.Subscription.Reader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Paces watches and event streams by the node's load. Confined to the {@link WatchHub} thread.
 *
 * <p>An idle node sends each change at once. But every response brings a new poll, so the watchers of a changing service could
 * keep a node from its heartbeats. A busy node therefore gathers changes for an interval that grows with the number of watchers.
 * With 5,000 polls, each stays open for at least a second, and its query runs about twice in that time. The first change
 * after a quiet interval is still sent at once.
 */
final class WatchPacer {

    private static final Duration INTERVAL_PER_POLL = Duration.ofNanos(200_000);
    /** An event costs less than a poll, because streams share its encoding and send no request. */
    private static final Duration INTERVAL_PER_STREAM = Duration.ofNanos(50_000);

    private static final Duration INTERVAL_MAX = Duration.ofSeconds(5);
    static final Duration QUERY_INTERVAL_MIN = Duration.ofMillis(50);
    /** Lower than the limit for polls, because a new reader waits for the next query. */
    private static final Duration QUERY_INTERVAL_MAX = Duration.ofSeconds(1);

    /** Queries run outside the loops, so they are also paced once they exceed a quarter of the time by this much. */
    private static final Duration QUERY_EXCESS_MAX = Duration.ofMillis(100);

    /** Responses per tick that may leave before their time because the node is no longer busy. */
    private static final int EARLY_MAX = 500;

    /** A result that a reader has yet to receive. */
    record Held(Subscription subscription, Reader reader, WatchAnswer result) {}

    private final NodeLoad load;
    /** The limit on readers bounds its size. */
    private final Map<Reader, Held> held = new LinkedHashMap<>();

    private boolean busy;
    private long intervalNanos;
    private long queryExcessNanos;
    private long chargedNanos;

    WatchPacer(NodeLoad load, long nowNanos) {
        this.load = load;
        this.chargedNanos = nowNanos;
    }

    /** Accounts for the time since the last call, during which queries were either running throughout or not at all. */
    void charge(boolean wereRunning, long nowNanos) {
        long elapsedNanos = nowNanos - chargedNanos;
        long excessNanos = queryExcessNanos + (wereRunning ? elapsedNanos : 0) - elapsedNanos / 4;
        queryExcessNanos = Math.max(0, Math.min(2 * QUERY_EXCESS_MAX.toNanos(), excessNanos));
        chargedNanos = nowNanos;
    }

    /** Returns the time between two runs of a query while changes keep coming. */
    long queryIntervalNanos() {
        return busy || queryExcessNanos > QUERY_EXCESS_MAX.toNanos()
                ? Math.min(QUERY_INTERVAL_MAX.toNanos(), QUERY_INTERVAL_MIN.toNanos() + intervalNanos / 2)
                : 0;
    }

    /** Returns whether the result is held back. It then replaces any earlier one for the reader. */
    boolean holds(Subscription subscription, Reader reader, WatchAnswer result, long nowNanos) {
        boolean isWaiting = reader.token.isPresent() && !reader.wait.isZero() && !reader.waitElapsed;
        if (!busy || !isWaiting || isDue(reader, nowNanos)) {
            return false;
        }
        held.put(reader, new Held(subscription, reader, result));
        return true;
    }

    private boolean isDue(Reader reader, long nowNanos) {
        return nowNanos - reader.arrivedNanos >= intervalNanos;
    }

    Optional<Held> remove(Reader reader) {
        return Optional.ofNullable(held.remove(reader));
    }

    /** Adapts to the node's load, and returns the results to send now. */
    List<Held> tick(int readers, long nowNanos) {
        busy = load.isBusy().getAsBoolean();
        intervalNanos = Math.min(
                INTERVAL_MAX.toNanos(),
                readers * INTERVAL_PER_POLL.toNanos() + load.streams().getAsInt() * INTERVAL_PER_STREAM.toNanos());
        List<Held> released = new ArrayList<>();
        for (Held each : held.values()) {
            if (isDue(each.reader(), nowNanos) || (!busy && released.size() < EARLY_MAX)) {
                released.add(each);
            }
        }
        return released;
    }
}
