// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** How long calls count as having waited on a connection that is not read for a while. */
class ConnectionClockTest {

    private static final long MILLI = 1_000_000;

    private long nowNanos;
    private final LoopTimes loop = new LoopTimes(() -> nowNanos);
    private final ConnectionClock clock = new ConnectionClock(RpcLimits.defaults(), loop, 0);

    /** Twenty rounds in which more is there than is read, and the answers to that fill the connection. */
    private long waitedMillisAfterRounds(long sleepMillis, long workMillis) {
        for (int round = 0; round < 20; round++) {
            loop.roundBegins();
            nowNanos += sleepMillis * MILLI;
            clock.readingChanged(true, nowNanos);
            clock.received(1 << 16, true, nowNanos);
            clock.readingChanged(false, nowNanos);
            nowNanos += workMillis * MILLI;
            loop.roundEnded(workMillis * MILLI);
        }
        return (nowNanos - clock.unreadSinceNanos()) / MILLI;
    }

    @Test
    void longAnswersHideNoOverload() {
        assertThat(waitedMillisAfterRounds(0, 30)).isEqualTo(600);
    }

    @Test
    void slowReaderIsNoOverload() {
        assertThat(waitedMillisAfterRounds(29, 1)).isEqualTo(1);
    }

    @Test
    void pollThatIsHeldUpAfterLongWorkIsNoSleep() {
        nowNanos += 500 * MILLI;
        assertThat(waitedMillisAfterRounds(2, 30)).isEqualTo(500 + 20 * 32);
    }
}
