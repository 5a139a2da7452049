// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

/** The object of a statement: an IRI or a literal. */
public sealed interface Term permits Iri, Literal {

    /** Returns the term in N-Triples syntax: {@code <iri>}, {@code "text"@en}, {@code "2.0"^^<datatype>}. */
    String ntriples();
}
