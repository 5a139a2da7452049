// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.shapes;

import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.syntax.ParseMeter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.vocabulary.RDF;
import org.apache.jena.vocabulary.RDFS;

/**
 * The part of a document that a {@link ShapeCheck} is compiled from. It loads no class of jena-shacl.
 *
 * @param triples the triples with a predicate of SHACL, and their lists, in the same order on every node
 * @param predicates all predicates of the document, which show whether a shape can read any of its facts
 * @param bytes an estimate of the memory that these take
 */
public record StatedShapes(List<Triple> triples, Set<String> predicates, long bytes) {

    static final String SH = "http://www.w3.org/ns/shacl#";

    private static final long ENTRY_BYTES = 200;

    public static StatedShapes of(Graph graph, ParseMeter meter) {
        List<Triple> triples = new ArrayList<>();
        Set<String> predicates = new HashSet<>();
        graph.find().forEach(triple -> {
            meter.charge(predicates.add(triple.getPredicate().getURI()) ? ENTRY_BYTES : 0);
            if (triple.getPredicate().getURI().startsWith(SH)) {
                meter.charge(ENTRY_BYTES);
                triples.add(triple);
            }
        });
        Set<Node> seen = new HashSet<>();
        long bytes = ENTRY_BYTES * predicates.size();
        for (int i = 0; i < triples.size(); i++) {
            Node subject = triples.get(i).getSubject();
            Node object = triples.get(i).getObject();
            meter.charge(ENTRY_BYTES);
            bytes += ENTRY_BYTES + 2L * object.toString().length();
            if (seen.add(object)) {
                graph.find(object, RDF.Nodes.first, Node.ANY).forEach(triples::add);
                graph.find(object, RDF.Nodes.rest, Node.ANY).forEach(triples::add);
            }
            if (isOwnTarget(graph, subject) && seen.add(Vocabulary.node(SH + subject))) {
                triples.add(Triple.create(subject, sh("targetClass"), subject));
            }
        }
        return new StatedShapes(List.copyOf(triples), predicates, bytes);
    }

    /** Returns whether the document writes SHACL's namespace with {@code https}. */
    public boolean hasWrongNamespace() {
        return predicates.stream().anyMatch(iri -> iri.startsWith("https://www.w3.org/ns/shacl#"));
    }

    /** A shape that is also a class has an implicit class target (SHACL, section 2.1.3.3). */
    private static boolean isOwnTarget(Graph graph, Node shape) {
        return graph.contains(shape, RDF.Nodes.type, RDFS.Nodes.Class)
                && (graph.contains(shape, RDF.Nodes.type, sh("NodeShape"))
                        || graph.contains(shape, RDF.Nodes.type, sh("PropertyShape")));
    }

    static Node sh(String name) {
        return Vocabulary.node(SH + name);
    }
}
