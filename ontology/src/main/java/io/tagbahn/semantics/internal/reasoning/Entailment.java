// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.reasoning;

import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.local.TransitiveGraph;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.util.iterator.ExtendedIterator;
import org.apache.jena.vocabulary.RDFS;

/**
 * What a reasoner concludes from some data, without most of the closure of the hierarchies. Used on the reasoner's
 * thread.
 */
interface Entailment {

    List<Node> HIERARCHIES = List.of(RDFS.Nodes.subPropertyOf, RDFS.Nodes.subClassOf);

    /**
     * Returns the triples with the predicate of an axiom. It may leave out those that a {@link TermClosure} of the
     * others implies.
     */
    ExtendedIterator<Triple> axioms(Node predicate);

    /** Returns the triples from which the {@link #view} yields all conclusions. */
    ExtendedIterator<Triple> triples();

    /**
     * Returns a function that wraps those triples in a {@link TransitiveGraph}. The function holds no reference to this
     * entailment.
     */
    UnaryOperator<Graph> view();

    /** The entailment of a model without a reasoner. */
    record Stated(Graph data) implements Entailment {
        @Override
        public ExtendedIterator<Triple> axioms(Node predicate) {
            return data.find(Node.ANY, predicate, Node.ANY);
        }

        @Override
        public ExtendedIterator<Triple> triples() {
            return data.find();
        }

        @Override
        public UnaryOperator<Graph> view() {
            return triples -> new TransitiveGraph(triples, List.of());
        }
    }
}
