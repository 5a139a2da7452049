// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How long work gives way, by a clock that only work and rests move. */
class PaceTest {

    private long nowNanos;
    private long calls;
    private final Pace pace = new Pace(() -> nowNanos, nanos -> nowNanos += nanos);
    private final Traffic traffic = new Traffic(() -> calls, () -> nowNanos);

    @ParameterizedTest
    @ValueSource(ints = {3, 25, 100})
    void threadWorksForItsShareOfTheTime(int dutyPercent) {
        for (int step = 0; step < 10_000; step++) {
            nowNanos += Pace.TURN_NANOS / 10;
            pace.keep(dutyPercent);
        }

        assertThat(pace.workedNanos()).isEqualTo(1_000 * Pace.TURN_NANOS);
        assertThat(100.0 * pace.workedNanos() / nowNanos).isCloseTo(dutyPercent, within(0.01));
    }

    @Test
    void waitingIsNotTakenForWork() {
        nowNanos += Duration.ofSeconds(1).toNanos();
        pace.keep(25);

        assertThat(pace.workedNanos()).isEqualTo(Pace.TURN_NANOS_COUNTED_MAX);
    }

    @Test
    void trafficIsDenseByItsRateOfLate() {
        assertThat(isDenseAfterASecondOf(Traffic.DENSE_PER_SECOND - 1)).isFalse();
        assertThat(isDenseAfterASecondOf(Traffic.DENSE_PER_SECOND)).isTrue();
        nowNanos += Traffic.WINDOW.toNanos() / 2;
        assertThat(traffic.isDense()).as("within its window").isTrue();
        assertThat(isDenseAfterASecondOf(0)).isFalse();
    }

    private boolean isDenseAfterASecondOf(int count) {
        calls += count;
        nowNanos += Duration.ofSeconds(1).toNanos();
        return traffic.isDense();
    }
}
