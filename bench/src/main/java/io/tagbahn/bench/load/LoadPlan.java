// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.load;

import io.tagbahn.model.HostPort;
import java.time.Duration;
import java.util.List;
import java.util.OptionalDouble;

/**
 * Parameters of the load benchmark.
 *
 * @param registry addresses of an existing cluster; empty to start one
 * @param nodes size of the cluster to start
 * @param replicas owners per entry
 * @param mixes operation mixes, measured separately
 * @param tagsPerCall tags per lookup or registration
 * @param tags tags registered beforehand
 * @param zipfExponent skew of tag popularity: 0 is uniform; with 1, the n-th tag is requested 1/n as often as the first
 * @param connections total across all processes
 * @param inFlight calls in flight per connection in a closed loop
 * @param rates one open-loop run each; empty for a closed loop
 * @param sweep whether to search for the highest sustained rate
 * @param kneeP99 the highest p99 latency at which a rate counts as sustained
 * @param processes the number of load generators
 */
public record LoadPlan(
        List<HostPort> registry,
        int nodes,
        int replicas,
        List<Mix> mixes,
        int tagsPerCall,
        int tags,
        double zipfExponent,
        int connections,
        int inFlight,
        List<Double> rates,
        boolean sweep,
        Duration kneeP99,
        int processes,
        Duration warmUp,
        Duration length) {

    public LoadPlan {
        registry = List.copyOf(registry);
        mixes = List.copyOf(mixes);
        rates = List.copyOf(rates);
        if (mixes.isEmpty() || tagsPerCall < 1 || processes < 1 || connections < processes || inFlight < 1) {
            throw new IllegalArgumentException(
                    "mixes must not be empty, tagsPerCall, processes and inFlight must be at least "
                            + "1, and connections must be at least processes; got mixes " + mixes + ", tagsPerCall "
                            + tagsPerCall + ", processes " + processes + ", connections " + connections + ", inFlight "
                            + inFlight);
        }
        if (rates.stream().anyMatch(rate -> !(rate > 0)) || length.isZero() || length.isNegative()) {
            throw new IllegalArgumentException(
                    "rates and length must be positive, got rates " + rates + ", length " + length);
        }
    }

    /** The rate of an open-loop stage; empty for a closed loop. */
    static OptionalDouble rate(Stage stage) {
        return stage instanceof Stage.AtRate open ? OptionalDouble.of(open.perSecond()) : OptionalDouble.empty();
    }
}
