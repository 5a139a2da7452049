// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

/**
 * What a node does about meaning, in numbers.
 *
 * @param ontologies in force
 * @param questions begun, of callers and of other nodes, in all
 * @param questionsRefused because too many waited, in all
 * @param questionsWaiting for a thread, at present
 * @param compilations of the closure into the index, in all
 * @param compiledNanos how long the last one took; 0 before the first
 */
public record InferenceStats(
        int ontologies,
        long questions,
        long questionsRefused,
        int questionsWaiting,
        long compilations,
        long compiledNanos) {}
