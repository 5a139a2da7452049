// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.closure;

import io.tagbahn.semantics.internal.axioms.Axiom;
import io.tagbahn.semantics.internal.axioms.AxiomKind;
import java.util.List;
import java.util.Map;

/**
 * Converts the axioms of a closure into graphs. With n terms, node i is term i. If there is an inverse or symmetric
 * property, node n + i is the swapped form of term i.
 */
final class Edges {

    private final List<Axiom> axioms;
    private final Map<String, Integer> nodes;
    private final boolean hasSwaps;

    Edges(List<Axiom> axioms, Map<String, Integer> nodes) {
        this.axioms = axioms;
        this.nodes = nodes;
        this.hasSwaps = axioms.stream().anyMatch(axiom -> axiom.kind().effect() == AxiomKind.Effect.SWAPPED);
    }

    boolean hasSwaps() {
        return hasSwaps;
    }

    /** Returns the edges from each node to its broader nodes. */
    IntGraph broader() {
        EdgeList list = newList();
        for (int i = 0; i < axioms.size(); i++) {
            addBroader(list, i, 0, nodes.size());
            if (hasSwaps) {
                addBroader(list, i, nodes.size(), 0);
            }
        }
        return list.graph();
    }

    /** Adds the edges of one axiom for one form. {@code form} and {@code otherForm} are the forms' first nodes. */
    private void addBroader(EdgeList list, int axiom, int form, int otherForm) {
        int subject = subject(axiom) + form;
        int object = object(axiom) + form;
        AxiomKind kind = axioms.get(axiom).kind();
        switch (kind.effect()) {
            case BELOW -> list.add(subject, object, axiom);
            case ABOVE -> list.add(object, subject, axiom);
            case EQUAL -> list.addBoth(subject, object, axiom);
            case SWAPPED -> {
                if (kind == AxiomKind.SYMMETRIC) {
                    list.add(subject, subject(axiom) + otherForm, axiom);
                } else {
                    list.addBoth(subject, object(axiom) + otherForm, axiom);
                }
            }
            case INSTANCE -> {
                // Types do not order terms.
            }
        }
    }

    /** Returns the edges from each node to its types. */
    IntGraph types() {
        EdgeList list = newList();
        for (int i = 0; i < axioms.size(); i++) {
            if (axioms.get(i).kind() == AxiomKind.TYPE) {
                list.add(subject(i), object(i), i);
            }
        }
        return list.graph();
    }

    IntGraph noTypes() {
        return newList().graph();
    }

    private EdgeList newList() {
        return new EdgeList(nodes.size() * (hasSwaps ? 2 : 1));
    }

    private int subject(int axiom) {
        return node(axioms.get(axiom).subject());
    }

    private int object(int axiom) {
        return node(axioms.get(axiom).object());
    }

    private int node(String name) {
        Integer node = nodes.get(name);
        if (node == null) {
            throw new IllegalArgumentException("no node for " + name);
        }
        return node;
    }
}
