// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tagbahn.client.calls.AsyncHostCall;
import io.tagbahn.client.calls.BulkheadConfig;
import io.tagbahn.client.calls.CallEvent;
import io.tagbahn.client.calls.CallFailed;
import io.tagbahn.client.calls.CallListener;
import io.tagbahn.client.calls.CallOutcomeUnknown;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.FailureKind;
import io.tagbahn.client.calls.HostCall;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.client.calls.NotSent;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** User functions and listeners: which thread runs them, and how their failures are handled. */
final class CallerUserCodeTest extends CallerFixture {

    /** Kotlin accepts a nullable result only if the type parameter has a nullable bound. */
    @Test
    void resultMayBeNull() {
        Caller caller = callerOf(1, CallerConfig.defaults());

        assertThat(caller.callAsync(Idempotency.IDEMPOTENT, host -> CompletableFuture.completedFuture(null)))
                .isCompletedWithValue(null);
        assertThat(Stream.concat(
                        Stream.of(Caller.class.getMethods()).flatMap(method -> Stream.of(method.getTypeParameters())),
                        Stream.of(
                                HostCall.class.getTypeParameters()[0],
                                AsyncHostCall.class.getTypeParameters()[0])))
                .allMatch(type -> type.getAnnotatedBounds()[0].isAnnotationPresent(Nullable.class));
    }

    @Test
    void blockingCallRunsOnTheThreadThatMakesIt() {
        Caller caller = callerOf(2, CallerConfig.defaults());
        Thread here = Thread.currentThread();
        String answer = caller.call(Idempotency.IDEMPOTENT, host -> {
            assertThat(Thread.currentThread()).isSameAs(here);
            if (host.attempt() == 0) {
                throw new ConnectException("refused");
            }
            return "page";
        });
        assertThat(answer).isEqualTo("page");
    }

    @Test
    void interruptedCallSaysSoAndLeavesTheThreadInterrupted() {
        Caller caller = callerOf(1, CallerConfig.defaults());
        assertThatThrownBy(() -> caller.call(Idempotency.IDEMPOTENT, host -> {
                    throw new InterruptedException("stop");
                }))
                .isInstanceOf(CallOutcomeUnknown.class);
        assertThat(Thread.interrupted()).isTrue();
        Caller without = caller(CallerConfig.defaults());
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> without.call(Idempotency.IDEMPOTENT, host -> "page"))
                .isInstanceOf(NotSent.class);
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void checkedExceptionIsWrapped() {
        Caller caller = caller(CallerConfig.defaults(), error -> FailureKind.ANSWERED, CallListener.NONE);
        list.list(TestingHosts.hosts(1));
        assertThatThrownBy(() -> caller.call(Idempotency.IDEMPOTENT, host -> {
                    throw new IOException("404");
                }))
                .isInstanceOf(CallFailed.class)
                .hasMessage("404")
                .hasCauseInstanceOf(IOException.class);
    }

    @Test
    void errorsDescribeTheCauseWithoutItsClassName() {
        assertThat(messageAfter(new CancellationException())).endsWith(" was abandoned: cancelled");
        assertThat(messageAfter(new ClosedChannelException()))
                .endsWith("last failure: books at 10.0.0.0:8000: connection closed");
        assertThat(messageAfter(new IOException(new SocketException("Connection reset"))))
                .endsWith(":8000: Connection reset");
    }

    private String messageAfter(Exception error) {
        Caller caller = callerOf(1, CallerConfig.defaults());
        return String.valueOf(catchThrowable(() -> caller.call(Idempotency.NOT_IDEMPOTENT, host -> {
                    throw error;
                }))
                .getMessage());
    }

    @Test
    void listenerThatFailsStopsNothing() {
        Caller caller = list.caller(CallerConfig.defaults(), time, new Random(1), event -> {
            throw new IllegalStateException("listener");
        });
        list.list(TestingHosts.hosts(1));
        assertThat(call(caller, Idempotency.IDEMPOTENT, this::answering)).isCompletedWithValue("page");
    }

    @Test
    @SuppressWarnings("NullAway") // simulates a user error
    void classifierFailureFallsBackToTheDefaultKind() {
        Function<Throwable, FailureKind> silent = error -> null;
        Function<Throwable, FailureKind> throwing = error -> {
            throw new IllegalStateException("kinds");
        };
        CallerConfig onePlace =
                CallerConfig.defaults().withBulkhead(BulkheadConfig.defaults().withCallsMax(1));
        for (Function<Throwable, FailureKind> kinds : List.of(throwing, silent)) {
            Caller caller = caller(onePlace, kinds, CallListener.NONE);
            list.list(TestingHosts.hosts(1));
            CompletableFuture<String> answer =
                    call(caller, Idempotency.NOT_IDEMPOTENT, host -> failing(host, new IOException("reset")));
            assertThat(failure(answer)).isInstanceOf(CallOutcomeUnknown.class);
            assertThat(call(caller, Idempotency.IDEMPOTENT, this::answering)).isCompletedWithValue("page");
        }
    }

    @Test
    @SuppressWarnings("NullAway") // simulates a user error
    void functionThatReturnsNoStageFailsItsCall() {
        Caller caller = callerOf(1, CallerConfig.defaults());
        assertThat(failure(call(caller, Idempotency.IDEMPOTENT, host -> null)))
                .isInstanceOf(NullPointerException.class);
    }

    @Test
    void callIsRetriedEvenIfTheListenerThrowsAnError() {
        Caller caller = caller(CallerConfig.defaults(), FailureKind::of, event -> {
            if (event instanceof CallEvent.Retried) {
                throw new NoClassDefFoundError("metrics");
            }
        });
        list.list(TestingHosts.hosts(2));
        CompletableFuture<String> answer = call(
                caller,
                Idempotency.IDEMPOTENT,
                host -> host.attempt() == 0 ? failing(host, new NotSent("refused")) : answering(host));
        assertThat(answer).isCompletedWithValue("page");
    }
}
