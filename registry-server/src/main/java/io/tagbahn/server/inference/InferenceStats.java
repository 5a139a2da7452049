// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

/**
 * A snapshot of this node's inference statistics. Counts are totals since the start.
 *
 * @param ontologies active ontologies
 * @param queries queries submitted, by clients and by other nodes
 * @param queriesShed queries shed because the queue was full
 * @param queriesWaiting queries in the queue now
 * @param compilations rebuilds of the index for a new closure
 * @param compiledNanos duration of the last rebuild; 0 before the first
 */
public record InferenceStats(
        int ontologies, long queries, long queriesShed, int queriesWaiting, long compilations, long compiledNanos) {}
