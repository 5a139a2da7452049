// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.resilience;

import io.tagbahn.annotation.Internal;
import java.time.Duration;

/**
 * A peak-sensitive exponentially weighted moving average of latency: it jumps to a higher sample immediately and decays
 * slowly. It decays with time, not per sample, so one slow response does not count forever against a rarely called
 * host. Immutable.
 *
 * @param averageNanos the average at {@code atNanos}
 * @param atNanos the time of the last sample
 * @hidden
 */
@Internal
public record PeakEwma(double averageNanos, long atNanos) {

    /** Returns the average after another sample. A sample above the average replaces it. */
    public PeakEwma with(long latencyNanos, long nowNanos, Duration decay) {
        if (latencyNanos >= averageNanos) {
            return new PeakEwma(latencyNanos, nowNanos);
        }
        double kept = kept(nowNanos, decay);
        return new PeakEwma(averageNanos * kept + latencyNanos * (1 - kept), nowNanos);
    }

    /** Returns the current average. Without samples it decays towards zero, so that the host is tried again. */
    public double now(long nowNanos, Duration decay) {
        return averageNanos * kept(nowNanos, decay);
    }

    private double kept(long nowNanos, Duration decay) {
        return Math.exp(-Math.max(0, nowNanos - atNanos) / (double) decay.toNanos());
    }
}
