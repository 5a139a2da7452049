// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics;

/** Selects which of a document's axioms apply. Axioms that redefine rdf, rdfs, owl or xsd terms never do. */
public enum OntologyScope {
    /** All axioms apply. Those about other ontologies' terms are reported. */
    EVERYTHING,
    /** Only axioms that narrow a term of the document's own namespace apply. The others are ignored and reported. */
    OWN_NAMESPACE
}
