// SPDX-License-Identifier: Apache-2.0
/**
 * Compiles ontologies into a hierarchy that knows which terms are narrower than which.
 *
 * <ul>
 *   <li>Start with {@code TermClosure}. {@code Edges} turns its axioms into graphs, and {@code Hierarchy} searches
 *       those graphs.
 *   <li>{@code Concepts} resolves short names and prefixes.
 *   <li>{@code Segment} indexes tags by the terms of the hierarchy. A closure has one for its own plain names, and an
 *       index has several.
 *   <li>{@code ConceptHistory} remembers what earlier closures said.
 *   <li>The classes whose names end in {@code Lint} or {@code Check} warn about likely mistakes.
 * </ul>
 */
@NullMarked
package io.tagbahn.semantics.internal.closure;

import org.jspecify.annotations.NullMarked;
