// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.thesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.bench.harness.TestingClusters;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the experiments with a small input. */
@org.junit.jupiter.api.Tag("extended")
final class ThesisBenchIT {

    @TempDir
    private Path folder;

    @org.junit.jupiter.api.Tag("slow")
    @Test
    void everyExperimentIsMeasuredOnEverySetupWithAClusterForEachRun() {
        List<Tag> tags = ThesisBench.triples().subList(0, 130);
        ThesisPlan plan = new ThesisPlan(List.of(1, 2), List.of(1, 2), 2, 2, Duration.ZERO, tags);
        TestingClusters clusters = new TestingClusters(folder);
        List<Double> shares = new ArrayList<>();
        List<ThesisRow> rows = ThesisBench.run(plan, clusters, System::nanoTime, (share, now) -> shares.add(share));
        assertThat(clusters.started()).as("k = 2 on one node is k = 1").isEqualTo(6);
        assertThat(shares).isSorted().startsWith(0.0).endsWith(1.0);
        assertThat(rows).hasSize(Experiment.values().length * 4).allSatisfy(row -> {
            assertThat(row.runs()).isEqualTo(2);
            assertThat(row.times().samples()).isEqualTo(4);
            assertThat(row.times().medianMillis()).isPositive();
            assertThat(row.times().p95Millis())
                    .isGreaterThanOrEqualTo(row.times().medianMillis());
            assertThat(row.floorMillis()).isPositive();
            assertThat(row.rawMillis()).isPositive();
            assertThat(row.coldMillis()).isPositive();
        });
    }

    @org.junit.jupiter.api.Tag("slow")
    @Test
    void coldRunsTimeEveryExperimentOfTheChosenSetupsInNewProcesses() {
        List<Tag> tags = ThesisBench.triples().subList(0, 40);
        ThesisPlan plan = new ThesisPlan(List.of(1, 2), List.of(1), 1, 1, Duration.ZERO, tags);
        List<ThesisRow> warm = new ArrayList<>();
        for (Experiment experiment : Experiment.values()) {
            plan.nodes()
                    .forEach(nodes -> warm.add(
                            new ThesisRow(experiment, nodes, 1, 1, new Summary(1, 2, 2, 2, 0, 2, 2), 1, 1, 0, 1)));
        }
        List<ThesisRow> rows = new ColdRuns(plan, 1, 1).addTo(warm, folder, (share, now) -> {});
        assertThat(rows)
                .filteredOn(row -> row.nodes() == 1)
                .hasSize(Experiment.values().length)
                .allSatisfy(row -> {
                    assertThat(row.coldJvmRuns()).isEqualTo(1);
                    assertThat(row.coldJvmMeanMillis().orElseThrow()).isPositive();
                    assertThat(row.times().medianMillis()).isEqualTo(2);
                });
        assertThat(rows)
                .filteredOn(row -> row.nodes() == 2)
                .allSatisfy(row -> assertThat(row.coldJvm()).isEmpty());
    }

    @Test
    void everyExperimentRunsOnACluster() {
        ThesisPlan plan = new ThesisPlan(
                List.of(2),
                List.of(2),
                1,
                1,
                Duration.ZERO,
                ThesisBench.triples().subList(0, 130));

        List<ThesisRow> rows = ThesisBench.run(plan, new TestingClusters(folder), System::nanoTime, (share, now) -> {});

        assertThat(rows).extracting(ThesisRow::experiment).containsExactlyInAnyOrder(Experiment.values());
        assertThat(rows)
                .allSatisfy(row -> assertThat(row.times().medianMillis()).isPositive());
    }

    @Test
    void consumerFlowRunsOnlyOnTagsThatItsQueryMatches() {
        assertThat(ConsumerFlow.appliesTo(ThesisBench.triples())).isTrue();
        assertThat(ConsumerFlow.appliesTo(List.of(Tag.parse("urn:tag:1")))).isFalse();
    }

    @Test
    void generatesOneUniqueNamePerTag() {
        List<ServiceName> names = Workload.namesOf(ThesisBench.triples());
        assertThat(names).hasSize(1_000).doesNotHaveDuplicates();
    }
}
