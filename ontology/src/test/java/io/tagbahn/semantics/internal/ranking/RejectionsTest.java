// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.ranking;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyScope;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.semantics.internal.query.Rejection;
import io.tagbahn.semantics.internal.reasoning.TagReasoner;
import io.tagbahn.semantics.internal.reasoning.TestOntologies;
import io.tagbahn.semantics.internal.rules.PredicateSet;
import io.tagbahn.semantics.internal.selection.Rejections;
import io.tagbahn.semantics.internal.sparql.Budget;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Explains why hosts are missing from a selection. Each host has the name of its service. */
class RejectionsTest {

    private static final String NS = "https://shop.example/ns#";
    private static final String PREFIXES = "PREFIX : <%s> PREFIX xsd: <%s>\n".formatted(NS, Vocabulary.XSD);

    private static final HostSnapshot SHOP = snapshotOf(Map.of(
            "acme", """
            :acme a :Card ; :fee 1 ; :country :DE ; :rating 5 ; :offers [ :currency :EUR ] ;
                :certificate [ :validUntil "2031-01-01"^^xsd:date ] .""",
            "acme-old", """
            :acme a :Card ; :fee 4 ; :country :DE ; :rating 5 ; :offers [ :currency :EUR ] ;
                :certificate [ :validUntil "2020-01-01"^^xsd:date ] .""",
            "globex", """
            :globex a :Card ; :fee 2 ; :country :XX ; :offers [ :currency :USD ], [ :currency :GBP ] ;
                :certificate [ :validUntil "2031-01-01"^^xsd:date ] .""",
            "parcels", ":parcels a :Shipping ."));

    private static HostSnapshot snapshotOf(Map<String, String> descriptions) {
        Map<Instance, Collection<? extends Tag>> hosts = new HashMap<>();
        descriptions.forEach((name, turtle) -> hosts.put(
                host(name),
                Description.read("provider.ttl", (PREFIXES + turtle).getBytes(StandardCharsets.UTF_8))
                        .tags()));
        return snapshotOfTags(hosts);
    }

    private static HostSnapshot snapshotOfTags(Map<Instance, ? extends Collection<? extends Tag>> hosts) {
        Ontology embargo = TestOntologies.turtle("<%1$sXX> <%1$sembargoedBy> <%1$sEU> .".formatted(NS));
        TagReasoner reasoner = new TagReasoner(Reasoning.rdfs().setup(), List.of(embargo), OntologyScope.EVERYTHING);
        return HostSnapshot.of(reasoner.querying(PredicateSet.ALL), hosts, MemoryBudget.UNLIMITED);
    }

    private static Instance host(String name) {
        return Instance.of(new ServiceName(name), HostPort.parse("127.0.0.1:1"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ?provider a :Card ; :certificate/:validUntil ?until FILTER (?until > NOW()) \
                | acme-old | FILTER (?until > NOW()) {?until=["2020-01-01"^^xsd:date]}
            ?provider a :Card ; :country ?c FILTER NOT EXISTS { ?c :embargoedBy ?who } \
                | globex | FILTER NOT EXISTS { ?c :embargoedBy ?who } {?c=[:XX], ?who=[:EU]}
            ?provider :country ?c MINUS { ?c :embargoedBy :EU } | globex | MINUS { ?c :embargoedBy :EU } {?c=[:XX]}
            ?provider :country ?c OPTIONAL { ?c :embargoedBy ?who } FILTER (!BOUND(?who)) \
                | globex | FILTER (! bound(?who)) {?who=[:EU]}
            ?provider a :Card ; :rating ?rating ; :fee ?fee | globex | ?provider :rating ?rating {}
            ?provider a :Card ; :rating ?rating ; :fee ?fee | parcels | ?provider a :Card {}
            ?provider :country :DE | globex | ?provider :country :DE {:country=[:XX]}
            ?provider :offers [ :currency :EUR ] | globex | [] :currency :EUR {:currency=[:GBP, :USD]}
            ?offer :currency :EUR . ?provider :offers ?offer | globex | ?offer :currency :EUR {:currency=[:GBP, :USD]}
            ?provider :fee ?fee FILTER (?fee > 0 && ?fee < 3) | acme-old | FILTER (?fee < 3) {?fee=[4]}
            ?provider :fee ?fee BIND (?fee * 10 AS ?price) FILTER (?price < 30) \
                | acme-old | FILTER (?price < 30) {?price=[40]}
            ?p :fee ?fee FILTER (?fee < 3) BIND (?p AS ?provider) | acme-old | FILTER (?fee < 3) {?fee=[4]}
            ?provider :fee ?fee { SELECT (MIN(?f) AS ?least) { [] :fee ?f } } FILTER (?fee = ?least) \
                | globex | FILTER (?fee = ?least) {?fee=[2], ?least=[1]}
            ?provider :fee ?f { SELECT ?provider { ?provider :rating ?f } } | globex | ?provider :rating ?f {}
            { SELECT ?provider { ?provider :fee ?f } ORDER BY ?f LIMIT 1 } \
                | globex | the subquery { SELECT ?provider WHERE { ?provider :fee ?f } ORDER BY ?f LIMIT 1 } {}
            { SELECT ?provider { ?provider :offers ?o } GROUP BY ?provider HAVING (COUNT(?o) > 1) } \
                | acme | FILTER ((aggregate) > 1) {(aggregate)=[1]}
            ?provider :fee ?fee FILTER NOT EXISTS { ?rival :fee ?f FILTER (?f < ?fee) } \
                | globex | FILTER NOT EXISTS { ?rival :fee ?f FILTER ( ?f < ?fee ) } {?f=[1], ?fee=[2], ?rival=[:acme]}
            ?provider a :Card { ?provider :rating 5 } UNION { ?provider :fee 9 } \
                | globex | { { ?provider :rating 5 } UNION { ?provider :fee 9 } } {}
            VALUES ?provider { :acme } ?provider :fee ?fee | globex | { VALUES ?provider { :acme } } {}
            OPTIONAL { ?provider :rating ?rating } | globex | the query as a whole {}
            """)
    void explanationNamesTheFirstConditionThatAHostFails(String where, String service, String expected) {
        SparqlSelector selector = selector(where);

        assertThat(reasons(SHOP, selector)).containsEntry(service, expected);
        assertThat(Selection.explain(SHOP, selector, budget()).lastCondition()).isEmpty();
    }

    @Test
    void emptyResultNamesTheConditionThatRemovesTheLastProvidersWithoutItsValue() {
        SparqlSelector selector = selector("?provider :rating ?r ; :fee ?fee FILTER (?fee > ?secret) FILTER (?r > 9)")
                .with("secret", 4711);

        assertThat(Selection.explain(SHOP, selector, budget()).lastCondition()).contains("FILTER (?fee > ?secret)");
        assertThat(reasons(SHOP, selector).toString()).doesNotContain("4711");
    }

    @Test
    void boundProviderExcludesTheOthers() {
        assertThat(reasons(SHOP, selector("?provider :fee ?fee").withTurtle("provider", ":acme")))
                .containsEntry("globex", "the value of ?provider {}");
    }

    @Test
    void hostsThatDisagreeFailWithTheirOwnValues() {
        Map<Instance, List<Tag>> hosts = new HashMap<>();
        Map.of("cheap", 1, "dear", 8, "dearer", 9)
                .forEach((name, fee) -> hosts.put(
                        host(name),
                        List.of(
                                Tag.parse("<%1$sacme> <%2$stype> <%1$sCard>".formatted(NS, Vocabulary.RDF)),
                                Tag.parse("<%1$sacme> <%1$sfee> \"%2$d\"^^<%3$sinteger>"
                                        .formatted(NS, fee, Vocabulary.XSD)))));

        assertThat(reasons(snapshotOfTags(hosts), selector("?provider :fee ?fee FILTER (?fee < 5)")))
                .isEqualTo(Map.of("dear", "FILTER (?fee < 5) {?fee=[8]}", "dearer", "FILTER (?fee < 5) {?fee=[9]}"));
    }

    @Test
    void valueOfTheWrongKindFailsANegationAsItDoesInTheSelection() {
        HostSnapshot shop = snapshotOf(
                Map.of("vague", ":vague :country \"XX\" ; a :Card .", "clear", ":clear :country :DE ; a :Card ."));

        assertThat(reasons(shop, selector("?provider a :Card FILTER NOT EXISTS { ?provider :country :XX }")))
                .isEqualTo(Map.of("vague", "FILTER NOT EXISTS { ?provider :country :XX } {}"));
    }

    @Test
    void onlyTheFirstValuesAreKept() {
        HostSnapshot shop = snapshotOf(Map.of("many", ":many a :Card ; :fee 7, 6, 5, 4, 3, 2, 1 ."));

        assertThat(reasons(shop, selector("?provider :fee ?fee FILTER (?fee > 9)")))
                .containsEntry("many", "FILTER (?fee > 9) {?fee=[1, 2, 3, 4, 5]}");
    }

    @Test
    void explanationStopsAtTheEndOfItsBudget() {
        Budget spent = new Budget(
                100,
                new AtomicLong()::incrementAndGet,
                Duration.ofNanos(4),
                () -> new InvalidArgument("query", "slow"));

        assertThatThrownBy(() -> Selection.explain(SHOP, selector("?provider :fee ?fee ; :rating 5"), spent))
                .isInstanceOf(InvalidArgument.class)
                .hasMessageContaining("slow");
    }

    private static SparqlSelector selector(String where) {
        return SparqlSelector.parse(PREFIXES + "SELECT ?provider { " + where + " }")
                .at(InstantSource.fixed(Instant.parse("2030-01-01T00:00:00Z")));
    }

    private static Budget budget() {
        return new Budget(100_000, () -> 0, Duration.ofSeconds(1), () -> new InvalidArgument("query", "slow"));
    }

    /** Returns the reason for each service that is not selected, and checks that no selected one has any. */
    private static Map<String, String> reasons(HostSnapshot snapshot, SparqlSelector selector) {
        List<Instance> selected = Selection.select(snapshot, selector, budget()).selected().stream()
                .flatMap(provider -> provider.hosts().stream())
                .toList();
        Rejections rejections = Selection.explain(snapshot, selector, budget());
        Map<InstanceId, RankedProvider> rejected =
                new HostJoin(selector, rejections.providers(), snapshot.tags(), snapshot).byHost();
        assertThat(selected).noneMatch(host -> rejected.containsKey(host.id()));
        Map<String, String> reasons = new HashMap<>();
        snapshot.hosts().values().stream()
                .flatMap(List::stream)
                .filter(host -> !selected.contains(host))
                .forEach(host -> {
                    RankedProvider provider = rejected.get(host.id());
                    Rejection reason = provider == null
                            ? rejections.ofOthers()
                            : rejections.reasons().get(provider.rank());
                    reasons.put(host.serviceName().value(), reason.condition() + " " + reason.values());
                });
        return reasons;
    }
}
