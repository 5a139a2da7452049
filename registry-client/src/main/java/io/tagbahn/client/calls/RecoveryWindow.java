// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import java.time.Duration;
import java.util.OptionalLong;

/** The while after an outage in which a registry, perhaps started anew, knows only those that have registered again. */
final class RecoveryWindow {
    /** A registry whose failures went on for less than this has not lost what it knew. */
    static final Duration OUTAGE_MIN = Duration.ofSeconds(2);

    private final long lengthNanos;
    private OptionalLong firstFailure = OptionalLong.empty();
    private long lastFailure;
    private OptionalLong end = OptionalLong.empty();

    RecoveryWindow(Duration length) {
        this.lengthNanos = length.toNanos();
    }

    /** The registry could not be asked. */
    void unheard(long nowNanos) {
        firstFailure = OptionalLong.of(firstFailure.orElse(nowNanos));
        lastFailure = nowNanos;
    }

    /** It has sent a list. One that comes back with nothing changed sends none: a much later one is an ordinary change. */
    void heard(long nowNanos) {
        boolean wasGone = lastFailure - firstFailure.orElse(lastFailure) >= OUTAGE_MIN.toNanos();
        if (wasGone && nowNanos - lastFailure < lengthNanos) {
            end = OptionalLong.of(nowNanos + lengthNanos);
        }
        firstFailure = OptionalLong.empty();
    }

    boolean isUnderWay(long nowNanos) {
        return nowNanos - end.orElse(nowNanos) < 0;
    }
}
