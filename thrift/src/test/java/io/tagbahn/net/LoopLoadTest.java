// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.net;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LoopLoadTest {

    private static final long MILLI = 1_000_000;

    private long nowNanos = -5_000 * MILLI;
    private final LoopTimes times = new LoopTimes(() -> nowNanos);
    private final LoopLoad load = new LoopLoad(times::awakeNanos, () -> nowNanos);

    /** Runs rounds of 100 ms, and returns the verdict after the last one. */
    private boolean isBusyAfter(int rounds, int ioMillis, int taskMillis) {
        boolean busy = false;
        for (int i = 0; i < rounds; i++) {
            times.roundBegins();
            nowNanos += (100 - taskMillis) * MILLI;
            times.roundEnded(ioMillis * MILLI);
            nowNanos += taskMillis * MILLI;
            busy = load.isBusy();
        }
        return busy;
    }

    @Test
    void loopThatMostlySleepsIsNotBusy() {
        assertThat(load.isBusy()).isFalse();
        assertThat(isBusyAfter(20, 20, 20)).isFalse();
        nowNanos += 60_000 * MILLI;
        assertThat(load.isBusy()).isFalse();
    }

    @Test
    void loopIsBusyUntilShortlyAfterItsWorkHasEnded() {
        assertThat(isBusyAfter(10, 35, 35)).isTrue();
        assertThat(isBusyAfter(9, 0, 0)).isTrue();
        assertThat(isBusyAfter(1, 0, 0)).isFalse();
    }
}
