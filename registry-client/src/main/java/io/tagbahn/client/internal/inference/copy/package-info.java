// SPDX-License-Identifier: Apache-2.0
/**
 * Answers the queries of a {@code SemanticCopy} from memory, and keeps their results up to date.
 *
 * <p>{@code RegistryCopy} has a {@code NamespaceCopy} for each namespace.
 *
 * <ul>
 *   <li>For a selector, start with {@code SelectionMemory}, which has a {@code RememberedSelection} for each set of
 *       values. If that is not current, {@code SelectionPipeline} starts a {@code SelectionRun}, and the result is
 *       {@code SelectedHosts}. A {@code SelectorWatch} repeats this after each change.
 *   <li>For a query by concept, each namespace has a {@code FollowedConcept}. {@code ConceptHosts} ranks its hosts, and
 *       {@code LiveQuery} publishes the result to lookups and callers.
 * </ul>
 */
@NullMarked
package io.tagbahn.client.internal.inference.copy;

import org.jspecify.annotations.NullMarked;
