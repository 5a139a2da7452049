// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.concurrent.ThreadStallDetector.Activity;
import io.tagbahn.concurrent.ThreadStallDetector.State;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ThreadStallDetectorTest {

    private long nowNanos = Long.MAX_VALUE - 1_000; // the ticker may overflow
    private final ThreadStallDetector detector = new ThreadStallDetector(Duration.ofSeconds(1), nowNanos);

    private State after(Activity activity, long millis) {
        State state = State.RUNNING;
        for (long passed = 0; passed < millis; passed += ThreadStallDetector.INTERVAL.toMillis()) {
            nowNanos += ThreadStallDetector.INTERVAL.toNanos();
            state = detector.observe(activity, nowNanos);
        }
        return state;
    }

    @Test
    void blockedThreadStallsAtItsLimitAndHangsThirtySecondsLater() {
        assertThat(after(Activity.BLOCKED, 900)).isEqualTo(State.RUNNING);
        assertThat(after(Activity.BLOCKED, 100)).isEqualTo(State.STALLED);
        assertThat(after(Activity.BLOCKED, 29_900)).isEqualTo(State.STALLED);
        assertThat(after(Activity.BLOCKED, 100)).isEqualTo(State.HUNG);
        assertThat(after(Activity.ADVANCED, 100)).isEqualTo(State.RUNNING);
    }

    @Test
    void endlessLoopTakesTenTimesAsLong() {
        assertThat(after(Activity.COMPUTING, 9_900)).isEqualTo(State.RUNNING);
        assertThat(after(Activity.COMPUTING, 100)).isEqualTo(State.STALLED);
        assertThat(after(Activity.COMPUTING, 299_900)).isEqualTo(State.STALLED);
        assertThat(after(Activity.COMPUTING, 100)).isEqualTo(State.HUNG);
    }

    @Test
    void overloadedThreadThatFinishesSlowTasksNeverStalls() {
        for (int task = 0; task < 1_000; task++) {
            assertThat(after(Activity.COMPUTING, 5_000)).isEqualTo(State.RUNNING);
            assertThat(after(Activity.ADVANCED, 100)).isEqualTo(State.RUNNING);
        }
    }

    @Test
    void pauseOfTheWholeProcessIsNoStall() {
        nowNanos += Duration.ofHours(1).toNanos();

        assertThat(after(Activity.BLOCKED, 300)).isEqualTo(State.RUNNING);
    }
}
