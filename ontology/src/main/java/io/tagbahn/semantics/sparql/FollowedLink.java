// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.sparql;

import io.tagbahn.annotation.Internal;
import io.tagbahn.model.Diagnostic;
import io.tagbahn.semantics.local.PatternMatches;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.jena.atlas.iterator.Iter;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;

/**
 * Two patterns of a query in the form {@code [] link ?target . ?target property value}.
 *
 * @param value {@link Node#ANY} for a variable
 * @hidden
 */
@Internal
public record FollowedLink(Node link, Node property, Node value) implements ProviderIriCheck {

    /** The most links of one query that are checked. */
    private static final int LINKS_MAX = 100;

    static List<FollowedLink> among(List<Triple> patterns) {
        Map<Node, List<Triple>> bySubject = patterns.stream()
                .filter(pattern -> pattern.getSubject().isVariable()
                        && pattern.getPredicate().isURI())
                .collect(Collectors.groupingBy(Triple::getSubject));
        return patterns.stream()
                .filter(first ->
                        first.getPredicate().isURI() && !first.getPredicate().equals(VERSION_OF))
                .flatMap(first -> bySubject.getOrDefault(first.getObject(), List.of()).stream()
                        .map(next -> new FollowedLink(
                                first.getPredicate(),
                                next.getPredicate(),
                                next.getObject().isVariable() ? Node.ANY : next.getObject())))
                .limit(LINKS_MAX)
                .toList();
    }

    @Override
    public boolean mayApply(Graph graph) {
        return graph.contains(Node.ANY, property, value);
    }

    /** Returns a provider's original IRI to which the link leads, while only the provider's versions have the wanted fact. */
    @Override
    public Optional<Node> missedProvider(Graph graph) {
        return missedAmong(
                Iter.asStream(PatternMatches.objects(graph, Node.ANY, link).terms()), graph);
    }

    @Override
    public Optional<Node> missedAmong(Stream<Node> targets, Graph graph) {
        PatternMatches withFact = PatternMatches.subjects(graph, property, value);
        return targets.distinct()
                .filter(target -> graph.contains(Node.ANY, link, target) && !withFact.contains(target))
                .filter(target -> graph.stream(Node.ANY, VERSION_OF, target)
                        .anyMatch(version -> withFact.contains(version.getSubject())))
                .findFirst();
    }

    @Override
    public Diagnostic warning() {
        return Diagnostic.about(
                link.getURI(),
                "leads to a provider whose facts are under a generated IRI; to reach them, write <" + link.getURI()
                        + ">/^prov:specializationOf, with PREFIX prov: <" + VERSION_OF.getNameSpace() + ">");
    }
}
