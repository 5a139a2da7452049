// SPDX-License-Identifier: Apache-2.0
/**
 * Describes providers in RDF, and selects among them with Apache Jena.
 *
 * <p>A provider registers a {@link Description}. A caller chooses providers with a {@link SparqlSelector}, or asks for
 * a concept with a {@link MatchQuery}. {@link Reasoning} says whether Jena infers with RDFS, OWL or your own rules.
 * Most services need no other type of this package.
 */
@NullMarked
package io.tagbahn.semantics;

import org.jspecify.annotations.NullMarked;
