// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.calls.CallEvent;
import io.tagbahn.client.calls.CallListener;
import io.tagbahn.client.calls.CallOutcomeUnknown;
import io.tagbahn.client.calls.CalledHost;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.FailureKind;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.client.calls.NotSent;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Signal;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

/** Which failures may be retried. */
final class CallerRetriesTest extends CallerFixture {

    @Test
    void nonIdempotentCallRunsOnceWithUnknownOutcome() {
        Caller caller = callerOf(5, CallerConfig.defaults().withRetry(AT_ONCE));
        CompletableFuture<String> answer =
                caller.callAsync(Idempotency.NOT_IDEMPOTENT, this::hanging).toCompletableFuture();
        time.pass(Duration.ofSeconds(2));
        assertThat(failure(answer)).isInstanceOf(CallOutcomeUnknown.class);
        assertThat(asked).hasSize(1);
        assertThat(caller.counters().outcomeUnknown()).isEqualTo(1);
    }

    @Test
    void nonIdempotentCallIsNotRetriedAfterSending() {
        Caller caller = callerOf(5, CallerConfig.defaults().withRetry(AT_ONCE));
        CompletableFuture<String> answer =
                call(caller, Idempotency.NOT_IDEMPOTENT, host -> failing(host, new IOException("reset")));
        assertThat(failure(answer)).isInstanceOf(CallOutcomeUnknown.class).hasMessageContaining("reset");
        assertThat(asked).hasSize(1);
    }

    @Test
    void refusedConnectionAlwaysAllowsARetryOnAnotherHost() {
        Caller caller = callerOf(5, CallerConfig.defaults());
        CompletableFuture<String> answer = call(
                caller,
                Idempotency.NOT_IDEMPOTENT,
                host -> host.attempt() < 2 ? failing(host, new ConnectException("refused")) : answering(host));
        assertThat(answer).isCompletedWithValue("page");
        assertThat(asked)
                .extracting(CalledHost::address)
                .doesNotHaveDuplicates()
                .hasSize(3);
        assertThat(caller.counters().retries()).isEqualTo(2);
        assertThat(events).filteredOn(CallEvent.Retried.class::isInstance).hasSize(2);
    }

    @Test
    void idempotentCallIsRetriedOnAnotherHost() {
        Caller caller = callerOf(2, CallerConfig.defaults().withRetry(AT_ONCE));
        CompletableFuture<String> answer = call(
                caller,
                Idempotency.IDEMPOTENT,
                host -> host.attempt() == 0 ? failing(host, new IOException("reset")) : answering(host));
        assertThat(answer).isCompletedWithValue("page");
        assertThat(asked)
                .extracting(CalledHost::address)
                .doesNotHaveDuplicates()
                .hasSize(2);
    }

    @Test
    void retriesAvoidHostsThatJustFailed() {
        Caller caller = callerOf(8, CallerConfig.defaults());
        Instance well = caller.hosts().get(0).instance();

        for (int i = 0; i < 15; i++) {
            make(
                    caller,
                    Idempotency.IDEMPOTENT,
                    host -> host.instance().equals(well) ? answering(host) : failing(host, new NotSent("refused")));
        }

        Set<Instance> seen = new HashSet<>();
        for (CalledHost host : asked) {
            if (!seen.add(host.instance()) && host.attempt() > 0) {
                assertThat(host.instance()).isEqualTo(well);
            }
        }
        assertThat(caller.counters().retries()).isGreaterThan(7);
    }

    @Test
    void onlyHostIsRetriedAfterBackoff() {
        Caller caller = callerOf(1, CallerConfig.defaults());
        CompletableFuture<String> answer = call(
                caller,
                Idempotency.IDEMPOTENT,
                host -> host.attempt() == 0 ? failing(host, new NotSent("refused")) : answering(host));
        assertThat(answer).isCompletedWithValue("page");
        assertThat(asked).hasSize(2);
    }

    @Test
    void errorResponseIsNotRetried() {
        Caller caller = caller(
                CallerConfig.defaults(),
                error -> error instanceof NoSuchElementException ? FailureKind.ANSWERED : FailureKind.of(error),
                CallListener.NONE);
        list.list(TestingHosts.hosts(3));
        CompletableFuture<String> answer =
                call(caller, Idempotency.IDEMPOTENT, host -> failing(host, new NoSuchElementException("no such book")));
        assertThat(failure(answer)).isInstanceOf(NoSuchElementException.class);
        assertThat(asked).hasSize(1);
        assertThat(caller.counters().failed()).isEqualTo(1);
    }

    @Test
    void possiblyExecutedEarlierAttemptIsRemembered() {
        Caller caller = callerOf(3, CallerConfig.defaults().withRetry(AT_ONCE));
        CompletableFuture<String> answer = call(
                caller,
                Idempotency.IDEMPOTENT,
                host -> failing(host, host.attempt() == 0 ? new IOException("reset") : new NotSent("refused")));
        assertThat(failure(answer)).isInstanceOf(CallOutcomeUnknown.class);
        assertThat(asked).hasSize(3);
    }

    @Test
    void callThatReachedNoHostIsReportedAsSuch() {
        Caller caller = callerOf(3, CallerConfig.defaults());
        CompletableFuture<String> answer =
                call(caller, Idempotency.NOT_IDEMPOTENT, host -> failing(host, new ConnectException("refused")));
        assertThat(failure(answer)).isInstanceOf(NotSent.class);
        assertThat(asked).hasSize(3);
    }

    @Test
    void hostThatStaysUnreachableIsLoggedOnce() {
        Caller caller = callerOf(1, CallerConfig.defaults());
        List<String> lines = new ArrayList<>();
        Logger log = Logger.getLogger(HostPool.class.getName());
        log.setFilter(line -> !lines.add(line.getMessage()));
        try {
            for (int i = 0; i < 60; i++) {
                var _ = call(caller, Idempotency.IDEMPOTENT, host -> failing(host, new NotSent("refused")));
                time.pass(Duration.ofSeconds(1));
            }
        } finally {
            log.setFilter(null);
        }

        assertThat(lines).singleElement().asString().contains("CLOSED -> OPEN");
    }

    @Test
    void stopSignalPreventsRetries() {
        Caller caller = callerOf(3, CallerConfig.defaults());
        Overloaded stop = new Overloaded("too long an answer", Signal.STOP, Optional.empty());
        assertThat(failure(call(caller, Idempotency.IDEMPOTENT, host -> failing(host, stop))))
                .isSameAs(stop);
        assertThat(asked).hasSize(1);
    }

    @Test
    void attemptDroppedForItsDeadlineIsRetriedElsewhere() {
        Caller caller = callerOf(
                3,
                CallerConfig.defaults()
                        .withAttemptTimeout(Duration.ofMillis(100))
                        .withRetry(AT_ONCE));
        CompletableFuture<String> first = new CompletableFuture<>();
        Iterator<CompletableFuture<String>> attempts =
                List.of(first, CompletableFuture.completedFuture("page")).iterator();
        CompletableFuture<String> answer = call(caller, Idempotency.IDEMPOTENT, host -> attempts.next());

        time.pass(Duration.ofMillis(78));
        first.completeExceptionally(new Overloaded("the deadline has passed", Signal.STOP, Optional.empty()));
        time.pass(Duration.ofMillis(20));

        assertThat(answer).isCompletedWithValue("page");
    }
}
