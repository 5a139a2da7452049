// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

/**
 * A node's part in its cluster, in numbers.
 *
 * @param share of the ring that is its own, 0..1
 * @param members on the ring
 * @param isFilling whether some node is being filled with what it owns
 * @param isReady whether this node holds what it owns
 * @param repairs rounds of repair that were finished, in all
 * @param repairsFailed rounds that ended early, in all
 * @param repairedCopies copies that were sent, taken out or moved by them, in all
 * @param hintsWaiting changes that other nodes could not be told of yet
 */
public record ClusterStats(
        double share,
        int members,
        boolean isFilling,
        boolean isReady,
        long repairs,
        long repairsFailed,
        long repairedCopies,
        int hintsWaiting) {}
