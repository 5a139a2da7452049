// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health;

import java.time.Duration;
import java.util.Collection;

/**
 * Whether so many instances have begun to fail at about the same time that the fault is more likely to be this node's
 * own: since some moment {@value #LEAST} at least have begun to, and no more than that have passed a check.
 *
 * <p>What passed before that moment, or was never checked, says nothing of this node's network as it is now.
 */
final class MassFailureGuard {

    static final int LEAST = 5;

    /** For how long a wave keeps an instance in where others pass, and one that was taken out is still part of it. */
    static final Duration WINDOW = Duration.ofMinutes(1);

    /** What was worked out holds for so long: in a wave every instance asks. */
    private static final long KEPT_NANOS = Duration.ofMillis(50).toNanos();

    private boolean known;
    private boolean wave;
    private long workedOutNanos;
    private boolean anyPassed;
    private long passedNanos;

    /** Takes in that a check has passed, of whatever instance. */
    void passed(long nowNanos) {
        anyPassed = true;
        passedNanos = nowNanos;
    }

    /** Whether a wave keeps an instance in: no longer once a check has passed a whole window after it began to fail. */
    boolean holds(CheckState watched, Collection<CheckState> all, long nowNanos) {
        boolean outlasted = anyPassed && passedNanos - watched.firstFailedNanos >= WINDOW.toNanos();
        return !outlasted && isWave(all, nowNanos);
    }

    boolean isWave(Collection<CheckState> all, long nowNanos) {
        if (!known || nowNanos - workedOutNanos >= KEPT_NANOS) {
            wave = workOut(all, nowNanos);
            known = true;
            workedOutNanos = nowNanos;
        }
        return wave;
    }

    private static boolean workOut(Collection<CheckState> all, long nowNanos) {
        long[] failingForNanos = all.stream()
                .filter(watched -> isSick(watched, nowNanos))
                .mapToLong(watched -> nowNanos - watched.firstFailedNanos)
                .sorted()
                .toArray();
        long[] passedAgoNanos = all.stream()
                .filter(watched -> watched.reached && !watched.isFailing())
                .mapToLong(watched -> nowNanos - watched.reachedNanos)
                .sorted()
                .toArray();
        // Each beginning is tried as the moment, so that a few old failures don't let old passes count.
        int healthy = 0;
        for (int sick = LEAST; sick <= failingForNanos.length; sick++) {
            while (healthy < passedAgoNanos.length && passedAgoNanos[healthy] <= failingForNanos[sick - 1]) {
                healthy++;
            }
            if (sick >= healthy) {
                return true;
            }
        }
        return false;
    }

    private static boolean isSick(CheckState watched, long nowNanos) {
        return watched.isFailing() ? watched.sinceDeclaredNanos(nowNanos) < WINDOW.toNanos() : watched.failedInRow > 0;
    }
}
