// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.calls.AsyncHostCall;
import io.tagbahn.client.calls.BreakerConfig;
import io.tagbahn.client.calls.CallCounters;
import io.tagbahn.client.calls.CallEvent;
import io.tagbahn.client.calls.CallRejected;
import io.tagbahn.client.calls.CalledHost;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.HostRejected;
import io.tagbahn.client.calls.HostView;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.client.calls.RetryConfig;
import io.tagbahn.client.calls.SpreadConfig;
import io.tagbahn.model.Instance;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Protection of failing or overloaded hosts: circuit breaker, retry budget, throttle and ejection. */
final class CallerProtectionTest extends CallerFixture {

    @Test
    void unreachableHostIsLeftAloneAndTriedAgainLater() {
        Caller caller = callerOf(
                1, CallerConfig.defaults().withRetry(RetryConfig.none()).withThrottle(false));
        for (int i = 0; i < 5; i++) {
            make(caller, Idempotency.IDEMPOTENT, host -> failing(host, new ConnectException("refused")));
        }
        assertThat(failure(call(caller, Idempotency.IDEMPOTENT, this::answering)))
                .isInstanceOfSatisfying(
                        CallRejected.class,
                        rejected -> assertThat(rejected.reason()).isEqualTo(CallRejected.Reason.BREAKER));
        assertThat(asked).hasSize(5);
        time.pass(Duration.ofSeconds(2));
        assertThat(call(caller, Idempotency.IDEMPOTENT, this::answering)).isCompletedWithValue("page");
        assertThat(caller.counters().breakersOpened()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void hostsThatListenedLateTakeTheCallsOfAHostThatLeaves(int successors) {
        Caller caller = callerWhoseOnlyReachableHostHasLeft(successors);

        for (int i = 0; i < 20; i++) {
            assertThat(call(caller, Idempotency.NOT_IDEMPOTENT, this::answering))
                    .isCompletedWithValue("page");
        }
    }

    @Test
    void hostThatLeavesCausesOneProbeOfAnUnreachableHost() {
        Caller caller = callerWhoseOnlyReachableHostHasLeft(1);
        asked.clear();

        for (int i = 0; i < 20; i++) {
            make(caller, Idempotency.NOT_IDEMPOTENT, host -> failing(host, new ConnectException("refused")));
        }

        assertThat(asked).hasSize(1);
    }

    private Caller callerWhoseOnlyReachableHostHasLeft(int unreachable) {
        Caller caller = callerOf(unreachable + 1, CallerConfig.defaults().withRetry(AT_ONCE));
        AsyncHostCall<String> onlyLastIsUp = host -> host.instance().port() == 8000 + unreachable
                ? answering(host)
                : failing(host, new ConnectException("refused"));
        for (int i = 0; i < 30; i++) {
            CompletionStage<String> answer = caller.callAsync(Idempotency.NOT_IDEMPOTENT, onlyLastIsUp);
            time.pass(Duration.ofMillis(3));
            assertThat(answer).isCompletedWithValue("page");
        }
        list.list(TestingHosts.hosts(unreachable));
        assertThat(caller.hosts())
                .hasSize(unreachable)
                .extracting(HostView::breaker)
                .containsOnly("OPEN");
        return caller;
    }

    @Test
    void hostsThatAllFailedTogetherAreRetriedSoon() {
        Caller caller = callerOf(
                3, CallerConfig.defaults().withRetry(RetryConfig.none()).withThrottle(false));
        for (int i = 0; i < 15; i++) {
            caller.callAsync(Idempotency.IDEMPOTENT, host -> failing(host, new ConnectException("refused")));
        }
        assertThat(caller.hosts()).extracting(HostView::breaker).containsOnly("OPEN");
        assertThat(failure(call(caller, Idempotency.IDEMPOTENT, this::answering)))
                .isInstanceOf(CallRejected.class);
        time.pass(Duration.ofMillis(200)); // a tenth of the breaker's open time
        for (int i = 0; i < 10; i++) {
            assertThat(call(caller, Idempotency.IDEMPOTENT, this::answering)).isCompletedWithValue("page");
        }
        assertThat(caller.hosts()).extracting(HostView::breaker).contains("CLOSED");
    }

    @Test
    void slowCallsCannotShutOffAllHosts() {
        Caller caller = callerOf(
                3, CallerConfig.defaults().withRetry(RetryConfig.none()).withTimeout(Duration.ofMillis(10)));
        for (int i = 0; i < 30; i++) {
            make(caller, Idempotency.IDEMPOTENT, this::hanging);
        }
        assertThat(caller.hosts()).extracting(HostView::breaker).containsOnly("OPEN");

        for (int i = 0; i < 10; i++) {
            assertThat(call(caller, Idempotency.IDEMPOTENT, this::answering)).isCompletedWithValue("page");
        }
    }

    @Test
    void timeoutsOfAHostThatRespondsToOtherCallsSpareItsBreaker() {
        Caller caller = callerOf(
                1, CallerConfig.defaults().withRetry(RetryConfig.none()).withTimeout(Duration.ofMillis(10)));
        for (int round = 0; round < 30; round++) {
            caller.callAsync(Idempotency.IDEMPOTENT, this::hanging);
            caller.callAsync(Idempotency.IDEMPOTENT, this::hanging);
            time.pass(Duration.ofMillis(1));
            assertThat(call(caller, Idempotency.IDEMPOTENT, this::answering)).isCompletedWithValue("page");
        }
        assertThat(caller.counters().breakersOpened()).isZero();
    }

    @Test
    void unreachableHostsGetNoCallsHoweverManyTheyAre() {
        Caller caller = callerOf(
                4,
                CallerConfig.defaults()
                        .withRetry(RetryConfig.none())
                        .withSpread(SpreadConfig.defaults().chosenBy(SpreadConfig.Choice.RANDOM)));
        AsyncHostCall<String> onlyFirstIsUp = host ->
                host.instance().port() == 8000 ? answering(host) : failing(host, new ConnectException("refused"));
        for (int i = 0; i < 100; i++) {
            caller.callAsync(Idempotency.IDEMPOTENT, onlyFirstIsUp);
        }

        for (int i = 0; i < 20; i++) {
            assertThat(call(caller, Idempotency.IDEMPOTENT, onlyFirstIsUp)).isCompletedWithValue("page");
        }
    }

    @Test
    void ejectedHostTakesTheCallsThatNoOtherHostCan() {
        Caller caller = callerOf(
                2,
                CallerConfig.defaults()
                        .withRetry(RetryConfig.none())
                        .withBreaker(BreakerConfig.defaults().withFailureShare(1)));
        for (int i = 0; i < 100; i++) {
            make(
                    caller,
                    Idempotency.IDEMPOTENT,
                    host -> host.instance().port() == 8000
                                    && asked.stream()
                                                            .filter(each -> each.instance()
                                                                            .port()
                                                                    == 8000)
                                                            .count()
                                                    % 2
                                            == 0
                            ? failing(host, new IOException("broken"))
                            : answering(host));
        }
        assertThat(caller.hosts()).extracting(HostView::ejected).containsExactly(true, false);
        for (int i = 0; i < 5; i++) {
            make(caller, Idempotency.IDEMPOTENT, host -> failing(host, new ConnectException("refused")));
        }

        assertThat(call(caller, Idempotency.IDEMPOTENT, this::answering)).isCompletedWithValue("page");
        assertThat(asked.get(asked.size() - 1).instance().port()).isEqualTo(8000);
    }

    @Test
    void withoutAPanicThresholdHostsThatAllHangGetFewProbes() {
        Caller caller = callerOf(
                3,
                CallerConfig.defaults()
                        .withRetry(RetryConfig.none())
                        .withBreaker(BreakerConfig.defaults().withPanicThreshold(0)));
        for (int i = 0; i < 15; i++) {
            caller.callAsync(Idempotency.IDEMPOTENT, host -> failing(host, new IOException("broken")));
        }
        asked.clear();
        time.pass(Duration.ofMillis(200));
        for (int i = 0; i < 100; i++) {
            caller.callAsync(Idempotency.IDEMPOTENT, this::hanging);
            time.pass(Duration.ofMillis(5));
        }
        assertThat(asked).hasSize(3); // one for each
    }

    /** End to end: cancelled, interrupted and discarded probes release their permit. */
    @Tag("slow")
    @Test
    void abandonedProbesReleaseTheirPermit() {
        for (int trial = 0; trial < 1_000; trial++) {
            Random random = new Random(trial);
            SteppedTime now = new SteppedTime(random.nextLong());
            TestingHosts one = new TestingHosts();
            CallerConfig config = CallerConfig.defaults()
                    .withRetry(RetryConfig.none())
                    .withThrottle(false)
                    .withTimeout(Duration.ofMinutes(10));
            Caller caller = one.caller(config, now, random);
            one.list(TestingHosts.hosts(1));
            for (int i = 0; i < 5; i++) {
                caller.callAsync(Idempotency.IDEMPOTENT, host -> failing(host, new IOException("broken")));
            }
            assertThat(caller.hosts().get(0).breaker()).isEqualTo("OPEN");
            now.pass(Duration.ofSeconds(2));
            for (int i = 0; i < 20; i++) {
                switch (random.nextInt(3)) {
                    case 0 ->
                        caller.callAsync(Idempotency.IDEMPOTENT, host -> new CompletableFuture<String>())
                                .toCompletableFuture()
                                .cancel(true);
                    case 1 ->
                        caller.callAsync(Idempotency.IDEMPOTENT, host -> {
                            throw new IllegalStateException("a filter said no");
                        });
                    default -> {
                        caller.callAsync(Idempotency.IDEMPOTENT, host -> {
                            throw new InterruptedException("interrupted");
                        });
                        assertThat(Thread.interrupted()).as("stays interrupted").isTrue();
                    }
                }
            }
            assertThat(caller.hosts().get(0).pending()).as("seed %d", trial).isZero();
            for (int i = 0; i < 2; i++) {
                assertThat(caller.callAsync(Idempotency.IDEMPOTENT, this::answering)
                                .toCompletableFuture())
                        .as("seed %d", trial)
                        .isCompletedWithValue("page");
            }
            assertThat(caller.hosts().get(0).breaker()).as("seed %d", trial).isEqualTo("CLOSED");
        }
    }

    @Test
    void retriesStayWithinTheBudget() {
        CallerConfig config = new CallerConfig(
                Duration.ofSeconds(1),
                Optional.empty(),
                AT_ONCE.withBudget(0.2, 0),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                SpreadConfig.defaults(),
                false);
        Caller caller = callerOf(5, config);
        for (int i = 0; i < 100; i++) {
            make(caller, Idempotency.IDEMPOTENT, host -> failing(host, new IOException("broken")));
        }
        assertThat(caller.counters().amplification()).isBetween(1.15, 1.2);
        assertThat(caller.counters().budgetSpent()).isPositive();
        assertThat(events).anyMatch(CallEvent.BudgetSpent.class::isInstance);
    }

    @Test
    void callsAreThrottledLocallyIfHostsRejectMost() {
        Caller caller = callerOf(5, CallerConfig.defaults());
        for (int i = 0; i < 200; i++) {
            make(caller, Idempotency.IDEMPOTENT, host -> failing(host, new HostRejected("full")));
        }
        CallCounters counters = caller.counters();
        assertThat(counters.throttled()).isGreaterThan(100);
        assertThat(counters.attempts()).isLessThan(100);
        assertThat(counters.hostRejected() + counters.throttled()).isEqualTo(200);
    }

    @Test
    void hostsRetryAfterIsHonoured() {
        Caller caller = callerOf(2, CallerConfig.defaults());
        HostRejected later = new HostRejected("full", Optional.of(Duration.ofSeconds(5)));
        make(caller, Idempotency.IDEMPOTENT, host -> host.attempt() == 0 ? failing(host, later) : answering(host));
        Instance rejecting = asked.get(0).instance();
        asked.clear();
        for (int i = 0; i < 50; i++) {
            make(caller, Idempotency.IDEMPOTENT, this::answering);
        }
        assertThat(asked).extracting(CalledHost::instance).doesNotContain(rejecting);
        time.pass(Duration.ofSeconds(5));
        for (int i = 0; i < 50; i++) {
            make(caller, Idempotency.IDEMPOTENT, this::answering);
        }
        assertThat(asked).extracting(CalledHost::instance).contains(rejecting);
    }

    @Test
    void outlierHostIsEjectedTemporarily() {
        CallerConfig config = CallerConfig.defaults().withThrottle(false);
        Caller caller = caller(new CallerConfig(
                config.timeout(),
                config.attemptTimeout(),
                AT_ONCE,
                config.bulkhead(),
                Optional.empty(),
                config.ejection(),
                config.spread(),
                false));
        List<Instance> hosts = TestingHosts.hosts(4);
        list.list(hosts);
        Instance bad = hosts.get(2);
        for (int i = 0; i < 100; i++) {
            make(
                    caller,
                    Idempotency.IDEMPOTENT,
                    host -> host.instance().equals(bad) ? failing(host, new IOException("broken")) : answering(host));
        }
        assertThat(events).filteredOn(CallEvent.Ejected.class::isInstance).hasSize(1);
        assertThat(caller.hosts())
                .filteredOn(HostView::ejected)
                .extracting(HostView::instance)
                .containsExactly(bad);
        list.list(List.of(bad));
        assertThat(call(caller, Idempotency.IDEMPOTENT, this::answering))
                .as("nobody else is left")
                .isCompletedWithValue("page");
        time.pass(Duration.ofSeconds(5));
        assertThat(events).anyMatch(CallEvent.Returned.class::isInstance);
    }

    @Test
    void endlessRetryAfterIsCapped() {
        Caller caller = callerOf(1, CallerConfig.defaults().withThrottle(false));
        HostRejected never = new HostRejected("full", Optional.of(Duration.ofSeconds(Long.MAX_VALUE)));
        make(caller, Idempotency.IDEMPOTENT, host -> failing(host, never));
        assertThat(failure(call(caller, Idempotency.IDEMPOTENT, this::answering)))
                .isInstanceOf(CallRejected.class);
        time.pass(TrackedHost.PAUSE_MAX);
        assertThat(call(caller, Idempotency.IDEMPOTENT, this::answering)).isCompletedWithValue("page");
    }
}
