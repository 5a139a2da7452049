// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

/**
 * A moving average of about the last five response times of a host. Unlike a peak, it does not grow with the number of
 * calls, so hosts of different weights can be compared by it.
 *
 * @param nanos the average, or infinity if there has been no response
 * @param samples the number of responses, counted up to five
 * @param lastNanos the last response time
 * @param previousNanos the response time before that, or 0
 * @param atNanos the time of the last response
 */
record MeanLatency(double nanos, int samples, double lastNanos, double previousNanos, long atNanos) {

    static final MeanLatency UNKNOWN = new MeanLatency(Double.POSITIVE_INFINITY, 0, 0, 0, 0);

    private static final int SAMPLES_MAX = 5;
    private static final double DECAY_NANOS = 5e9;

    MeanLatency with(double latencyNanos, long nowNanos) {
        int count = Math.min(samples + 1, SAMPLES_MAX);
        double mean = samples == 0 ? latencyNanos : nanos + (latencyNanos - nanos) / count;
        return new MeanLatency(mean, count, latencyNanos, lastNanos, nowNanos);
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
