// SPDX-License-Identifier: Apache-2.0
/**
 * Turns the bytes of a document into an {@code Ontology}.
 *
 * <p>{@code Conversion} turns a user's file into a document that a registry can store, and {@code Taxonomy} first
 * compiles it to Turtle if it is YAML. {@code OntologyParser} parses a stored document. Both ways lead through
 * {@code RdfDocument}, which runs Jena's parsers.
 */
@NullMarked
package io.tagbahn.semantics.internal.parsing;

import org.jspecify.annotations.NullMarked;
