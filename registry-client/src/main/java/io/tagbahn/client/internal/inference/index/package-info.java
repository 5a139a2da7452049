// SPDX-License-Identifier: Apache-2.0
/**
 * Answers the lookups of a {@code SemanticIndex}, which asks the registry for the hosts each time.
 *
 * <p>For each lookup, {@code RegistryIndex} tries one namespace after another. In each, {@code NamespaceIndex}
 * refreshes the mirror, finds the matches and fetches their hosts.
 */
@NullMarked
package io.tagbahn.client.internal.inference.index;

import org.jspecify.annotations.NullMarked;
