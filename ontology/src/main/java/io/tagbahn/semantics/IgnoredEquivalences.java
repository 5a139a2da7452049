// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import io.tagbahn.model.Diagnostic;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.jena.atlas.iterator.Iter;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.vocabulary.OWL;
import org.apache.jena.vocabulary.RDF;
import org.apache.jena.vocabulary.RDFS;

/** Finds the facts that a query misses because the registry follows an equivalence of OWL, and the reasoner does not. Thread-safe. */
final class IgnoredEquivalences {

    enum Kind {
        CLASS(OWL.equivalentClass.asNode(), RDFS.Nodes.subClassOf),
        PROPERTY(OWL.equivalentProperty.asNode(), RDFS.Nodes.subPropertyOf);

        private final String equivalence;
        private final String hierarchy;

        Kind(Node equivalence, Node hierarchy) {
            this.equivalence = equivalence.getURI();
            this.hierarchy = hierarchy.getURI();
        }

        /** Returns a fact in which a term is the class or the property. */
        private Triple fact(Node subject, Node term, Node object) {
            return this == CLASS ? Triple.create(subject, RDF.Nodes.type, term) : Triple.create(subject, term, object);
        }
    }

    private record Use(Kind kind, String term) {}

    private final Graph graph;
    private final Closure closure;
    private final boolean isRdfs;

    /** Has only terms of the closure, which bounds its size. */
    private final Map<Use, List<String>> missedTerms = new ConcurrentHashMap<>();

    /** @param isRdfs whether the reasoner is that of RDFS; other rules may not read the facts of an equivalent property */
    IgnoredEquivalences(Graph graph, Closure closure, boolean isRdfs) {
        this.isRdfs = isRdfs;
        this.graph = graph;
        this.closure = closure;
    }

    /** @param asked all terms of the query, which misses nothing by a term that it also names */
    Stream<Diagnostic> warnings(Kind kind, String term, Set<String> asked) {
        if (closure.node(term) < 0 || (kind == Kind.PROPERTY && !isRdfs)) {
            return Stream.empty();
        }
        return missedTerms.computeIfAbsent(new Use(kind, term), this::findMissedTerms).stream()
                .filter(other -> !asked.contains(other))
                .limit(1)
                .map(other -> Diagnostic.about(
                        term,
                        "does not match the facts that use <" + other + ">, because the reasoner ignores owl:"
                                + kind.equivalence.substring(Vocabulary.OWL.length())
                                + "; use the reasoner owl, or ask for both terms"));
    }

    private List<String> findMissedTerms(Use use) {
        Kind kind = use.kind();
        Node term = Vocabulary.node(use.term());
        return graph.stream(Node.ANY, Vocabulary.node(kind.equivalence), Node.ANY)
                .flatMap(axiom -> Stream.of(axiom.getSubject(), axiom.getObject()))
                .filter(other -> other.isURI() && !other.equals(term))
                .distinct()
                .filter(other -> graph.contains(kind.fact(Node.ANY, other, Node.ANY))
                        && closure.isUnder(other.getURI(), use.term())
                        && !graph.contains(other, Vocabulary.node(kind.hierarchy), term)
                        && Iter.asStream(graph.find(kind.fact(Node.ANY, other, Node.ANY)))
                                .anyMatch(
                                        fact -> !graph.contains(kind.fact(fact.getSubject(), term, fact.getObject()))))
                .map(Node::getURI)
                .sorted()
                .toList();
    }
}
