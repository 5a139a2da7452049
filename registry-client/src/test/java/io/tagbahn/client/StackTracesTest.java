// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.client.calls.NoHosts;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.model.InvalidArgument;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A failed blocking call shows where the application made it. */
class StackTracesTest {

    @Test
    void eachWaiterForASharedFailureGetsItsOwnStack() {
        InvalidArgument shared = new InvalidArgument("tag", "is empty", new IOException("the cause"));

        assertThatThrownBy(() -> Failures.await(CompletableFuture.failedFuture(shared), Duration.ZERO))
                .isInstanceOfSatisfying(
                        InvalidArgument.class,
                        thrown -> assertThat(thrown.field()).isEqualTo("tag"))
                .hasMessage("tag: is empty")
                .hasRootCauseMessage("the cause")
                .satisfies(StackTracesTest::assertThrownHere);
        assertThat(shared.getStackTrace()).isEmpty();
    }

    @Test
    void failureOfACallerHasTheStackOfItsCall() {
        try (Caller caller = Caller.of(List.of(), CallTarget.named("cards"), CallerConfig.defaults())) {
            assertThatThrownBy(() -> caller.call(PATIENCE, Idempotency.IDEMPOTENT, host -> host))
                    .isInstanceOf(NoHosts.class)
                    .satisfies(StackTracesTest::assertThrownHere);
        }
    }

    private static void assertThrownHere(Throwable thrown) {
        assertThat(thrown.getStackTrace())
                .extracting(StackTraceElement::getClassName)
                .contains(StackTracesTest.class.getName());
    }
}
