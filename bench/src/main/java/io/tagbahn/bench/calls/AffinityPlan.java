// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.calls;

import java.time.Duration;
import java.util.List;

/**
 * Parameters of the affinity benchmark.
 *
 * @param ratesPerSecond request rates, measured in turn
 * @param overloadPerSecond request rate of the case in which one local instance is overloaded
 * @param duration length of the load for each policy, case and rate
 * @param work service time of each stage
 * @param delay one-way latency between the zones
 * @param timeout request timeout
 */
public record AffinityPlan(
        List<Double> ratesPerSecond,
        double overloadPerSecond,
        Duration duration,
        Duration work,
        Duration delay,
        Duration timeout) {

    public AffinityPlan {
        ratesPerSecond = List.copyOf(ratesPerSecond);
    }
}
