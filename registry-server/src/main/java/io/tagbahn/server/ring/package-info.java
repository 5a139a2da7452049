// SPDX-License-Identifier: Apache-2.0
/**
 * Key ownership: consistent hashing with virtual nodes, and zone-aware replica placement.
 *
 * <p>All types are immutable values. The same members give the same owners on every node, in whatever order they
 * joined.
 *
 * <p>The alternatives fit less well: rendezvous hashing visits every node for every key, jump hash cannot remove an
 * arbitrary node, and bounded loads need agreement on the loads.
 *
 * <p>Source: Karger et al., "Consistent Hashing and Random Trees" (STOC 1997).
 */
@NullMarked
package io.tagbahn.server.ring;

import org.jspecify.annotations.NullMarked;
