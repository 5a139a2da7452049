// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.axioms;

/**
 * A stated axiom between two names, each an IRI or a blank node written {@code _:label}.
 *
 * <p>A list (intersectionOf, unionOf) yields one axiom per member.
 */
public record Axiom(AxiomKind kind, String subject, String object) implements Comparable<Axiom> {

    public static boolean isBlank(String name) {
        return name.startsWith("_:");
    }

    /** Returns a copy whose blank nodes are prefixed, to keep them distinct from those of other documents. */
    Axiom withBlanksOf(String prefix) {
        return isBlank(subject) || isBlank(object)
                ? new Axiom(kind, renamed(subject, prefix), renamed(object, prefix))
                : this;
    }

    private static String renamed(String name, String prefix) {
        return isBlank(name) ? "_:" + prefix + name.substring(2) : name;
    }

    /** Returns the axiom in N-Triples terms. */
    public String ntriples() {
        return term(subject) + " <" + kind.predicate() + "> " + term(object);
    }

    /**
     * Returns whether the axiom places this term under another, and so changes the results of queries for that other
     * term.
     */
    public boolean narrows(String name) {
        return switch (kind.effect()) {
            case BELOW, INSTANCE -> name.equals(subject);
            case ABOVE -> name.equals(object);
            case EQUAL -> true;
            case SWAPPED -> kind == AxiomKind.INVERSE_OF || name.equals(subject);
        };
    }

    @Override
    public int compareTo(Axiom other) {
        int order = subject.compareTo(other.subject);
        if (order == 0) {
            order = kind.compareTo(other.kind);
        }
        return order == 0 ? object.compareTo(other.object) : order;
    }

    private static String term(String name) {
        return isBlank(name) ? name : "<" + name + ">";
    }
}
