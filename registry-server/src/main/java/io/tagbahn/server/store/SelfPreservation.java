// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Self-preservation: pauses expiry when so many leases are silent that a network fault is likelier than that many
 * crashes.
 *
 * <p>Once the silent leases have fallen below the thresholds, a pause ends when no more of them return for one heartbeat
 * interval. It ends at the latest after the configured multiple of their typical duration.
 */
final class SelfPreservation {

    private final SelfPreservationConfig config;
    private @Nullable ExpiryPause pause;
    private long limitNanos;
    private long endsNanos;
    private long heartbeatIntervalNanos;

    /** The fewest silent leases since they last fell below the thresholds. */
    private int fewestSilent;

    SelfPreservation(SelfPreservationConfig config) {
        this.config = config;
    }

    /** Returns the current pause. */
    Optional<ExpiryPause> pause() {
        return Optional.ofNullable(pause);
    }

    boolean isPaused() {
        return pause != null;
    }

    /** Returns how long a lease of this duration may be retained after it has lapsed. */
    long holdNanos(long leaseNanos) {
        return config.holdLeases() * leaseNanos;
    }

    /** Starts a pause, moves its end, or ends it. */
    void update(LeaseCensus census, long nowNanos) {
        boolean massLoss = census.silent() >= config.leasesMin()
                && 100L * census.silent() > (long) config.percent() * census.total()
                && !census.isChurn();
        if (pause == null) {
            if (massLoss) {
                long holdNanos = holdNanos(census.typicalNanos());
                limitNanos = nowNanos + holdNanos;
                endsNanos = limitNanos;
                fewestSilent = Integer.MAX_VALUE;
                heartbeatIntervalNanos = census.typicalNanos() / LeaseCensus.HEARTBEATS_PER_LEASE;
                pause = new ExpiryPause(
                        ExpiryPause.Cause.MASS_LOSS, census.silent(), census.total(), Duration.ofNanos(holdNanos));
            }
        } else if (census.silent() == 0 || nowNanos - endsNanos >= 0) {
            pause = null;
        } else if (massLoss) {
            endsNanos = limitNanos; // the heartbeats may have come back only briefly
            fewestSilent = Integer.MAX_VALUE;
        } else if (census.silent() < fewestSilent) {
            fewestSilent = census.silent();
            endsNanos = nowNanos + Math.min(heartbeatIntervalNanos, limitNanos - nowNanos);
        }
    }
}
