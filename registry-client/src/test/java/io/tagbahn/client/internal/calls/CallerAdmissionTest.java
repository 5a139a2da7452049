// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.client.calls.BulkheadConfig;
import io.tagbahn.client.calls.CallOutcomeUnknown;
import io.tagbahn.client.calls.CallRejected;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.DeadlineExceeded;
import io.tagbahn.client.calls.FailureKind;
import io.tagbahn.client.calls.HostView;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.client.calls.TestCallers;
import java.io.IOException;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

/** Admission of calls: the deadline, the bulkhead and a closed caller. */
final class CallerAdmissionTest extends CallerFixture {

    @Test
    void remainingTimeIsPassedOn() {
        Caller caller = callerOf(
                2,
                CallerConfig.defaults()
                        .withAttemptTimeout(Duration.ofMillis(300))
                        .withRetry(AT_ONCE));
        caller.callAsync(Duration.ofMillis(500), Idempotency.IDEMPOTENT, this::hanging);
        time.pass(Duration.ofSeconds(1));
        assertThat(asked).hasSize(2);
        assertThat(asked.get(0).remaining()).isEqualTo(Duration.ofMillis(300));
        assertThat(asked.get(1).remaining()).isBetween(Duration.ofMillis(199), Duration.ofMillis(200));
    }

    @Test
    void callWithoutTimeIsNotSent() {
        Caller caller = callerOf(1, CallerConfig.defaults());
        CompletableFuture<String> answer = caller.callAsync(Duration.ZERO, Idempotency.IDEMPOTENT, this::answering)
                .toCompletableFuture();
        assertThat(failure(answer)).isInstanceOf(DeadlineExceeded.class);
        assertThat(asked).isEmpty();
    }

    @Test
    void lateStageIsCancelledAndItsResultIgnored() {
        Caller caller = callerOf(1, CallerConfig.defaults());
        CompletableFuture<String> stage = new CompletableFuture<>();
        CompletableFuture<String> answer =
                caller.callAsync(Idempotency.IDEMPOTENT, host -> stage).toCompletableFuture();
        time.pass(Duration.ofMillis(999));
        assertThat(answer).isNotDone();
        time.pass(Duration.ofMillis(1));
        assertThat(failure(answer)).isInstanceOf(CallOutcomeUnknown.class);
        assertThat(stage).isCancelled();
    }

    @Test
    void bulkheadWaitIsBounded() {
        BulkheadConfig two = BulkheadConfig.defaults().withCallsMax(2).withWaiting(1, Duration.ofMillis(100));
        Caller caller = callerOf(1, CallerConfig.defaults().withBulkhead(two));
        caller.callAsync(Idempotency.IDEMPOTENT, this::hanging);
        caller.callAsync(Idempotency.IDEMPOTENT, this::hanging);
        CompletableFuture<String> waits =
                caller.callAsync(Idempotency.IDEMPOTENT, this::answering).toCompletableFuture();
        CompletableFuture<String> tooMany =
                caller.callAsync(Idempotency.IDEMPOTENT, this::answering).toCompletableFuture();
        assertThat(failure(tooMany))
                .isInstanceOfSatisfying(
                        CallRejected.class,
                        rejected -> assertThat(rejected.reason()).isEqualTo(CallRejected.Reason.BULKHEAD));
        time.pass(Duration.ofMillis(99));
        assertThat(waits).isNotDone();
        time.pass(Duration.ofMillis(1));
        assertThat(failure(waits)).isInstanceOf(CallRejected.class);
        assertThat(asked).hasSize(2);
        assertThat(caller.counters().bulkheadFull()).isEqualTo(2);
    }

    @Test
    void configuredWaitForASlotHoldsWhileSlowCallsRun() {
        BulkheadConfig serial = new BulkheadConfig(1, 10, Duration.ofSeconds(1), 64);
        Caller caller = callerOf(1, CallerConfig.defaults().withBulkhead(serial));
        CompletableFuture<String> stage = new CompletableFuture<>();
        caller.callAsync(Idempotency.IDEMPOTENT, host -> stage);
        CompletableFuture<String> waits = call(caller, Idempotency.IDEMPOTENT, this::answering);

        time.pass(Duration.ofMillis(900));
        stage.complete("first");
        time.pass(Duration.ofMillis(1));

        assertThat(waits).isCompletedWithValue("page");
    }

    @Test
    void deadlineThatPassesJustBeforeTheWaitRefusesTheCall() {
        LongSupplier running = () -> {
            time.freeze(Duration.ofMillis(1));
            return time.getAsLong();
        };
        CallerConfig config =
                CallerConfig.defaults().withBulkhead(BulkheadConfig.defaults().withCallsMax(1));
        Caller caller = TestCallers.of(CallerRuntime.started(
                list,
                TestingHosts.BOOKS,
                config,
                FailureKind::of,
                events::add,
                time,
                Runnable::run,
                () -> {},
                running,
                new Random(1)));
        list.list(TestingHosts.hosts(1));
        caller.callAsync(Idempotency.IDEMPOTENT, this::hanging);

        CompletableFuture<String> late = caller.callAsync(
                        Duration.ofNanos(1_500_000), Idempotency.IDEMPOTENT, this::answering)
                .toCompletableFuture();
        time.pass(Duration.ofMillis(20));

        assertThat(failure(late)).isInstanceOf(CallRejected.class);
    }

    @Test
    void releasedPermitGoesToAWaitingCall() {
        BulkheadConfig one = BulkheadConfig.defaults().withCallsMax(1);
        Caller caller = callerOf(1, CallerConfig.defaults().withBulkhead(one));
        CompletableFuture<String> stage = new CompletableFuture<>();
        caller.callAsync(Idempotency.IDEMPOTENT, host -> stage);
        CompletableFuture<String> waits =
                caller.callAsync(Idempotency.IDEMPOTENT, this::answering).toCompletableFuture();
        time.pass(Duration.ofMillis(10));
        assertThat(waits).isNotDone();
        stage.complete("first");
        time.pass(Duration.ofMillis(1));
        assertThat(waits).isCompletedWithValue("page");
        assertThat(call(caller, Idempotency.IDEMPOTENT, this::answering)).isCompletedWithValue("page");
    }

    @Test
    void oneHostGetsAtMostItsShare() {
        BulkheadConfig four = BulkheadConfig.defaults().withPerHostMax(4);
        Caller caller = callerOf(2, CallerConfig.defaults().withBulkhead(four));
        for (int i = 0; i < 8; i++) {
            caller.callAsync(Idempotency.IDEMPOTENT, this::hanging);
        }
        assertThat(caller.hosts()).extracting(HostView::pending).containsExactly(4, 4);
        CompletableFuture<String> waits = call(caller, Idempotency.IDEMPOTENT, this::answering);
        time.pass(Duration.ofMillis(229));
        assertThat(waits).isNotDone();
        time.pass(Duration.ofMillis(1));
        assertThat(failure(waits))
                .isInstanceOfSatisfying(
                        CallRejected.class,
                        rejected -> assertThat(rejected.reason()).isEqualTo(CallRejected.Reason.BULKHEAD));
    }

    @Test
    void closedCallerRejectsCalls() {
        Caller caller = callerOf(1, CallerConfig.defaults());
        caller.close();
        caller.close();
        assertThatThrownBy(() -> caller.call(Idempotency.IDEMPOTENT, host -> "page"))
                .isInstanceOfSatisfying(
                        CallRejected.class,
                        rejected -> assertThat(rejected.reason()).isEqualTo(CallRejected.Reason.CLOSED));
    }

    @Test
    void callThatWaitsInTheBulkheadIsRejectedWhenTheCallerCloses() {
        BulkheadConfig one = BulkheadConfig.defaults().withCallsMax(1);
        Caller caller = callerOf(1, CallerConfig.defaults().withBulkhead(one));
        CompletableFuture<String> stage = new CompletableFuture<>();
        CompletableFuture<String> sent = call(caller, Idempotency.IDEMPOTENT, host -> stage);
        CompletableFuture<String> waits = call(caller, Idempotency.IDEMPOTENT, this::answering);
        caller.close();
        time.pass(Duration.ofMillis(1));
        assertThat(failure(waits))
                .isInstanceOfSatisfying(
                        CallRejected.class,
                        rejected -> assertThat(rejected.reason()).isEqualTo(CallRejected.Reason.CLOSED));
        stage.complete("first");
        assertThat(sent).isCompletedWithValue("first");
        assertThat(asked).isEmpty();
    }

    @Test
    void callInBackoffIsNotRetriedAfterClose() {
        Caller caller = callerOf(2, CallerConfig.defaults());
        CompletableFuture<String> answer = caller.<String>callAsync(
                        Idempotency.IDEMPOTENT, host -> failing(host, new IOException("reset")))
                .toCompletableFuture();
        caller.close();
        time.pass(Duration.ofSeconds(1));
        assertThat(failure(answer)).isInstanceOf(CallOutcomeUnknown.class);
        assertThat(asked).hasSize(1);
    }
}
