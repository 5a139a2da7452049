// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.reasoning;

import io.tagbahn.semantics.internal.axioms.Vocabulary;
import io.tagbahn.semantics.internal.closure.RegistryHierarchy;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.description.Facts;
import io.tagbahn.semantics.internal.local.TransitiveGraph;
import io.tagbahn.semantics.internal.view.SchemaOrg;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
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
 * The conclusions of Jena's RDFS reasoner, except that domains and ranges assign no types. They need no rule engine,
 * because each follows from one triple and the hierarchy above one of its terms. The comments name the rules in Jena's
 * {@code rdfs-fb-tgc-noresource.rules}.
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
    private final Optional<RegistryHierarchy> registry;

    /** The classes and properties under {@code owl:Nothing}. */
    private final Set<Node> unsatisfiable = new HashSet<>();

    /** The superproperties of each hierarchy's own predicate. */
    private final Map<Node, Set<Node>> aboveHierarchies = new HashMap<>();

    /** Whether inherited types are stored, which a superproperty of {@code rdf:type} needs. */
    private final boolean storesInheritedTypes;

    /**
     * @param rules supply the axioms of RDFS
     * @param registry the registry's further axioms. They affect only {@link #triples}, because a closure already has
     *     them.
     */
    RdfsEntailment(Graph data, List<Rule> rules, Optional<RegistryHierarchy> registry, ReasoningBudget budget) {
        this.registry = registry;
        this.data = data;
        this.budget = budget;
        this.stored = new DisjointUnion(data, concluded);
        this.closed = new TransitiveGraph(stored, HIERARCHIES);
        rules.stream()
                .filter(rule -> rule.bodyLength() == 0 && rule.getHeadElement(0) instanceof TriplePattern)
                .forEach(axiom -> add(((TriplePattern) axiom.getHeadElement(0)).asTriple()));
        placeDeclaredTerms();
        resolveAliases();
        for (Node predicate : HIERARCHIES) {
            unsatisfiable.addAll(closed.below(NOTHING, predicate));
            Set<Node> above = superproperties(predicate);
            if (!above.isEmpty()) {
                aboveHierarchies.put(predicate, above);
                reflexive(predicate).toList().forEach(this::add);
            }
        }
        stored.find(Node.ANY, SUBPROPERTY, Node.ANY)
                .mapWith(Triple::getSubject)
                .toSet()
                .forEach(this::inheritProperty);
        this.storesInheritedTypes = !superproperties(TYPE).isEmpty();
        if (storesInheritedTypes) {
            metered(inheritedTypes()).toList().forEach(this::add);
            inheritProperty(TYPE);
        }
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

    /**
     * A subproperty of {@code rdfs:subClassOf} or {@code rdfs:subPropertyOf} adds edges, which may declare further such
     * aliases.
     */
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

    /** rdfs6, for the stored triples. The {@link #view} adds those of the hierarchies' closures. */
    private void inheritProperty(Node property) {
        Set<Node> above = stored.contains(Node.ANY, property, Node.ANY) ? superproperties(property) : Set.of();
        if (!above.isEmpty()) {
            for (Triple triple : withPredicate(property)) {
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
        ExtendedIterator<Triple> found =
                concluded.find(Node.ANY, predicate, Node.ANY).andThen(data.find(Node.ANY, predicate, NOTHING));
        if (HIERARCHIES.contains(predicate)) {
            return found.andThen(closed.find(Node.ANY, predicate, NOTHING)).andThen(shortcuts(predicate, predicate));
        } else if (!predicate.equals(TYPE)) {
            return found;
        }
        // A closure also ignores that a class is its own instance.
        Iterator<Triple> ofOwnInstances = Iter.flatMap(
                stored.find(Node.ANY, TYPE, Node.ANY)
                        .andThen(shortcuts(TYPE, SUBCLASS))
                        .filterKeep(triple -> triple.getSubject().equals(triple.getObject())),
                own -> closed.find(own.getSubject(), SUBCLASS, Node.ANY)
                        .mapWith(edge -> Triple.create(own.getSubject(), TYPE, edge.getObject())));
        return found.andThen(shortcuts(TYPE, SUBCLASS)).andThen(ofOwnInstances);
    }

    /**
     * Returns whether a {@link TermClosure} ignores the conclusions about a term, and so would miss what is inherited
     * through it.
     */
    private boolean isIgnored(Node term) {
        return unsatisfiable.contains(term) || (term.isURI() ? Vocabulary.isReserved(term.getURI()) : !term.isBlank());
    }

    /** Continues the triples that end at an ignored term up a hierarchy, to the nearest terms that are not ignored. */
    private Iterator<Triple> shortcuts(Node predicate, Node hierarchy) {
        Map<Node, List<Node>> nearest = new HashMap<>();
        return Iter.flatMap(
                stored.find(Node.ANY, predicate, Node.ANY)
                        .filterKeep(triple -> isIgnored(triple.getObject()) && !isIgnored(triple.getSubject())),
                triple -> Iter.map(
                        nearest.computeIfAbsent(triple.getObject(), term -> nearestAbove(term, hierarchy))
                                .iterator(),
                        upper -> Triple.create(triple.getSubject(), predicate, upper)));
    }

    private List<Node> nearestAbove(Node ignored, Node hierarchy) {
        Set<Node> reached = TransitiveGraph.reachable(ignored, term -> {
            budget.check();
            return isIgnored(term)
                    ? stored.find(term, hierarchy, Node.ANY).mapWith(Triple::getObject)
                    : Iter.nullIterator();
        });
        return reached.stream().filter(term -> !isIgnored(term)).toList();
    }

    @Override
    public ExtendedIterator<Triple> triples() {
        ExtendedIterator<Triple> found =
                stored.find().andThen(reflexive(SUBCLASS)).andThen(reflexive(SUBPROPERTY));
        return (storesInheritedTypes ? found : found.andThen(inheritedTypes()))
                .andThen(registry.map(this::inheritedInRegistry).orElseGet(Iter::nullIterator));
    }

    /** Returns the types and properties that only the registry's further axioms, such as equivalences, yield. */
    private Iterator<Triple> inheritedInRegistry(RegistryHierarchy hierarchy) {
        Map<Node, Set<Node>> types = new HashMap<>();
        Map<Node, Set<Node>> properties = new HashMap<>();
        return Iter.flatMap(data.find(), fact -> {
            Node subject = fact.getSubject();
            if (fact.getPredicate().equals(TYPE)) {
                Set<Node> above = types.computeIfAbsent(
                        fact.getObject(), type -> beyondRdfs(hierarchy.aboveType(type), type, SUBCLASS));
                return Iter.map(above.iterator(), upper -> Triple.create(subject, TYPE, upper));
            }
            Set<Node> above = properties.computeIfAbsent(
                    fact.getPredicate(),
                    property -> beyondRdfs(hierarchy.aboveProperty(property), property, SUBPROPERTY));
            return Iter.map(above.iterator(), upper -> Triple.create(subject, upper, fact.getObject()));
        });
    }

    /**
     * Leaves out the terms that RDFS already yields, and the terms of schemas such as {@code owl:Class}, under which
     * nobody looks for a provider.
     */
    private Set<Node> beyondRdfs(Set<Node> above, Node term, Node hierarchy) {
        above.removeIf(upper -> Facts.isSchemaTerm(upper.getURI()));
        if (!above.isEmpty()) {
            // A selector finds a term of schema.org with either scheme.
            Stream.concat(Stream.of(term), closed.above(term, hierarchy).stream())
                    .forEach(known -> SchemaOrg.spellingsOf(known).forEach(above::remove));
        }
        return above;
    }

    @Override
    public UnaryOperator<Graph> view() {
        Map<Node, Set<Node>> superproperties = Map.copyOf(aboveHierarchies);
        return triples -> new TransitiveGraph(triples, HIERARCHIES, superproperties);
    }
}
