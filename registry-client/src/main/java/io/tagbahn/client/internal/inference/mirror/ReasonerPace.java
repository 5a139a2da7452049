// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.mirror;

import java.time.Duration;

/**
 * A token bucket that limits the reasoner runs of one index or copy to a quarter of one core. Used by one thread at a
 * time.
 */
final class ReasonerPace {

    /** A run is charged this multiple of its CPU time. */
    private static final int TIME_PER_RUN = 4;

    /** The size of the bucket, so that an occasional change starts the reasoner at once. */
    private static final Duration BURST = Duration.ofSeconds(4);

    private long usedUntilNanos;

    ReasonerPace(long nowNanos) {
        this.usedUntilNanos = nowNanos;
    }

    /**
     * Charges a run by its CPU time. A run that a garbage collection or a busy machine has held up must not delay the
     * next one as well.
     */
    void charge(long beganNanos, long cpuNanos) {
        usedUntilNanos += Math.max(0, beganNanos - usedUntilNanos) + TIME_PER_RUN * cpuNanos;
    }

    /** Returns how long the next run must wait. */
    Duration delay(long nowNanos) {
        return Duration.ofNanos(Math.max(0, usedUntilNanos - BURST.toNanos() - nowNanos));
    }
}
