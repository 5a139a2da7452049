// SPDX-License-Identifier: Apache-2.0
/**
 * Runs Jena's reasoners over the ontologies and the tags, within limits.
 *
 * <p>{@code ReasonerSetup} holds the reasoner or rules of a client. {@code ReasonerInput} builds the graph that they
 * read, {@code BoundedInfGraph} runs them, and {@code DerivedAxioms} turns their conclusions into axioms for a closure.
 * {@code TagReasoner} adds the registered tags as facts. {@code IncrementalReasoner} follows their changes, and
 * {@code LocalConclusions} replaces single descriptions.
 */
@NullMarked
package io.tagbahn.semantics.internal.reasoning;

import org.jspecify.annotations.NullMarked;
