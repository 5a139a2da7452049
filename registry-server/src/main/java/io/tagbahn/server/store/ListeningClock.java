// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;

/**
 * Measures the time in which this node could have heard a heartbeat. Silence counts only during that time. Thread-safe.
 *
 * <p>The node is not listening while it is paused or refuses heartbeats. After a restart of its whole cluster, it is also not
 * listening until clients can reach it.
 *
 * <p>Leases still lapse in real time, and this clock only delays their expiry on this node. An instance therefore never looks
 * more recently confirmed than it was, and a home that kept listening expires its lease on time.
 */
public final class ListeningClock {

    /** A longer gap between two ticks is a pause of the process or of the store's writer. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** After a longer pause, the age of the messages that have waited matters to a lease. */
    private static final Duration LONG_PAUSE = Duration.ofSeconds(5);

    /** After this many default leases without any heartbeat, the services are taken to be gone. */
    private static final int LEASES_WITHOUT_CLIENTS_MAX = 2;

    /** However long an interruption was, clients are back after this many default leases, because they retry failed heartbeats. */
    private static final int LEASES_OWED_MAX = 2;

    private final LeaseTerms settings;
    private final Lateness lateness = new Lateness(nowNanos -> backlogNanos(nowNanos) > 0);

    @GuardedBy("this")
    private boolean started;

    @GuardedBy("this")
    private long tickedNanos;

    @GuardedBy("this")
    private long uptimeNanos;

    @GuardedBy("this")
    private long missedNanos;

    /** The missed time that the node has not made up for by listening as long again. */
    @GuardedBy("this")
    private long owedNanos;

    @GuardedBy("this")
    private long uninterruptedNanos;

    /** The uptime before which some clients cannot reach the node. */
    @GuardedBy("this")
    private long reachableFromNanos;

    /** The uptime until which the node waits for its first heartbeat. */
    @GuardedBy("this")
    private long awaitedUntilNanos;

    @GuardedBy("this")
    private long longPauseNanos;

    @GuardedBy("this")
    private long resumedNanos;

    private volatile boolean heard;

    ListeningClock(LeaseTerms settings) {
        this.settings = settings;
    }

    /** Returns the record of the times at which nodes were listening, but too slow for their clients. */
    public Lateness lateness() {
        return lateness;
    }

    /**
     * Advances the clock. Call it several times a second. A clock that never ticks delays no expiry.
     *
     * @param accepting whether the node accepts heartbeats
     */
    public synchronized void tick(long nowNanos, boolean accepting) {
        long elapsedNanos = started ? nowNanos - tickedNanos : 0;
        started = true;
        tickedNanos = nowNanos;
        uptimeNanos += elapsedNanos;
        if (elapsedNanos > LONG_PAUSE.toNanos()) {
            longPauseNanos = elapsedNanos;
            resumedNanos = nowNanos;
        }
        if (!accepting && !heard && awaitedUntilNanos > 0) {
            awaitedUntilNanos += elapsedNanos;
        }
        if (accepting && elapsedNanos <= PAUSE.toNanos() && !awaitsClients()) {
            owedNanos = Math.max(0, owedNanos - elapsedNanos);
            uninterruptedNanos += elapsedNanos;
        } else {
            missedNanos += elapsedNanos;
            owedNanos = Math.min(
                    owedNanos + elapsedNanos,
                    LEASES_OWED_MAX * settings.leaseDefault().toNanos());
            uninterruptedNanos = 0;
        }
    }

    @GuardedBy("this")
    private boolean awaitsClients() {
        return uptimeNanos < reachableFromNanos || (!heard && uptimeNanos < awaitedUntilNanos);
    }

    /**
     * Reports that the whole cluster has restarted, so that clients have had no node to turn to.
     *
     * @param expectsHeartbeats whether to wait for the first heartbeat, besides {@link LeaseTerms#startupDelay}
     */
    public synchronized void restarted(boolean expectsHeartbeats) {
        reachableFromNanos = settings.startupDelay().toNanos();
        if (expectsHeartbeats) {
            awaitedUntilNanos = uptimeNanos
                    + LEASES_WITHOUT_CLIENTS_MAX * settings.leaseDefault().toNanos();
        }
    }

    /** Reports a heartbeat, a registration of any kind, or the report of a TTL check. */
    public void heard() {
        if (!heard) {
            heard = true;
        }
    }

    /** Reports that clients reach another node, which passes their heartbeats on. */
    public synchronized void reachedElsewhere() {
        heard = true;
        reachableFromNanos = 0;
    }

    /** Returns true once clients are known to reach the cluster. */
    public synchronized boolean isReached() {
        return heard && !awaitsClients();
    }

    public synchronized boolean isListening() {
        return uninterruptedNanos > 0;
    }

    /** Returns for how long the node has not been listening since it started. It includes a pause that no tick has seen yet. */
    public synchronized long missedNanos(long nowNanos) {
        long gapNanos = started ? nowNanos - tickedNanos : 0;
        return missedNanos + (gapNanos > PAUSE.toNanos() ? gapNanos : 0);
    }

    /** Returns how long a message that is read now may have waited in its socket. It is 0, except in the second after a long pause. */
    public synchronized long backlogNanos(long nowNanos) {
        if (started && nowNanos - tickedNanos > LONG_PAUSE.toNanos()) {
            return nowNanos - tickedNanos;
        }
        return nowNanos - resumedNanos < PAUSE.toNanos() ? longPauseNanos : 0;
    }

    /**
     * Returns true if a lapsed lease may expire. After an interruption, the node must have listened for as long again, for the
     * whole lease, or for {@link #LEASES_OWED_MAX} default leases, whichever is shortest.
     * For example, after a pause of 35 s, a lease of 30 s expires 30 s later at the earliest.
     */
    synchronized boolean allowsExpiry(StoredInstance lapsed) {
        return !awaitsFirstHeartbeat(lapsed) && (owedNanos == 0 || uninterruptedNanos >= lapsed.leaseNanos());
    }

    /**
     * Returns true if a lease's silence is not just this node's own interruption. That is so shortly before {@link #allowsExpiry}, so
     * that self-preservation can start before the first lease expires.
     */
    synchronized boolean countsSilence(StoredInstance lease) {
        long leadNanos = PAUSE.toNanos() / 2;
        return owedNanos <= leadNanos || uninterruptedNanos + leadNanos >= lease.leaseNanos();
    }

    /** Returns true for a restored lease, until the node has listened for its whole duration. */
    synchronized boolean awaitsFirstHeartbeat(StoredInstance lapsed) {
        return started && lapsed.isRestored() && uptimeNanos - missedNanos < lapsed.leaseNanos();
    }
}
