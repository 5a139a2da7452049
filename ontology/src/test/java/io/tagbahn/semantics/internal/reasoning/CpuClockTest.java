// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.reasoning;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.semantics.ReasoningLimits;
import io.tagbahn.semantics.internal.limits.CpuClock;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class CpuClockTest {

    @Test
    void countsTheThreadOfTheReasoner() {
        long workNanos = Duration.ofMillis(200).toNanos();
        long beforeNanos = CpuClock.nanos().orElseThrow();

        long spentNanos = ReasoningBudget.run(ReasoningLimits.DEFAULT, MemoryBudget.UNLIMITED, budget -> {
            while (CpuClock.nanos().orElseThrow() < workNanos) {
                budget.check();
            }
            return CpuClock.nanos().orElseThrow();
        });

        assertThat(CpuClock.nanos().orElseThrow() - beforeNanos).isGreaterThanOrEqualTo(spentNanos);
    }
}
