// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

/**
 * Tells a host at which calls queue from one that is merely slow: only in a queue does a call's latency rise with the number of calls
 * ahead of it. Thread-safe.
 */
final class QueueDetector {

    private static final int SAMPLES_MIN = 8;
    /** Chance rarely gives a correlation of this many standard errors. */
    private static final double SIGNIFICANCE = 5;

    private int samples;
    private double meanAhead;
    private double meanLatency;
    private double aheadVariance;
    private double latencyVariance;
    private double covariance;
    private boolean isProven;
    private volatile boolean hasQueue;

    boolean hasQueue() {
        return hasQueue;
    }

    synchronized void record(int ahead, double latencyNanos, int pending, boolean isSlow, boolean isNearLimit) {
        // The responses of a fast-growing queue come too late, but its open calls show at once.
        boolean isSurge = samples >= SAMPLES_MIN && pending > meanAhead + SIGNIFICANCE * Math.sqrt(aheadVariance + 1);
        samples = Math.min(samples + 1, MeanLatency.SAMPLES_MAX);
        double weight = 1.0 / samples;
        double moreAhead = ahead - meanAhead;
        double moreLatency = Math.log1p(latencyNanos) - meanLatency; // a long poll must not outweigh all other calls
        meanAhead += weight * moreAhead;
        meanLatency += weight * moreLatency;
        aheadVariance = (1 - weight) * (aheadVariance + weight * moreAhead * moreAhead);
        latencyVariance = (1 - weight) * (latencyVariance + weight * moreLatency * moreLatency);
        covariance = (1 - weight) * (covariance + weight * moreAhead * moreLatency);
        double unexplained = Math.max(0, aheadVariance * latencyVariance - covariance * covariance);
        boolean isShown = samples >= SAMPLES_MIN && covariance > SIGNIFICANCE * Math.sqrt(unexplained / samples);
        // A limit that works hides the correlation, so the queue counts for as long as the limit is in use.
        isProven = (isShown && isSlow) || (isProven && isNearLimit);
        hasQueue = isProven || (isSurge && isSlow);
    }

    /** Forgets the queue, because the host has been slow without one. */
    synchronized void reset() {
        samples = 0;
        isProven = false;
        hasQueue = false;
    }
}
