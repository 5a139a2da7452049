// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.client.TestShop.FAST_PAYMENT;
import static io.tagbahn.client.TestShop.NS;
import static io.tagbahn.client.TestShop.PAYMENT;
import static io.tagbahn.client.TestShop.fact;
import static io.tagbahn.client.TestShop.ontology;
import static io.tagbahn.client.TestShop.ports;
import static io.tagbahn.client.TestShop.provider;
import static io.tagbahn.client.TestShop.rules;
import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.model.ChangeOptions;
import io.tagbahn.model.InstanceChange;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.ReasoningLimits;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A reasoner that reads the tags, under an index, a copy and a caller. */
@Tag("extended")
class InferenceFromTagsTest {

    private Node node;
    private RegistryClient client;

    @BeforeEach
    void start(@TempDir Path folder) {
        node = TestNodes.start(folder);
        client = RegistryClient.connect(TestClients.patient(node));
        client.ontologies().put(ontology(""));
    }

    @AfterEach
    void stop() {
        client.close();
        node.kill();
    }

    private static List<Supplier<SemanticAnswer>> bothWays(RegistryClient client, Reasoning reasoning) {
        SemanticIndex index = SemanticIndex.over(client, reasoning);
        SemanticCopy copy = SemanticCopy.of(client, reasoning);
        return List.of(() -> index.discover(FAST_PAYMENT), () -> copy.discover(FAST_PAYMENT));
    }

    private static void awaitHosts(
            List<Supplier<SemanticAnswer>> ways, Predicate<SemanticAnswer> marks, Integer... ports) {
        ways.forEach(way -> await().untilAsserted(() -> {
            SemanticAnswer answer = way.get();
            assertThat(ports(answer)).containsExactly(ports);
            assertThat(answer).matches(marks);
        }));
    }

    private static void awaitUnmarked(List<Supplier<SemanticAnswer>> ways, Integer... ports) {
        awaitHosts(ways, answer -> !answer.degraded(), ports);
    }

    @Test
    void callerFollowsTheProvidersThatTheRuleSelects() {
        client.register("debit", "10.0.0.1:1", provider("debit", 1));
        try (SemanticCopy copy = SemanticCopy.of(client, rules("").withTags());
                Caller fast = Caller.of(copy, MatchQuery.parse("fast-payment"))) {
            Supplier<Integer> call = () -> fast.call(
                    PATIENCE, Idempotency.IDEMPOTENT, host -> host.instance().port());
            assertThat(call.get()).isEqualTo(1);

            Registration acme = client.register("acme", "10.0.0.1:2", provider("acme", 2));
            await().until(() -> Stream.generate(call).limit(100).anyMatch(port -> port == 2));

            acme.updateTags(provider("acme", 30));
            await().until(() -> fast.hosts().size() == 1);
            assertThat(Stream.generate(call).limit(100)).containsOnly(1);
        }
    }

    @Test
    void callForAMisspeltConceptNamesTheCause() {
        try (SemanticCopy copy = SemanticCopy.of(client, rules("").withTags());
                Caller fast = Caller.of(copy, MatchQuery.parse("fast-paymnet"))) {
            await().untilAsserted(() -> assertThatThrownBy(() -> fast.call(Idempotency.IDEMPOTENT, host -> host))
                    .hasMessageContaining("did you mean 'fast-payment'?"));
        }
    }

    @Test
    void factEndsWithItsLastRegistrationAndIsReadOnlyOnRequest() {
        client.register("acme", "10.0.0.1:1", NS + "acme");
        Registration one = client.register("audit", "10.0.0.1:2", fact(":acme :settlementDays 1"));
        Registration other = client.register("audit", "10.0.0.1:3", fact(":acme :settlementDays 1"));
        List<Supplier<SemanticAnswer>> ways = bothWays(client, rules("").withTags());
        awaitUnmarked(bothWays(client, rules("")));

        one.deregister();
        awaitUnmarked(ways, 1);
        other.deregister();
        awaitUnmarked(ways);
    }

    @Test
    void eachNamespaceOfAFallbackListHasItsOwnFacts() {
        InferenceAgreementTest.define(client, "preview", List.of("default"));
        RegistryClient preview = client.inNamespace("preview");
        client.register("acme", "10.0.0.1:1", provider("acme", 1));
        Registration near = preview.register("acme", "10.0.0.1:2", provider("acme", 30));
        List<Supplier<SemanticAnswer>> ways = bothWays(preview, rules("").withTags());
        awaitUnmarked(ways, 1);

        near.updateTags(provider("acme", 2));
        awaitUnmarked(ways, 2);
    }

    @Test
    void tooManyFactsLeaveTheLastConclusionsServing() {
        Reasoning limited = rules("").withTags().withLimits(ReasoningLimits.DEFAULT.withSize(500));
        Registration first = client.register("acme", "10.0.0.1:1", provider("acme", 1));
        List<Supplier<SemanticAnswer>> ways = bothWays(client, limited);
        awaitUnmarked(ways, 1);
        Predicate<SemanticAnswer> namesTheLimit = answer -> answer.degraded()
                && answer.diagnostics().stream().anyMatch(text -> text.contains("more than 500 facts"));

        Registration flood = client.register(
                "flood",
                "10.0.0.1:9",
                IntStream.range(0, 600)
                        .mapToObj(i -> fact(":flood :settlementDays " + i))
                        .toArray(String[]::new));
        awaitHosts(ways, namesTheLimit, 1);
        assertThatThrownBy(() -> SemanticIndex.over(client, limited))
                .hasMessageContaining("tags that state facts: 602");
        assertThatThrownBy(() -> SemanticCopy.of(client, limited).awaitReady(PATIENCE))
                .isInstanceOf(InvalidArgument.class);

        client.register("acme", "10.0.0.1:2", provider("acme", 1));
        first.deregister();
        awaitHosts(ways, namesTheLimit, 2);
        flood.deregister();
        awaitUnmarked(ways, 2);
    }

    @Test
    void hostsComeAndGoInStaleAnswersWhileTheReasonerRuns() {
        Registration first = client.register("acme", "10.0.0.1:1", provider("acme", 1));
        List<Supplier<SemanticAnswer>> ways =
                bothWays(client, rules(TestShop.ENDLESS_RULE).withTags());
        awaitUnmarked(ways, 1);

        client.register("slow", "10.0.0.1:9", fact(":slow :text " + TestShop.ENDLESS_TEXT));
        client.register("acme", "10.0.0.1:2", provider("acme", 1));
        first.deregister();
        awaitHosts(ways, answer -> answer.freshness().stale(), 2);

        client.close();
        await().until(() -> Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().equals("tagbahn-reasoner")));
    }

    @Test
    void indexDoesNotWaitForTheReasonerAfterAnUpload() {
        client.register("cards", "10.0.0.1:1", NS + "card");
        SemanticIndex index = SemanticIndex.over(client, rules(TestShop.ENDLESS_RULE));

        client.ontologies().put(ontology(":a :text " + TestShop.ENDLESS_TEXT + " ."));
        SemanticAnswer answer = index.discover(PAYMENT);

        assertThat(ports(answer)).containsExactly(1);
        assertThat(answer.freshness().stale()).isTrue();
        client.close();
        await().until(() -> Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().equals("tagbahn-reasoner")));
    }

    @ParameterizedTest(name = "own ontologies: {0}")
    @ValueSource(booleans = {false, true})
    void lastHostOfACallerIsNotSafeToDrain(boolean hasOwnOntologies) {
        Registration first = client.register("debit", "10.0.0.1:1", provider("debit", 1));
        Reasoning reasoning = rules("").withTags();
        try (SemanticCopy copy = hasOwnOntologies
                        ? SemanticCopy.of(client, List.of(), reasoning)
                        : SemanticCopy.of(client, reasoning);
                Caller fast = Caller.of(copy, FAST_PAYMENT)) {
            await().until(() -> !isSafeToDrain(first));

            // More tags than one query can name.
            Registration next = client.register(
                    "acme",
                    "10.0.0.1:2",
                    IntStream.range(0, 40)
                            .boxed()
                            .flatMap(i -> Stream.of(provider("acme" + i, 1)))
                            .toArray(String[]::new));
            await().until(() -> fast.hosts().size() == 2);
            first.updateTags(provider("debit", 30));
            await().until(() -> !isSafeToDrain(next));
        }
    }

    private boolean isSafeToDrain(Registration host) {
        ChangeOptions dryRun = new ChangeOptions(true, true, Optional.empty(), Set.of(), false);
        InstanceChange drain = new InstanceChange(
                List.of(host.id()), new InstanceChange.SetStatus(InstanceStatus.DRAINING, Optional.empty()), dryRun);
        return client.inventory().change(drain, PATIENCE).isSafe();
    }
}
