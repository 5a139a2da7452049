// SPDX-License-Identifier: Apache-2.0
/**
 * The composition root of a node. {@link io.tagbahn.server.node.Node} starts and stops the components in order, as
 * configured by {@link io.tagbahn.server.node.NodeConfig}.
 *
 * <p>To avoid deadlocks, a node's threads take their locks in these orders:
 *
 * <ul>
 *   <li>{@code registry-writer}: the store, and then the index's journal, a change log or the queue of a file. The
 *       event loops use the same order, but only try the store's lock.
 *   <li>{@code cluster-timer}: {@code Ownership}, and then {@code Voters} or {@code CatchUpTracker}.
 *   <li>The threads that match, parse and compile: the index, and then its journal.
 *   <li>The threads that write files: {@code DiskWriter}, then {@code StoredFile}, and then {@code Manifest}. The
 *       thread {@code callers} locks {@code CallerLogKeeper} before those.
 * </ul>
 */
@NullMarked
package io.tagbahn.server.node;

import org.jspecify.annotations.NullMarked;
