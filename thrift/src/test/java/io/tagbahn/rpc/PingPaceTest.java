// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class PingPaceTest {

    private static final Duration QUICK = Duration.ofMillis(1);

    private final PingPace pace = new PingPace();

    @Test
    void serverThatRespondedQuicklyGetsNoExtraTime() {
        pace.responded(QUICK, PingPace.requestedFor(2_000));
        pace.failed(QUICK);
        assertThat(pace.interval()).hasSeconds(1);
        assertThat(pace.timeout()).hasMillis(1_500);
        assertThat(pace.busySilence()).isZero();
    }

    @Test
    void slowResponseExtendsTheTimeoutUntilTheServerHasRecovered() {
        pace.responded(Duration.ofSeconds(1), Duration.ZERO);
        assertThat(pace.timeout()).hasSeconds(3).isEqualTo(pace.busySilence());
        pace.responded(QUICK, Duration.ZERO);
        assertThat(pace.interval()).hasMillis(1_500);
        pace.responded(QUICK, Duration.ZERO);
        pace.responded(QUICK, Duration.ZERO);
        assertThat(pace.interval()).hasSeconds(1);
    }

    @Test
    void timeoutsExtendTheNextOneUpToALimit() {
        pace.failed(pace.timeout());
        assertThat(pace.timeout()).hasMillis(4_500);
        pace.failed(pace.timeout());
        pace.failed(QUICK);
        assertThat(pace.timeout()).hasMillis(7_500);
    }

    @Test
    void serverWithManyConnectionsIsPingedLessOften() {
        pace.responded(QUICK, PingPace.requestedFor(6_000));
        assertThat(pace.interval()).hasSeconds(3);
        pace.responded(QUICK, Duration.ofMillis(Long.MAX_VALUE));
        assertThat(pace.interval()).hasSeconds(5);
    }
}
