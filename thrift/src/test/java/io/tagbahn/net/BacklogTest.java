// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.net;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Estimates of how long calls waited before being read. */
class BacklogTest {

    private static final long MILLI = 1_000_000;

    private long nowNanos;
    private final LoopTimes loop = new LoopTimes(() -> nowNanos);
    private final Backlog backlog = new Backlog(loop, () -> nowNanos);

    /** Runs twenty rounds with more input than is read, while responses fill the connection. */
    private long waitedMillisAfterRounds(long sleepMillis, long workMillis) {
        for (int round = 0; round < 20; round++) {
            loop.roundBegins();
            nowNanos += sleepMillis * MILLI;
            backlog.readingChanged(true);
            backlog.received(1 << 16, true);
            backlog.readingChanged(false);
            nowNanos += workMillis * MILLI;
            loop.roundEnded(workMillis * MILLI);
        }
        return (nowNanos - backlog.sinceNanos()) / MILLI;
    }

    @Test
    void largeResponsesDoNotHideOverload() {
        assertThat(waitedMillisAfterRounds(0, 30)).isEqualTo(600);
    }

    @Test
    void slowReaderIsNotOverload() {
        assertThat(waitedMillisAfterRounds(29, 1)).isEqualTo(1);
    }

    @Test
    void delayedPollAfterLongWorkIsNotIdleTime() {
        nowNanos += 500 * MILLI;
        assertThat(waitedMillisAfterRounds(2, 30)).isEqualTo(500 + 20 * 32);
    }

    /** Reads a full buffer, works for a millisecond, and returns the estimated wait of the bytes. */
    private long waitedMillisOfFullRead(long sleepMillis, int bytes) {
        loop.roundBegins();
        nowNanos += sleepMillis * MILLI;
        backlog.received(bytes, true);
        long waitedNanos = nowNanos - backlog.sinceNanos();
        nowNanos += MILLI;
        loop.roundEnded(MILLI);
        return waitedNanos / MILLI;
    }

    @Test
    void bufferSizedCallAddsNoWaitToTheNext() {
        waitedMillisOfFullRead(0, 112);

        assertThat(waitedMillisOfFullRead(10_000, 112)).isZero();
    }

    @Test
    void bufferSizedCallAddsNoWaitOnABusyLoop() {
        waitedMillisOfFullRead(0, 112);
        for (int round = 0; round < 1_000; round++) {
            loop.roundBegins();
            nowNanos += MILLI;
            loop.roundEnded(MILLI);
        }

        assertThat(waitedMillisOfFullRead(0, 112)).isEqualTo(1);
    }

    @Test
    void waitOfAnAlwaysFullConnectionIsBoundedByKernelBuffers() {
        int readsPerMark = Backlog.MARK_BYTES >> 16;
        for (long read = 0; read < 10_000; read++) {
            assertThat(waitedMillisOfFullRead(0, 1 << 16)).isBetween(Math.min(read, readsPerMark), 2L * readsPerMark);
        }
    }
}
