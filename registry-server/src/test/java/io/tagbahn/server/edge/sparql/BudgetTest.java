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
    @CsvSource({"true,55,true", "true,45,false", "false,55,false"})
    void onlyAHeavyQueryOnABusyNodeGivesWayAndIsToldSo(boolean busy, int workMillis, boolean givesWay) {
        Budget budget = new Budget(SparqlTerms.defaults(), () -> busy, () -> nowNanos, Duration.ofMillis(workMillis));

        assertThatThrownBy(() -> {
                    for (int turn = 0; turn < workMillis; turn++) {
                        nowNanos += TURN_NANOS;
                        budget.look();
                    }
                })
                .isInstanceOf(QueryCancelledException.class);

        assertThat(String.valueOf(budget.failure().orElseThrow().getMessage()).contains("sparql.busy-duty-percent"))
                .isEqualTo(givesWay);
    }

    @Test
    void preparingTheCopyMakesNoQueryHeavy() {
        Budget budget = new Budget(SparqlTerms.defaults(), () -> true, () -> nowNanos, Duration.ofMillis(100));
        while (nowNanos < 90 * TURN_NANOS) {
            nowNanos += TURN_NANOS / 100;
            budget.stepForAll();
        }
        budget.look();
        nowNanos += 10 * TURN_NANOS;

        assertThatThrownBy(budget::look).isInstanceOf(QueryCancelledException.class);
        assertThat(budget.failure().orElseThrow()).hasMessageNotContaining("gave way");
    }
}
