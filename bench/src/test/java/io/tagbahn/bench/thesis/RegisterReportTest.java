// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.thesis;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.tagbahn.bench.thesis.RegisterBench.ClusterSize;
import io.tagbahn.bench.thesis.RegisterBench.Plan;
import io.tagbahn.bench.thesis.RegisterBench.Sample;
import io.tagbahn.bench.thesis.RoundSchedule.WarmUp;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class RegisterReportTest {

    private static RegisterReport report(int repeated, long... singleMillis) {
        return report(WarmUp.COMPLETE, repeated, singleMillis);
    }

    /** In every round, 30 tags per call take 10 ms. */
    private static RegisterReport report(WarmUp warmUp, int repeated, long... singleMillis) {
        return new RegisterReport(
                new Plan("test-", 60, 20),
                new ClusterSize(3, 2),
                warmUp,
                LongStream.of(singleMillis)
                        .mapToObj(millis -> Map.of(
                                Experiment.REGISTER_SINGLE, new Sample(millis * 1_000_000, 60, 9_000, repeated),
                                Experiment.REGISTER_BATCHES, new Sample(10_000_000, 2, 3_000, 0)))
                        .toList());
    }

    @Test
    void namesTheNodesAndReplicas() {
        RegisterReport report = report(0, 80, 80, 80, 80, 80);
        assertThat(report.summaries())
                .containsOnlyKeys("3 nodes, 2 replicas, 60 tags, up to 20 calls in flight, 5 rounds");
        assertThat(report.html("a laptop")).contains("3 nodes, 2 replicas");
        assertThat(report.json().get("nodes").getAsInt()).isEqualTo(3);
        assertThat(report.json().get("replicas").getAsInt()).isEqualTo(2);
    }

    @Test
    void saysThatTheWarmUpTimedOut() {
        RegisterReport report = report(WarmUp.TIMED_OUT, 0, 80, 80, 80, 80, 80);
        assertThat(report.json().get("warmUpTimedOut").getAsBoolean()).isTrue();
        assertThat(report.conclusion().get(1)).contains("warm-up timed out");
    }

    @Test
    void oneOutlierAmongManyRoundsChangesOnlyTheRange() {
        RegisterReport report = report(0, 80, 75, 85, 80, 400, 78, 82, 80, 80);
        assertThat(report.csv().lines())
                .contains("single,80,75,400,60,9000,0,1,1,1,75,400", "batch30,10,10,10,2,3000,0,8,7.5,40,10,10");
        assertThat(report.json().get("ratio").getAsDouble()).isEqualTo(8);
        assertThat(report.json().get("noisy").getAsBoolean()).isFalse();
        assertThat(report.conclusion()).hasSize(1);
    }

    @Test
    void errorBarsLeaveOutTheOutliers() {
        RegisterReport report = report(0, 5, 71, 72, 73, 74, 75, 76, 77, 78, 79, 900);
        JsonObject single = report.json().getAsJsonArray("rows").get(0).getAsJsonObject();
        assertThat(single.get("p10Millis").getAsDouble()).isEqualTo(71);
        assertThat(single.get("p90Millis").getAsDouble()).isEqualTo(79);
        assertThat(report.plots().get("times")).contains(">75 ms<", ">7.5 times as fast<", ">80<");
    }

    @Test
    void savedChartHasTheMachineAndTheWarnings() {
        RegisterReport noisy = report(2, 80, 80, 80, 80, 80);
        assertThat(noisy.plots("a laptop").get("times")).contains("The client ran on a laptop.", "too noisy");
        assertThat(noisy.withLocalNodes().plots("a laptop").get("times")).contains("shared one machine: a laptop.");
    }

    @Test
    void roundsThatDisagreeMakeTheRunNoisy() {
        RegisterReport report = report(0, 40, 60, 80, 100, 120);
        assertThat(report.json().get("noisy").getAsBoolean()).isTrue();
        assertThat(report.conclusion().get(1)).contains("too noisy", "rounds disagree");
    }

    @Test
    void repeatedCallsMakeTheRunNoisy() {
        RegisterReport report = report(2, 80, 80, 80, 80, 80);
        assertThat(report.json().get("repeated").getAsInt()).isEqualTo(10);
        assertThat(report.conclusion().get(1))
                .contains("too noisy", "10 repeated calls", "every node is running", "--in-flight");
    }
}
