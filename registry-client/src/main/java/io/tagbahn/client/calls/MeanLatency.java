// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

/**
 * A moving average of about the last five response times of a host. Unlike a peak, it does not grow with the number of
 * calls, so hosts of different weights can be compared by it.
 *
 * @param nanos the average, or infinity if there has been no response
 * @param samples the number of responses, counted up to five
 * @param atNanos the time of the last response
 */
record MeanLatency(double nanos, int samples, long atNanos) {

    static final MeanLatency UNKNOWN = new MeanLatency(Double.POSITIVE_INFINITY, 0, 0);

    private static final int SAMPLES_MAX = 5;
    private static final double DECAY_NANOS = 5e9;

    MeanLatency with(long latencyNanos, long nowNanos) {
        if (samples == 0) {
            return new MeanLatency((double) latencyNanos, 1, nowNanos);
        }
        int count = Math.min(samples + 1, SAMPLES_MAX);
        double newest = Math.max(1.0 / count, 1 - kept(nowNanos));
        return new MeanLatency(nanos + newest * (latencyNanos - nanos), count, nowNanos);
    }

    /** Returns the average, or 0 if it is unknown. Without responses it decays, so that a slow host is tried again. */
    double decayedNanos(long nowNanos) {
        return samples == 0 ? 0 : nanos * kept(nowNanos);
    }

    private double kept(long nowNanos) {
        return Math.exp(-Math.max(0, nowNanos - atNanos) / DECAY_NANOS);
    }
}
