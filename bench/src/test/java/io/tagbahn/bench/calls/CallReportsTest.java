// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.tagbahn.bench.plot.Report;
import io.tagbahn.client.calls.CallCounters;
import java.util.List;
import java.util.stream.LongStream;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

final class CallReportsTest {

    private static CallLoad.Outcome outcome() {
        Histogram latencies = new Histogram(3);
        for (int millis = 1; millis <= 100; millis++) {
            latencies.recordValue(millis * 1_000_000L);
        }
        return new CallLoad.Outcome(100, 16, latencies);
    }

    private static CallCounters counters() {
        return new CallCounters(100, 84, 0, 16, 0, 0, 0, 0, 0, 0, 0, 120, 20, 0, 0, 0, List.of(0L, 0L, 0L, 120L), 0);
    }

    private static void isWhole(Report report, int rows) {
        assertThat(report.table())
                .hasSize(rows + 1)
                .allSatisfy(row -> assertThat(row).hasSameSizeAs(report.table().get(0)));
        assertThat(report.html("a machine"))
                .contains("a machine")
                .contains("<svg")
                .endsWith("</html>\n");
        assertThat(report.plots()).isNotEmpty();
    }

    @Test
    void resilienceReportCoversEachPolicy() {
        ResilienceReport report =
                new ResilienceReport(List.of(new ResilienceRow(Policy.NONE, outcome(), counters(), 3)));
        isWhole(report, 1);
        assertThat(report.table().get(1)).containsExactly("none", "100", "0.16", "50", "90", "95", "100", "1.2", "3");
        assertThat(report.moreTables()).containsOnlyKeys("outcomes");
        assertThat(report.moreTables().values())
                .allSatisfy(table -> assertThat(table.get(1)).startsWith("none", "84", "16"));
    }

    @Test
    void affinityReportCoversEachRoute() {
        AffinityReport report = new AffinityReport(List.of(
                new AffinityRow(Route.RANDOM, PipelineZone.OVERLOAD, 60, List.of(outcome())),
                new AffinityRow(Route.NEAR, PipelineZone.OVERLOAD, 60, List.of(outcome()))));
        isWhole(report, 2);
        assertThat(report.table().get(2)).startsWith("near", "overload", "60").endsWith("84", "16");
    }

    @Test
    void affinityGainIsTheMedianOfPairedRounds() {
        AffinityRow near = new AffinityRow(Route.NEAR, PipelineZone.USUAL, 25, rounds(30, 50, 90));
        AffinityReport report = new AffinityReport(List.of(
                new AffinityRow(Route.RANDOM, PipelineZone.USUAL, 50, rounds(10, 10, 10)),
                new AffinityRow(Route.RANDOM, PipelineZone.USUAL, 25, rounds(50, 100, 60)),
                near));
        assertThat(report.percentBelowRandom(near)).isCloseTo(40, within(0.1));
        assertThat(near.completed()).isEqualTo(3);
    }

    /** Returns rounds of one request each. */
    private static List<CallLoad.Outcome> rounds(long... millis) {
        return LongStream.of(millis)
                .mapToObj(each -> {
                    Histogram latency = new Histogram(3);
                    latency.recordValue(each * 1_000_000);
                    return new CallLoad.Outcome(1, 0, latency);
                })
                .toList();
    }

    @Test
    void chainReportCoversEachPhase() {
        ChainReport report = new ChainReport(List.of(
                new ChainRow(false, "slow", "alone", outcome()),
                new ChainRow(false, "slow", "chain", outcome()),
                new ChainRow(true, "slow", "alone", outcome()),
                new ChainRow(true, "slow", "chain", outcome())));
        isWhole(report, 4);
        assertThat(report.table().get(3)).startsWith("on", "slow", "alone", "100", "0.16");
    }
}
