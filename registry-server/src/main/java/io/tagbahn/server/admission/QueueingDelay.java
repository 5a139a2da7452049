// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.admission;

/**
 * Estimates how much of a call's wait was spent in a queue of other calls.
 *
 * <p>A call also waits while the process is paused, starved of CPU or loading classes. Shedding does not shorten such a
 * wait, so it must not count as overload. The evidence for a queue is the calls that the loop started in the meantime.
 * Confined to one thread.
 */
final class QueueingDelay {

    /**
     * Fewer calls than this are not a queue. A wait spans up to two rounds of the event loop, and a round may read 16
     * times from one socket, so even a sequential caller can appear to wait for 31 calls.
     */
    static final int QUEUE_MIN = 32;

    /** A call occupies the loop for microseconds. If two are further apart than this, the rest of the gap is a pause. */
    private static final long CALL_NANOS_MAX = 10_000_000;

    private static final int PAUSES_MAX = 32;

    /** Ring buffer of the start times of the latest calls. */
    private final long[] startNanos = new long[QUEUE_MIN];

    /** Ring buffers of the latest pauses. Idle time is recorded too, but no call waits during it. */
    private final long[] pauseEndNanos = new long[PAUSES_MAX];

    private final long[] pauseLengthNanos = new long[PAUSES_MAX];
    private long calls;
    private long pauses;

    /**
     * Records the start of a call and returns its queueing delay.
     *
     * @param waitedNanos upper bound of the call's whole wait
     * @param overloaded whether the loop is known to be overloaded; pauses then count, as they lengthen a standing queue
     */
    long of(long waitedNanos, long nowNanos, boolean overloaded) {
        long pauseNanos = calls == 0 ? Long.MAX_VALUE : nowNanos - startNanos[slot(calls - 1)] - CALL_NANOS_MAX;
        if (pauseNanos > 0) {
            int pause = (int) (pauses++ % PAUSES_MAX);
            pauseEndNanos[pause] = nowNanos;
            pauseLengthNanos[pause] = pauseNanos;
        }
        boolean queued = calls >= QUEUE_MIN && nowNanos - startNanos[slot(calls)] <= waitedNanos;
        startNanos[slot(calls++)] = nowNanos;
        if (!queued) {
            return 0;
        }
        return overloaded ? waitedNanos : waitedNanos - pausedDuring(waitedNanos, nowNanos);
    }

    private static int slot(long call) {
        return (int) (call % QUEUE_MIN);
    }

    private long pausedDuring(long waitedNanos, long nowNanos) {
        long pausedNanos = 0;
        for (long i = pauses - 1; i >= Math.max(0, pauses - PAUSES_MAX); i--) {
            int pause = (int) (i % PAUSES_MAX);
            long waitedUntilEndNanos = waitedNanos - (nowNanos - pauseEndNanos[pause]);
            if (waitedUntilEndNanos <= 0) {
                break;
            }
            pausedNanos += Math.min(pauseLengthNanos[pause], waitedUntilEndNanos);
        }
        return pausedNanos;
    }
}
