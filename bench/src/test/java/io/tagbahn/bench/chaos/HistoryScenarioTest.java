// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.bench.chaos.fixture.Figures;
import io.tagbahn.bench.chaos.fixture.Finding;
import io.tagbahn.history.Report;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HistoryScenarioTest {

    @ParameterizedTest(name = "relaxed for {0} of 100 s, {1} violations")
    @CsvSource({"0, 0, PASSED, false", "25, 0, PASSED, false", "26, 0, FAILED, true", "26, 1, FAILED, false"})
    void runThatWasRelaxedForOverAQuarterOfItsTimeDoesNotPass(
            int relaxedSeconds, int violations, Finding.Outcome outcome, boolean inconclusive) {
        Report report = new Report(100, 0, 100, 0, 5_000, 5_000, 10, violations, List.of());

        List<Finding> findings = new HistoryScenario()
                .findings(report, new Figures(), true, Duration.ofSeconds(100), Duration.ofSeconds(relaxedSeconds));

        assertThat(findings).extracting(Finding::outcome).containsExactly(outcome);
        assertThat(findings.get(0).figures().containsKey("inconclusive")).isEqualTo(inconclusive);
    }
}
