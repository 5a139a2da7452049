// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.client.internal.config.Limits;
import io.tagbahn.client.internal.config.Ranges;
import java.time.Duration;

/**
 * Settings of the per-host circuit breaker. A value outside its range causes an {@link IllegalArgumentException}.
 *
 * @param failureShare failure rate in the window at which the breaker opens; above 0 and at most 1, default 0.5
 * @param callsMin calls required in the window before the failure rate applies; 1 to 10,000, default 20
 * @param failuresInRow consecutive failures that open the breaker regardless of the rate; 1 to 10,000, default 5
 * @param window the sliding window of the failure rate; 100 ms to 1 h, default 10 s
 * @param openFor how long the breaker stays open before it allows probes. After a probe has lost a call, the next probe
 *     of that provider or service also waits for 20 to 640 calls, or five minutes; 1 ms to 1 h, default 2 s
 * @param probes successful probes needed to close the breaker. The first runs alone, and one failure reopens it; 1 to
 *     16, default 2
 * @param probeTimeout time after which an unfinished probe counts as lost, and frees its slot; 1 ms to 1 h, default 2 s
 * @param panicThreshold if a smaller share of the hosts is available, the cause is probably not the hosts, and those that
 *     accept connections get calls in spite of their open breakers. 0 turns this off; 0 to 1, default 0.5
 */
public record BreakerConfig(
        double failureShare,
        int callsMin,
        int failuresInRow,
        Duration window,
        Duration openFor,
        int probes,
        Duration probeTimeout,
        double panicThreshold) {

    static final int PROBES_MAX = 16;
    private static final int CALLS_MAX = 10_000;

    public BreakerConfig {
        Ranges.check("breaker.failureShare", failureShare, Double.MIN_VALUE, 1);
        Ranges.check("breaker.callsMin", callsMin, 1, CALLS_MAX);
        Ranges.check("breaker.failuresInRow", failuresInRow, 1, CALLS_MAX);
        Ranges.check("breaker.window", window, Duration.ofMillis(100), Limits.TIME_MAX);
        Ranges.check("breaker.openFor", openFor, Limits.TIME_MIN, Limits.TIME_MAX);
        Ranges.check("breaker.probes", probes, 1, PROBES_MAX);
        Ranges.check("breaker.probeTimeout", probeTimeout, Limits.TIME_MIN, Limits.TIME_MAX);
        Ranges.check("breaker.panicThreshold", panicThreshold, 0, 1);
    }

    /** Returns the defaults, which are listed with the record's components. */
    public static BreakerConfig defaults() {
        return new BreakerConfig(
                0.5, 20, 5, Duration.ofSeconds(10), Duration.ofSeconds(2), 2, Duration.ofSeconds(2), 0.5);
    }

    public BreakerConfig withFailureShare(double newShare) {
        return new BreakerConfig(
                newShare, callsMin, failuresInRow, window, openFor, probes, probeTimeout, panicThreshold);
    }

    public BreakerConfig withFailuresInRow(int newFailures) {
        return new BreakerConfig(
                failureShare, callsMin, newFailures, window, openFor, probes, probeTimeout, panicThreshold);
    }

    public BreakerConfig withOpenFor(Duration newDuration) {
        return new BreakerConfig(
                failureShare, callsMin, failuresInRow, window, newDuration, probes, probeTimeout, panicThreshold);
    }

    public BreakerConfig withPanicThreshold(double newThreshold) {
        return new BreakerConfig(
                failureShare, callsMin, failuresInRow, window, openFor, probes, probeTimeout, newThreshold);
    }

    public BreakerConfig withProbes(int newProbes, Duration newTimeout) {
        return new BreakerConfig(
                failureShare, callsMin, failuresInRow, window, openFor, newProbes, newTimeout, panicThreshold);
    }
}
