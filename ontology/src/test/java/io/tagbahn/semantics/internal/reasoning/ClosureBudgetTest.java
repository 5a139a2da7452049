// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.reasoning;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.OntologyScope;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.description.Facts;
import io.tagbahn.semantics.internal.local.DescriptionGraph;
import io.tagbahn.semantics.internal.local.PersistentMap;
import io.tagbahn.semantics.internal.local.TransitiveGraph;
import io.tagbahn.semantics.internal.selection.FactGraph;
import io.tagbahn.semantics.internal.selection.OwnStatements;
import io.tagbahn.semantics.internal.sparql.Budget;
import io.tagbahn.semantics.internal.view.Versions;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.graph.impl.GraphBase;
import org.apache.jena.sparql.graph.GraphFactory;
import org.apache.jena.util.iterator.ExtendedIterator;
import org.apache.jena.vocabulary.RDFS;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The closure of a hierarchy is far larger than its edges. In these tests, the clock counts the stored triples that are read. */
final class ClosureBudgetTest {

    private static final int CLASSES = 400;
    private static final Node SUBCLASS = RDFS.Nodes.subClassOf;

    /** Allows a few passes over the edges of a chain. The closure has about ten times as many triples as this. */
    private static final int READS_MAX = 20 * CLASSES;

    /** A budget reads the clock only after several steps. */
    private static final int LATE_READS_MAX = 200;

    private final Graph edges = GraphFactory.createDefaultGraph();
    private long reads;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "?provider ?p ?provider",
                "?provider rdfs:subClassOf ?provider",
                "?provider rdfs:subClassOf ?any FILTER (?any = ?provider)",
                "?provider :label ?label FILTER NOT EXISTS { ?provider rdfs:subClassOf :c399 }",
                "?provider !:label ?provider",
                "?provider :absent* ?other"
            })
    void queryOverAChainStopsAtItsTimeLimit(String where) {
        addChain();

        assertStopsInTime(where);
    }

    /** Every path of this hierarchy is also an edge, so following the edges yields no further triple. */
    @Test
    void searchThatAddsNoTripleStopsAtTheTimeLimit() {
        for (int upper = 0; upper < 60; upper++) {
            for (int lower = 0; lower < upper; lower++) {
                edges.add(type(lower), SUBCLASS, type(upper));
            }
        }

        assertStopsInTime("?provider rdfs:subClassOf ?provider");
    }

    @Test
    void scanOfTheDescriptionsChecksTheTimeLimit() {
        Node acme = term("acme");
        List<Triple> triples = IntStream.range(0, 5_000)
                .mapToObj(i -> Triple.create(acme, term("offers"), type(i)))
                .toList();
        FactGraph graph = factGraph(new DescriptionGraph(edges).with(Map.of(acme, triples)));
        Budget budget = new Budget(100_000, () -> reads++, Duration.ofNanos(10), ClosureBudgetTest::tooSlow);

        assertThatThrownBy(() -> graph.select(selector("?provider ?p ?provider"), budget))
                .hasMessageContaining("too slow");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "?provider :uses ?class . ?class rdfs:subClassOf ?upper . ?upper :label ?label",
                "?provider :uses ?class . ?class :label ?label . ?label rdfs:subClassOf :c399",
                "?provider :uses ?class . ?class rdfs:subClassOf ?upper . ?upper rdfs:subClassOf :c399",
                "?provider :uses ?class ; rdfs:subClassOf :c399"
            })
    void diagnosticsDoNotReadTheClosure(String where) {
        addChain();
        for (int i = 0; i + 2 < CLASSES; i += 2) {
            edges.add(type(i), Vocabulary.node(Facts.SPECIALIZATION_OF.value()), type(i + 1));
            edges.add(term("other"), term("label"), type(i));
        }

        assertThat(countingGraph().select(selector(where), budget()).iris()).isEmpty();
        assertThat(reads).isLessThan(READS_MAX);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "?provider rdfs:subClassOf ?any",
                "?provider rdfs:subClassOf :c399",
                "?provider rdfs:subClassOf ?provider",
                ":c0 rdfs:subClassOf ?provider"
            })
    void candidatesAreFoundWithoutReadingTheClosure(String where) {
        addChain();

        assertThat(countingGraph().candidates(selector(where), Collections.emptyIterator(), CLASSES))
                .hasValueSatisfying(candidates -> assertThat(candidates).hasSize(CLASSES - 1));
        assertThat(reads).isLessThan(READS_MAX);
    }

    private void assertStopsInTime(String where) {
        FactGraph graph = countingGraph();

        assertThatThrownBy(() -> graph.select(selector(where), budget())).hasMessageContaining("too slow");
        assertThat(reads).isLessThan(READS_MAX + LATE_READS_MAX);
    }

    private void addChain() {
        for (int i = 1; i < CLASSES; i++) {
            edges.add(type(i - 1), SUBCLASS, type(i));
            edges.add(type(i), term("label"), term("label" + i));
        }
    }

    private FactGraph countingGraph() {
        Graph counted = new GraphBase() {
            @Override
            protected ExtendedIterator<Triple> graphBaseFind(Triple pattern) {
                return edges.find(pattern).mapWith(triple -> {
                    reads++;
                    return triple;
                });
            }
        };
        return factGraph(new DescriptionGraph(new TransitiveGraph(counted, List.of(SUBCLASS))));
    }

    private static FactGraph factGraph(Graph graph) {
        TagReasoner reasoner = new TagReasoner(Reasoning.rdfs().setup(), List.of(), OntologyScope.EVERYTHING);
        OwnStatements none =
                new OwnStatements(reasoner.sharedAmong(List.of()), PersistentMap.empty(), PersistentMap.empty());
        return new FactGraph(
                new FactGraph.Contents(graph, PersistentMap.empty(), new Versions(reasoner.synonyms()), none),
                TermClosure.empty(),
                reasoner,
                0);
    }

    private Budget budget() {
        return new Budget(100_000, () -> reads, Duration.ofNanos(READS_MAX), ClosureBudgetTest::tooSlow);
    }

    private static InvalidArgument tooSlow() {
        return new InvalidArgument("query", "too slow");
    }

    private static SparqlSelector selector(String where) {
        return SparqlSelector.parse(
                "PREFIX : <urn:shop:> PREFIX rdfs: <" + Vocabulary.RDFS + "> SELECT ?provider { " + where + " }");
    }

    private static Node type(int number) {
        return term("c" + number);
    }

    private static Node term(String name) {
        return Vocabulary.node("urn:shop:" + name);
    }
}
