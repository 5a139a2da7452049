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

    private final SelfPreservationConfig terms;
    private final long windowNanos;
    private final long holdNanos;

    private boolean holding;
    private long holdEndsNanos;
    private boolean exempt;
    private long exemptEndsNanos;
    private long windowStartNanos;
    private int endedInWindow;
    private int endedInWindowBefore;
    private boolean started;

    SelfPreservation(SelfPreservationConfig terms) {
        this.terms = terms;
        this.windowNanos = terms.window().toNanos();
        this.holdNanos = terms.hold().toNanos();
    }

    /**
     * Records newly lapsed leases that have not been removed yet.
     *
     * @param present the number of all leases, including the lapsed ones
     * @return whether expiry is paused
     */
    boolean holds(int ended, int present, long nowNanos) {
        turn(nowNanos);
        endedInWindow += ended;
        if (holding) {
            return true;
        }
        int recent = endedInWindow + endedInWindowBefore;
        // Leases that expired earlier in the window are no longer counted in present.
        long population = (long) present - ended + recent;
        if (ended > 0 && !exempt && recent >= terms.least() && recent > terms.share() * population) {
            holding = true;
            holdEndsNanos = nowNanos + holdNanos;
        }
        return holding;
    }

    private void turn(long nowNanos) {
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
        if (holding && nowNanos - holdEndsNanos >= 0) {
            holding = false;
            exempt = true;
            exemptEndsNanos = nowNanos + windowNanos;
            endedInWindow = 0;
            endedInWindowBefore = 0;
        }
    }

    /** Records that a retained lease was renewed, which shows that heartbeats arrive again. */
    void renewed(long nowNanos) {
        if (holding && holdEndsNanos - nowNanos > windowNanos) {
            holdEndsNanos = nowNanos + windowNanos;
        }
    }

    boolean isHolding() {
        return holding;
    }

    static Duration windowOf(Duration lease) {
        return lease.dividedBy(3);
    }
}
