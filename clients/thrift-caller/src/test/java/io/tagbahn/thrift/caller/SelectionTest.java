// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.thrift.caller;

import static io.tagbahn.client.calls.Idempotency.NOT_IDEMPOTENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.Registration;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.client.TestProviders;
import io.tagbahn.client.calls.CallListener;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.FailureKind;
import io.tagbahn.ledger.Refused;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.server.node.TestNodes;
import io.tagbahn.testing.SteadyCalls;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Calls to the hosts that a registry lists. */
class SelectionTest extends Ledgers {

    private RegistryClient registry;

    @BeforeEach
    void connect() {
        registry = closing(TestClients.connect(TestNodes.address(closing(TestNodes.start()))));
    }

    @Test
    void backupGetsTheCallWithItsRowAndLosesItsConnectionsLater() throws Exception {
        LedgerServer cheap = server("cheap");
        LedgerServer dear = server("dear");
        TestProviders.register(registry, "cheap", "1", cheap.port());
        TestProviders.register(registry, "dear", "2", dear.port());
        SparqlSelector best = SparqlSelector.parse(
                "SELECT ?provider ?fee { ?provider <urn:shop:fee> ?fee FILTER (?fee < ?max) } ORDER BY ?fee LIMIT 1");
        var ledger = ledger(Caller.of(registry, best, PATIENT));
        Callable<String> call = () -> ledger.call(
                best.with("max", 5),
                NOT_IDEMPOTENT,
                (client, host) ->
                        client.run("1", "ok") + " for " + host.row().text("fee").orElseThrow());
        assertThat(call.call()).isEqualTo("cheap for 1");

        cheap.close();
        assertThat(call.call()).isEqualTo("dear for 2");

        await().until(() -> dear.openConnections() == 0);
    }

    @Test
    void classifierNeverSeesADeclaredException() throws Exception {
        registry.register(instance("127.0.0.1:" + server("a").port()), List.of());
        var ledger = ledger(
                Caller.of(registry, CallTarget.named("ledger"), PATIENT, _ -> FailureKind.NOT_SENT, CallListener.NONE));

        for (int i = 0; i < 30; i++) {
            assertThatThrownBy(() -> ledger.call(NOT_IDEMPOTENT, client -> client.run("1", "refuse")))
                    .isInstanceOf(Refused.class);
        }

        assertThat(executed()).hasSize(30);
    }

    @Test
    void rollingDeployLosesNoCall() throws Exception {
        var ledger = ledger(Caller.of(registry, CallTarget.named("ledger"), PATIENT));
        ServerProcess old = process(Language.JAVA, "v0", 0);
        Registration registration = registry.register(instance("127.0.0.1:" + old.port()), List.of());

        try (SteadyCalls calls = new SteadyCalls(() -> {
            String id = UUID.randomUUID().toString();
            return ledger.call(NOT_IDEMPOTENT, client -> client.run(id, "ok"));
        })) {
            await().until(() -> calls.answers() > 0);
            for (Language language : List.of(Language.PYTHON, Language.JAVA, Language.PYTHON)) {
                String name = UUID.randomUUID().toString();
                ServerProcess next = process(language, name, 0);
                Registration successor = registry.register(instance("127.0.0.1:" + next.port()), List.of());
                await().until(() -> calls.answersByServer().containsKey(name));
                registration.close();
                await().until(() -> ledger.caller().hosts().size() == 1);
                long answers = calls.answers();
                await().until(() -> calls.answers() > answers + 100); // the old version drains
                old.kill();
                old = next;
                registration = successor;
            }
            assertThat(calls.failures()).isEmpty();
        }

        assertThat(executed()).doesNotHaveDuplicates();
    }
}
