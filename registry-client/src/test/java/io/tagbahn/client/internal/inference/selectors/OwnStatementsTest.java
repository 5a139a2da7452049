// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.selectors;

import static io.tagbahn.client.TestShop.describe;
import static io.tagbahn.client.TestShop.fact;
import static io.tagbahn.client.TestShop.ports;
import static io.tagbahn.client.TestShop.provider;
import static io.tagbahn.client.TestShop.selector;
import static io.tagbahn.client.internal.inference.copy.SimulatedInference.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.SimulatedClient;
import io.tagbahn.client.TestShop;
import io.tagbahn.client.internal.inference.copy.InMemoryNamespace;
import io.tagbahn.client.internal.inference.copy.LiveQuery;
import io.tagbahn.client.internal.inference.copy.SimulatedInference;
import io.tagbahn.client.internal.inference.index.RegistryIndex;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A host is judged by its own statements. */
final class OwnStatementsTest {

    private static final SparqlSelector CHEAP =
            selector("{ ?provider a :payment ; :offers/:fee ?fee FILTER (?fee < 5) }");
    private static final SparqlSelector FAST =
            selector("{ ?provider a :payment ; :settlementDays ?d FILTER (?d <= 2) }");
    private static final Duration SETTLED = Duration.ofSeconds(2);

    private final SimulatedInference inference = new SimulatedInference(
            TestShop.rules("[(?p :offers ?o) (?o :fee ?fee) lessThan(?fee, 5) -> (?p rdf:type :cheap)]"));
    private final InMemoryNamespace node = inference.node;

    private static String[] named(String provider, String offer, int fee) {
        return describe(
                ":%s a :payment ; :offers :%s . :%2$s :currency :EUR ; :fee %s .".formatted(provider, offer, fee));
    }

    static Stream<HostQuery> cheapProviders() {
        return Stream.of(CHEAP, MatchQuery.parse(TestShop.NS + "cheap"));
    }

    @ParameterizedTest
    @MethodSource("cheapProviders")
    void dearerVersionIsNeverSelectedAtTheOthersPrice(HostQuery query) {
        node.register(1, named("acme", "offer", 1));
        var live = inference.follow(query);
        String[] dearer = named("acme", "offer", 9);
        node.delayed.addAll(
                List.of(dearer).stream().filter(tag -> tag.contains("#fee>")).toList());

        node.register(2, dearer);
        inference.throughout(SETTLED, () -> assertThat(ports(answer(live))).containsExactly(1));
        node.delayed.clear();
        inference.throughout(SETTLED, () -> assertThat(ports(answer(live))).containsExactly(1));

        assertThat(ports(inference.await(inference.newIndex().answer(query)))).containsExactly(1);
    }

    @ParameterizedTest
    @MethodSource("cheapProviders")
    void versionThatStartsHiddenIsSelectedOnceItIsUp(HostQuery query) {
        node.register(1, named("acme", "offer", 9));
        node.register(
                SimulatedClient.instance("pay", 2).withStatus(InstanceStatus.OUT_OF_SERVICE),
                named("acme", "offer", 1));
        var live = inference.follow(query);
        inference.timer.run(SETTLED);
        assertThat(answer(live)).matches(found -> found.matches().isEmpty() && !found.degraded());

        node.register(2, named("acme", "offer", 1));
        inference.timer.run(SETTLED);

        assertThat(ports(answer(live))).containsExactly(2);
    }

    @Test
    void indexFindsAVersionThatWasHiddenAtItsLastLookup() {
        node.register(1, named("acme", "offer", 9));
        node.register(
                SimulatedClient.instance("pay", 2).withStatus(InstanceStatus.OUT_OF_SERVICE),
                named("acme", "offer", 1));
        RegistryIndex index = inference.newIndex();
        assertThat(ports(inference.await(index.answer(CHEAP)))).isEmpty();

        node.register(2, named("acme", "offer", 1));

        assertThat(ports(inference.await(index.answer(CHEAP)))).containsExactly(2);
    }

    @Test
    void answerIsStaleWhileANeededRecordCannotBeRead() {
        node.register(1, named("acme", "offer", 1));
        var live = inference.follow(CHEAP);
        node.lacksRecords = true;
        node.register(2, named("globex", "offer", 2));
        inference.timer.run(SETTLED);
        assertThat(answer(live))
                .matches(found -> found.degraded() && ports(found).equals(List.of(1)));

        node.lacksRecords = false;
        inference.timer.run(SETTLED);

        assertThat(answer(live))
                .matches(found -> !found.degraded() && ports(found).equals(List.of(1, 2)));
    }

    @Test
    void hostsThatAgreeCostNoFurtherRequest() {
        Set<List<String>> watches = new HashSet<>();
        node.onWatchResponse = (tags, peers) -> watches.add(tags);
        for (int i = 0; i < 100; i++) {
            node.register(i + 1, named("p" + i, i % 2 == 0 ? "offer" : "offer" + i, 1));
        }
        node.register(200, fact(":plain a :payment"), fact(":plain :offers :other"), fact(":other :fee 1"));

        assertThat(ports(answer(inference.follow(CHEAP)))).hasSize(101);

        assertThat(watches).hasSize(1);
        assertThat(node.recordReads).isZero();
        assertThat(inference.runsStarted).isOne();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{ SELECT ?provider { ?provider :offers [ :fee ?f ; :days ?d ] FILTER (?d < 5) } ORDER BY ?f LIMIT 1 }",
                "{ SELECT ?provider { ?provider :fee ?f ; :days ?d FILTER (?d < 5) } ORDER BY ?f LIMIT 1 }",
                "?provider :fee ?f { SELECT (MIN(?g) AS ?f) { [] :fee ?g ; :days ?d FILTER (?d < 5) } }",
                "?provider :offers/:days 4 FILTER NOT EXISTS { [] :days 2 ; :offers/:fee 1 }",
                "?provider :days 4 FILTER NOT EXISTS { [] :fee ?f ; :days ?d FILTER (?f < 4 && ?d < 4) }"
            })
    void providerDoesNotLoseToAMixtureOfItsRivalsVersions(String where) {
        String provider = where.contains(":offers/")
                ? ":%s a :payment ; :days %3$s ; :offers [ :fee %2$s ; :days %3$s ] ."
                : where.contains(":offers")
                        ? ":%s a :payment ; :offers :%1$s-offer . :%1$s-offer :fee %s ; :days %s ."
                        : ":%s a :payment ; :fee %s ; :days %s .";
        node.register(1, describe(provider.formatted("acme", 1, 9)));
        node.register(2, describe(provider.formatted("giro", 4, 4)));
        var live = inference.follow(selector("{" + where + "}"));

        node.register(3, describe(provider.formatted("acme", 8, 2)));

        inference.throughout(SETTLED, () -> assertThat(ports(answer(live))).containsExactly(2));
    }

    @Test
    void resourceOfWhichAHostSaysNothingHasTheFactsOfAllOthers() {
        node.register(1, describe(":acme a :card ; :via :bank . :bank :zone :EU ; :rating 1 ."));
        node.register(2, describe(":giro a :card ; :via :bank . :bank :zone :US ; :rating 5 ."));
        node.register(3, describe(":post a :card ; :via :bank ."));

        assertThat(ports(answer(inference.follow(selector("{ ?provider :via [ :zone :EU ; :rating 5 ] }")))))
                .containsExactly(3);
    }

    @Test
    void plainTagsShareTheWatchesOfTheirProviders() {
        Set<List<String>> watches = new HashSet<>();
        node.onWatchResponse = (tags, peers) -> watches.add(tags);
        for (int i = 0; i < 250; i++) {
            node.register(i + 1, fact(":p" + i + " a :payment"), fact(":p" + i + " :settlementDays 1"));
        }

        assertThat(ports(answer(inference.follow(FAST)))).hasSize(250);

        assertThat(watches).hasSize(1);
    }

    @Test
    void partThatRefersToAnotherHostsResourceNeedsNoRecord() {
        node.register(1, named("acme", "offer", 1));
        node.register(2, fact(":EUR :minorUnits 2"));

        assertThat(ports(answer(inference.follow(selector("{ ?provider :offers/:currency/:minorUnits 2 }")))))
                .containsExactly(1);

        assertThat(node.recordReads).isZero();
    }

    @Test
    void hostsWithOneDescriptionKeepTheirPlainTagsAboutItsPart() {
        List<String> shared = List.of(describe(":acme a :payment ; :offers :offer . :offer :currency :EUR ."));
        for (int fee : List.of(1, 9)) {
            node.register(
                    fee,
                    Stream.concat(shared.stream(), Stream.of(fact(":offer :fee " + fee)))
                            .toArray(String[]::new));
        }

        assertThat(ports(answer(inference.follow(CHEAP)))).containsExactly(1);
    }

    @Test
    void hostKeepsItsOwnLiteralOfACustomDatatype() {
        node.register(1, fact(":acme a :payment"), fact(":acme :tier") + " \"a\"^^<urn:tier>");
        node.register(2, fact(":acme a :payment"), fact(":acme :tier") + " \"b\"^^<urn:tier>");

        assertThat(ports(answer(inference.follow(selector("{ ?provider :tier ?t FILTER (STR(?t) = 'a') }")))))
                .containsExactly(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[(?p :offers ?o) (?list :blocks ?o) -> (?p rdf:type :cheap)]",
                "[(?p :offers ?o) -> (?p :has ?o)] [(?p :has ?o) (?list :blocks ?o) -> (?p rdf:type :cheap)]",
                "[(?p :offers ?o) (?q :offers ?o) notEqual(?p, ?q) -> (?p rdf:type :cheap)]"
            })
    void ruleStillRecognizesAPartOnWhichHostsDisagree(String rules) {
        SimulatedInference joining =
                new SimulatedInference(TestShop.rules(rules + " [(?o :fee ?f) -> (?o :price ?f)]"));
        joining.node.register(1, named("acme", "offer", 1));
        joining.node.register(2, named("globex", "offer", 9));
        joining.node.register(3, named("initech", "other", 9));
        joining.node.register(4, fact(":audit :blocks :offer"));

        assertThat(ports(answer(joining.follow(MatchQuery.parse(TestShop.NS + "cheap")))))
                .containsExactlyInAnyOrder(1, 2);
    }

    @Test
    void newHostWithOtherPlainTagsNeverGetsTheCallsOfItsProvider() {
        inference.queryTime = Duration.ofMillis(200);
        node.register(1, provider("acme", 1));
        AtomicReference<LiveQuery.Update> calls = inference.watch(FAST);

        node.register(2, provider("acme", 9));

        inference.throughout(
                SETTLED,
                () -> assertThat(ports(Objects.requireNonNull(calls.get()).answer()))
                        .containsExactly(1));
    }

    @Test
    void selectorThatJoinsARunningCopyWaitsForTheHostsOfItsFacts() {
        node.register(1, provider("acme", 1));
        node.register(2, provider("acme", 9));
        node.register(3, TestShop.offer("globex", 1));
        inference.follow(selector("{ ?provider a :card }"));
        node.watchLag = () -> Duration.ofMillis(300);

        assertThat(ports(answer(inference.follow(FAST)))).containsExactly(1);
    }

    @Test
    void anotherHostsTagAboutAProviderAlsoCountsThroughItsOriginalIri() {
        node.register(1, TestShop.offer("acme", 1));
        node.register("audit", 2, fact(":acme :auditedBy :auditor"));
        String link = "<http://www.w3.org/ns/prov#specializationOf>";

        assertThat(ports(answer(inference.follow(selector("{ ?provider :auditedBy [] }")))))
                .containsExactly(1);
        assertThat(ports(answer(inference.follow(selector("{ ?provider " + link + "/:auditedBy [] }")))))
                .containsExactly(1);
    }

    @Test
    void answerSaysIfTooManyStatementsCanBeDisputed() {
        node.register(
                1,
                Stream.concat(
                                Stream.of(fact(":acme a :payment")),
                                IntStream.range(0, 5_000).mapToObj(i -> fact(":acme :settlementDays " + i)))
                        .toArray(String[]::new));

        assertThat(answer(inference.follow(FAST)))
                .matches(found -> ports(found).equals(List.of(1))
                        && found.diagnostics().toString().contains("more than 5000"));
    }
}
