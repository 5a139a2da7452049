// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

/**
 * A moving average of about the last five response times of a host. Unlike a peak, it does not grow with the number of
 * calls, so hosts of different weights can be compared by it.
 *
 * @param nanos the average, or infinity if there has been no response
 * @param longNanos the average of about the last 40 response times
 * @param samples the number of responses, counted up to 40
 * @param lastNanos the last response time
 * @param previousNanos the response time before that, or 0
 * @param lowestNanos the lowest average since the host was last slow without a queue
 * @param atNanos the time of the last response
 */
record MeanLatency(
        double nanos,
        double longNanos,
        int samples,
        double lastNanos,
        double previousNanos,
        double lowestNanos,
        long atNanos) {

    static final MeanLatency UNKNOWN =
            new MeanLatency(Double.POSITIVE_INFINITY, 0, 0, 0, 0, Double.POSITIVE_INFINITY, 0);

    /** A latency is slow if it is more than this multiple of the one with which it is compared. */
    static final double SLOW_TIMES = 2;
    /** Smaller differences in latency may be scheduling jitter. */
    static final double SLACK_NANOS = 2e6;

    /** The calls that a long average spans. */
    static final int SAMPLES_MAX = 40;

    private static final int RECENT_SAMPLES = 5;
    private static final double DECAY_NANOS = 5e9;

    MeanLatency with(double latencyNanos, long nowNanos) {
        int count = Math.min(samples + 1, SAMPLES_MAX);
        double mean = samples == 0 ? latencyNanos : nanos + (latencyNanos - nanos) / Math.min(count, RECENT_SAMPLES);
        double longMean = longNanos + (latencyNanos - longNanos) / count;
        return new MeanLatency(mean, longMean, count, latencyNanos, lastNanos, Math.min(lowestNanos, mean), nowNanos);
    }

    MeanLatency withoutLowerPast() {
        return new MeanLatency(nanos, longNanos, samples, lastNanos, previousNanos, nanos, atNanos);
    }

    boolean isKnown() {
        return samples > 0;
    }

    /** Returns the latency up to which the host shows no sign of a queue. */
    double unqueuedNanos() {
        return SLOW_TIMES * lowestNanos + SLACK_NANOS;
    }

    /** Returns the latency that another host has to beat. Only a run of fast responses outweighs a slow past. */
    double expectedNanos() {
        return Math.min(longNanos, Math.max(nanos, Math.max(lastNanos, previousNanos)));
    }

    /**
     * Returns the latency that the average and the last two responses all reach, so that one slow response does not make a
     * host slow, and one fast response shows its recovery. It decays without responses, so that the host is tried again.
     */
    double sustainedNanos(long nowNanos) {
        return Math.min(nanos, Math.min(lastNanos, previousNanos))
                * Math.exp(-Math.max(0, nowNanos - atNanos) / DECAY_NANOS);
    }
}
