// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import java.time.Duration;
import java.util.OptionalLong;

/**
 * The grace period after an outage, during which a restarted registry may know only the instances that have registered
 * again.
 */
final class RecoveryWindow {
    /** A shorter run of failures is not treated as a possible restart. */
    static final Duration OUTAGE_MIN = Duration.ofSeconds(2);

    private final long lengthNanos;
    private OptionalLong firstFailure = OptionalLong.empty();
    private long lastFailure;
    private OptionalLong end = OptionalLong.empty();

    RecoveryWindow(Duration length) {
        this.lengthNanos = length.toNanos();
    }

    /** Records a failed request to the registry. */
    void recordFailure(long nowNanos) {
        firstFailure = OptionalLong.of(firstFailure.orElse(nowNanos));
        lastFailure = nowNanos;
    }

    /** Starts the grace period, however briefly the registry was gone. */
    void recordRestart(long nowNanos) {
        end = OptionalLong.of(nowNanos + lengthNanos);
    }

    /**
     * Records a list from the registry. A registry that recovers with no changes sends none, so a list that arrives
     * much later is an ordinary change.
     */
    void recordResponse(long nowNanos) {
        boolean wasGone = lastFailure - firstFailure.orElse(lastFailure) >= OUTAGE_MIN.toNanos();
        if (wasGone && nowNanos - lastFailure < lengthNanos) {
            end = OptionalLong.of(nowNanos + lengthNanos);
        }
        firstFailure = OptionalLong.empty();
    }

    /** Returns when the last grace period ends or has ended. */
    OptionalLong end() {
        return end;
    }

    boolean isActive(long nowNanos) {
        return nowNanos - end.orElse(nowNanos) < 0;
    }
}
