// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

/**
 * A tag made of a subject, a predicate and an object. It advertises a capability that queries can match. Only a client that
 * uses {@code Reasoning.withTags()} also reads it as a fact.
 *
 * <p>{@code S a C} advertises the concept C ("C, as a kind of S").
 */
public record Statement(Iri subject, Iri predicate, Term object) implements Tag {

    /** The predicate rdf:type, abbreviated {@code a}. */
    public static final Iri RDF_TYPE = new Iri("http://www.w3.org/1999/02/22-rdf-syntax-ns#type");

    @Override
    public String spelling() {
        return "<" + subject.value() + "> <" + predicate.value() + "> " + object.ntriples();
    }

    /** Returns an upper bound on the length of the spelling, without building it. */
    int spellingCharsMax() {
        int ofObject = object instanceof Iri iri ? iri.value().length() : ((Literal) object).ntriplesCharsMax();
        return subject.value().length() + predicate.value().length() + ofObject + 8;
    }

    @Override
    public String toString() {
        return spelling();
    }
}
