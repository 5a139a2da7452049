// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How long work gives way, by a clock that only work and rests move. */
class PaceTest {

    private long nowNanos;
    private long calls;
    private final Pace pace = new Pace(() -> nowNanos, nanos -> nowNanos += nanos);
    private final Traffic traffic = new Traffic(() -> calls, () -> nowNanos);

    @ParameterizedTest
    @CsvSource({"3,10000", "25,10000", "100,10000", "3,2000000", "25,2000000"})
    void threadWorksForItsShareOfTheTime(int dutyPercent, long stepNanos) {
        long workedNanos = 0;
        for (int step = 0; step < 10_000; step++) {
            nowNanos += stepNanos;
            workedNanos += pace.keep(dutyPercent);
        }

        assertThat(workedNanos).isEqualTo(10_000 * stepNanos);
        assertThat(100.0 * workedNanos / nowNanos).isCloseTo(dutyPercent, within(0.01));
    }

    @Test
    void waitingIsNotTakenForWork() {
        nowNanos += Duration.ofSeconds(1).toNanos();

        assertThat(pace.keep(25)).isEqualTo(Pace.TURN_NANOS_COUNTED_MAX);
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
