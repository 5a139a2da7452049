// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.calls;

import io.tagbahn.client.calls.CallCounters;

/**
 * The result for one policy.
 *
 * @param restarts total backend restarts during the run
 */
public record ResilienceRow(Policy policy, CallLoad.Outcome outcome, CallCounters counters, int restarts) {

    public long requests() {
        return outcome.requests();
    }

    public double errorShare() {
        return outcome.errorShare();
    }

    /** A latency percentile over all requests, including failures; 100 for the maximum. */
    public double millis(double percentile) {
        return outcome.millis(percentile);
    }

    public double amplification() {
        return counters.amplification();
    }
}
