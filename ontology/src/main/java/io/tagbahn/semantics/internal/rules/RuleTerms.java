// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.rules;

import io.tagbahn.model.Statement;
import io.tagbahn.semantics.internal.description.Facts;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.reasoner.TriplePattern;
import org.apache.jena.reasoner.rulesys.Builtin;
import org.apache.jena.reasoner.rulesys.ClauseEntry;
import org.apache.jena.reasoner.rulesys.Functor;
import org.apache.jena.reasoner.rulesys.Rule;
import org.apache.jena.reasoner.rulesys.builtins.BaseBuiltin;

/** The predicates that rules read and conclude. If in doubt, a predicate counts as read. Immutable once constructed. */
public final class RuleTerms {

    private static final String TYPE = Statement.RDF_TYPE.value();

    /** Jena's builtins that search the graph for the predicate in their second argument. The others read only lists. */
    private static final Set<String> SEARCHING_BUILTINS = Set.of("noValue", "countLiteralValues");

    private final Set<String> read =
            new HashSet<>(Set.of(TYPE, Facts.TYPE.value(), Facts.RDF + "first", Facts.RDF + "rest"));
    private final Set<String> concluded = new HashSet<>();
    private final boolean hasVariablePredicates;
    private boolean readsAll;
    private boolean definesProperties;

    private RuleTerms(List<Rule> rules, boolean hasVariablePredicates) {
        this.hasVariablePredicates = hasVariablePredicates;
        rules.forEach(this::scan);
    }

    public static RuleTerms of(List<Rule> rules) {
        RuleTerms terms = new RuleTerms(rules, /* hasVariablePredicates= */ false);
        // The standard rules have variables as predicates, but only the ontologies bind them.
        return terms.readsAll ? new RuleTerms(StandardRules.others(rules), /* hasVariablePredicates= */ true) : terms;
    }

    /** Returns the IRIs in a rule or a part of one, except the standard ones. */
    public static Stream<String> irisOf(ClauseEntry clause) {
        return RuleLocality.terms(clause).filter(Node::isURI).map(Node::getURI).filter(iri -> !Facts.isStandard(iri));
    }

    private void scan(Rule rule) {
        for (ClauseEntry clause : rule.getBody()) {
            if (clause instanceof TriplePattern pattern) {
                noteRead(pattern.getPredicate());
            } else if (clause instanceof Functor call) {
                scan(call);
            }
        }
        for (ClauseEntry clause : rule.getHead()) {
            if (clause instanceof TriplePattern pattern) {
                noteConcluded(pattern.getPredicate(), pattern.getObject());
            } else if (clause instanceof Rule nested) {
                scan(nested);
            } else if (clause instanceof Functor call) {
                scan(call);
                definesProperties |= call.getName().startsWith("listMap");
            }
        }
    }

    private void scan(Functor call) {
        Builtin builtin = call.getImplementor();
        readsAll |= !builtin.getClass().getPackageName().equals(BaseBuiltin.class.getPackageName());
        if (SEARCHING_BUILTINS.contains(builtin.getName()) && call.getArgLength() > 1) {
            noteRead(call.getArgs()[1]);
        }
    }

    private void noteRead(Node predicate) {
        if (predicate.isURI()) {
            read.add(predicate.getURI());
        } else {
            readsAll = true;
        }
    }

    private void noteConcluded(Node predicate, Node object) {
        boolean placesTerm = predicate.hasURI(TYPE) || predicate.hasURI(Facts.RDFS + "subClassOf");
        Node term = placesTerm ? object : predicate;
        if (!term.isURI() || Facts.isSchemaTerm(term.getURI())) {
            definesProperties = true;
        } else if (!placesTerm) {
            concluded.add(predicate.getURI());
        }
    }

    /** Returns the predicates of the facts, as opposed to types and axioms, that the user's rules conclude. */
    public Set<String> concluded() {
        return Collections.unmodifiableSet(concluded);
    }

    /** Returns the predicates of the facts that can affect the closure, or the statements with a queried predicate. */
    public PredicateSet readUnder(List<Graph> ontologies, PredicateSet queried) {
        PredicateSet named = queried.union(PredicateSet.of(read));
        // The properties rdf:_1, rdf:_2 and so on also state rdfs:member, and cannot be listed.
        if (named.test(Facts.RDFS + "member")) {
            return PredicateSet.ALL;
        }
        if (!hasVariablePredicates) {
            return named;
        }
        return readsAll || definesProperties
                ? PredicateSet.ALL
                : new PropertyAxioms(ontologies).withSources(named.iris());
    }
}
