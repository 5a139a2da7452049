// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

import io.tagbahn.semantics.local.TransitiveGraph;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.apache.jena.atlas.iterator.Iter;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.graph.compose.DisjointUnion;
import org.apache.jena.rdf.model.ModelFactory;
import org.apache.jena.reasoner.TriplePattern;
import org.apache.jena.reasoner.rulesys.Rule;
import org.apache.jena.util.iterator.ExtendedIterator;
import org.apache.jena.util.iterator.WrappedIterator;
import org.apache.jena.vocabulary.RDF;
import org.apache.jena.vocabulary.RDFS;

/**
 * The conclusions of Jena's RDFS reasoner, except that domains and ranges assign no types. They need no rule engine, because each follows from
 * one triple and the hierarchy above one of its terms. The comments name the rules in Jena's {@code rdfs-fb-tgc-noresource.rules}.
 */
final class RdfsEntailment implements Entailment {

    private static final Node NOTHING = Vocabulary.node(Vocabulary.OWL + "Nothing");
    private static final Node TYPE = RDF.Nodes.type;
    private static final Node SUBCLASS = RDFS.Nodes.subClassOf;
    private static final Node SUBPROPERTY = RDFS.Nodes.subPropertyOf;

    private final Graph data;
    private final Graph concluded = ModelFactory.createDefaultModel().getGraph();
    private final Graph stored;
    private final TransitiveGraph closed;
    private final ReasoningBudget budget;

    /** Whether a {@link Closure}, which ignores the terms of RDF, RDFS and OWL, would miss what is inherited through them. */
    private final boolean inheritsThroughReservedTerms;

    /** @param rules supply the axioms of RDFS */
    RdfsEntailment(Graph data, List<Rule> rules, ReasoningBudget budget) {
        this.data = data;
        this.budget = budget;
        this.stored = new DisjointUnion(data, concluded);
        this.closed = new TransitiveGraph(stored, HIERARCHIES);
        rules.stream()
                .filter(rule -> rule.bodyLength() == 0 && rule.getHeadElement(0) instanceof TriplePattern)
                .forEach(axiom -> add(((TriplePattern) axiom.getHeadElement(0)).asTriple()));
        placeDeclaredTerms();
        resolveAliases();
        this.inheritsThroughReservedTerms = !superproperties(TYPE).isEmpty()
                || HIERARCHIES.stream()
                        .anyMatch(predicate -> !superproperties(predicate).isEmpty()
                                || withPredicate(predicate).stream().anyMatch(RdfsEntailment::leavesReservedTerms));
        if (inheritsThroughReservedTerms) {
            HIERARCHIES.forEach(predicate -> reflexive(predicate).toList().forEach(this::add));
        }
        stored.find(Node.ANY, SUBPROPERTY, Node.ANY)
                .mapWith(Triple::getSubject)
                .toSet()
                .forEach(this::inheritProperty);
        if (inheritsThroughReservedTerms) {
            metered(inheritedTypes()).toList().forEach(this::add);
            inheritProperty(TYPE);
        }
    }

    private static boolean leavesReservedTerms(Triple edge) {
        return (isReserved(edge.getSubject()) && !isReserved(edge.getObject()))
                || edge.getObject().equals(NOTHING);
    }

    private static boolean isReserved(Node term) {
        return term.isURI() && Vocabulary.isReserved(term.getURI());
    }

    private void add(Triple triple) {
        budget.check();
        if (!data.contains(triple) && !concluded.contains(triple)) {
            budget.charge(1);
            concluded.add(triple);
        }
    }

    private List<Triple> withPredicate(Node predicate) {
        return stored.find(Node.ANY, predicate, Node.ANY).toList();
    }

    private List<Node> instancesOf(Node type) {
        return stored.find(Node.ANY, TYPE, type).mapWith(Triple::getSubject).toList();
    }

    /** rdfs2-partial, rdfs3-partial, rdfs5b, rdfs7b and rdfs10. */
    private void placeDeclaredTerms() {
        for (Node predicate : List.of(RDFS.Nodes.domain, RDFS.Nodes.range)) {
            withPredicate(predicate).forEach(triple -> add(Triple.create(triple.getObject(), TYPE, RDFS.Nodes.Class)));
        }
        instancesOf(RDFS.Nodes.Class).forEach(type -> add(Triple.create(type, SUBCLASS, RDFS.Nodes.Resource)));
        instancesOf(RDF.Nodes.Property).forEach(property -> add(Triple.create(property, SUBPROPERTY, property)));
        instancesOf(RDFS.ContainerMembershipProperty.asNode())
                .forEach(property -> add(Triple.create(property, SUBPROPERTY, RDFS.member.asNode())));
    }

    /** A subproperty of {@code rdfs:subClassOf} or {@code rdfs:subPropertyOf} adds edges, which may declare further such aliases. */
    private void resolveAliases() {
        int before;
        do {
            before = concluded.size();
            for (Node predicate : HIERARCHIES) {
                for (Node alias : closed.below(predicate, SUBPROPERTY)) {
                    withPredicate(alias)
                            .forEach(edge -> add(Triple.create(edge.getSubject(), predicate, edge.getObject())));
                }
            }
        } while (concluded.size() > before);
    }

    private Set<Node> superproperties(Node property) {
        Set<Node> above = closed.above(property, SUBPROPERTY);
        above.remove(property);
        return above;
    }

    /** rdfs6. */
    private void inheritProperty(Node property) {
        Set<Node> above = stored.contains(Node.ANY, property, Node.ANY) ? superproperties(property) : Set.of();
        if (!above.isEmpty()) {
            for (Triple triple :
                    metered(closed.find(Node.ANY, property, Node.ANY)).toList()) {
                above.forEach(upper -> add(Triple.create(triple.getSubject(), upper, triple.getObject())));
            }
        }
    }

    private ExtendedIterator<Triple> metered(ExtendedIterator<Triple> triples) {
        return triples.mapWith(triple -> {
            budget.charge(1);
            return triple;
        });
    }

    /** rdfs9. A triple may come twice. */
    private ExtendedIterator<Triple> inheritedTypes() {
        Set<Node> types =
                stored.find(Node.ANY, TYPE, Node.ANY).mapWith(Triple::getObject).toSet();
        return WrappedIterator.create(Iter.flatMap(types.iterator(), this::inheritedFrom));
    }

    private Iterator<Triple> inheritedFrom(Node type) {
        Set<Node> above = closed.above(type, SUBCLASS);
        return Iter.flatMap(
                instancesOf(type).iterator(),
                instance -> Iter.map(above.iterator(), upper -> Triple.create(instance, TYPE, upper)));
    }

    /** Each term of a hierarchy is under itself. */
    private ExtendedIterator<Triple> reflexive(Node predicate) {
        Set<Node> terms = new HashSet<>();
        withPredicate(predicate).forEach(edge -> Collections.addAll(terms, edge.getSubject(), edge.getObject()));
        return WrappedIterator.create(terms.iterator()).mapWith(term -> Triple.create(term, predicate, term));
    }

    @Override
    public ExtendedIterator<Triple> axioms(Node predicate) {
        if (inheritsThroughReservedTerms) {
            return closed.find(Node.ANY, predicate, Node.ANY);
        }
        ExtendedIterator<Triple> found =
                concluded.find(Node.ANY, predicate, Node.ANY).andThen(data.find(Node.ANY, predicate, NOTHING));
        // A closure also ignores that a class is its own instance.
        Iterator<Node> ownInstances = stored.find(Node.ANY, predicate, Node.ANY)
                .filterKeep(triple -> triple.getSubject().equals(triple.getObject()))
                .mapWith(Triple::getSubject);
        return predicate.equals(TYPE) ? found.andThen(Iter.flatMap(ownInstances, this::inheritedFrom)) : found;
    }

    @Override
    public ExtendedIterator<Triple> triples() {
        return inheritsThroughReservedTerms
                ? stored.find()
                : stored.find()
                        .andThen(reflexive(SUBCLASS))
                        .andThen(reflexive(SUBPROPERTY))
                        .andThen(inheritedTypes());
    }

    @Override
    public List<Node> transitivePredicates() {
        return HIERARCHIES;
    }
}
