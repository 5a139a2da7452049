// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.apache.jena.query.QueryCancelledException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BudgetTest {

    private static final long TURN_NANOS = 1_000_000;

    private long nowNanos;

    @ParameterizedTest
    @CsvSource({"true,10,15", "true,55,3", "false,10,25", "false,55,25"})
    void queryOnABusyNodeGivesWayTheMoreTheHeavierItIsAndIsToldSo(boolean busy, int workMillis, int dutyPercent) {
        Budget budget = new Budget(SparqlTerms.defaults(), () -> busy, () -> nowNanos, Duration.ofMillis(workMillis));

        assertThatThrownBy(() -> {
                    for (int turn = 0; turn < workMillis; turn++) {
                        nowNanos += TURN_NANOS;
                        budget.look();
                    }
                })
                .isInstanceOf(QueryCancelledException.class);

        assertThat(String.valueOf(budget.failure().orElseThrow().getMessage()).contains("sparql.busy-duty-percent"))
                .isEqualTo(busy);
        assertThat(budget.dutyPercent()).isEqualTo(dutyPercent);
    }

    @Test
    void preparingTheCopyMakesNoQueryHeavy() {
        Budget budget = new Budget(SparqlTerms.defaults(), () -> true, () -> nowNanos, Duration.ofMillis(100));
        while (nowNanos < 90 * TURN_NANOS) {
            nowNanos += TURN_NANOS / 100;
            budget.stepForAll();
        }
        budget.look();

        assertThat(budget.dutyPercent()).isEqualTo(15);
    }
}
