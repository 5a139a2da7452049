// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class StallDetectorTest {

    private final StallDetector silence = new StallDetector();

    @Test
    void simultaneousTimeoutsCountOnce() {
        List<StallDetector.Sent> calls = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            calls.add(silence.sent(0));
        }
        int asked = 0;
        for (StallDetector.Sent call : calls) {
            asked += silence.timedOut(call, 0) ? 1 : 0;
        }

        assertThat(asked).isEqualTo(1);
        assertThat(silence.isConfirmed()).isFalse();
    }

    @Test
    void secondTimeOutInARowConfirms() {
        assertThat(silence.timedOut(silence.sent(0), 0)).isTrue();
        assertThat(silence.timedOut(silence.sent(0), 0)).isFalse();

        assertThat(silence.isConfirmed()).isTrue();
    }

    @Test
    void slowCallIsIgnoredWhileOthersSucceed() {
        for (int i = 0; i < 10; i++) {
            StallDetector.Sent slow = silence.sent(0);
            silence.responded();
            assertThat(silence.timedOut(slow, 0)).isFalse();
        }
        assertThat(silence.isConfirmed()).isFalse();
    }

    @Test
    void lateResponsesAreSignsOfLife() {
        for (int late = 0; late < 10; late++) {
            StallDetector.Sent call = silence.sent(late);
            assertThat(silence.timedOut(call, late + 1)).isFalse();
        }
        assertThat(silence.isConfirmed()).isFalse();
    }

    @Test
    void oneResponseClearsTheStall() {
        silence.timedOut(silence.sent(0), 0);
        silence.timedOut(silence.sent(0), 0);
        StallDetector.Sent before = silence.sent(0);
        silence.responded();

        assertThat(silence.isConfirmed()).isFalse();
        assertThat(silence.timedOut(before, 0)).isFalse();
        assertThat(silence.isConfirmed()).isFalse();
    }
}
