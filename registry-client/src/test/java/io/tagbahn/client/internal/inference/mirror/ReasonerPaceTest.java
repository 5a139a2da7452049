// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReasonerPaceTest {

    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    @ParameterizedTest(name = "runs of {0} ms")
    @ValueSource(longs = {10, 1_500, 60_000})
    void constantChangesTakeAQuarterOfTheTime(long runMillis) {
        ReasonerPace pace = new ReasonerPace(-3_600 * SECOND); // an idle hour earns no more than the burst
        long runNanos = Duration.ofMillis(runMillis).toNanos();
        long busyNanos = 0;
        long nowNanos = 0;
        while (nowNanos < 600 * SECOND) {
            pace.charge(nowNanos, runNanos);
            busyNanos += runNanos;
            nowNanos += runNanos + pace.delay(nowNanos + runNanos).toNanos();
        }

        assertThat((double) busyNanos / nowNanos).isBetween(0.24, 0.26);
    }

    @Test
    void occasionalChangeStartsTheReasonerAtOnce() {
        ReasonerPace pace = new ReasonerPace(0);
        pace.charge(0, SECOND);

        assertThat(pace.delay(SECOND)).isZero();
    }
}
