// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.replication;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.server.limits.HeapShare;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.store.ContentHash;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The queue for hinted handoff: changes that could not be delivered, the newest per node and instance. Thread-safe.
 *
 * <p>Hints are only an optimization. Anti-entropy repairs whatever is evicted or expires.
 */
public final class Hints {

    /** The memory of a hint's objects, apart from their text. */
    private static final int HINT_BYTES = 512;

    private static final int ENTRY_BYTES = 48;

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final int perNodeMax;
    private final long ttlNanos;
    private final Map<String, NodeHints> byNode = new LinkedHashMap<>();
    private volatile int count;

    private record Hint(Change change, long sinceNanos, long bytes) {

        Hint(Change change, long sinceNanos) {
            this(change, sinceNanos, HINT_BYTES + (long) ENTRY_BYTES * entries(change) + BatchLimits.bytesOf(change));
        }
    }

    /**
     * Creates an empty queue.
     *
     * @param perNodeMax most hints per node; the oldest are evicted
     * @param ttlNanos how long a hint is valid
     */
    public Hints(int perNodeMax, long ttlNanos) {
        if (perNodeMax < 1) {
            throw new IllegalArgumentException("perNodeMax must be at least 1, got " + perNodeMax);
        }
        this.perNodeMax = perNodeMax;
        this.ttlNanos = ttlNanos;
    }

    /** The hints for one node, oldest first. */
    private static final class NodeHints {
        private final LinkedHashMap<InstanceId, Hint> hints = new LinkedHashMap<>();
        private long bytes;

        void put(Hint hint) {
            hints.put(hint.change().id(), hint);
            bytes += hint.bytes();
        }

        @Nullable
        Hint remove(InstanceId id) {
            Hint removed = hints.remove(id);
            if (removed != null) {
                bytes -= removed.bytes();
            }
            return removed;
        }

        Hint oldest() {
            return hints.values().iterator().next();
        }

        Hint removeOldest() {
            Hint oldest = oldest();
            remove(oldest.change().id());
            return oldest;
        }
    }

    public synchronized void add(String node, Change change, long nowNanos) {
        NodeHints of = byNode.computeIfAbsent(node, _ -> new NodeHints());
        Hint known = of.remove(change.id());
        of.put(known != null && supersedes(known.change(), change) ? known : new Hint(change, nowNanos));
        if (of.hints.size() > perNodeMax) {
            of.removeOldest();
        }
        evictBeyondHeapShare();
        recount();
    }

    /** The node with the most bytes loses its oldest hint, so that a long outage of one node costs the others none. */
    private void evictBeyondHeapShare() {
        long bytes = byNode.values().stream().mapToLong(of -> of.bytes).sum();
        while (bytes > HeapShare.HINTS.bytesMax()) {
            bytes -= Collections.max(byNode.values(), Comparator.comparingLong(of -> of.bytes))
                    .removeOldest()
                    .bytes();
        }
        byNode.values().removeIf(of -> of.hints.isEmpty());
    }

    /**
     * Returns whether the queued change supersedes the new one. Sends can fail in a different order than their writes
     * were applied.
     */
    private static boolean supersedes(Change known, Change incoming) {
        if (known.generation() != incoming.generation()) {
            return known.generation() > incoming.generation();
        }
        boolean knownEnds = known instanceof Change.Removal;
        boolean incomingEnds = incoming instanceof Change.Removal;
        if (knownEnds || incomingEnds) {
            return knownEnds && !(incomingEnds && ((Change.Removal) known).ended());
        }
        int byContent = ContentHash.compare(instance(known), origin(known), instance(incoming), origin(incoming));
        if (byContent != 0) {
            return byContent > 0;
        }
        return entries(known)
                > entries(incoming); // within one generation, later changes contain the entries of earlier
        // ones
    }

    private static Instance instance(Change change) {
        return change instanceof Change.RecordCopy copy ? copy.instance() : ((Change.PostedCopy) change).instance();
    }

    private static long origin(Change change) {
        return change instanceof Change.RecordCopy copy ? copy.origin() : ((Change.PostedCopy) change).origin();
    }

    private static int entries(Change change) {
        if (change instanceof Change.RecordCopy copy) {
            return copy.entries().size();
        } else if (change instanceof Change.PostedCopy copy) {
            return copy.entries().size();
        }
        return 0;
    }

    /**
     * Removes and returns the oldest hints for a node, with their waiting time deducted from their leases. Expired
     * hints are dropped.
     *
     * @param countMax most changes to return
     * @param bytesMax message size limit; a single change may exceed it
     */
    public synchronized List<Change> take(String node, int countMax, long bytesMax, long nowNanos) {
        NodeHints of = byNode.get(node);
        if (of == null) {
            return List.of();
        }
        List<Change> taken = new ArrayList<>();
        long bytes = 0;
        while (!of.hints.isEmpty() && taken.size() < countMax) {
            bytes += BatchLimits.bytesOf(of.oldest().change());
            if (bytes > bytesMax && !taken.isEmpty()) {
                break;
            }
            Hint hint = of.removeOldest();
            long waitedNanos = nowNanos - hint.sinceNanos();
            if (waitedNanos <= ttlNanos) {
                taken.add(
                        hint.change() instanceof Change.RecordCopy copy
                                ? copy.after(waitedNanos / NANOS_PER_MILLI)
                                : hint.change());
            }
        }
        if (of.hints.isEmpty()) {
            byNode.remove(node);
        }
        recount();
        return Collections.unmodifiableList(taken);
    }

    public synchronized boolean hasAny(String node) {
        return byNode.containsKey(node);
    }

    /** Drops the hints of all nodes except these. */
    public synchronized void keepOnly(Set<String> nodes) {
        byNode.keySet().retainAll(nodes);
        recount();
    }

    /** Returns the number of hints. Takes no lock. */
    public int count() {
        return count;
    }

    private void recount() {
        count = byNode.values().stream().mapToInt(of -> of.hints.size()).sum();
    }
}
