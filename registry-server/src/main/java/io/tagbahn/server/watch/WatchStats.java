// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

/**
 * A snapshot of the watches on a node.
 *
 * @param targets distinct watched queries
 * @param readers waiting long polls
 * @param bytes approximate memory used by the queries and their cached results
 * @param outdated watched queries with a term that keeps its last meaning
 */
public record WatchStats(int targets, int readers, long bytes, int outdated) {

    public static final WatchStats NONE = new WatchStats(0, 0, 0, 0);
}
