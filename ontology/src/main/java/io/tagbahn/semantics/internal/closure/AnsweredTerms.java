// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.closure;

import io.tagbahn.model.Iri;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.internal.axioms.Axiom;
import java.util.HashSet;
import java.util.Set;

/** Lists the query terms that an advertised tag or term matches under a closure, in N-Triples syntax. */
public record AnsweredTerms(TermClosure closure) {

    public static final String EXCHANGED = " (exchanged)";

    Set<String> byTag(Tag tag) {
        Set<String> found = new HashSet<>();
        closure.plainNames().terms(tag.spelling()).forEach(term -> found.addAll(matchedBy(term)));
        if (tag instanceof Iri iri) {
            found.addAll(matchedBy(iri));
            matchedByPredicate(iri).forEach(term -> found.add(term.replace(EXCHANGED, "")));
        } else if (tag instanceof Statement statement) {
            found.addAll(matchedBy(statement.subject()));
            found.addAll(matchedBy(statement.predicate()));
            matchedByPredicate(statement.predicate()).forEach(term -> found.add(term.replace(EXCHANGED, "")));
            if (statement.object() instanceof Iri object) {
                found.addAll(matchedBy(object));
            }
        }
        return found;
    }

    Set<String> inPlace(Iri term) {
        Set<String> found = matchedBy(term);
        for (String predicate : matchedByPredicate(term)) {
            if (!predicate.endsWith(EXCHANGED)) {
                found.add(predicate);
            }
        }
        return found;
    }

    public Set<String> matchedBy(Iri term) {
        Set<String> found = new HashSet<>();
        addAbove(term.value(), closure.terms(), found);
        // A leaf does not have the types of its parents, which the order of predicates leaves out.
        closure.leaves().linksOf(term.value()).forEach(link -> addAbove(link.parent(), closure.predicates(), found));
        return found;
    }

    private void addAbove(String term, Hierarchy order, Set<String> found) {
        add(found, term, "");
        int node = closure.node(term);
        if (node >= 0) {
            order.forEachAbove(node, above -> {
                if (above < closure.names().size()) {
                    add(found, closure.names().get(above), "");
                }
            });
        }
    }

    public Set<String> matchedByPredicate(Iri term) {
        Set<String> found = new HashSet<>();
        add(found, term.value(), "");
        int node = closure.node(term);
        if (node >= 0) {
            closure.predicates()
                    .forEachAbove(
                            node,
                            above -> add(
                                    found,
                                    closure.names().get(above % closure.names().size()),
                                    above < closure.names().size() ? "" : EXCHANGED));
        }
        return found;
    }

    private static void add(Set<String> found, String name, String mark) {
        if (!Axiom.isBlank(name)) {
            found.add("<" + name + ">" + mark);
        }
    }
}
