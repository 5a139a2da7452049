// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.InstanceId;
import io.tagbahn.server.protocol.CheckResult;
import io.tagbahn.server.protocol.CheckStatus;
import io.tagbahn.server.protocol.NamedCheck;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class CheckTimersTest {

    private static final long SECOND = 1_000_000_000L;
    private static final Duration TTL = Duration.ofSeconds(2);
    private static final NamedCheck CHECK =
            new NamedCheck("c", "", "", new NamedCheck.Ttl(TTL), CheckStatus.PASSING, Optional.of(TTL), "");

    private final CheckTimers timers = new CheckTimers(0);

    private static CheckResult result(CheckStatus status, String output, long since) {
        return new CheckResult("c", status, output, since);
    }

    private static CheckTimers.Subject subject(int number, CheckStatus status, long since) {
        return new CheckTimers.Subject(new InstanceId("i" + number), CHECK, result(status, "", since));
    }

    @Test
    void registeringAgainRestartsTheDelayBeforeDeregistration() {
        timers.watch(List.of(subject(0, CheckStatus.CRITICAL, 1), subject(1, CheckStatus.CRITICAL, 1)), 0);
        timers.watch(List.of(subject(0, CheckStatus.CRITICAL, 1), subject(1, CheckStatus.CRITICAL, 2)), SECOND);
        assertThat(timers.tick(2 * SECOND)).containsExactly(subject(0, CheckStatus.CRITICAL, 1));
    }

    @Test
    void aPauseOfTheNodeRestartsAllTimers() {
        timers.watch(List.of(subject(0, CheckStatus.PASSING, 1)), 0);
        assertThat(timers.tick(60 * SECOND)).isEmpty();
        assertThat(timers.tick(62 * SECOND)).hasSize(1);
    }

    @Test
    void aMassExpiryIsSpreadOverTicks() {
        timers.watch(
                IntStream.rangeClosed(0, CheckTimers.FIRED_PER_TICK_MAX)
                        .mapToObj(i -> subject(i, CheckStatus.PASSING, 1))
                        .toList(),
                0);
        assertThat(timers.tick(2 * SECOND)).hasSize(CheckTimers.FIRED_PER_TICK_MAX);
        assertThat(timers.tick(2 * SECOND + 1)).hasSize(1);
    }

    @Test
    void aChangingOutputIsStoredOnceAMinuteAndAChangingStatusAtOnce() {
        CheckKey key = subject(0, CheckStatus.PASSING, 1).key();
        CheckResult stored = result(CheckStatus.PASSING, "", 1);
        assertThat(IntStream.range(0, 120)
                        .filter(second -> timers.report(
                                key, TTL, stored, result(CheckStatus.PASSING, "at " + second, 1), second * SECOND)))
                .containsExactly(0, 60);
        assertThat(timers.report(key, TTL, stored, result(CheckStatus.WARNING, "", 2), 119 * SECOND))
                .isTrue();
    }
}
