// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.calls.AsyncHostCall;
import io.tagbahn.client.calls.CallEvent;
import io.tagbahn.client.calls.CallListener;
import io.tagbahn.client.calls.CalledHost;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.FailureKind;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.client.calls.RetryConfig;
import io.tagbahn.client.calls.TestCallers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;

/** Callers in virtual time with scripted hosts. No test may leave a call pending. */
abstract class CallerFixture {

    static final RetryConfig AT_ONCE = RetryConfig.defaults().withBackoff(Duration.ofMillis(1), Duration.ofMillis(1));

    final SteppedTime time = new SteppedTime(-5);
    final TestingHosts list = new TestingHosts();
    final List<CallEvent> events = new ArrayList<>();
    final List<CalledHost> asked = new ArrayList<>();
    private final List<Caller> callers = new ArrayList<>();

    Caller caller(CallerConfig config) {
        return caller(config, FailureKind::of, events::add);
    }

    Caller caller(CallerConfig config, Function<Throwable, FailureKind> kinds, CallListener listener) {
        Caller caller = TestCallers.of(CallerRuntime.started(
                list, TestingHosts.BOOKS, config, kinds, listener, time, Runnable::run, () -> {}, time, new Random(1)));
        callers.add(caller);
        return caller;
    }

    Caller callerOf(int hosts, CallerConfig config) {
        Caller caller = caller(config);
        list.list(TestingHosts.hosts(hosts));
        return caller;
    }

    <T> CompletableFuture<T> failing(CalledHost host, Throwable error) {
        asked.add(host);
        return CompletableFuture.failedFuture(error);
    }

    CompletableFuture<String> answering(CalledHost host) {
        asked.add(host);
        return CompletableFuture.completedFuture("page");
    }

    CompletableFuture<String> hanging(CalledHost host) {
        asked.add(host);
        return new CompletableFuture<>();
    }

    /** The exception that a call failed with. */
    static Throwable failure(CompletableFuture<?> answer) {
        assertThat(answer).isCompletedExceptionally();
        try {
            answer.join();
        } catch (CompletionException e) {
            return Optional.ofNullable(e.getCause()).orElse(e);
        } catch (RuntimeException e) {
            return e;
        }
        throw new AssertionError("it has an answer");
    }

    CompletableFuture<String> call(Caller caller, Idempotency idempotency, AsyncHostCall<String> call) {
        CompletableFuture<String> answer = caller.callAsync(idempotency, call).toCompletableFuture();
        time.pass(Duration.ofMillis(20));
        return answer;
    }

    void make(Caller caller, Idempotency idempotency, AsyncHostCall<String> call) {
        assertThat(call(caller, idempotency, call)).isDone();
    }

    @AfterEach
    void noHostHasCallsPending() {
        time.pass(Duration.ofMinutes(1));
        assertThat(callers.stream().flatMap(each -> each.hosts().stream()).filter(view -> view.pending() != 0))
                .isEmpty();
    }
}
