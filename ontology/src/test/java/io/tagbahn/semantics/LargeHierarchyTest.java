// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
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
