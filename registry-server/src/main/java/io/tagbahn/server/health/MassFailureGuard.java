// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;

/**
 * Detects a mass failure: so many instances became unreachable at about the same time that the fault is probably local.
 * The condition is that, since some point in time, at least {@value #LEAST} instances became unreachable and no more than
 * that number responded. An error response or a refused connection counts as a response.
 *
 * <p>Instances that responded before that point, or were never probed, say nothing about the current state of this node's
 * network. Each namespace has a guard of its own, so that its failures keep no instance of another in service.
 */
final class MassFailureGuard {

    static final int LEAST = 5;

    /**
     * How long a mass failure protects an instance while others respond, and how long an instance that was marked as
     * failing still counts towards it. Without this bound, a single node would serve dead instances forever.
     */
    static final Duration WINDOW = Duration.ofMinutes(1);

    /** How long the result is cached. During a mass failure, every instance triggers an evaluation. */
    private static final long CACHE_NANOS = Duration.ofMillis(50).toNanos();

    private final Collection<CheckState> all = new ArrayList<>();
    private boolean known;
    private boolean massFailure;
    private long evaluatedNanos;
    private boolean anyResponded;
    private long respondedNanos;

    /** Returns the namespace's checks, which the caller keeps up to date. */
    Collection<CheckState> checks() {
        return all;
    }

    /** Records that any instance responded. */
    void responded(long nowNanos) {
        anyResponded = true;
        respondedNanos = nowNanos;
    }

    /**
     * Returns whether a mass failure protects an instance. Protection ends once any instance responds a full window after
     * the instance started failing.
     */
    boolean protects(CheckState state, long nowNanos) {
        boolean outlasted = anyResponded && respondedNanos - state.firstFailedNanos >= WINDOW.toNanos();
        return !outlasted && isMassFailure(nowNanos);
    }

    boolean isMassFailure(long nowNanos) {
        if (!known || nowNanos - evaluatedNanos >= CACHE_NANOS) {
            massFailure = evaluate(all, nowNanos);
            known = true;
            evaluatedNanos = nowNanos;
        }
        return massFailure;
    }

    private static boolean evaluate(Collection<CheckState> all, long nowNanos) {
        long[] failingForNanos = all.stream()
                .filter(state -> isRecentFailure(state, nowNanos))
                .mapToLong(state -> nowNanos - state.firstFailedNanos)
                .sorted()
                .toArray();
        long[] respondedAgoNanos = all.stream()
                .filter(state -> state.reached)
                .mapToLong(state -> nowNanos - state.reachedNanos)
                .sorted()
                .toArray();
        // Try each failure's start as the point in time, so that a few old failures do not make old responses count.
        int responding = 0;
        for (int failing = LEAST; failing <= failingForNanos.length; failing++) {
            while (responding < respondedAgoNanos.length
                    && respondedAgoNanos[responding] <= failingForNanos[failing - 1]) {
                responding++;
            }
            if (failing >= responding) {
                return true;
            }
        }
        return false;
    }

    private static boolean isRecentFailure(CheckState state, long nowNanos) {
        if (state.reached) {
            return false;
        }
        return state.isFailing() ? state.sinceDeclaredNanos(nowNanos) < WINDOW.toNanos() : state.failedInRow > 0;
    }
}
