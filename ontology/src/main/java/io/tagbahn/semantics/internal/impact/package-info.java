// SPDX-License-Identifier: Apache-2.0
/**
 * Lets a node judge whether a change may alter what a caller selects, without running the caller's reasoner.
 *
 * <p>{@code StatedFacts} collects what the hosts and the ontologies state. {@code DefinitionChange} compares two
 * versions of the ontologies.
 */
@NullMarked
package io.tagbahn.semantics.internal.impact;

import org.jspecify.annotations.NullMarked;
