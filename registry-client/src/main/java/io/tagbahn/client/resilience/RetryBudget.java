// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.resilience;

import io.tagbahn.annotation.Internal;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Limits the retries of all calls of one client. Within a sliding window, it allows a fraction of the calls made, plus
 * a fixed number per second so that a client with few calls can still retry.
 *
 * <p>Without a budget, callers that try three times triple the load on a server that is already slow. Thread-safe.
 *
 * @hidden
 */
@Internal
public final class RetryBudget {

    private static final int CALLS = 0;
    private static final int RETRIES = 1;

    private final double share;
    private final double fixedAllowance;
    private final LongSupplier nanos;
    private final SlidingCounts counts; // guarded by this

    /**
     * Creates a budget.
     *
     * @param share retries per call; 0 to 1
     * @param perSecond additional retries per second of the window; at least 0
     * @param window the sliding window; at least 1 ms
     */
    public RetryBudget(double share, double perSecond, Duration window, LongSupplier nanos) {
        if (!(share >= 0 && share <= 1)) {
            throw new IllegalArgumentException("share must be between 0 and 1, got " + share);
        }
        if (!(perSecond >= 0)) {
            throw new IllegalArgumentException("perSecond must be at least 0, got " + perSecond);
        }
        if (window.toMillis() < 1) {
            throw new IllegalArgumentException("window must be at least 1 ms, got " + window);
        }
        this.share = share;
        this.fixedAllowance = perSecond * window.toNanos() / 1e9;
        this.nanos = nanos;
        this.counts = new SlidingCounts(2, window, nanos.getAsLong());
    }

    /** Returns a budget of 20% of the calls plus 10 retries per second, over 10 s. */
    public static RetryBudget standard(LongSupplier nanos) {
        return new RetryBudget(0.2, 10, Duration.ofSeconds(10), nanos);
    }

    /** Records a call. Its first attempt needs no budget. */
    public synchronized void called() {
        counts.add(CALLS, nanos.getAsLong());
    }

    /** Takes one retry from the budget. Returns false if the budget is exhausted. */
    public synchronized boolean tryRetry() {
        long now = nanos.getAsLong();
        return take(share * counts.sum(CALLS, now) + fixedAllowance, now);
    }

    /**
     * Takes one retry from the proportional part only, which allows at least one retry unless {@code perSecond} is 0.
     * Use it after overload, when the fixed allowances of many clients could add up to more load than the calls
     * themselves.
     */
    public synchronized boolean tryRetryWithinShare() {
        long now = nanos.getAsLong();
        double most = share * counts.sum(CALLS, now);
        return take(fixedAllowance > 0 ? Math.max(1, most) : most, now);
    }

    private boolean take(double most, long now) {
        if (counts.sum(RETRIES, now) + 1 > most) {
            return false;
        }
        counts.add(RETRIES, now);
        return true;
    }
}
