// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.history.Report;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks the histories of simulated clusters. {@code -Dcluster.seeds=N} runs N seeds instead of a few, starting after
 * {@code -Dcluster.seed=S}.
 */
class HistorySimulationTest {

    /** The last node to join sends no writes to the owners on earlier rings, who become owners again after the kill. */
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {3, 6, 13, 14})
    void twoNodesKilledTogetherCauseNoViolation(long seed) {
        HistoryScenario scenario = new HistoryScenario(seed, 3);
        scenario.start();
        scenario.workload.stopWriting();
        scenario.workload.replaceInstances(scenario.cluster.node("n4"));
        scenario.cluster.run(Duration.ofMillis(100));

        scenario.kill(scenario.cluster.node("n3"));
        scenario.kill(scenario.cluster.node("n4"));

        Report report = scenario.finish();
        assertThat(report.violations()).isEmpty();
        assertThat(report.mustHold()).isGreaterThan(1_000);
    }
}
