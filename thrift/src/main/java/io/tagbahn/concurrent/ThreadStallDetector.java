// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.concurrent;

import java.time.Duration;

/**
 * Decides from regular observations whether one thread has stalled. It reads no clock. Not thread-safe.
 *
 * <p>It adds up the time since the thread last finished a task, with two exceptions. A gap between two observations counts
 * for at most two {@linkplain #INTERVAL intervals}, because the observer shares a pause of the whole process. And time in
 * which the thread computes counts for a tenth, because a long task on a busy machine is likelier than an endless loop.
 */
public final class ThreadStallDetector {

    /** The time between two observations. */
    public static final Duration INTERVAL = Duration.ofMillis(100);

    /** How much longer than its limit a stall must last before the thread counts as hung. */
    public static final Duration HUNG_AFTER = Duration.ofSeconds(30);

    private static final int COMPUTING_FACTOR = 10;

    /** What a thread has done since the previous observation. */
    public enum Activity {
        /** It finished a task, or had none to run. */
        ADVANCED,
        /** It is still in the same task, and used the CPU. */
        COMPUTING,
        /** It is still in the same task, and used no CPU. */
        BLOCKED
    }

    /** The verdict on a thread, from best to worst. */
    public enum State {
        RUNNING,
        /** The process must fail its readiness probe. */
        STALLED,
        /** The process must also fail its liveness probe. */
        HUNG
    }

    private final long limitNanos;
    private long observedNanos;
    private long stuckNanos;

    /** @param limit how long the thread may be blocked before it has stalled */
    public ThreadStallDetector(Duration limit, long nowNanos) {
        this.limitNanos = limit.toNanos();
        this.observedNanos = nowNanos;
    }

    /** Takes an observation, and returns the verdict. Call it once per {@link #INTERVAL}. */
    public State observe(Activity activity, long nowNanos) {
        long gapNanos = Math.min(nowNanos - observedNanos, 2 * INTERVAL.toNanos());
        observedNanos = nowNanos;
        stuckNanos = switch (activity) {
            case ADVANCED -> 0;
            case COMPUTING -> stuckNanos + gapNanos / COMPUTING_FACTOR;
            case BLOCKED -> stuckNanos + gapNanos;
        };
        if (stuckNanos < limitNanos) {
            return State.RUNNING;
        }
        return stuckNanos - limitNanos < HUNG_AFTER.toNanos() ? State.STALLED : State.HUNG;
    }
}
