// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.selection;

import static io.tagbahn.semantics.internal.description.DescriptionTest.NS;
import static io.tagbahn.semantics.internal.description.DescriptionTest.PREFIXES;
import static io.tagbahn.semantics.internal.description.DescriptionTest.tags;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.Iri;
import io.tagbahn.model.Match;
import io.tagbahn.model.MatchMode;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyScope;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.ReasoningLimits;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.description.DescriptionTest;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.semantics.internal.matching.MatchResult;
import io.tagbahn.semantics.internal.matching.TagIndex;
import io.tagbahn.semantics.internal.reasoning.TagReasoner;
import io.tagbahn.semantics.internal.reasoning.TestFacts;
import io.tagbahn.semantics.internal.reasoning.TestOntologies;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.jena.graph.Node;
import org.apache.jena.rdf.model.Model;
import org.apache.jena.rdf.model.ModelFactory;
import org.apache.jena.reasoner.Reasoner;
import org.apache.jena.reasoner.ReasonerRegistry;
import org.apache.jena.reasoner.rulesys.BuiltinRegistry;
import org.apache.jena.reasoner.rulesys.GenericRuleReasoner;
import org.apache.jena.reasoner.rulesys.Rule;
import org.apache.jena.reasoner.rulesys.RuleContext;
import org.apache.jena.reasoner.rulesys.builtins.BaseBuiltin;
import org.apache.jena.vocabulary.RDF;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which described providers a reasoner selects. The reference is Jena alone, on one description and the ontology. */
class DescribedSelectionTest {

    private static final String SCHEMA = """
            :card rdfs:subClassOf :payment . :chosen a owl:Class . :workdays rdfs:subPropertyOf :days .
            :cheap owl:equivalentClass [ a owl:Restriction ; owl:onProperty :offers ; owl:someValuesFrom :discount ] .
            """;
    private static final Ontology SHOP = TestOntologies.turtle(PREFIXES + SCHEMA);
    private static final String CHOOSE = " -> (?p rdf:type :chosen)]";
    private static final List<String> VERSIONS = List.of(
            ":acme a :payment ; :days 1 ; :takes ( :EUR :USD ) ; :offers [ a :discount ; :fee 0.25 ] .",
            ":acme a :card ; :days 5 ; :takes ( :USD ) ; owl:deprecated true ; :offers [ :fee 0.4 ] .",
            ":acme a :card ; :workdays 2 ; rdfs:label 'Acme' ; :until 'soon'^^xsd:date .",
            ":acme a :checkout ; :needs [ a :payment ; :days 1 ], :giro . :giro a :payment .");

    private static String file(String rules) {
        return "@prefix : <" + NS + ">\n" + rules.replace('~', '\n');
    }

    private static Reasoning rules(String text) {
        return Reasoning.rules("shop.rules", file(text).getBytes(StandardCharsets.UTF_8));
    }

    private static TagReasoner reasoner(Reasoning reasoning) {
        return new TagReasoner(reasoning.withTags().setup(), List.of(SHOP), OntologyScope.EVERYTHING);
    }

    private static TagIndex index(TagReasoner reasoner, List<String> tags) {
        return TagIndex.of(reasoner.conclude(tags, MemoryBudget.UNLIMITED).closure(), Tag.parseAll("tags", tags));
    }

    private static MatchResult ask(Reasoning reasoning, String query, List<String> descriptions) {
        List<String> tags =
                descriptions.stream().flatMap(text -> tags(text).stream()).toList();
        return index(reasoner(reasoning), tags).match(MatchQuery.parse(query).explained());
    }

    private static List<String> selected(MatchResult result, List<String> descriptions) {
        List<String> matched = result.matches().stream().map(Match::tag).toList();
        return descriptions.stream()
                .filter(text -> !Collections.disjoint(tags(text), matched))
                .toList();
    }

    private static void assertSelectsAsJena(Reasoning reasoning, Reasoner jena, String concept) {
        List<String> expected = VERSIONS.stream()
                .filter(version -> {
                    Model model = ModelFactory.createInfModel(jena, DescriptionTest.model(List.of(SCHEMA, version)));
                    return model.contains(model.getResource(NS + "acme"), RDF.type, model.getResource(NS + concept));
                })
                .toList();
        assertThat(selected(ask(reasoning, concept, VERSIONS), VERSIONS))
                .isEqualTo(expected)
                .isNotEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[(?p :days ?d) le(?d, 2)" + CHOOSE,
                "[(?p :offers ?o) (?o rdf:type :discount)" + CHOOSE,
                "[(?p :takes ?list) listContains(?list, :EUR)" + CHOOSE,
                "[(?p rdf:type :card) noValue(?p owl:deprecated)" + CHOOSE,
                "[(?p rdf:type :card) noValue(?p :until)" + CHOOSE,
                "[(?p ?any 'Acme')" + CHOOSE,
                "@prefix s: https://shop.example/ns#~[(?p s:days 5)" + CHOOSE,
                "@include <RDFS>.~[(?p rdf:type :payment)" + CHOOSE,
                "@include <RDFS>.~[(?p rdf:type :chosen) <- (?p rdf:type :payment) (?p :days ?d) ge(?d, 2)]",
                "@include owlmicro~[(?p rdf:type :chosen) <- (?p rdf:type :cheap)]",
                "[(?p :days ?d) -> (?p :terms net(?d, 'days'))] [(?p :terms net(5, ?unit))" + CHOOSE,
                "[(?p :terms net(?d)) <- (?p :days ?d)] [(?p rdf:type :chosen) <- (?p :terms net(5))]",
                "[(?p :days 1) print(?p) -> print('chose', ?p) (?p rdf:type :chosen)]",
                "[(?p rdf:type :chosen) (?p owl:deprecated ?yes) -> remove(0)] [(?p :days ?d)" + CHOOSE,
                "[(?p rdf:type :chosen) (?p owl:deprecated ?yes) -> drop(0)] [(?p :days ?d)" + CHOOSE
            })
    void rulesSelectWhatJenaSelects(String text) {
        assertSelectsAsJena(rules(text), new GenericRuleReasoner(Rule.parseRules(file(text))), "chosen");
    }

    @Test
    void rdfsAndOwlSelectWhatJenaSelects() {
        assertSelectsAsJena(Reasoning.rdfs(), ReasonerRegistry.getRDFSReasoner(), "payment");
        assertSelectsAsJena(Reasoning.owl(), ReasonerRegistry.getOWLMicroReasoner(), "cheap");
    }

    @ParameterizedTest
    @ValueSource(strings = {"rdfs", "owl", "shop.rules"})
    void containerHasItsMembersUnderAnyReasonerAsInBareArq(String name) {
        Reasoning reasoning =
                Reasoning.named(name, any -> file("[(?p :days 1)" + CHOOSE).getBytes(StandardCharsets.UTF_8));
        String member = "<" + Vocabulary.RDF + "_%d> :%s";
        List<String> facts = Stream.of(
                        ":acme a :card ; :accepts [ " + member.formatted(1, "USD") + " ; " + member.formatted(12, "EUR")
                                + " ] .",
                        ":giro a :card ; :accepts [ " + member.formatted(1, "USD") + " ] .")
                .flatMap(text -> tags(text).stream())
                .toList();
        String where = "{ ?provider :accepts [ <" + Vocabulary.RDFS + "member> :EUR ] }";
        FactGraph graph = reasoner(reasoning)
                .querying(SparqlSelector.parse("PREFIX : <" + NS + "> SELECT ?provider " + where)
                        .predicates())
                .concludeWithGraph(facts, MemoryBudget.UNLIMITED)
                .graph()
                .orElseThrow();

        assertThat(TestFacts.names(TestFacts.select(graph, where))).containsExactly("acme");
    }

    @Test
    void applicationsOwnBuiltinCanReadAnyFact() {
        BuiltinRegistry.theRegistry.register(new BaseBuiltin() {
            @Override
            public String getName() {
                return "hasOffers";
            }

            @Override
            public boolean bodyCall(Node[] args, int length, RuleContext context) {
                return context.contains(args[0], Vocabulary.node(NS + "offers"), Node.ANY);
            }
        });
        rulesSelectWhatJenaSelects("[(?p rdf:type :card) hasOffers(?p)" + CHOOSE);
    }

    @Test
    void onlyTheProviderMakesAHostMatch() {
        List<String> checkout = tags(VERSIONS.get(3));
        TagIndex ofRegistry = TagIndex.of(TermClosure.of(List.of(SHOP)), Tag.parseAll("tags", checkout));
        for (TagIndex index : List.of(ofRegistry, index(reasoner(Reasoning.rdfs()), checkout))) {
            assertThat(index.hasMatch(MatchQuery.parse("payment").inMode(MatchMode.ANY)))
                    .isFalse();
            assertThat(index.hasMatch(MatchQuery.parse("payment").withSubjects()))
                    .isFalse();
        }
    }

    @Test
    void descriptionIsReadWholeOrNotAtAll() {
        TagReasoner reasoner = reasoner(rules("[(?p rdf:type :card) noValue(?p owl:deprecated)" + CHOOSE));
        List<String> whole = tags(VERSIONS.get(1));
        for (String late : whole) {
            MatchResult result = index(
                            reasoner,
                            whole.stream().filter(tag -> !tag.equals(late)).toList())
                    .match(MatchQuery.parse("chosen"));
            assertThat(result.matches()).isEmpty();
            assertThat(result.diagnostics())
                    .singleElement()
                    .asString()
                    .contains("<" + NS + "acme>", "8 of its 9 statements");
            assertThat(reasoner.reads(late)).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            quotient(100, ?v, ?rate) | 4        | 0                                       | by zero
            regex(?v, 'e.*')         | 'eu'     | :EU                                     | ns#EU
            listContains(?v, :EUR)   | ( :EUR ) | :EUR                                    | not a well-formed list
            listLength(?v, 1)        | ( :EUR ) | _:l . _:l rdf:first :USD ; rdf:rest _:l | not a well-formed list
            le(?v, 2)                | 1        | 'soon'^^xsd:integer                     | soon
            """)
    void builtinThatFailsOnAValueFailsOnlyThatMatch(String call, String good, String odd, String message) {
        List<String> both = List.of(":good a :card ; :v " + good + " .", ":odd a :card ; :v " + odd + " .");
        for (String rule : List.of(
                "[mine: (?p :v ?v) " + call + CHOOSE, "[mine: (?p rdf:type :chosen) <- (?p :v ?v) " + call + "]")) {
            MatchResult result = ask(rules(rule), "chosen", both);
            assertThat(selected(result, both)).containsExactly(both.get(0));
            assertThat(result.diagnostics())
                    .singleElement()
                    .asString()
                    .contains("rule mine", message)
                    .doesNotContain("~d");
        }
    }

    @Test
    void patternForAConcludedFactPointsToAConcept() {
        MatchResult result =
                ask(rules("[(?p :days 1) -> (?p :accepts :EUR)]"), "* <%saccepts> <%sEUR>".formatted(NS, NS), VERSIONS);
        assertThat(result.diagnostics()).anyMatch(text -> text.contains("let a rule conclude a type"));
    }

    @Test
    void explanationHasOriginalNamesAndFollowsTheDescriptionsLinks() {
        String acme = ":acme a :card ; :offers [ :via :bank ] .";
        MatchResult result = ask(
                rules("[(?p :offers ?o) (?o :via ?b) (?b :in :EU)" + CHOOSE),
                "chosen",
                List.of(acme, ":giro a :card ; :of :bank . :bank :in :EU ."));
        assertThat(result.matches().get(0).explanation())
                .map(step -> step.replaceAll("<[^#]*#([^>]*)>", "$1"))
                .containsExactly(
                        "acme type chosen # derived",
                        "acme type card # tag",
                        "acme offers _:b0 # tag",
                        "_:b0 via bank # tag",
                        "bank in EU # tag");
    }

    @Test
    void onlyPredicatesThatRulesOrAxiomsUseAreRead() {
        String fast = "[(?p :days ?d) noValue(?p :until)" + CHOOSE;
        assertThat(predicatesRead(rules(fast))).containsExactly("days", "until");
        assertThat(predicatesRead(Reasoning.rdfs())).doesNotContain("until", "load");
        assertThat(predicatesRead(Reasoning.owl())).containsExactly("offers");
        assertThat(predicatesRead(rules("@include <RDFS>~" + fast)))
                .contains("workdays", "until")
                .doesNotContain("load");
        assertThat(predicatesRead(rules("@include <RDFS>~[(?a :refines ?b) -> (?a rdfs:subPropertyOf ?b)]")))
                .contains("load");
    }

    private static List<String> predicatesRead(Reasoning reasoning) {
        TagReasoner reasoner = reasoner(reasoning);
        return Stream.of("days", "workdays", "offers", "until", "load")
                .filter(name -> reasoner.reads("<urn:a> <" + NS + name + "> <urn:b>"))
                .toList();
    }

    @Test
    void ontologyThatExceedsTheLimitIsNamedAndCanBeLeftOut() {
        Ontology large = TestOntologies.turtle(
                "urn:buildings",
                IntStream.range(0, 200)
                        .mapToObj(i -> ":C" + i + " rdfs:subClassOf :C" + (i + 1) + " .")
                        .collect(Collectors.joining("\n")));
        Reasoning limited = Reasoning.rdfs().withLimits(ReasoningLimits.DEFAULT.withSize(200));
        assertThatThrownBy(() -> limited.compile(List.of(SHOP, large)))
                .hasMessageContainingAll("are <urn:buildings> (200 triples)", "withoutOntology");

        Reasoning without = limited.withoutOntology(large.iri());
        assertThat(without.compile(List.of(SHOP, large))
                        .isUnder(new Iri(TestOntologies.EX + "C0"), new Iri(TestOntologies.EX + "C9")))
                .isTrue();
        assertThat(ask(without, "payment", List.of()).diagnostics()).anyMatch(text -> text.contains("there is none"));
    }

    @Test
    void fingerprintTellsReasoningsApart() {
        String rule = "[(?p :days 1)" + CHOOSE;
        assertThat(rules(rule).setup().fingerprint())
                .isEqualTo(rules("# the same~" + rule).setup().fingerprint());
        assertThat(Stream.of(
                        rules(rule),
                        rules(rule).withTags(),
                        rules(rule.replace('1', '2')),
                        rules(rule).withoutOntology(SHOP.iri())))
                .map(reasoning -> reasoning.setup().fingerprint())
                .doesNotHaveDuplicates();
    }
}
