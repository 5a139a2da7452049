// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.calls.BreakerConfig;
import io.tagbahn.client.internal.calls.TrackedHost.Outcome;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class TrackedHostTest {

    private static final BreakerConfig BREAKER = BreakerConfig.defaults().withProbes(1, Duration.ofSeconds(2));

    private final SteppedTime time = new SteppedTime(0);
    private final TrackedHost host = new TrackedHost(
            TestingHosts.host(1),
            Optional.of(new CircuitBreaker(BREAKER, time, (from, to) -> {})),
            64,
            Duration.ofSeconds(10),
            () -> 0,
            0);

    private void call(Outcome outcome, Duration takes) {
        long sentNanos = time.getAsLong();
        long permit = host.acquire(sentNanos);
        assertThat(permit).isNotEqualTo(CircuitBreaker.REFUSED);
        time.pass(takes);
        host.record(permit, outcome, host.release(), sentNanos, time.getAsLong(), outcome == Outcome.HOST_FAILURE);
    }

    @Test
    void recoveredHostIsNotJudgedByItsHistory() {
        call(Outcome.ANSWER, Duration.ofMillis(5));
        assertThat(host.latencyNanos(time.getAsLong())).isEqualTo(5e6);
        for (int i = 0; i < 5; i++) {
            call(Outcome.HOST_FAILURE, Duration.ofSeconds(1));
        }
        assertThat(host.isAvailable(time.getAsLong())).isFalse();
        assertThat(host.latencyNanos(time.getAsLong())).as("nobody knows").isZero();
        assertThat(host.limit().limit()).isLessThan(1);
        time.pass(Duration.ofSeconds(2));
        call(Outcome.ANSWER, Duration.ofMillis(5));
        assertThat(host.latencyNanos(time.getAsLong())).isEqualTo(5e6);
        assertThat(host.limit().limit()).isBetween(1.0, 1.1);
        assertThat(host.pending()).isZero();
    }

    @Test
    void callThatHasReadTheTimeLongAgoDoesNotMakeARespondingHostSilent() {
        long longAgoNanos = time.getAsLong();
        call(Outcome.ANSWER, Duration.ofSeconds(7));

        assertThat(host.acquire(longAgoNanos)).isNotEqualTo(CircuitBreaker.REFUSED);

        assertThat(host.silentNanos(time.getAsLong())).isZero();
    }

    @Test
    void shareGrowsDuringSlowStart() {
        host.beginSlowStart(time.getAsLong());
        assertThat(host.ramp(time.getAsLong())).isEqualTo(0.1);
        time.pass(Duration.ofSeconds(5));
        assertThat(host.ramp(time.getAsLong())).isEqualTo(0.5);
        time.pass(Duration.ofSeconds(5));
        assertThat(host.ramp(time.getAsLong())).isEqualTo(1);
        assertThat(host.inSlowStart()).isFalse();
    }

    @Test
    void unusuallySilentHostIsStalledUntilItResponds() {
        call(Outcome.ANSWER, Duration.ofMillis(20));
        long sentNanos = time.getAsLong();
        long first = host.acquire(sentNanos);
        time.pass(Duration.ofMillis(55));
        assertThat(host.isStalled(time.getAsLong())).isFalse();
        time.pass(Duration.ofMillis(10));
        assertThat(host.isStalled(time.getAsLong())).isTrue();
        long second = host.acquire(time.getAsLong());
        assertThat(host.isStalled(time.getAsLong()))
                .as("one more call is no sign of life")
                .isTrue();
        host.record(first, Outcome.ANSWER, host.release(), sentNanos, time.getAsLong(), false);
        assertThat(host.isStalled(time.getAsLong())).isFalse();
        time.pass(Duration.ofSeconds(1));
        assertThat(host.isStalled(time.getAsLong())).isTrue();
        host.record(second, Outcome.NOTHING, host.release(), sentNanos, time.getAsLong(), false);
        assertThat(host.isStalled(time.getAsLong())).as("nothing is under way").isFalse();
    }

    @Test
    void inconclusiveCallIsNotCounted() {
        call(Outcome.NOTHING, Duration.ofSeconds(1));
        assertThat(host.latencyNanos(time.getAsLong())).isZero();
        assertThat(host.takeStats().calls()).isZero();
        assertThat(host.pending()).isZero();
    }
}
