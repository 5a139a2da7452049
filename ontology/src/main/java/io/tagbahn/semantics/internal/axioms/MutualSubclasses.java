// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.axioms;

import java.util.List;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.graph.impl.GraphBase;
import org.apache.jena.util.iterator.ExtendedIterator;
import org.apache.jena.vocabulary.OWL;
import org.apache.jena.vocabulary.RDFS;

/**
 * The two {@code rdfs:subClassOf} triples that repeat each {@code owl:equivalentClass} of a compiled taxonomy, because
 * RDFS has no equivalence.
 *
 * <p>The Turtle states them for other RDF tools and for clients of earlier releases, but the Turtle that those releases
 * stored does not. Both forms must mean the same, so only the equivalence is read as an axiom, and a reasoner gets the
 * triples wherever that axiom applies.
 */
public final class MutualSubclasses {

    private static final Node EQUIVALENT = OWL.equivalentClass.asNode();
    private static final Node SUBCLASS = RDFS.Nodes.subClassOf;

    private MutualSubclasses() {}

    /** Returns the triples that repeat an equivalence, and none for any other triple. */
    public static List<Triple> of(Triple triple) {
        Node one = triple.getSubject();
        Node other = triple.getObject();
        return triple.getPredicate().equals(EQUIVALENT)
                ? List.of(Triple.create(one, SUBCLASS, other), Triple.create(other, SUBCLASS, one))
                : List.of();
    }

    /** Returns a view of a taxonomy without the triples that repeat its equivalences. */
    public static Graph hiddenIn(Graph taxonomy) {
        return new GraphBase() {
            @Override
            protected ExtendedIterator<Triple> graphBaseFind(Triple pattern) {
                return taxonomy.find(pattern)
                        .filterDrop(triple -> triple.getPredicate().equals(SUBCLASS)
                                && (taxonomy.contains(triple.getSubject(), EQUIVALENT, triple.getObject())
                                        || taxonomy.contains(triple.getObject(), EQUIVALENT, triple.getSubject())));
            }
        };
    }
}
