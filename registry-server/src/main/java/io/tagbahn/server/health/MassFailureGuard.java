// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health;

import java.time.Duration;
import java.util.Collection;

/**
 * Detects a mass failure: so many instances started failing at about the same time that the fault is probably local.
 * The condition is that, since some point in time, at least {@value #LEAST} instances started failing and no more than
 * that number passed a probe.
 *
 * <p>Instances that passed before that point, or were never probed, say nothing about the current state of this node's
 * network.
 */
final class MassFailureGuard {

    static final int LEAST = 5;

    /**
     * How long a mass failure protects an instance while other probes pass, and how long an instance that was marked as
     * failing still counts towards it. Without this bound, a single node would serve dead instances forever.
     */
    static final Duration WINDOW = Duration.ofMinutes(1);

    /** How long the result is cached. During a mass failure, every instance triggers an evaluation. */
    private static final long KEPT_NANOS = Duration.ofMillis(50).toNanos();

    private boolean known;
    private boolean wave;
    private long workedOutNanos;
    private boolean anyPassed;
    private long passedNanos;

    /** Records that a probe of any instance passed. */
    void passed(long nowNanos) {
        anyPassed = true;
        passedNanos = nowNanos;
    }

    /**
     * Returns whether a mass failure protects an instance. Protection ends once any probe passes a full window after
     * the instance started failing.
     */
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
        // Try each failure's start as the point in time, so that a few old failures do not make old passes count.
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
