// SPDX-License-Identifier: Apache-2.0
/**
 * Answers the queries of a {@code SemanticCopy} from memory, and keeps their results up to date.
 *
 * <p>{@code RegistryCopy} has a {@code NamespaceCopy} for each namespace, with one {@code FollowedConcept} for each
 * query by concept. {@code ConceptHosts} ranks its hosts, and {@code LiveQuery} publishes the result to lookups and
 * callers. {@code NewValues} answers a selector once, without following it.
 */
@NullMarked
package io.tagbahn.client.internal.inference.copy;

import org.jspecify.annotations.NullMarked;
