// SPDX-License-Identifier: Apache-2.0
/**
 * The encoding of a provider's description as tags. It is internal, but registries store it and callers of every
 * release read it.
 *
 * <p>{@code DescriptionEncoder} turns a graph into tags. {@code Facts} tells it which statements to keep,
 * {@code BlankNodeOrder} numbers the blank nodes, and {@code OwnedIri} names the nodes. In a caller,
 * {@code WholeDescriptions} finds the descriptions whose tags have all arrived. {@code DescriptionText} turns tags back
 * into what the user wrote. Only the encoding needs Jena.
 */
@NullMarked
package io.tagbahn.semantics.internal.description;

import org.jspecify.annotations.NullMarked;
