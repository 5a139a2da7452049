// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.client.internal.config.Limits;
import io.tagbahn.client.internal.config.Ranges;
import java.time.Duration;

/**
 * Settings of outlier ejection, which temporarily stops calls to a host that performs much worse than the others. A
 * value outside its range causes an {@link IllegalArgumentException}.
 *
 * @param interval how often hosts are compared, by their calls in the last interval; 10 ms to 1 h, default 1 s
 * @param callsMin calls that a host needs in the interval to be evaluated; 1 to 10,000, default 10
 * @param failureShareAbove ejects a host whose failure rate exceeds the weighted median by more than this; above 0 and at most
 *     1, default 0.3
 * @param latencyTimes ejects a host whose mean latency exceeds this multiple of the weighted median of equally near and equally
 *     preferred hosts; 1.1 to 1,000, default 5
 * @param ejectFor base ejection time, multiplied by the number of consecutive ejections (up to 10); 10 ms to 1 h,
 *     default 5 s
 * @param shareMax maximum fraction of hosts ejected at once. Unless it is 0, one of two or more hosts may always be
 *     ejected, but never all; 0 to 1, default 1/3
 */
public record EjectionConfig(
        Duration interval,
        int callsMin,
        double failureShareAbove,
        double latencyTimes,
        Duration ejectFor,
        double shareMax) {

    private static final Duration LEAST = Duration.ofMillis(10);

    public EjectionConfig {
        Ranges.check("ejection.interval", interval, LEAST, Limits.TIME_MAX);
        Ranges.check("ejection.callsMin", callsMin, 1, 10_000);
        Ranges.check("ejection.failureShareAbove", failureShareAbove, Double.MIN_VALUE, 1);
        Ranges.check("ejection.latencyTimes", latencyTimes, 1.1, 1_000);
        Ranges.check("ejection.ejectFor", ejectFor, LEAST, Limits.TIME_MAX);
        Ranges.check("ejection.shareMax", shareMax, 0, 1);
    }

    /** Returns the defaults, which are listed with the record's components. */
    public static EjectionConfig defaults() {
        return new EjectionConfig(Duration.ofSeconds(1), 10, 0.3, 5, Duration.ofSeconds(5), 1.0 / 3);
    }

    public EjectionConfig withInterval(Duration newInterval) {
        return new EjectionConfig(newInterval, callsMin, failureShareAbove, latencyTimes, ejectFor, shareMax);
    }

    public EjectionConfig withEjectFor(Duration newDuration) {
        return new EjectionConfig(interval, callsMin, failureShareAbove, latencyTimes, newDuration, shareMax);
    }

    public EjectionConfig withShareMax(double newShare) {
        return new EjectionConfig(interval, callsMin, failureShareAbove, latencyTimes, ejectFor, newShare);
    }
}
