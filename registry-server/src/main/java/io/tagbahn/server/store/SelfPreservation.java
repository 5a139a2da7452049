// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import java.time.Duration;

/**
 * Self-preservation: pauses expiry when so many leases lapse together that lost heartbeats are the likelier cause.
 *
 * <p>The pause lasts until heartbeats have been back for one window, or until the configured maximum. Leases that lapse
 * in the window after a pause expire without starting another.
 */
final class SelfPreservation {

    private final SelfPreservationConfig config;
    private final long windowNanos;
    private final long pauseNanosMax;

    private boolean paused;
    private long pauseEndsNanos;
    private boolean exempt;
    private long exemptEndsNanos;
    private long windowStartNanos;
    private int endedInWindow;
    private int endedInWindowBefore;
    private boolean started;

    SelfPreservation(SelfPreservationConfig config) {
        this.config = config;
        this.windowNanos = config.window().toNanos();
        this.pauseNanosMax = config.hold().toNanos();
    }

    /**
     * Records newly lapsed leases that have not been removed yet.
     *
     * @param present the number of all leases, including the lapsed ones
     * @return whether expiry is paused
     */
    boolean shouldPause(int ended, int present, long nowNanos) {
        advanceWindow(nowNanos);
        endedInWindow += ended;
        if (paused) {
            return true;
        }
        int recent = endedInWindow + endedInWindowBefore;
        // Leases that expired earlier in the window are no longer counted in present.
        long population = (long) present - ended + recent;
        if (ended > 0 && !exempt && recent >= config.least() && recent > config.share() * population) {
            paused = true;
            pauseEndsNanos = nowNanos + pauseNanosMax;
        }
        return paused;
    }

    private void advanceWindow(long nowNanos) {
        if (!started) {
            started = true;
            windowStartNanos = nowNanos;
        }
        if (nowNanos - windowStartNanos >= windowNanos) {
            endedInWindowBefore = nowNanos - windowStartNanos >= 2 * windowNanos ? 0 : endedInWindow;
            endedInWindow = 0;
            windowStartNanos = nowNanos;
        }
        if (exempt && nowNanos - exemptEndsNanos >= 0) {
            exempt = false;
        }
        if (paused && nowNanos - pauseEndsNanos >= 0) {
            paused = false;
            exempt = true;
            exemptEndsNanos = nowNanos + windowNanos;
            endedInWindow = 0;
            endedInWindowBefore = 0;
        }
    }

    /** Records that a retained lease was renewed, which shows that heartbeats arrive again. */
    void renewed(long nowNanos) {
        if (paused && pauseEndsNanos - nowNanos > windowNanos) {
            pauseEndsNanos = nowNanos + windowNanos;
        }
    }

    boolean isExpiryPaused() {
        return paused;
    }

    static Duration windowOf(Duration lease) {
        return lease.dividedBy(3);
    }
}
