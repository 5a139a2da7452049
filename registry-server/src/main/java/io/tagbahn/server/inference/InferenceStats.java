// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

/**
 * A snapshot of this node's inference statistics. Counts are totals since the start.
 *
 * @param ontologies active ontologies
 * @param questions queries submitted, by clients and by other nodes
 * @param questionsRefused queries shed because the queue was full
 * @param questionsWaiting queries in the queue now
 * @param compilations rebuilds of the index for a new closure
 * @param compiledNanos duration of the last rebuild; 0 before the first
 */
public record InferenceStats(
        int ontologies,
        long questions,
        long questionsRefused,
        int questionsWaiting,
        long compilations,
        long compiledNanos) {}
