// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.reasoning;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.Iri;
import io.tagbahn.model.Match;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyReader;
import io.tagbahn.semantics.OntologyScope;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.ReasoningLimits;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.semantics.internal.matching.TagIndex;
import io.tagbahn.semantics.internal.parsing.OntologyParser;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a reasoner concludes from tags, and which tags then match. */
class TagReasonerTest {

    private static final String NS = "https://shop.example/ns#";
    private static final Path SHOP = Path.of("../examples/shop");
    private static final List<Ontology> ONTOLOGIES = Stream.of("shop.ttl", "methods.ttl")
            .map(name -> new OntologyReader().read(SHOP.resolve(name)).ontology())
            .toList();
    private static final Reasoning FAST = Reasoning.rules(SHOP.resolve("fast.rules"));
    private static final String ACME = ":acme a :payment";
    private static final String ONE_DAY = ":acme :settlementDays \"1\"^^xsd:integer";

    private static Tag tag(String text) {
        return Tag.parse(text.replaceAll("(?<!\\S):([\\w-]+)", "<" + NS + "$1>")
                .replaceAll("xsd:(\\w+)", "<" + Vocabulary.XSD + "$1>")
                .replaceAll("rdfs:(\\w+)", "<" + Vocabulary.RDFS + "$1>")
                .replaceAll("rdf:(\\w+)", "<" + Vocabulary.RDF + "$1>")
                .replaceAll("owl:(\\w+)", "<" + Vocabulary.OWL + "$1>")
                .replaceAll("skos:(\\w+)", "<" + Vocabulary.SKOS + "$1>"));
    }

    private static List<Match> match(Reasoning reasoning, String concept, String... texts) {
        List<Tag> tags = Stream.of(texts).map(TagReasonerTest::tag).toList();
        List<String> facts = tags.stream()
                .filter(TagReasoner::isFact)
                .map(Tag::spelling)
                .distinct()
                .toList();
        TermClosure closure = new TagReasoner(reasoning.withTags().setup(), ONTOLOGIES, OntologyScope.EVERYTHING)
                .conclude(facts, MemoryBudget.UNLIMITED)
                .closure();
        return TagIndex.of(closure, tags)
                .match(MatchQuery.parse(concept).explained())
                .matches();
    }

    @Test
    void termMatchesAsATagAndAsTheSubjectOfATypeButNotOfOtherStatements() {
        assertThat(match(FAST, "fast-payment", ACME, ONE_DAY, ":acme", ":slow a :payment"))
                .extracting(Match::tag)
                .containsExactlyInAnyOrder(tag(ACME).spelling(), NS + "acme");
    }

    @Test
    void owlClassifiesAProviderByItsFacts() {
        assertThat(match(
                        Reasoning.owl(),
                        "euro-payment",
                        ACME,
                        ":acme :accepts :EUR",
                        ":us a :payment",
                        ":us :accepts :USD",
                        ":search a :shipping",
                        ":search :accepts :EUR"))
                .extracting(Match::tag)
                .containsExactly(tag(ACME).spelling());
    }

    @Test
    void explanationHasTheDerivedStepAndTheTagsAboutItsSubject() {
        assertThat(match(FAST, "fast-payment", ACME, ONE_DAY, ":acme2 a :payment")
                        .get(0)
                        .explanation())
                .containsExactly(
                        tag(":acme rdfs:subClassOf :fast-payment") + " # derived",
                        tag(ACME) + " # tag",
                        tag(ONE_DAY) + " # tag");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ":shipping rdfs:subClassOf :payment",
                ":shipping owl:equivalentClass :payment",
                ":shipping owl:sameAs :payment",
                ":shipping skos:broader :payment",
                ":accepts a owl:SymmetricProperty",
                ":list rdf:first :shipping",
                "owl:Thing :settlementDays \"1\"^^xsd:integer"
            })
    void noTagChangesTheSchema(String axiom) {
        assertThat(TagReasoner.isFact(tag(axiom))).isFalse();
        assertThat(match(Reasoning.rdfs(), "payment", axiom, ":shipping")).isEmpty();
    }

    @Test
    void noTagFeedsTheInternalRulesOfOwl() {
        Ontology restricted = new OntologyParser()
                .parse(
                        new Iri("https://shop.example/wallets"),
                        RdfFormat.TURTLE,
                        ("@prefix : <" + NS + "> . @prefix owl: <" + Vocabulary.OWL + "> ."
                                        + " :wallet owl:equivalentClass [ owl:onProperty :holds ; owl:someValuesFrom :money ] .")
                                .getBytes(StandardCharsets.UTF_8));
        List<String> facts = Stream.of(
                        ":shipping <urn:tagbahn:reasoning:some> :money",
                        ":shipping <urn:tagbahn:reasoning:within> :holds")
                .map(TagReasonerTest::tag)
                .filter(TagReasoner::isFact)
                .map(Tag::spelling)
                .toList();

        TermClosure closure = new TagReasoner(
                        Reasoning.owl().withTags().setup(), List.of(restricted), OntologyScope.EVERYTHING)
                .conclude(facts, MemoryBudget.UNLIMITED)
                .closure();

        assertThat(closure.isUnder(new Iri(NS + "shipping"), new Iri(NS + "wallet")))
                .isFalse();
    }

    @Test
    void noLiteralStopsTheInferenceForTheOthers() {
        List<String> tags =
                new ArrayList<>(List.of(ACME, ONE_DAY, ":odd :settlementDays \"1\"@en", ":odd :settlementDays :EUR"));
        for (String text : List.of(
                "",
                "soon",
                "NaN",
                "INF",
                "1.5",
                "-1",
                "1e999",
                "9".repeat(40),
                "P99999999999999Y",
                "2026-02-30",
                "2026-02-01",
                "<a>",
                "true")) {
            for (String type : List.of(
                    "xsd:integer",
                    "xsd:byte",
                    "xsd:decimal",
                    "xsd:double",
                    "xsd:float",
                    "xsd:duration",
                    "xsd:date",
                    "xsd:dateTime",
                    "xsd:gYear",
                    "xsd:boolean",
                    "xsd:string",
                    "xsd:hexBinary",
                    "xsd:QName",
                    "xsd:unknown",
                    "rdf:XMLLiteral",
                    "rdf:langString",
                    "<urn:x-hp-jena:Functor>")) {
                tags.add(":odd :settlementDays \"" + text + "\"^^" + type);
            }
        }
        // The reasoner reads even the ill-typed literals of a description.
        List<String> odd = tags.stream()
                .filter(text -> text.startsWith(":odd"))
                .map(text -> tag(text).spelling())
                .distinct()
                .toList();
        odd.forEach(text -> tags.add(text.replace("#odd>", "#odd~d" + "0".repeat(20) + "-" + odd.size() + ">")));
        String decimalBound =
                "[(?a <%ssettlementDays> ?d) le(?d, '2.5'^^xsd:decimal) -> (?a rdf:type <%sfast-payment>)]"
                        .formatted(NS, NS);
        for (Reasoning reasoning :
                List.of(FAST, Reasoning.rules("decimal.rules", decimalBound.getBytes(StandardCharsets.UTF_8)))) {
            assertThat(match(reasoning, "fast-payment", tags.toArray(String[]::new)))
                    .extracting(Match::tag)
                    .containsExactly(tag(ACME).spelling());
        }
        assertThat(match(Reasoning.owl(), "payment", tags.toArray(String[]::new)))
                .hasSize(1);
    }

    @Test
    void failingRuleIsNamedWithItsFact() {
        String rule = "[perDay: (?a <%ssettlementDays> ?d) quotient(100, ?d, ?r) -> (?a <urn:rate> ?r)]".formatted(NS);
        Reasoning dividing = Reasoning.rules("rate.rules", rule.getBytes(StandardCharsets.UTF_8));

        List<String> facts =
                List.of(tag(":instant :settlementDays \"0\"^^xsd:integer").spelling());

        assertThat(new TagReasoner(dividing.withTags().setup(), ONTOLOGIES, OntologyScope.EVERYTHING)
                        .conclude(facts, MemoryBudget.UNLIMITED)
                        .diagnostics())
                .singleElement()
                .asString()
                .contains("perDay", NS + "instant");
    }

    @Test
    void annotationIsAFact() {
        String rule = "[(?a <%ssettlementDays> ?d) noValue(?a owl:deprecated) -> (?a rdf:type <%sfast-payment>)]"
                .formatted(NS, NS);
        Reasoning current = Reasoning.rules("current.rules", rule.getBytes(StandardCharsets.UTF_8));

        assertThat(match(current, "fast-payment", ACME, ONE_DAY)).hasSize(1);
        assertThat(match(current, "fast-payment", ACME, ONE_DAY, ":acme owl:deprecated \"true\"^^xsd:boolean"))
                .isEmpty();
    }

    @Test
    void conclusionsSuggestTheTermThatWasMisspelt() {
        TermClosure closure = new TagReasoner(FAST.withTags().setup(), ONTOLOGIES, OntologyScope.EVERYTHING)
                .conclude(List.of(), MemoryBudget.UNLIMITED)
                .closure();

        assertThat(closure.probablyMeant(new Iri(NS + "paymnt"))).contains(new Iri(NS + "payment"));
    }

    @Test
    void compilingDoesNotIgnoreTheTags() {
        assertThatThrownBy(() ->
                        FAST.withTags().withLimits(ReasoningLimits.DEFAULT).compile(ONTOLOGIES))
                .hasMessageContaining("SemanticIndex.over");
    }
}
