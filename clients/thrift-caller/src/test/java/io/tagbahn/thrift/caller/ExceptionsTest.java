// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.thrift.caller;

import static io.tagbahn.client.calls.Idempotency.IDEMPOTENT;
import static io.tagbahn.client.calls.Idempotency.NOT_IDEMPOTENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.client.calls.CallOutcomeUnknown;
import io.tagbahn.client.calls.HostRejected;
import io.tagbahn.client.calls.NotSent;
import io.tagbahn.ledger.Entry;
import io.tagbahn.ledger.NewerLedger;
import io.tagbahn.ledger.Refused;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.util.List;
import org.apache.thrift.TApplicationException;
import org.apache.thrift.protocol.TProtocolException;
import org.junit.jupiter.api.Test;

/** Which exceptions are the host's fault, and which allow another attempt. */
class ExceptionsTest extends Ledgers {

    private static final int ENOUGH_TO_OPEN_A_BREAKER = 30;

    private void assertHostIsNotBlamed(Class<?> thrown, ThriftCaller.Call<NewerLedger.Client, ?> call)
            throws Exception {
        var ledger = ledger(server("a").port());
        for (int i = 0; i < ENOUGH_TO_OPEN_A_BREAKER; i++) {
            assertThatThrownBy(() -> ledger.call(IDEMPOTENT, call)).isExactlyInstanceOf(thrown);
        }
        assertThat(ledger.<String>call(NOT_IDEMPOTENT, client -> client.run("last", "ok")))
                .isEqualTo("a");
        assertThat(ledger.caller().counters().retries()).isZero();
        assertThat(ledger.caller().counters().breakersOpened()).isZero();
    }

    @Test
    void declaredExceptionIsAnAnswer() throws Exception {
        assertHostIsNotBlamed(Refused.class, client -> client.run("1", "refuse"));
    }

    @Test
    void missingResultIsAnAnswer() throws Exception {
        assertHostIsNotBlamed(TApplicationException.class, client -> client.run("1", "nothing"));
    }

    @Test
    void unknownMethodIsAnAnswer() throws Exception {
        assertHostIsNotBlamed(TApplicationException.class, client -> {
            client.audit();
            return true;
        });
    }

    @Test
    void invalidArgumentLeavesNoHalfRequestBehind() throws Exception {
        assertHostIsNotBlamed(TProtocolException.class, client -> {
            client.store(new Entry());
            return true;
        });
        assertThat(executed()).containsExactly("last");
    }

    @Test
    void ownExceptionBeforeARequestIsThrownAsItself() throws Exception {
        assertHostIsNotBlamed(UncheckedIOException.class, _ -> {
            throw new UncheckedIOException(new ConnectException("the database is down"));
        });
    }

    @Test
    void failureOfANestedCallNeverRepeatsTheRequest() throws Exception {
        var ledger = ledger(server("a").port(), server("b").port());
        List<RuntimeException> failures = List.of(
                new NotSent("nested"), new HostRejected("nested"), new UncheckedIOException(new ConnectException()));

        for (RuntimeException failure : failures) {
            assertThatThrownBy(() -> ledger.call(NOT_IDEMPOTENT, client -> {
                        client.run("1", "ok");
                        throw failure;
                    }))
                    .isSameAs(failure);
        }

        assertThat(executed()).hasSameSizeAs(failures);
    }

    @Test
    void functionCanTurnADeclaredExceptionIntoARejection() throws Exception {
        var ledger = ledger(server("a").port(), server("b").port());

        int attempt = ledger.call(NOT_IDEMPOTENT, (client, host) -> {
            try {
                client.run("1", host.attempt() == 0 ? "refuse" : "ok");
                return host.attempt();
            } catch (Refused e) {
                throw new HostRejected(e.reason);
            }
        });

        assertThat(attempt).isOne();
    }

    @Test
    void rejectionOfASecondRequestDoesNotRepeatTheFirst() throws Exception {
        var ledger = ledger(server("a").port(), server("b").port());

        assertThatThrownBy(() -> ledger.call(NOT_IDEMPOTENT, client -> {
                    try {
                        return client.run("1", "ok") + client.run("2", "refuse");
                    } catch (Refused e) {
                        throw new HostRejected(e.reason);
                    }
                }))
                .isInstanceOf(HostRejected.class);

        assertThat(executed()).containsExactly("1", "2");
    }

    @Test
    void crashOfTheHandlerRepeatsOnlyAnIdempotentCall() throws Exception {
        var ledger = ledger(server("a").port(), server("b").port());

        assertThatThrownBy(() -> ledger.call(NOT_IDEMPOTENT, client -> client.run("once", "crash")))
                .isInstanceOf(CallOutcomeUnknown.class)
                .hasRootCauseInstanceOf(TApplicationException.class);
        ledger.call(IDEMPOTENT, (client, host) -> client.run("twice", host.attempt() == 0 ? "crash" : "ok"));

        assertThat(executed()).containsExactly("once", "twice", "twice");
    }

    @Test
    void complaintAboutAOnewayRequestIsNotTakenForTheNextAnswer() throws Exception {
        var ledger = ledger(process(Language.PYTHON, "a", 0).port());

        assertThatThrownBy(() -> ledger.call(NOT_IDEMPOTENT, client -> {
                    client.hint();
                    return client.run("1", "ok");
                }))
                .isInstanceOf(CallOutcomeUnknown.class)
                .hasMessageContaining("another request");
    }

    @Test
    void stubCannotBeUsedAfterItsCall() throws Exception {
        NewerLedger.Client kept = ledger(server("a").port()).call(NOT_IDEMPOTENT, client -> client);

        assertThatThrownBy(() -> kept.run("1", "ok")).hasMessageContaining("only inside the function");
    }
}
