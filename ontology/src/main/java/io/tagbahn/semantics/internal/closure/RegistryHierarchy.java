// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.closure;

import io.tagbahn.model.MatchMode;
import io.tagbahn.semantics.internal.axioms.Axiom;
import io.tagbahn.semantics.internal.axioms.AxiomKind;
import io.tagbahn.semantics.internal.axioms.PlainNames;
import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.description.Facts;
import io.tagbahn.semantics.internal.local.TransitiveGraph;
import io.tagbahn.semantics.internal.rules.PredicateSet;
import io.tagbahn.semantics.internal.view.CanonicalTerms;
import io.tagbahn.semantics.internal.view.SchemaOrg;
import io.tagbahn.semantics.internal.view.Synonyms;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.vocabulary.RDF;

/**
 * Applies the hierarchy by which the registry matches tags to triples, so that a selector finds what a lookup finds.
 * Immutable.
 */
public final class RegistryHierarchy {

    private final TermClosure closure;
    private final Synonyms synonyms;

    public RegistryHierarchy(TermClosure closure) {
        this.closure = closure;
        Map<Node, List<Node>> groups = equivalentTerms();
        this.synonyms = new Synonyms(groups, inverses(new Synonyms(groups, Map.of())));
    }

    public Synonyms synonyms() {
        return synonyms;
    }

    /** Returns the terms under which a lookup finds a type. */
    public Set<Node> aboveType(Node type) {
        return above(type, closure.terms());
    }

    public Set<Node> aboveProperty(Node property) {
        return above(property, closure.predicates());
    }

    private Set<Node> above(Node term, Hierarchy order) {
        Set<Node> found = new HashSet<>();
        int node = term.isURI() ? closure.node(term.getURI()) : -1;
        if (node >= 0) {
            order.forEachAbove(node, above -> {
                if (above < closure.names().size() && isIri(above)) {
                    found.add(termOf(above));
                }
            });
        }
        found.remove(term);
        return found;
    }

    private boolean isIri(int node) {
        return !Axiom.isBlank(closure.names().get(node));
    }

    private Node termOf(int node) {
        return Vocabulary.node(closure.names().get(node));
    }

    /** Returns a triple, and those that follow from it by the hierarchy. */
    public Stream<Triple> implied(Triple fact) {
        Node subject = fact.getSubject();
        return Stream.concat(Stream.of(fact.getPredicate()), aboveProperty(fact.getPredicate()).stream())
                .flatMap(predicate -> Stream.concat(
                                Stream.of(CanonicalTerms.of(fact.getObject())),
                                predicate.equals(RDF.Nodes.type)
                                        ? aboveType(fact.getObject()).stream()
                                        : Stream.empty())
                        .map(object -> Triple.create(subject, predicate, object)));
    }

    /** Adds the predicates whose statements match one of these. */
    public PredicateSet withSources(PredicateSet predicates) {
        PatternTerms terms = new PatternTerms(closure);
        return predicates.union(PredicateSet.of(predicates.iris().stream()
                .flatMap(predicate -> SchemaOrg.spellingsOf(Vocabulary.node(predicate)).stream())
                .flatMap(spelling -> Concepts.iri(spelling.getURI()).stream())
                .flatMap(iri -> terms.matchingPredicate(iri, MatchMode.SPECIALISE))
                .toList()));
    }

    /** A cycle of subclasses needs no group, because its classes inherit each other's instances. */
    private Map<Node, List<Node>> equivalentTerms() {
        Map<Node, List<Node>> equals = new HashMap<>();
        for (Axiom axiom : closure.axioms()) {
            if (axiom.kind().effect() == AxiomKind.Effect.EQUAL
                    && hasSynonyms(axiom.subject())
                    && hasSynonyms(axiom.object())) {
                Node one =
                        SchemaOrg.spellingsOf(Vocabulary.node(axiom.subject())).get(0);
                Node other =
                        SchemaOrg.spellingsOf(Vocabulary.node(axiom.object())).get(0);
                if (!one.equals(other)) {
                    equals.computeIfAbsent(one, first -> new ArrayList<>()).add(other);
                    equals.computeIfAbsent(other, first -> new ArrayList<>()).add(one);
                }
            }
        }
        Map<Node, List<Node>> groups = new HashMap<>();
        for (Node term : equals.keySet()) {
            if (!groups.containsKey(term)) {
                List<Node> group =
                        TransitiveGraph.reachable(
                                        term,
                                        member -> equals.getOrDefault(member, List.of())
                                                .iterator())
                                .stream()
                                .flatMap(member -> SchemaOrg.spellingsOf(member).stream())
                                .sorted(Comparator.comparing(this::isFormerName).thenComparing(Node::getURI))
                                .toList();
                group.forEach(member -> groups.put(member, group));
            }
        }
        return groups;
    }

    private static boolean hasSynonyms(String term) {
        return !Axiom.isBlank(term) && !Facts.isStandard(term) && !PlainNames.isTerm(term);
    }

    private boolean isFormerName(Node term) {
        return Concepts.iri(term.getURI())
                .flatMap(closure.concepts()::renamedTo)
                .isPresent();
    }

    private Map<Node, List<Node>> inverses(Synonyms names) {
        Map<Node, List<Node>> inverses = new HashMap<>();
        int count = closure.names().size();
        for (int node = 0; closure.hasSwaps() && node < count; node++) {
            if (isIri(node) && closure.hasNameSwapped(closure.predicates().classOf(node))) {
                Node property = names.nameOf(termOf(node));
                closure.predicates().forEachAbove(node, above -> {
                    if (above >= count && isIri(above - count)) {
                        inverses.computeIfAbsent(names.nameOf(termOf(above - count)), first -> new ArrayList<>())
                                .add(property);
                    }
                });
            }
        }
        return inverses;
    }
}
