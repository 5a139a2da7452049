// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.reasoning;

import static io.tagbahn.semantics.internal.reasoning.HierarchyComparison.ALIASES;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.Iri;
import io.tagbahn.model.TagPattern;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.ReasoningLimits;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.matching.TagIndex;
import io.tagbahn.semantics.internal.selection.FactGraph;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.jena.reasoner.ReasonerRegistry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Run other seeds with {@code -Dhierarchies.seed=N}. */
@Tag("extended")
class LargeHierarchyTest {

    static LongStream seeds() {
        long first = Long.getLong("hierarchies.seed", 0);
        return LongStream.range(first, first + Integer.getInteger("hierarchies.seeds", 4));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void selectorsAgreeWithJenasRuleEngine(long seed) {
        assertThat(HierarchyComparison.differences(seed)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"rdfs, 8000, 2", "rdfs, 8000, 1"})
    void taxonomyFitsTheDefaultLimits(String reasoner, int classes, int children) {
        Reasoning reasoning = Reasoning.named(reasoner, file -> "@include <RDFS>.".getBytes(UTF_8));
        Ontology tree = TestOntologies.turtle(IntStream.range(1, classes)
                .mapToObj(i -> "<urn:c:" + i + "> rdfs:subClassOf <urn:c:" + (i - 1) / children + "> .")
                .collect(Collectors.joining("\n")));

        FactGraph graph =
                TestFacts.graphOf(reasoning, List.of(tree), List.of(":acme a <urn:c:" + (classes - 1) + "> ."));

        assertThat(TestFacts.names(TestFacts.select(graph, "{ ?provider a <urn:c:0> }")))
                .containsExactly("acme");
        assertThat(TestFacts.select(graph, "{ ?provider <" + Vocabulary.RDFS + "subClassOf> <urn:c:0> }")
                        .iris())
                .hasSizeBetween(classes - 1, classes);
    }

    @ParameterizedTest
    @CsvSource({"rdfs, 80000", "rdfs.rules, 8000", "owl, 8000"})
    void largerTaxonomiesAndOtherReasonersFitTheDefaultLimits(String reasoner, int classes) {
        taxonomyFitsTheDefaultLimits(reasoner, classes, 2);
    }

    /** The closure of this chain has half a million pairs. */
    @ParameterizedTest
    @MethodSource("axiomsWithReservedTerms")
    void noAxiomMakesRdfsListAClosure(String axiom) {
        Ontology chain = TestOntologies.turtle(IntStream.range(1, 1_000)
                .mapToObj(i -> "<urn:c:" + i + "> rdfs:subClassOf <urn:c:" + (i - 1) + "> .")
                .collect(Collectors.joining("\n", ALIASES + axiom.replace("CLASS", "<urn:c:0>"), "")));
        Reasoning limited = Reasoning.rdfs().withLimits(new ReasoningLimits(ReasoningLimits.DEFAULT.time(), 30_000));

        FactGraph graph = TestFacts.graphOf(limited, List.of(chain), List.of(":acme a <urn:c:999> ."));

        assertThat(TestFacts.names(TestFacts.select(graph, "{ ?provider a <urn:c:1> }")))
                .containsExactly("acme");
    }

    static List<String> axiomsWithReservedTerms() {
        return HierarchyComparison.AXIOMS_WITH_RESERVED_TERMS;
    }

    @ParameterizedTest
    @MethodSource("axiomsWithReservedTerms")
    void selectorsAgreeWithJenaOnAxiomsWithReservedTerms(String axiom) {
        assertThat(seeds().mapToObj(seed -> HierarchyComparison.differencesOfRdfs(seed, axiom)))
                .allMatch(List::isEmpty);
    }

    @ParameterizedTest
    @MethodSource("axiomsWithReservedTerms")
    void conceptsAgreeWithJenaOnAxiomsWithReservedTerms(String axiom) {
        List<Iri> terms =
                IntStream.range(0, 8).mapToObj(i -> new Iri("urn:c:" + i)).toList();
        List<Ontology> ontologies = List.of(TestOntologies.turtle(ALIASES + axiom.replace("CLASS", "<urn:c:1>") + """
                <urn:c:1> :narrows <urn:c:0> ; a rdfs:Class . <urn:c:2> :narrows <urn:c:1> . <urn:c:3> rdfs:subClassOf <urn:c:2> .
                <urn:c:4> a <urn:c:3> . <urn:c:5> a rdfs:Class . <urn:c:6> rdfs:subClassOf <urn:c:5> . <urn:c:7> a <urn:c:6> .
                """));
        TagIndex own = TagIndex.of(Reasoning.rdfs().compile(ontologies).compiled(), terms);
        TagIndex jena = TagIndex.of(
                Reasoning.of(ReasonerRegistry.getRDFSReasoner())
                        .compile(ontologies)
                        .compiled(),
                terms);

        for (Iri term : terms) {
            MatchQuery query = MatchQuery.of(TagPattern.parse(term.ntriples()));
            assertThat(own.match(query).matches())
                    .as("%s", term)
                    .isEqualTo(jena.match(query).matches());
        }
    }

    @Test
    void owlReadsDbpediaWithinTheDefaultLimits() {
        FactGraph graph = TestFacts.graphOf(
                Reasoning.owl(),
                List.of(TestOntologies.dbpedia()),
                List.of(":acme a <http://dbpedia.org/ontology/Bank> ."));

        assertThat(TestFacts.names(TestFacts.select(graph, "{ ?provider a <http://schema.org/Organization> }")))
                .containsExactly("acme");
    }
}
