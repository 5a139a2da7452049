// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.rules;

import io.tagbahn.semantics.internal.description.Facts;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.jena.graph.Node;
import org.apache.jena.reasoner.TriplePattern;
import org.apache.jena.reasoner.rulesys.Functor;
import org.apache.jena.reasoner.rulesys.Rule;
import org.apache.jena.vocabulary.RDF;

/**
 * Finds the properties for which a rule depends on the identity of the object, and not only on what is stated about it.
 * A copy of that object cannot stand in for it.
 */
public final class JoinedLinks {

    private JoinedLinks() {}

    public static Set<Node> of(List<Rule> rules) {
        Set<Node> joined = new HashSet<>();
        int known;
        do {
            known = joined.size();
            rules.forEach(rule -> add(rule, joined));
        } while (joined.size() > known);
        return joined;
    }

    private static void add(Rule rule, Set<Node> joined) {
        List<TriplePattern> body = RuleLocality.patterns(rule.getBody()).toList();
        List<Node> identified = new ArrayList<>();
        for (TriplePattern pattern : body) {
            Node link = pattern.getPredicate();
            identified.add(pattern.getObject());
            if (link.isURI() && Facts.isSchemaTerm(link.getURI()) && !link.equals(RDF.Nodes.type)) {
                identified.add(pattern.getSubject()); // a copy has no axioms
            }
        }
        RuleLocality.patterns(rule.getHead())
                .filter(conclusion -> joined.contains(conclusion.getPredicate()))
                .forEach(conclusion -> identified.add(conclusion.getObject()));
        for (Object clause : rule.getBody()) {
            if (clause instanceof Functor call) {
                // noValue only reads the statements about its subject, so that argument may be a copy.
                Stream.of(call.getArgs())
                        .skip(call.getName().equals("noValue") ? 1 : 0)
                        .forEach(identified::add);
            }
        }
        body.stream()
                .filter(pattern -> pattern.getObject().isVariable()
                        && identified.indexOf(pattern.getObject()) != identified.lastIndexOf(pattern.getObject()))
                .map(TriplePattern::getPredicate)
                .filter(Node::isURI)
                .forEach(joined::add);
    }
}
