// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.reasoning;

import io.tagbahn.semantics.internal.rules.RuleLocality;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.jena.atlas.iterator.Iter;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;
import org.apache.jena.graph.Triple;
import org.apache.jena.reasoner.TriplePattern;
import org.apache.jena.reasoner.rulesys.ClauseEntry;
import org.apache.jena.reasoner.rulesys.Node_RuleVariable;
import org.apache.jena.reasoner.rulesys.Rule;
import org.apache.jena.vocabulary.RDFS;

/**
 * Replaces the standard rules that would store a join, a rule or a goal for each pair of a hierarchy, and answers from
 * a {@link HierarchyCache} instead. If any rule retracts triples, nothing is replaced, because a cache only grows. Not
 * thread-safe.
 */
final class HierarchyRules {

    private static final String NAMESPACE = "urn:tagbahn:reasoning:";

    /** Internal predicates: for the subclasses that forward rules know, and for those that are also superclasses. */
    private static final Node UNDER = NodeFactory.createURI(NAMESPACE + "under");

    private static final Node MUTUALLY_UNDER = NodeFactory.createURI(NAMESPACE + "mutuallyUnder");

    private static final Map<List<Object>, Node> TRANSITIVE = Entailment.HIERARCHIES.stream()
            .collect(Collectors.toMap(
                    predicate ->
                            shapeOf("[(?a <%1$s> ?b) (?b <%1$s> ?c) -> (?a <%1$s> ?c)]".formatted(predicate.getURI())),
                    predicate -> predicate));

    /** The two forms of rdfs9, each with the predicate under which it finds subclasses. */
    private static final Map<List<Object>, Node> INHERITING = Map.of(
            shapeOf("[(?x rdfs:subClassOf ?y) -> [(?a rdf:type ?y) <- (?a rdf:type ?x)]]"),
            UNDER,
            shapeOf("[(?a rdf:type ?y) <- (?x rdfs:subClassOf ?y) (?a rdf:type ?x)]"),
            RDFS.Nodes.subClassOf);

    private static final List<Object> EQUIVALENCE =
            shapeOf("[(?p owl:equivalentClass ?q) <- (?p rdfs:subClassOf ?q) (?q rdfs:subClassOf ?p)]");

    /** OWL's rules for the superclasses of a domain or a range, which begin by listing the whole hierarchy. */
    private static final List<List<Object>> WIDENING = Stream.of("rdfs:domain", "rdfs:range")
            .map(predicate ->
                    shapeOf("[(?x %1$s ?z) <- unbound(?x) (?y rdfs:subClassOf ?z) (?x %1$s ?y)]".formatted(predicate)))
            .toList();

    private final Map<Node, HierarchyCache> caches = new LinkedHashMap<>();
    private final List<Rule> remaining = new ArrayList<>();
    private Optional<Rule> equivalence = Optional.empty();

    HierarchyRules(List<Rule> rules, ReasoningBudget budget) {
        if (rules.stream().allMatch(Rule::isMonotonic)) {
            rules.stream()
                    .flatMap(rule -> Stream.ofNullable(TRANSITIVE.get(shapeOf(rule))))
                    .forEach(predicate -> caches.put(predicate, new HierarchyCache(predicate, budget)));
        }
        boolean hasClasses = caches.containsKey(RDFS.Nodes.subClassOf);
        for (Rule rule : rules) {
            List<Object> shape = shapeOf(rule);
            Node subclasses = INHERITING.get(shape);
            if (hasClasses && subclasses != null) {
                remaining.add(Rule.parseRule(
                        "[(?a rdf:type ?y) <- (?a rdf:type ?x) (?x <%s> ?y)]".formatted(subclasses.getURI())));
            } else if (hasClasses && shape.equals(EQUIVALENCE)) {
                equivalence = Optional.of(rule);
            } else if (hasClasses && WIDENING.contains(shape)) {
                remaining.add(withLastClausesSwapped(rule));
            } else if (caches.isEmpty() || !TRANSITIVE.containsKey(shape)) {
                remaining.add(rule);
            }
        }
    }

    private static Rule withLastClausesSwapped(Rule rule) {
        List<ClauseEntry> body = new ArrayList<>(List.of(rule.getBody()));
        Collections.swap(body, body.size() - 2, body.size() - 1);
        Rule swapped = new Rule(rule.getName(), List.of(rule.getHead()), body);
        swapped.setBackward(true);
        return swapped;
    }

    private static List<Object> shapeOf(String rule) {
        return shapeOf(Rule.parseRule(rule));
    }

    /** Returns what identifies a rule apart from its names. Jena's own comparison considers all variables equal. */
    private static List<Object> shapeOf(Rule rule) {
        List<Object> shape = new ArrayList<>(List.of(rule.isBackward(), rule.bodyLength()));
        RuleLocality.clauses(rule).forEach(clause -> {
            if (clause instanceof TriplePattern pattern) {
                Stream.of(pattern.getSubject(), pattern.getPredicate(), pattern.getObject())
                        .forEach(term ->
                                shape.add(term instanceof Node_RuleVariable variable ? variable.getIndex() : term));
            } else {
                shape.add(clause instanceof Rule nested ? shapeOf(nested) : clause);
            }
        });
        return shape;
    }

    /** Returns the rules that the engine has to run. */
    List<Rule> remaining() {
        return remaining;
    }

    /**
     * Returns OWL's rule for equivalent classes, if the rules had it. Its form depends on whether backward rules add
     * subclasses.
     */
    Optional<Rule> equivalence(boolean isCacheComplete) {
        return equivalence.map(rule -> isCacheComplete
                ? Rule.parseRule("[(?p owl:equivalentClass ?q) <- (?p <" + MUTUALLY_UNDER.getURI() + "> ?q)]")
                : rule);
    }

    Map<Node, HierarchyCache> caches() {
        return caches;
    }

    /** Returns the cached triples that match. */
    Iterator<Triple> find(Node subject, Node predicate, Node object) {
        if (!predicate.isConcrete()) {
            return Iter.flatMap(caches.values().iterator(), cache -> cache.find(subject, object));
        }
        boolean isMutual = predicate.equals(MUTUALLY_UNDER);
        HierarchyCache cache = caches.get(isMutual || predicate.equals(UNDER) ? RDFS.Nodes.subClassOf : predicate);
        if (cache == null) {
            return Collections.emptyIterator();
        }
        return Iter.iter(cache.find(subject, object))
                .filter(pair -> !isMutual || cache.contains(pair.getObject(), pair.getSubject()))
                .map(pair -> Triple.create(pair.getSubject(), predicate, pair.getObject()));
    }

    boolean contains(Triple triple) {
        HierarchyCache cache = caches.get(triple.getPredicate());
        return cache != null && cache.contains(triple.getSubject(), triple.getObject());
    }
}
