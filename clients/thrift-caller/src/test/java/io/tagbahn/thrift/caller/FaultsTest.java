// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.thrift.caller;

import static io.tagbahn.client.calls.Idempotency.IDEMPOTENT;
import static io.tagbahn.client.calls.Idempotency.NOT_IDEMPOTENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.calls.CallOutcomeUnknown;
import io.tagbahn.client.calls.NotSent;
import io.tagbahn.testing.SteadyCalls;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import org.apache.thrift.transport.TTransportException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No call that is not idempotent runs twice, whatever happens to the server or to the calling thread. */
class FaultsTest extends Ledgers {

    private static final Duration SHORT = Duration.ofMillis(300);

    @ParameterizedTest
    @EnumSource
    void callThatKillsItsServerIsRepeatedOnlyIfIdempotent(Language language) throws Exception {
        int first = process(language, "a", 0).port();
        int second = process(language, "b", 0).port();
        var ledger = ledger(first, second, process(language, "c", 0).port());

        assertThatThrownBy(() -> ledger.call(NOT_IDEMPOTENT, client -> client.run("once", "die")))
                .isInstanceOf(CallOutcomeUnknown.class);
        ledger.call(IDEMPOTENT, client -> client.run("twice", hasRun("twice") ? "ok" : "die"));

        assertThat(executed()).containsExactly("once", "twice", "twice");
    }

    private boolean hasRun(String id) {
        try {
            return executed().contains(id);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @ParameterizedTest
    @EnumSource
    void killsAndRestartsUnderLoadRepeatNoCall(Language language) throws Exception {
        ServerProcess victim = process(language, "v0", 0);
        var ledger = ledger(victim.port(), server("steady").port());

        try (SteadyCalls calls = new SteadyCalls(() -> {
            String id = UUID.randomUUID().toString();
            return ledger.call(NOT_IDEMPOTENT, client -> client.run(id, "ok"));
        })) {
            for (int round = 0; round < 2; round++) {
                String name = "v" + round;
                await().until(() -> calls.answersByServer().containsKey(name));
                victim.kill();
                victim = process(language, "v" + (round + 1), victim.port());
            }
            assertThat(calls.failures()).allMatch(failure -> failure.contains("CallOutcomeUnknown"));
        }

        assertThat(executed()).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @EnumSource
    void restartBetweenCallsCostsNoAttempt(Language language) throws Exception {
        ServerProcess old = process(language, "old", 0);
        var ledger = ledger(old.port());
        ledger.call(NOT_IDEMPOTENT, client -> client.run("1", "ok"));

        old.kill();
        process(language, "new", old.port());

        assertThat(ledger.<String>call(NOT_IDEMPOTENT, client -> client.run("2", "ok")))
                .isEqualTo("new");
        assertThat(ledger.caller().counters().retries()).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void timeoutRepeatsNoCall(Language language) throws Exception {
        var ledger = ledger(caller(
                PATIENT.withAttemptTimeout(SHORT),
                process(language, "a", 0).port(),
                server("b").port()));

        for (int i = 0; i < 2; i++) {
            String id = "call " + i;
            assertThatThrownBy(() -> ledger.call(NOT_IDEMPOTENT, client -> client.run(id, "hang")))
                    .isInstanceOf(CallOutcomeUnknown.class)
                    .hasMessageContaining("no response within");
        }

        await().untilAsserted(() -> assertThat(executed()).containsExactlyInAnyOrder("call 0", "call 1"));
    }

    @Test
    void connectionIsNotReusedAfterATimeoutThatTheFunctionHasSwallowed() throws Exception {
        LedgerServer server = server("a");
        var ledger = ledger(server.port());
        ledger.call(NOT_IDEMPOTENT, client -> client.run("1", "ok"));

        ledger.call(SHORT, NOT_IDEMPOTENT, client -> catchThrowable(() -> client.run("2", "hang")));

        ledger.call(NOT_IDEMPOTENT, client -> client.run("3", "ok"));
        assertThat(server.acceptedConnections()).isEqualTo(2);
    }

    @Test
    void functionCannotPassOffABrokenExchangeAsUnsent() throws Exception {
        var ledger = ledger(process(Language.PYTHON, "a", 0).port());

        assertThatThrownBy(() -> ledger.call(NOT_IDEMPOTENT, client -> {
                    try {
                        return client.run("1", "die");
                    } catch (TTransportException e) {
                        throw new NotSent("the fallback has failed too");
                    }
                }))
                .isInstanceOf(CallOutcomeUnknown.class);
    }

    @Test
    void deadlineEndsAResponseThatTrickles() throws Exception {
        ServerSocket listener = closing(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
        Thread.ofVirtual().start(() -> {
            try (Socket socket = listener.accept()) {
                DataOutputStream out = new DataOutputStream(socket.getOutputStream());
                out.writeInt(20_000_000); // the length of the method's name, which follows one byte at a time
                while (true) {
                    out.write('x');
                }
            } catch (IOException _) {
                // The caller has given up.
            }
        });

        assertThatThrownBy(() ->
                        ledger(listener.getLocalPort()).call(SHORT, NOT_IDEMPOTENT, client -> client.run("1", "ok")))
                .isInstanceOf(CallOutcomeUnknown.class)
                .hasMessageContaining("no response within");
    }

    @Test
    void deadlineEndsARequestThatTheServerDoesNotRead() throws Exception {
        ServerSocket listener = closing(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
        ByteBuffer large = ByteBuffer.allocate(32 << 20);

        assertThatThrownBy(
                        () -> ledger(listener.getLocalPort()).call(SHORT, NOT_IDEMPOTENT, client -> client.echo(large)))
                .isInstanceOf(NotSent.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void interruptAbandonsTheCallAndStaysSet(boolean isVirtual) throws Exception {
        var ledger = ledger(process(Language.PYTHON, "a", 0).port(), server("b").port());

        for (int i = 0; i < 20; i++) {
            String id = "call " + i;
            FutureTask<Boolean> isStillSet = new FutureTask<>(() -> {
                assertThatThrownBy(() -> ledger.call(IDEMPOTENT, client -> client.run(id, "hang")))
                        .isInstanceOf(CallOutcomeUnknown.class);
                return Thread.interrupted();
            });
            Thread thread = (isVirtual ? Thread.ofVirtual() : Thread.ofPlatform()).start(isStillSet);
            await().until(() -> hasRun(id) || isStillSet.isDone());
            thread.interrupt();
            assertThat(isStillSet.get()).isTrue();
        }

        assertThat(executed()).hasSize(20);
        assertThat(ledger.caller().counters().breakersOpened()).isZero();
    }

    @Test
    void threadThatIsAlreadyInterruptedSendsNothing() throws Exception {
        var ledger = ledger(server("a").port());
        ledger.call(NOT_IDEMPOTENT, client -> client.run("1", "ok"));

        for (int i = 0; i < 20; i++) {
            Thread.currentThread().interrupt();
            Throwable thrown = catchThrowable(() -> ledger.call(NOT_IDEMPOTENT, client -> client.run("2", "ok")));
            assertThat(Thread.interrupted()).isTrue();
            assertThat(thrown).isInstanceOf(NotSent.class);
        }

        ledger.call(NOT_IDEMPOTENT, client -> client.run("3", "ok"));
        assertThat(executed()).containsExactly("1", "3");
    }
}
