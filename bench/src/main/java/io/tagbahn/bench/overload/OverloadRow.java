// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.overload;

import java.util.List;
import java.util.OptionalDouble;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * The result of one offered load.
 *
 * @param enforced whether the nodes shed load
 * @param manners the callers' retry behaviour
 * @param times the offered load as a multiple of capacity
 * @param sustainedPerSecond capacity during the run, estimated from the twin
 * @param offeredPerSecond calls that were due
 * @param goodPerSecond calls that succeeded within the deadline
 * @param refusedPerSecond requests that the nodes shed
 * @param timedOutPerSecond requests that timed out
 * @param keptBackPerSecond calls rejected by client-side throttling
 * @param amplification requests per call that was not throttled
 * @param p50Millis median latency of successful calls, from their due time
 * @param cpuMicrosPerGood the nodes' total CPU time per successful call
 * @param nodeCpuSeconds each node's CPU time during the load and the recovery phase
 * @param beatsFailed percentage of heartbeats that failed
 * @param leasesLost leases that expired although heartbeats were sent
 * @param backMillis recovery time after the load; empty if the cluster did not recover
 */
public record OverloadRow(
        boolean enforced,
        Manners manners,
        double times,
        double sustainedPerSecond,
        double offeredPerSecond,
        double goodPerSecond,
        double refusedPerSecond,
        double timedOutPerSecond,
        double keptBackPerSecond,
        double amplification,
        double p50Millis,
        double p99Millis,
        double cpuMicrosPerGood,
        List<Double> nodeCpuSeconds,
        double beatsFailed,
        int leasesLost,
        OptionalDouble backMillis) {

    public OverloadRow {
        nodeCpuSeconds = List.copyOf(nodeCpuSeconds);
    }

    /** Merges rounds into one row: the mean of rates, and the worst of values that have a limit. */
    static OverloadRow merge(List<OverloadRow> rounds) {
        OverloadRow first = rounds.get(0);
        return new OverloadRow(
                first.enforced,
                first.manners,
                first.times,
                mean(rounds, OverloadRow::sustainedPerSecond),
                mean(rounds, OverloadRow::offeredPerSecond),
                mean(rounds, OverloadRow::goodPerSecond),
                mean(rounds, OverloadRow::refusedPerSecond),
                mean(rounds, OverloadRow::timedOutPerSecond),
                mean(rounds, OverloadRow::keptBackPerSecond),
                most(rounds, OverloadRow::amplification),
                mean(rounds, OverloadRow::p50Millis),
                most(rounds, OverloadRow::p99Millis),
                mean(rounds, OverloadRow::cpuMicrosPerGood),
                IntStream.range(0, first.nodeCpuSeconds.size())
                        .mapToObj(node -> mean(rounds, round -> round.nodeCpuSeconds.get(node)))
                        .toList(),
                most(rounds, OverloadRow::beatsFailed),
                rounds.stream().mapToInt(OverloadRow::leasesLost).sum(),
                rounds.stream().allMatch(round -> round.backMillis.isPresent())
                        ? OptionalDouble.of(most(rounds, round -> round.backMillis.orElseThrow()))
                        : OptionalDouble.empty());
    }

    private static double mean(List<OverloadRow> rounds, ToDoubleFunction<OverloadRow> figure) {
        return rounds.stream().mapToDouble(figure).average().orElseThrow();
    }

    private static double most(List<OverloadRow> rounds, ToDoubleFunction<OverloadRow> figure) {
        return rounds.stream().mapToDouble(figure).max().orElseThrow();
    }

    /** The busiest node's CPU time divided by the mean of all nodes. */
    public double busiest() {
        double mean =
                nodeCpuSeconds.stream().mapToDouble(each -> each).average().orElse(0);
        double most = nodeCpuSeconds.stream().mapToDouble(each -> each).max().orElse(0);
        return mean == 0 ? 1 : most / mean;
    }

    double shareOfSustained() {
        return goodPerSecond / Math.max(1, sustainedPerSecond);
    }
}
