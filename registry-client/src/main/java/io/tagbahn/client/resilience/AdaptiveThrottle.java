// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.resilience;

import io.tagbahn.annotation.Internal;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Client-side throttling: rejects requests locally if the server would probably reject them anyway. A request is
 * dropped with probability {@code (requests - multiplier * accepts) / (requests + 1)}, counted over a sliding window,
 * so an overloaded server receives at most about {@code multiplier} times what it accepts.
 *
 * <p>With the long window alone, a client would keep throttling long after the overload has ended. The probability is
 * therefore also computed over a short window, and the lower value applies. With the {@linkplain #standard standard}
 * settings, the send rate doubles every second while all requests are accepted. For the same reason, a client with a
 * healthy history starts throttling only after some seconds of overload.
 *
 * <p>Thread-safe.
 *
 * @see <a href="https://sre.google/sre-book/handling-overload/">Site Reliability Engineering, Handling Overload</a>
 * @hidden
 */
@Internal
public final class AdaptiveThrottle {

    /** Nothing is throttled below this many requests: they are too few to judge by, and no real load. */
    static final int REQUESTS_MIN = 10;

    private static final int REQUESTS = 0;
    private static final int ACCEPTS = 1;

    private final double multiplier;
    private final LongSupplier nanos;
    private final RandomGenerator random;
    private final SlidingCounts longWindow; // guarded by this
    private final SlidingCounts recent; // guarded by this

    /**
     * Creates a throttle.
     *
     * @param multiplier requests sent per accepted request; greater than 1
     * @param window the long window
     * @param recent the short window that ends throttling; positive and at most {@code window}
     */
    public AdaptiveThrottle(
            double multiplier, Duration window, Duration recent, LongSupplier nanos, RandomGenerator random) {
        if (!(multiplier > 1)) {
            throw new IllegalArgumentException("multiplier must be greater than 1, got " + multiplier);
        }
        if (recent.isNegative() || recent.isZero() || recent.compareTo(window) > 0) {
            throw new IllegalArgumentException("recent must be positive and at most " + window + ", got " + recent);
        }
        this.multiplier = multiplier;
        this.nanos = nanos;
        this.random = random;
        long now = nanos.getAsLong();
        this.longWindow = new SlidingCounts(2, window, now);
        this.recent = new SlidingCounts(2, recent, now);
    }

    /** Returns a throttle with multiplier 2 and windows of two minutes and one second. */
    public static AdaptiveThrottle standard(LongSupplier nanos, RandomGenerator random) {
        return new AdaptiveThrottle(2, Duration.ofMinutes(2), Duration.ofSeconds(1), nanos, random);
    }

    /**
     * Returns a throttle with multiplier 1.5, for servers on which a rejection costs nearly as much as a response. Its
     * short window is half a second, so it recovers as fast as the {@linkplain #standard standard} one.
     */
    public static AdaptiveThrottle tight(LongSupplier nanos, RandomGenerator random) {
        return new AdaptiveThrottle(1.5, Duration.ofMinutes(2), Duration.ofMillis(500), nanos, random);
    }

    /**
     * Returns whether a request may be sent. A dropped request is counted here; report the outcome of a sent one with
     * {@link #accepted} or {@link #rejected}.
     */
    public synchronized boolean admits() {
        double refused = refusedShare();
        if (refused <= 0 || random.nextDouble() >= refused) {
            return true;
        }
        count(REQUESTS, nanos.getAsLong());
        return false;
    }

    /** Records that the server accepted a request, whatever its result. */
    public synchronized void accepted() {
        long now = nanos.getAsLong();
        count(REQUESTS, now);
        count(ACCEPTS, now);
    }

    /**
     * Records that the server rejected a request because of overload. Undelivered and unanswered requests count as
     * neither accepted nor rejected.
     */
    public synchronized void rejected() {
        count(REQUESTS, nanos.getAsLong());
    }

    /**
     * Returns whether enough requests were accepted recently to estimate the sustainable rate. Such a caller sees
     * rejections throughout an overload; if it paused for each one, it would leave its share of the capacity unused.
     */
    public synchronized boolean knowsItsShare() {
        return recent.sum(ACCEPTS, nanos.getAsLong()) >= REQUESTS_MIN;
    }

    /** Returns the fraction of requests currently dropped, from 0 to 1. */
    public synchronized double refusedShare() {
        long now = nanos.getAsLong();
        return longWindow.sum(REQUESTS, now) < REQUESTS_MIN
                ? 0
                : Math.max(0, Math.min(share(longWindow, now), share(recent, now)));
    }

    private void count(int kind, long now) {
        longWindow.add(kind, now);
        recent.add(kind, now);
    }

    private double share(SlidingCounts counts, long now) {
        double requests = counts.sum(REQUESTS, now);
        return (requests - multiplier * counts.sum(ACCEPTS, now)) / (requests + 1);
    }
}
