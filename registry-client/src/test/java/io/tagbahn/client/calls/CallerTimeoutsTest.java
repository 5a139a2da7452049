// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpClient;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CallerTimeoutsTest extends CallerFixture {

    @ParameterizedTest
    @CsvSource({"0, 1", "900, 0", "5000, 0"})
    void timeoutsDuringAPauseOfTheCallerOpenNoBreaker(int pauseMillis, int opened) {
        Caller caller = callerOf(1, CallerConfig.defaults());
        for (int i = 0; i < 8; i++) {
            caller.callAsync(Idempotency.NOT_IDEMPOTENT, this::hanging);
        }

        time.freeze(Duration.ofMillis(pauseMillis));
        time.pass(Duration.ofSeconds(1));

        assertThat(caller.counters().breakersOpened()).isEqualTo(opened);
    }

    @Test
    void pauseDoesNotUseUpTheTimeOfAConnection() {
        PauseDetector pauses = new PauseDetector(time, time, () -> false);
        AtomicBoolean isOver = new AtomicBoolean();
        pauses.attemptStarted();
        pauses.after(time, Duration.ofMillis(500), () -> isOver.set(true));

        time.freeze(Duration.ofMillis(450));
        time.pass(Duration.ofMillis(400));
        assertThat(isOver).isFalse();
        time.pass(Duration.ofMillis(100));
        assertThat(isOver).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "200, true, 100",
        "1000, true, 500",
        "10000, true, 2500",
        "60000, true, 5000",
        "4000, false, 3000",
        "10000, false, 5000"
    })
    void connectionGetsTimeInProportionToItsCall(int remainingMillis, boolean hasAlternative, int expectedMillis) {
        assertThat(HttpTransport.supplied(HttpClient.newHttpClient())
                        .connectTimeout(Duration.ofMillis(remainingMillis), hasAlternative))
                .hasMillis(expectedMillis);
    }
}
