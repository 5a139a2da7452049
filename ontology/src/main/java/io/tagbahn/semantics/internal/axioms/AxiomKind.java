// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.axioms;

/** The kinds of axiom used for matching. All others, including domain and range, are ignored. */
public enum AxiomKind {
    SUB_CLASS_OF(Vocabulary.RDFS + "subClassOf", Effect.BELOW),
    SUB_PROPERTY_OF(Vocabulary.RDFS + "subPropertyOf", Effect.BELOW),
    EQUIVALENT_CLASS(Vocabulary.OWL + "equivalentClass", Effect.EQUAL),
    EQUIVALENT_PROPERTY(Vocabulary.OWL + "equivalentProperty", Effect.EQUAL),
    SAME_AS(Vocabulary.OWL + "sameAs", Effect.EQUAL),
    /** The object is one member of the list. */
    INTERSECTION_OF(Vocabulary.OWL + "intersectionOf", Effect.BELOW),
    /** The object is one member of the list. */
    UNION_OF(Vocabulary.OWL + "unionOf", Effect.ABOVE),
    INVERSE_OF(Vocabulary.OWL + "inverseOf", Effect.SWAPPED),
    /** The object is owl:SymmetricProperty. */
    SYMMETRIC(Vocabulary.RDF + "type", Effect.SWAPPED),
    TYPE(Vocabulary.RDF + "type", Effect.INSTANCE),
    BROADER(Vocabulary.SKOS + "broader", Effect.BELOW),
    BROAD_MATCH(Vocabulary.SKOS + "broadMatch", Effect.BELOW),
    NARROWER(Vocabulary.SKOS + "narrower", Effect.ABOVE),
    NARROW_MATCH(Vocabulary.SKOS + "narrowMatch", Effect.ABOVE),
    EXACT_MATCH(Vocabulary.SKOS + "exactMatch", Effect.EQUAL);

    /** How an axiom's subject relates to its object. */
    public enum Effect {
        /** Narrower. */
        BELOW,
        /** Broader. */
        ABOVE,
        EQUAL,
        /** Equivalent if a statement's subject and object are swapped. */
        SWAPPED,
        /** An instance: it matches queries for its type, but terms narrower than it do not. */
        INSTANCE
    }

    private final String predicate;
    private final Effect effect;

    AxiomKind(String predicate, Effect effect) {
        this.predicate = predicate;
        this.effect = effect;
    }

    public String predicate() {
        return predicate;
    }

    public Effect effect() {
        return effect;
    }
}
