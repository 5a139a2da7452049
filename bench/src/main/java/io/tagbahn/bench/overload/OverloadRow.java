// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.overload;

import java.util.List;
import java.util.OptionalDouble;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * What a load came to.
 *
 * @param enforced whether the nodes refuse calls
 * @param manners of the callers
 * @param times of what can be sustained that were offered
 * @param sustainedPerSecond calls that a closed loop would have got answered meanwhile, by the twin
 * @param offeredPerSecond calls that were due
 * @param goodPerSecond answered while the caller waited
 * @param refusedPerSecond requests that the nodes have refused
 * @param timedOutPerSecond requests without an answer in time
 * @param keptBackPerSecond calls that the callers kept back by themselves
 * @param amplification requests for each call that was not kept back
 * @param p50Millis of the good answers, from when the call was due
 * @param cpuMicrosPerGood CPU time of the nodes for each good answer, with all that they did besides
 * @param nodeCpuSeconds CPU time of each node during the load and what follows it
 * @param beatsFailed heartbeats without a good answer, of a hundred
 * @param leasesLost instances that the nodes let go of though somebody renewed them
 * @param backMillis until all calls were answered again after the end of the load; absent where that did not come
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

    /** Rounds of one load as one row: means of the rates, and of what has a limit the worst. */
    static OverloadRow together(List<OverloadRow> rounds) {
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

    /** How many times as much as all on average the node has worked that worked most. */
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
