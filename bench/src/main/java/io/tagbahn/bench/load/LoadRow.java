// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.load;

import io.tagbahn.bench.harness.LoopOutcome;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * The result of one load stage.
 *
 * @param ratePerSecond the offered rate; empty in a closed loop
 * @param inFlight calls in flight per connection in a closed loop
 * @param outcome the result on the nodes
 * @param echo the result of the same load on the echo
 * @param rawEchoPerSecond throughput of plain Netty with messages as large as the largest response; closed loops only
 * @param nodes the nodes' resource use; empty for an existing cluster
 * @param knee whether this is the highest sustained rate
 */
public record LoadRow(
        Mix mix,
        int tagsPerCall,
        int connections,
        int inFlight,
        OptionalDouble ratePerSecond,
        LoopOutcome outcome,
        LoopOutcome echo,
        OptionalDouble rawEchoPerSecond,
        Optional<NodesUse> nodes,
        boolean knee) {

    /**
     * Resource use, summed over all nodes.
     *
     * @param heapBytes heap in use after the last collection
     * @param residentBytes resident memory of the processes
     * @param pauses the number of GC pauses
     * @param fullPauses the number of full collections
     */
    public record NodesUse(
            double cpuMicrosPerCall,
            long heapBytes,
            long residentBytes,
            int pauses,
            int fullPauses,
            double pauseMillis,
            double pauseMillisMax) {}

    /** A latency percentile. In an open loop, latency is measured from the time a call was due. */
    public double micros(double percentile) {
        return outcome.latencyNanos().getValueAtPercentile(percentile) / 1e3;
    }

    /** The echo's latency percentile under the same load: the part due to the machine and transport. */
    public double echoMicros(double percentile) {
        return echo.latencyNanos().getValueAtPercentile(percentile) / 1e3;
    }

    LoadRow asKnee() {
        return new LoadRow(
                mix, tagsPerCall, connections, inFlight, ratePerSecond, outcome, echo, rawEchoPerSecond, nodes, true);
    }
}
