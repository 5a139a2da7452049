// SPDX-License-Identifier: Apache-2.0
/**
 * Checks descriptions against the SHACL shapes of the ontologies.
 *
 * <p>Start with {@code ShapeCheck}. {@code ShapeCompiler} prepares the shapes for jena-shacl, and {@code ShapeText}
 * formats the results.
 */
@NullMarked
package io.tagbahn.semantics.internal.shapes;

import org.jspecify.annotations.NullMarked;
