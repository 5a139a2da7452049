// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import java.time.Duration;

/**
 * A snapshot of this node's replication statistics. Counts are totals since the start.
 *
 * @param share this node's share of the ring, from 0 to 1
 * @param members nodes on the ring
 * @param isRebalancing whether a ring change is in progress
 * @param isReady whether this node has the data it owns
 * @param repairs anti-entropy rounds that completed
 * @param repairsFailed anti-entropy rounds that ended early
 * @param repairedCopies copies that anti-entropy sent, removed or moved
 * @param recordsListed records that this node has supplied to listings and scans
 * @param hintsWaiting hints queued for other nodes now
 * @param clockSkew the largest measured difference between the wall clocks of this node and another
 */
public record ClusterStats(
        double share,
        int members,
        boolean isRebalancing,
        boolean isReady,
        long repairs,
        long repairsFailed,
        long repairedCopies,
        long recordsListed,
        int hintsWaiting,
        Duration clockSkew) {}
