// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import io.tagbahn.server.ring.Placement;
import java.time.Duration;
import java.util.Set;

/**
 * Replication settings of a node.
 *
 * @param name of the cluster; nodes of other clusters are rejected
 * @param replicas the owners of each entry (k) that this node asks for, or {@link Placement#ALL}
 * @param peerTimeout how long another node may take to respond to a call
 * @param settle how long after a ring change nodes may still use the previous ring
 * @param repairInterval mean time between anti-entropy rounds
 * @param handover how long a leaving node waits for the others to copy its data
 * @param copyBytesMax bytes of copies in one message; a single record may be larger
 * @param hotPerSecond lookups per second above which reads of an entry rotate among all its owners; 0  disables this
 * @param forget how long a missing node counts towards the total of which a majority is needed
 * @param lostNodes the nodes that the operator has declared gone for good
 */
public record ClusterConfig(
        String name,
        int replicas,
        Duration peerTimeout,
        Duration settle,
        Duration repairInterval,
        Duration handover,
        int copyBytesMax,
        int hotPerSecond,
        Duration forget,
        Set<String> lostNodes) {

    /** Maximum hints queued for one unreachable node. */
    static final int HINTS_PER_NODE_MAX = 10_000;

    static final Duration HINT_TTL = Duration.ofMinutes(5);

    public static final Duration HEDGE_MIN = Duration.ofMillis(10);
    public static final Duration HEDGE_MAX = Duration.ofMillis(200);

    /** The oldest confirmation that a stale read accepts. */
    public static final Duration STALE_READ_MAX = Duration.ofSeconds(1);

    public ClusterConfig {
        Placement.checkReplicas(replicas);
        if (name.isEmpty() || name.length() > 128) {
            throw new IllegalArgumentException("name must have between 1 and 128 characters, got '" + name + "'");
        }
        positive("peerTimeout", peerTimeout);
        positive("settle", settle);
        positive("repairInterval", repairInterval);
        positive("handover", handover);
        positive("forget", forget);
        lostNodes = Set.copyOf(lostNodes);
        if (copyBytesMax < 1) {
            throw new IllegalArgumentException("copyBytesMax must be at least 1, got " + copyBytesMax);
        }
        if (hotPerSecond < 0) {
            throw new IllegalArgumentException("hotPerSecond must be at least 0, got " + hotPerSecond);
        }
    }

    private static void positive(String name, Duration value) {
        if (value.isNegative() || value.isZero()) {
            throw new IllegalArgumentException(name + " must be positive, got " + value);
        }
    }
}
