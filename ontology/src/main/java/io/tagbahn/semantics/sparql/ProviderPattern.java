// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.sparql;

import io.tagbahn.model.Diagnostic;
import io.tagbahn.semantics.local.PatternMatches;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.jena.atlas.iterator.Iter;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.sparql.core.Var;
import org.apache.jena.sparql.engine.binding.Binding;

/**
 * A pattern about {@code ?provider}, in any part of a query. It misses what an ontology or another host states about a provider's original IRI.
 *
 * @param other the term at the pattern's other end
 * @param isInverse whether {@code ?provider} is the object
 */
record ProviderPattern(Node link, Node other, boolean isInverse) implements ProviderIriCheck {

    /** The most patterns of one query that are checked. */
    private static final int PATTERNS_MAX = 100;

    /** Leaves out the patterns that the query also applies to the original IRI. */
    static List<ProviderPattern> among(List<Triple> patterns, Node provider) {
        Set<ProviderPattern> handled = about(provider, patterns)
                .filter(step -> step.link.equals(VERSION_OF))
                .flatMap(step -> about(step.other, patterns))
                .collect(Collectors.toSet());
        return about(provider, patterns)
                .filter(pattern -> !pattern.link.equals(VERSION_OF) && !handled.contains(pattern))
                .distinct()
                .limit(PATTERNS_MAX)
                .toList();
    }

    private static Stream<ProviderPattern> about(Node term, List<Triple> patterns) {
        return patterns.stream()
                .filter(pattern ->
                        pattern.getSubject().equals(term) || pattern.getObject().equals(term))
                .map(pattern -> pattern.getSubject().equals(term)
                        ? new ProviderPattern(pattern.getPredicate(), pattern.getObject(), false)
                        : new ProviderPattern(pattern.getPredicate(), pattern.getSubject(), true));
    }

    ProviderPattern with(Binding values) {
        Node value = Var.lookup(values, other);
        return new ProviderPattern(Var.lookup(values, link), value.isConcrete() ? value : Node.ANY, isInverse);
    }

    private PatternMatches matchesIn(Graph graph) {
        return isInverse ? PatternMatches.objects(graph, other, link) : PatternMatches.subjects(graph, link, other);
    }

    @Override
    public boolean mayApply(Graph graph) {
        return link.isURI()
                && (isInverse ? graph.contains(other, link, Node.ANY) : graph.contains(Node.ANY, link, other));
    }

    @Override
    public Optional<Node> missedProvider(Graph graph) {
        return missedAmong(
                other.isConcrete()
                        ? Iter.asStream(matchesIn(graph).terms())
                        : graph.stream(Node.ANY, VERSION_OF, Node.ANY).map(Triple::getObject),
                graph);
    }

    @Override
    public Optional<Node> missedAmong(Stream<Node> originals, Graph graph) {
        PatternMatches matches = matchesIn(graph);
        return originals
                .filter(original -> graph.contains(Node.ANY, VERSION_OF, original)
                        && matches.contains(original)
                        && graph.stream(Node.ANY, VERSION_OF, original)
                                .anyMatch(version -> !matches.contains(version.getSubject())))
                .findFirst();
    }

    @Override
    public Diagnostic warning() {
        String iri = "<" + link.getURI() + ">";
        return Diagnostic.about(
                link.getURI(),
                "matches a provider's original IRI, but not its versions; to match those, write "
                        + (isInverse
                                ? iri + "/^prov:specializationOf? ?provider"
                                : "?provider prov:specializationOf?/" + iri)
                        + ", with PREFIX prov: <" + VERSION_OF.getNameSpace() + ">");
    }
}
