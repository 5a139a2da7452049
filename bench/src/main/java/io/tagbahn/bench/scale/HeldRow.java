// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.scale;

/**
 * Memory use and listing time of a cluster with many tags.
 *
 * @param fillSeconds time to register everything, with 16 concurrent calls
 * @param residentBytes the largest resident memory of any node
 * @param heapBytes the largest heap of any node after a collection
 * @param listSeconds time to page through all entries
 * @param listed distinct entries returned
 * @param expected entries registered
 */
public record HeldRow(
        Setup setup,
        double fillSeconds,
        long residentBytes,
        long heapBytes,
        double listSeconds,
        int listed,
        int expected) {

    public boolean isComplete() {
        return listed == expected;
    }
}
