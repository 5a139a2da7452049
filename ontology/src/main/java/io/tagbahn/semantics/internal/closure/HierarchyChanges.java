// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.closure;

import io.tagbahn.semantics.internal.axioms.Axiom;
import io.tagbahn.semantics.internal.axioms.AxiomKind;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * Finds the part of a closure that depends on axioms which another closure lacks, so that a small change is cheap to
 * check.
 */
record HierarchyChanges(TermClosure closure, TermClosure other) {

    /** Returns the terms that may match a query only under this closure, or that the other one may not know. */
    Set<String> terms() {
        Set<String> terms = new HashSet<>();
        BitSet nodes = nodesOfMissingAxioms();
        List<String> names = closure.names();
        if (!nodes.isEmpty()) {
            // With inverse properties, each term has a second node.
            BitSet classes = classesUnder(node -> nodes.get(node % names.size()));
            for (int node = 0; node < names.size(); node++) {
                if (classes.get(closure.terms().classOf(node))) {
                    terms.add(names.get(node));
                }
            }
        }
        closure.mentioned().stream()
                .filter(term -> !other.mentioned().contains(term))
                .forEach(terms::add);
        return terms;
    }

    /** Returns the nodes of the missing axioms that these narrow, or that the other closure does not define. */
    BitSet nodesOfMissingAxioms() {
        BitSet nodes = new BitSet();
        List<Axiom> others = other.axioms();
        int next = 0;
        // Both lists are sorted.
        for (Axiom axiom : closure.axioms()) {
            while (next < others.size()
                    && !others.get(next).equals(axiom)
                    && others.get(next).compareTo(axiom) < 0) {
                next++;
            }
            if (next < others.size() && others.get(next).equals(axiom)) {
                next++;
            } else {
                Stream.of(axiom.subject(), axiom.object())
                        .filter(term -> axiom.narrows(term) || !other.defines(term))
                        .forEach(term -> nodes.set(closure.node(term)));
            }
        }
        return nodes;
    }

    /** Returns the classes of some nodes, the narrower classes, and those of their instances. */
    BitSet classesUnder(IntPredicate isTop) {
        Hierarchy terms = closure.terms();
        BitSet classes = terms.classesUnder(isTop);
        for (Axiom axiom : closure.axioms()) {
            if (axiom.kind() == AxiomKind.TYPE && classes.get(terms.classOf(closure.node(axiom.object())))) {
                classes.set(terms.classOf(closure.node(axiom.subject())));
            }
        }
        return classes;
    }
}
