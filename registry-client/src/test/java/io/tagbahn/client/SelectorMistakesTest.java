// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.client.TestShop.describe;
import static io.tagbahn.client.TestShop.offer;
import static io.tagbahn.client.TestShop.ports;
import static io.tagbahn.client.TestShop.selector;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.client.calls.InstanceWatch;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What callers and watches make of a query that lacks a value or a limit, or misspells a term, against a real node. */
class SelectorMistakesTest {

    private static final Reasoning REASONING = Reasoning.rdfs().withTags();
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private Node node;
    private RegistryClient client;

    @BeforeEach
    void start(@TempDir Path folder) {
        node = TestNodes.start(folder);
        client = RegistryClient.connect(TestClients.patient(node));
        client.register("pay", "10.0.0.1:1", offer("cheap", 1));
        client.register("pay", "10.0.0.1:2", offer("dear", 2));
    }

    @AfterEach
    void stop() {
        client.close();
        node.kill();
    }

    private static int call(Caller caller, SparqlSelector selector) {
        return caller.call(
                selector,
                TIMEOUT,
                Idempotency.IDEMPOTENT,
                host -> host.instance().port());
    }

    @Test
    void orderWithoutALimitCallsOnlyTheBestProviderAndListsAll() throws InterruptedException {
        SparqlSelector ordered = selector("{ ?provider :offers [ :fee ?fee ] FILTER (?fee < ?max) } ORDER BY ?fee")
                .with("max", 9);
        try (SemanticCopy copy = SemanticCopy.of(client, REASONING);
                Caller caller = Caller.of(copy, ordered);
                InstanceWatch watch = InstanceWatch.of(copy, ordered, InstanceWatch.Listener.NONE)) {
            assertThat(caller.awaitReady(TIMEOUT)).isTrue();
            for (int i = 0; i < 30; i++) {
                assertThat(caller.<Integer>call(
                                Idempotency.IDEMPOTENT, host -> host.instance().port()))
                        .isOne();
                assertThat(call(caller, ordered.with("max", 10))).isOne();
                assertThat(call(caller, ordered.with("max", 11 + i))).isOne();
            }

            await().untilAsserted(() -> assertThat(watch.instances().orElse(List.of()))
                    .map(Instance::port)
                    .containsExactly(1));
            assertThat(ports(copy.select(ordered))).containsExactly(1, 2);
            assertThat(ports(SemanticIndex.over(client, REASONING).select(ordered)))
                    .containsExactly(1, 2);
        }
    }

    @Test
    void callThatForgetsTheValueOfAPatternIsRefused() throws InterruptedException {
        SparqlSelector byFee = selector("{ ?provider :offers [ :fee ?fee ] }");
        try (Caller caller = Caller.of(client, byFee)) {
            assertThat(caller.awaitReady(TIMEOUT)).isTrue();

            assertThatThrownBy(() -> call(caller, byFee))
                    .isInstanceOf(InvalidArgument.class)
                    .hasMessageContainingAll("?fee", "bind a value", "[]");
            assertThatThrownBy(() -> caller.call(Idempotency.IDEMPOTENT, host -> host))
                    .isInstanceOf(InvalidArgument.class);
            assertThat(call(caller, byFee.with("fee", 2))).isEqualTo(2);
        }
    }

    @Test
    void misspelledNegationIsRefusedUntilAnOntologyDeclaresItsTerm() {
        client.register("pay", "10.0.0.1:3", describe(":banned a :card ; :embargo :IR ."));
        SparqlSelector template = selector("{ ?provider a ?type MINUS { ?provider :embrago [] } }");
        SparqlSelector misspelled = selector("{ ?provider a :card FILTER NOT EXISTS { ?provider :embrago :IR } }");
        SemanticIndex index = SemanticIndex.over(client, REASONING);
        try (Caller caller = Caller.of(client, misspelled);
                Caller withValues = Caller.of(client, template)) {
            assertThatThrownBy(() -> index.select(misspelled))
                    .isInstanceOf(InvalidArgument.class)
                    .hasMessageContainingAll("#embrago", "did you mean " + TestShop.NS + "embargo?", "declare");
            assertThatThrownBy(() -> caller.awaitReady(TIMEOUT)).hasMessageContaining("#embrago");
            assertThatThrownBy(() -> withValues.awaitReady(TIMEOUT)).hasMessageContaining("#embrago");
            assertThatThrownBy(() -> call(caller, misspelled)).hasMessageContaining("#embrago");

            client.ontologies().put(TestShop.ontology(":embrago a owl:ObjectProperty ."));

            await().ignoreExceptions().untilAsserted(() -> {
                assertThat(ports(index.select(misspelled))).containsExactly(1, 2, 3);
                assertThat(call(caller, misspelled)).isPositive();
                assertThat(withValues.awaitReady(TIMEOUT)).isTrue();
            });
        }
    }

    @Test
    void registrationOfASimilarTermRefusesNoCallOfARunningCaller() throws InterruptedException {
        SparqlSelector allowed = selector(
                "{ ?provider :offers [ :fee ?fee ] FILTER (?fee < ?max) MINUS { ?provider :embargo :IR } } ORDER BY ?fee");
        try (Caller caller = Caller.of(client, allowed)) {
            assertThat(caller.awaitReady(TIMEOUT)).isTrue();

            client.register("pay", "10.0.0.1:3", describe(":new a :card ; :offers [ :fee 0 ] ; :embrago :IR ."));

            await().until(() -> call(caller, allowed.with("max", 9)) == 3);
            assertThat(call(caller, allowed.with("max", 8))).isEqualTo(3);
        }
    }

    @ParameterizedTest
    @CsvSource({":tier1, :tier2", ":tier-a, :tier-b", ":zoneA, :zoneB", ":us-east, :us-west"})
    void unknownSiblingOfAKnownTermIsNoMisspelling(String known, String unknown) {
        client.register("pay", "10.0.0.1:3", describe(":third a :card ; :rated " + known + " ."));

        assertThat(ports(SemanticIndex.over(client, REASONING)
                        .select(selector("{ ?provider a :card MINUS { ?provider :rated " + unknown + " } }"))))
                .containsExactly(1, 2, 3);
    }
}
