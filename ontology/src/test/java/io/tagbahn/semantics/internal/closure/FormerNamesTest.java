// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.closure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Match;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagWarning;
import io.tagbahn.semantics.Closure;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyReader;
import io.tagbahn.semantics.OntologyScope;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.StorableOntology;
import io.tagbahn.semantics.TaxonomySource;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.semantics.internal.matching.MatchResult;
import io.tagbahn.semantics.internal.matching.TagIndex;
import io.tagbahn.semantics.internal.reasoning.TagReasoner;
import io.tagbahn.semantics.internal.reasoning.TestFacts;
import io.tagbahn.semantics.internal.rules.PredicateSet;
import io.tagbahn.semantics.internal.selection.FactGraph;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.jena.rdf.model.Model;
import org.apache.jena.rdf.model.ModelFactory;
import org.apache.jena.vocabulary.RDF;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The former names of concepts: {@code was} in YAML, and deprecated equivalent classes in RDF. */
final class FormerNamesTest {

    private static final String NS = "https://shop.example/ns#";
    private static final Iri OLD = new Iri(NS + "card-payment");
    private static final Iri NEW = new Iri(NS + "credit-payment");
    private static final String HEAD = "ontology: https://shop.example/ns\nprefix: shop\nconcepts:\n";
    private static final String BANK = "ontology: https://bank.example/ns\nprefix: bank\nconcepts:\n";
    private static final String RENAMED = HEAD + """
              payment:
              credit-payment: {is-a: payment, was: [card-payment], same-as: a-twin, services: [cards]}
              a-twin:
            """;
    private static final String DEPRECATED =
            "the term 'card-payment' is deprecated: the concept is now named 'credit-payment'";

    private static StorableOntology read(String text, Ontology... loaded) {
        return new OntologyReader()
                .withPrefixesOf(Closure.of(List.of(loaded)))
                .read(text.getBytes(StandardCharsets.UTF_8));
    }

    private static MatchResult match(TermClosure closure, String query, String... tags) {
        return TagIndex.of(closure, Tag.parseAll("tags", List.of(tags))).match(MatchQuery.parse(query));
    }

    @ParameterizedTest
    @EnumSource(OntologyScope.class)
    void bothNamesFindWhatIsRegisteredUnderEither(OntologyScope scope) {
        Ontology shop = read("concept-tags: true\n" + RENAMED).ontology();
        TermClosure closure = TermClosure.of(List.of(shop), scope);
        String[] tags = {"cards", "card-payment", "credit-payment", OLD.value(), NEW.value()};

        for (String query : List.of("card-payment", "Card-Payment", "shop:card-payment", OLD.value())) {
            MatchResult result = match(closure, query, tags);
            assertThat(result.matches()).extracting(Match::tag).containsExactlyInAnyOrder(tags);
            assertThat(result.diagnostics()).containsExactly(DEPRECATED);
        }
        for (String query : List.of("credit-payment", "payment")) {
            MatchResult result = match(closure, query, tags);
            assertThat(result.matches()).extracting(Match::tag).containsExactlyInAnyOrder(tags);
            assertThat(result.diagnostics()).isEmpty();
        }
        for (Tag tag : List.of(OLD, Tag.parse("card-payment"))) {
            assertThat(closure.warnings(tag)).extracting(TagWarning::message).containsExactly(DEPRECATED);
        }
        assertThat(List.of(shop.warnings(), closure.warnings(), closure.oddities(shop), closure.warnings(NEW)))
                .allMatch(List::isEmpty);
    }

    @Test
    void anyRdfsReasonerFindsEquivalentNamesInTheTurtle() {
        Model turtle = ModelFactory.createDefaultModel()
                .read(new ByteArrayInputStream(read(RENAMED).document()), NS, "TURTLE");
        List<String> names = List.of("card-payment", "credit-payment", "a-twin");
        names.forEach(name -> turtle.createResource("urn:" + name, turtle.createResource(NS + name)));
        Model inferred = ModelFactory.createRDFSModel(turtle);

        assertThat(names)
                .allSatisfy(name -> assertThat(
                                inferred.listSubjectsWithProperty(RDF.type, inferred.getResource(NS + name))
                                        .toList())
                        .hasSize(3));
    }

    @ParameterizedTest
    @EnumSource(OntologyScope.class)
    void equivalenceWithAnotherOntologyReachesTheReasonerAndDefinesNothingThere(OntologyScope scope) {
        Ontology shop = read(HEAD + "  payment: {same-as: ['https://bank.example/ns#transfer', 'owl:Thing']}")
                .ontology();
        List<String> facts = List.of(
                "<urn:giro> <" + RDF.type + "> <https://bank.example/ns#transfer>",
                "<urn:other> <" + RDF.type + "> <" + Vocabulary.OWL + "Thing>");
        FactGraph graph = new TagReasoner(Reasoning.rdfs().setup(), List.of(shop), scope)
                .querying(PredicateSet.ALL)
                .concludeWithGraph(facts, MemoryBudget.UNLIMITED)
                .graph()
                .orElseThrow();
        TermClosure closure = TermClosure.of(List.of(shop), scope);

        assertThat(TestFacts.select(graph, "{ ?provider a :payment }").iris()).containsExactly("urn:giro");
        assertThat(closure.defines("https://bank.example/ns#transfer")).isFalse();
        assertThat(closure.warnings()).singleElement().asString().contains("reserved vocabulary");
    }

    @Test
    void formerNameIsNotListedAsAConcept() {
        StorableOntology shop = read(RENAMED);
        Concepts concepts = TermClosure.of(List.of(shop.ontology())).concepts();

        assertThat(shop.ontology().concepts()).isEqualTo(3);
        assertThat(concepts.all()).hasSize(3).doesNotContain(OLD);
        assertThat(concepts.children(new Iri(NS + "payment"))).doesNotContain(OLD);
        assertThat(concepts.synonyms(NEW)).containsExactly("a-twin");
        assertThat(concepts.renamedTo(OLD)).contains(NEW);
        assertThat(concepts.formerNames(NEW)).containsExactly(OLD);
        assertThat(concepts.shortNamesOffered("cards", List.of())).contains("card-payment", "credit-payment");
        assertThat(TaxonomySource.of(shop.document())).contains(RENAMED.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void deprecatedClassIsAFormerNameOnlyIfItHasAnEquivalent() {
        Ontology shop = read("""
                @prefix : <https://shop.example/ns#> .
                @prefix owl: <http://www.w3.org/2002/07/owl#> .
                <https://shop.example/ns> a owl:Ontology .
                :credit-payment a owl:Class ; owl:equivalentClass :card-payment, :twin .
                :card-payment a owl:Class ; owl:deprecated true .
                :oldest a owl:Class ; owl:deprecated true ; owl:equivalentClass :card-payment .
                :twin a owl:Class ; owl:deprecated false .
                :cheque a owl:Class ; owl:deprecated true .
                """).ontology();
        Concepts concepts = TermClosure.of(List.of(shop)).concepts();

        assertThat(concepts.all()).map(Concepts::shortName).containsExactly("cheque", "credit-payment", "twin");
        assertThat(concepts.formerNames(NEW)).map(Concepts::shortName).containsExactly("card-payment", "oldest");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            b: {was: a}                | line 5: was | is still a concept
            b: {was: [b]}              | line 5: was | is still a concept
            b: {was: "shop:a"}         | line 5: was | is still a concept
            b: {was: "bank:transfer"}  | line 5: was | is still a concept
            b: {was: "owl:Thing"}      | line 5: was | is still a concept
            b: {was: [x, old]}         | line 5: was | is already a former name of 'a'
            b: {was: "bank:giro"}      | line 5: was | is already a former name of 'https://bank.example/ns#transfer'
            b: {was: [x.y]}            | line 5: was | not a valid concept name
            b: {is-a: old}             | line 5: is-a | unknown concept 'old'
            """)
    void badFormerNameIsRejectedWithItsLine(String concept, String place, String reason) {
        Ontology bank = read(BANK + "  transfer: {was: giro}").ontology();

        assertThatThrownBy(() -> read(HEAD + "  a: {was: old}\n  " + concept, bank))
                .isInstanceOf(InvalidArgument.class)
                .hasMessageContainingAll(place, reason);
    }

    @Test
    void conceptCanMoveToAnotherTaxonomy() {
        String moved = BANK + "  card-payment: {was: <" + OLD.value() + ">}";
        Ontology shop = read(HEAD + "  payment:").ontology();
        Ontology bank = read(moved, shop, read(moved, shop).ontology()).ontology();

        MatchResult result =
                match(TermClosure.of(List.of(shop, bank)), OLD.value(), "https://bank.example/ns#card-payment");

        assertThat(result.matches()).hasSize(1);
        assertThat(result.diagnostics()).singleElement().asString().endsWith("now named 'bank:card-payment'");
    }

    @Test
    void taxonomyThatRefersToAFormerNameIsWarned() {
        Ontology shop = read(RENAMED).ontology();
        Ontology bank = read(BANK + "  visa: {is-a: 'shop:card-payment'}", shop).ontology();
        TermClosure closure = TermClosure.of(List.of(shop, bank));

        assertThat(closure.oddities(bank)).containsExactly(DEPRECATED);
        assertThat(closure.concepts().children(NEW)).map(Concepts::shortName).containsExactly("visa");
    }
}
