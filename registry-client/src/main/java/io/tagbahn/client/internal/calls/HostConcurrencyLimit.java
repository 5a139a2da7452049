// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

/**
 * An adaptive limit on this caller's concurrent calls to one host. It falls by 1 with each response that {@link SpillOver} finds
 * slow, and rises by 1 with each other one, so a host keeps as many calls as it mostly answers in time.
 *
 * <p>After a rejection or a timeout, it uses additive increase and multiplicative decrease (AIMD), like TCP. The first decrease is 50%
 * and later ones are 20%; calls sent before a decrease cannot cause another. A limit below 1 is a probability: at 0.2 the host takes
 * every fifth call, so that many callers with few calls each cannot overload it together.
 *
 * <p>The baseline is the lowest window mean of the last 30 s, not the lowest latency, because hosts serve some calls
 * from memory and others not.
 *
 * <p>Thread-safe.
 */
final class HostConcurrencyLimit {

    /** A host keeps this part of its calls, so that its recovery is noticed. */
    static final double LIMIT_MIN = 0.02;

    private static final double LIMIT_INITIAL = 8;
    /** Growth per response after a recent rejection or timeout. */
    private static final double GROWTH = 0.02;

    private static final long CALM_NANOS = 10_000_000_000L;
    private static final double SHRINKING_FIRST = 0.5;
    private static final double SHRINKING = 0.8;
    private static final double DEGRADED_TIMES = 5;

    private static final int WINDOW_CALLS_MIN = 10;
    private static final long WINDOW_NANOS_MIN = 100_000_000L;
    private static final long BASELINE_NANOS = 15_000_000_000L;

    private final double limitMax;
    private volatile double limit;
    /** The time until which a rejection or a timeout counts as recent. */
    private volatile long overloadedUntilNanos;
    /** The baseline, or infinity until the first window has ended. */
    private volatile double usualNanos = Double.POSITIVE_INFINITY;

    /** Whether the host may have a queue. A fast response shows that it has none if few calls are open, and no more than before. */
    private volatile boolean mayQueue = true;

    private long shrunkAtNanos;
    private boolean everShrunk;

    private long windowFromNanos;
    private int windowCalls;
    private double windowSumNanos;
    private double baselineNanos = Double.MAX_VALUE;
    private double previousBaselineNanos = Double.MAX_VALUE;
    private long baselineFromNanos;

    HostConcurrencyLimit(int most, long nowNanos) {
        this.limitMax = most;
        this.limit = Math.min(LIMIT_INITIAL, most);
        this.overloadedUntilNanos = nowNanos;
        this.windowFromNanos = nowNanos;
        this.baselineFromNanos = nowNanos;
    }

    double limit() {
        return limit;
    }

    /** @param sample a uniform random number from 0 to 1 */
    boolean admits(int pending, double sample) {
        double now = limit;
        return now >= 1 ? pending < (int) now : pending == 0 && sample < now;
    }

    boolean mayQueue() {
        return mayQueue;
    }

    /** Returns whether the host has recently rejected a call or timed out, which shows that the limit is real. */
    boolean wasOverloaded(long nowNanos) {
        return nowNanos - overloadedUntilNanos < 0;
    }

    /** Returns whether this latency is too far above the baseline to be chance. */
    boolean isDegraded(double latencyNanos) {
        return latencyNanos > DEGRADED_TIMES * usualNanos;
    }

    /**
     * @param ahead the other calls that the host had in flight when this one was sent
     * @param pending calls in flight, including this one
     */
    synchronized void recordFastResponse(int ahead, int pending, long nowNanos) {
        double now = limit;
        boolean isUsed = pending * 2 >= now; // an unused limit is no evidence of more capacity
        if (wasOverloaded(nowNanos)) {
            limit = Math.min(limitMax, isUsed ? now + GROWTH * Math.min(1, now) : now);
        } else if ((ahead + 1) * 2 >= now || now < LIMIT_INITIAL) {
            // The calls ahead have not delayed this one, so they may be long polls.
            limit = Math.min(limitMax, Math.max(now, ahead + 1) + 1);
        }
        mayQueue &= isUsed || pending > ahead + 1;
    }

    synchronized void recordSlowResponse() {
        limit = Math.max(LIMIT_MIN, Math.max(limit - 1, limit * SHRINKING_FIRST));
        mayQueue = true;
    }

    /** Raises the limit to at least 1 when the host has recovered. */
    synchronized void recovered() {
        limit = Math.max(limit, 1);
    }

    /** Records a rejection or a timeout. */
    synchronized void recordOverload(int pending, long sentNanos, long nowNanos) {
        overloadedUntilNanos = nowNanos + CALM_NANOS;
        if (everShrunk && sentNanos - shrunkAtNanos < 0) {
            return; // sent before the last decrease, which already accounts for it
        }
        double share = everShrunk ? SHRINKING : SHRINKING_FIRST;
        limit = Math.max(LIMIT_MIN, Math.min(limit, Math.max(1, pending)) * share);
        shrunkAtNanos = nowNanos;
        everShrunk = true;
    }

    /** Updates the baseline. */
    synchronized void recordLatency(long latencyNanos, long nowNanos) {
        windowCalls++;
        windowSumNanos += latencyNanos;
        if (windowCalls < WINDOW_CALLS_MIN || nowNanos - windowFromNanos < WINDOW_NANOS_MIN) {
            return;
        }
        double mean = windowSumNanos / windowCalls;
        if (nowNanos - baselineFromNanos >= BASELINE_NANOS) {
            previousBaselineNanos = baselineNanos;
            baselineNanos = mean;
            baselineFromNanos = nowNanos;
        } else {
            baselineNanos = Math.min(baselineNanos, mean);
        }
        usualNanos = Math.min(baselineNanos, previousBaselineNanos);
        windowFromNanos = nowNanos;
        windowCalls = 0;
        windowSumNanos = 0;
    }
}
