// SPDX-License-Identifier: Apache-2.0
/**
 * The composition root of a node. {@link io.tagbahn.server.node.Node} starts and stops the components in order, as
 * configured by {@link io.tagbahn.server.node.NodeConfig}.
 *
 * <p>These threads must not block, which {@code BlockingCallsTest} checks:
 *
 * <ul>
 *   <li>The event loops {@code rpc}, {@code http} and {@code dns} own their connections and requests. They also run reads, and
 *       short writes if the store is idle.
 *   <li>{@code registry-writer} owns the store, and expires leases.
 *   <li>{@code cluster-timer} runs ownership, state transfer, repair and the timeouts of calls to other nodes.
 *   <li>{@code gossip} owns the SWIM state, and {@code gossip-news} runs its listeners.
 *   <li>{@code health} runs the health probes.
 *   <li>{@code watches}, {@code mirror}, {@code consul-queries} and {@code eureka-fetches} own the open watches, the mirror of
 *       all records, and the responses that are built from it.
 *   <li>{@code catalog} owns the cache of the catalog, and the queue of its downloads.
 *   <li>{@code watchdog} follows the progress of all of these.
 * </ul>
 *
 * <p>The other threads may block. They do file I/O, name lookups, parsing, reasoning, the checks of shapes, long queries and scrapes.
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
