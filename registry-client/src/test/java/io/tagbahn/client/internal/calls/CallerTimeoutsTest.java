// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.calls.CalledHost;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.FailureKind;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.client.calls.NotSent;
import io.tagbahn.client.internal.hosts.Ranking;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.Instance;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void frequentPausesDoNotExcuseAHangingHost(boolean isOtherABackup) {
        Caller caller = caller(CallerConfig.defaults());
        List<Instance> hosts = TestingHosts.hosts(2);
        if (isOtherABackup) {
            list.rank(new Ranking(1, Map.of(), List.of(hosts.subList(1, 2))));
        }
        list.list(hosts);
        make(caller, Idempotency.NOT_IDEMPOTENT, this::answering);
        for (int i = 0; i < 150; i++) {
            caller.callAsync(
                    Idempotency.NOT_IDEMPOTENT,
                    host -> host.instance().equals(hosts.get(0)) ? hanging(host) : answering(host));
            time.pass(Duration.ofMillis(250));
            time.freeze(Duration.ofMillis(200));
        }

        assertThat(caller.counters().outcomeUnknown()).isBetween(1L, 15L);
    }

    /** A proxy's call that needs a new connection for each attempt. */
    private final class Handshakes implements RelayedCall<String> {
        private final Function<Instance, Duration> times;
        private Runnable onConnected = () -> {};
        private CompletableFuture<String> response = new CompletableFuture<>();

        Handshakes(Function<Instance, Duration> times) {
            this.times = times;
        }

        @Override
        public void beforeAttempt(Connecting connection) {
            onConnected = connection.onEstablished();
        }

        @Override
        public CompletionStage<String> on(CalledHost host) {
            CompletableFuture<String> next = new CompletableFuture<>();
            Runnable connected = onConnected;
            response = next;
            time.after(times.apply(host.instance()), () -> {
                connected.run();
                next.complete("page");
            });
            return next;
        }

        @Override
        public boolean isConnecting() {
            return !response.isDone();
        }

        @Override
        public boolean mayRetry(FailureKind kind) {
            return kind == FailureKind.NOT_SENT;
        }

        @Override
        public Scheduler loop() {
            return time;
        }
    }

    @ParameterizedTest
    @CsvSource({"450, 350, 350, 0", "1000, 60000, 1, 0", "200, 60000, 1, 1", "450, 60000, 250, 1", "1000, 800, 800, 2"})
    void neitherSlowHandshakesNorDroppedPacketsKeepCallsFailing(
            int timeoutMillis, int bestMillis, int backupMillis, int lostMax) {
        assertThat(lost(callerWithBackup(), 50, timeoutMillis, bestMillis, backupMillis))
                .isLessThanOrEqualTo(lostMax);
    }

    @Test
    void slowHandshakesSucceedAgainAfterAStall() {
        Caller caller = callerWithBackup();
        assertThat(lost(caller, 5, 450, 350, 350)).isZero();
        assertThat(lost(caller, 4, 450, 2_000, 2_000)).isEqualTo(4);

        assertThat(lost(caller, 30, 450, 350, 350)).isLessThanOrEqualTo(1);
    }

    @Test
    void oldRefusalOfTheBackupDoesNotKeepCallsAtAHostThatDropsPackets() {
        Caller caller = callerWithBackup();
        CompletableFuture<String> early =
                call(caller, Idempotency.IDEMPOTENT, host -> failing(host, new NotSent("refused")));
        time.pass(Duration.ofSeconds(1));
        assertThat(early).isCompletedExceptionally();
        assertThat(lost(caller, 5, 2_000, 1, 1)).isZero();

        assertThat(lost(caller, 20, 2_000, 60_000, 1)).isZero();
    }

    private Caller callerWithBackup() {
        Caller caller = caller(CallerConfig.defaults());
        List<Instance> hosts = TestingHosts.hosts(2);
        list.rank(new Ranking(1, Map.of(), List.of(hosts.subList(1, 2))));
        list.list(hosts);
        return caller;
    }

    /** Makes one call after another, and returns how many have failed. */
    private long lost(Caller caller, int count, int timeoutMillis, int bestMillis, int backupMillis) {
        List<CompletableFuture<String>> calls = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Handshakes call = new Handshakes(
                    host -> Duration.ofMillis(host.equals(TestingHosts.host(0)) ? bestMillis : backupMillis));
            calls.add(caller.callAsync(Duration.ofMillis(timeoutMillis), Idempotency.IDEMPOTENT, call)
                    .toCompletableFuture());
            time.pass(Duration.ofMillis(timeoutMillis + 1));
        }

        return calls.stream()
                .filter(CompletableFuture::isCompletedExceptionally)
                .count();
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
