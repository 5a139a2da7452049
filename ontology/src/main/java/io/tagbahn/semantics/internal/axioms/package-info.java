// SPDX-License-Identifier: Apache-2.0
/**
 * Reads the statements that matter for matching out of an ontology or a tag.
 *
 * <p>{@code StatedAxioms} and {@code ConceptNotes} keep that part of one document. {@code AxiomReader} selects its
 * axioms, and {@code MergedOntologies} combines those of all documents. {@code TagTriples} converts a tag to a triple
 * of Jena.
 */
@NullMarked
package io.tagbahn.semantics.internal.axioms;

import org.jspecify.annotations.NullMarked;
