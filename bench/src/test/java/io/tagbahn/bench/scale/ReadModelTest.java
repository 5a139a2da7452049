// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.scale;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The model and the report of repeated reads. */
final class ReadModelTest {
    @Test
    void nodeThatOwnsEverythingSendsNothing() {
        assertThat(ReadModel.estimates(List.of(1, 3), 3))
                .hasSize(8)
                .allSatisfy(row -> assertThat(row.messages() + row.changes()).isZero());
    }

    @Test
    void concurrentConceptQueriesShareTheirMessages() {
        ReadModel nine = new ReadModel(9, 3);
        ReadEstimateRow confirmed = nine.estimate(RepeatedRead.CONCEPT);

        assertThat(confirmed.uncached()).isBetween(6.0, 7.0);
        assertThat(confirmed.confirmations()).isEqualTo(confirmed.uncached() / ReadModel.READS_PER_ROUND);
        assertThat(nine.estimate(RepeatedRead.CONCEPT_STALE).messages()).isLessThan(0.1);
    }

    @Test
    void refillsOfConceptQueriesDoNotGrowWithTheCluster() {
        double refillsOfAllReplicas = 3.0 * ReadMeter.REGISTRATIONS_PER_SECOND / ReadModel.READS_PER_SECOND;

        assertThat(new ReadModel(50, 3).estimate(RepeatedRead.CONCEPT).refills())
                .isBetween(0.8 * refillsOfAllReplicas, refillsOfAllReplicas);
    }

    @Test
    void namesShareFewerConfirmationsInALargerCluster() {
        ReadEstimateRow nine = new ReadModel(9, 3).estimate(RepeatedRead.NAME);
        ReadEstimateRow fifty = new ReadModel(50, 3).estimate(RepeatedRead.NAME);

        assertThat(nine.confirmations() / nine.uncached()).isBetween(0.2, 0.25);
        assertThat(fifty.confirmations() / fifty.uncached()).isBetween(0.7, 0.8);
    }

    @Test
    void reportPlotsEachLoadAndEstimatesAHundredNodes() {
        ReadReport report = new ReadReport(
                List.of(
                        new ReadRow(3, 32, RepeatedRead.NAME, 1_000, 20, 0, 0, 0),
                        new ReadRow(9, 32, RepeatedRead.NAME, 1_000, 60, 0.5, 0.9, 0),
                        new ReadRow(9, 288, RepeatedRead.NAME, 1_000, 40, 0.3, 0.9, 0)),
                3);

        assertThat(report.table()).hasSize(4);
        assertThat(report.plots().get("cpu")).containsPattern("(?s)<circle.*<circle");
        assertThat(report.plots().get("cpu-per-node-load")).containsOnlyOnce("<circle");
        assertThat(report.moreTables().get("estimate"))
                .anyMatch(row -> row.get(1).equals("100"));
    }

    @Test
    void durationsMustBeWholeSeconds() {
        assertThatThrownBy(() -> new ReadBench(List.of(3), 3, 1, Duration.ofMillis(1_500), Duration.ZERO))
                .hasMessageContaining("duration");
    }
}
