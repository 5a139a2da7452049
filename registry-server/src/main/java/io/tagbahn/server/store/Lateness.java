// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks when nodes have kept heartbeats or TLS handshakes waiting, so that a lease's silence may be their fault. Thread-safe.
 *
 * <p>Waits that follow each other closely form an episode. Afterwards, clients get as long to return as the episode has lasted, but at
 * most one lease. A single slow moment therefore delays an expiry only by a moment.
 *
 * <p>A client may send its heartbeats to any node, also to one that is no home of its lease. Each node therefore announces its own
 * lateness to all others.
 */
public final class Lateness {

    /** No client gives up an attempt in less time than this. */
    private static final Duration WAIT_MAX = Duration.ofMillis(500);

    /** The longest gap within an episode. It covers the time for which clients back off. */
    private static final Duration GAP_MAX = Duration.ofSeconds(10);

    private record Episode(long startNanos, long endNanos) {

        long nanos() {
            return endNanos - startNanos;
        }

        boolean continues(Episode previous) {
            return startNanos - previous.endNanos <= GAP_MAX.toNanos();
        }

        boolean outlasts(@Nullable Episode other) {
            return other == null || endNanos - other.endNanos > other.nanos() - nanos();
        }

        /** Joins this episode to the previous one, unless the gap is too long. Threads may report slightly out of order. */
        Episode joinTo(@Nullable Episode previous) {
            if (previous == null || !continues(previous)) {
                return this;
            }
            return new Episode(
                    startNanos + Math.min(0, previous.startNanos - startNanos),
                    endNanos + Math.max(0, previous.endNanos - endNanos));
        }
    }

    private final LongPredicate hasJustResumed;
    private volatile long waitNanosMax = WAIT_MAX.toNanos();

    /** The latest episode of all nodes together. */
    private volatile @Nullable Episode latest;

    /** The earlier episode whose excuse lasts longest. A brief new one must not cut it short. */
    private volatile @Nullable Episode earlier;

    @GuardedBy("this")
    private @Nullable Episode own;

    @GuardedBy("this")
    private @Nullable Episode announced;

    /**
     * @param hasJustResumed tells whether a long pause of the process has ended at about that time. Clients have left such a node as
     *     they leave a dead one, so what they have left in its sockets does not count.
     */
    Lateness(LongPredicate hasJustResumed) {
        this.hasJustResumed = hasJustResumed;
    }

    /** Ignores waits up to this long, if that is more than the usual limit. */
    public void tolerate(Duration wait) {
        waitNanosMax = Math.max(WAIT_MAX.toNanos(), wait.toNanos());
    }

    /** Reports for how long this node has kept a heartbeat or a handshake waiting. The client's own delays must not be included. */
    public void waited(long waitedNanos, long nowNanos) {
        if (waitedNanos > waitNanosMax) {
            addOwn(new Episode(nowNanos - waitedNanos, nowNanos));
        }
    }

    /** Reports that this node has shed a heartbeat. */
    public void shed(long nowNanos) {
        addOwn(new Episode(nowNanos - WAIT_MAX.toNanos(), nowNanos));
    }

    private synchronized void addOwn(Episode wait) {
        if (!hasJustResumed.test(wait.endNanos())) {
            own = wait.joinTo(own);
            add(wait);
        }
    }

    /** Records that another node is late, and has been so for this long. Returns false if the report may be too old to count. */
    public synchronized boolean reportedElsewhere(Duration duration, long nowNanos) {
        if (hasJustResumed.test(nowNanos)) {
            return false;
        }
        add(new Episode(nowNanos - duration.toNanos(), nowNanos));
        return true;
    }

    @GuardedBy("this")
    private void add(Episode episode) {
        Episode previous = latest;
        if (previous != null && !episode.continues(previous) && previous.outlasts(earlier)) {
            earlier = previous;
        }
        latest = episode.joinTo(previous);
    }

    /** Returns for how long this node has been late, if the other nodes have yet to learn of it. */
    public synchronized Optional<Duration> takeAnnouncement() {
        if (own == null || (announced != null && own.endNanos() - announced.endNanos() < WAIT_MAX.toNanos())) {
            return Optional.empty();
        }
        announced = own;
        return Optional.of(Duration.ofNanos(own.nanos()));
    }

    /** Returns true if a lease of this duration may have lapsed only because a node was late. */
    boolean excuses(long leaseNanos, long nowNanos) {
        return excuses(latest, leaseNanos, nowNanos) || excuses(earlier, leaseNanos, nowNanos);
    }

    private static boolean excuses(@Nullable Episode episode, long leaseNanos, long nowNanos) {
        return episode != null && nowNanos - episode.endNanos() < Math.min(episode.nanos(), leaseNanos);
    }
}
