// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.ownership;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks whether this node may lack copies because its store was full. Thread-safe.
 *
 * <p>The state lasts from the first rejected copy until every other node has run anti-entropy with this one, for every
 * home rank, and found no difference. Each node's first comparison after a rejection does not count, because its
 * digests may predate the rejection.
 */
public final class DroppedCopies {

    private static final Logger log = LoggerFactory.getLogger(DroppedCopies.class);

    private final int ranks;
    private final Map<String, Set<Integer>> agreed = new HashMap<>();
    private volatile boolean lacking;
    private long rejections;

    /** @param ranks number of home ranks; each is compared separately */
    DroppedCopies(int ranks) {
        this.ranks = ranks;
    }

    public boolean isLacking() {
        return lacking;
    }

    /** Records that the store rejected a copy. */
    synchronized void rejected() {
        rejections++;
        agreed.clear();
        if (!lacking) {
            lacking = true;
            log.warn(
                    "the store is full and dropped a replica; results are marked "
                            + "degraded until anti-entropy has restored it; raise the heap with -Xmx, or the limit that was reached");
        }
    }

    /** Returns the count of rejections, to pass to {@link #compared} when a comparison that starts now has ended. */
    public synchronized long rejections() {
        return rejections;
    }

    /**
     * Records the result of another node's anti-entropy comparison with this one.
     *
     * @param rejectionsBefore the count of rejections when the comparison began
     * @param agrees true if no bucket differed
     * @param others all nodes except this one
     */
    synchronized void compared(String other, int rank, long rejectionsBefore, boolean agrees, Set<String> others) {
        boolean counts = others.contains(other) && rank >= 0 && rank < ranks;
        if (!lacking || !counts || rejectionsBefore != rejections) {
            return;
        }
        Set<Integer> of = agreed.get(other);
        if (of == null) {
            agreed.put(other, new HashSet<>());
        } else if (agrees) {
            of.add(rank);
        } else {
            of.remove(rank);
        }
        endIfAllAgree(others);
    }

    /** Stops waiting for nodes that have left. */
    synchronized void keepOnly(Set<String> others) {
        agreed.keySet().retainAll(others);
        if (lacking && others.isEmpty()) {
            endIfAllAgree(others);
        }
    }

    private void endIfAllAgree(Set<String> others) {
        for (String other : others) {
            Set<Integer> of = agreed.get(other);
            if (of == null || of.size() < ranks) {
                return;
            }
        }
        lacking = false;
        agreed.clear();
        log.info("anti-entropy has restored all dropped replicas");
    }
}
