// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.semantics.ReasoningLimits;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.semantics.internal.ranking.HostSnapshot;
import io.tagbahn.semantics.internal.ranking.SnapshotUpdater;
import io.tagbahn.semantics.internal.reasoning.TagReasoner;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the default reasoner concludes from the snapshots of one namespace. Each snapshot hands it on to the next, so it
 * shares their memory limit and their lifetime. It is empty until a selector needs it. Thread-safe.
 */
final class InferredGraph {

    /** The memory for stored rows even if the graph is smaller. Otherwise they may take as much as the graph. */
    private static final long ROW_BYTES_MIN = 1 << 20;

    /** The memory of an entry of the maps from tags to hosts. */
    private static final int ENTRY_BYTES = 120;

    /**
     * @param factTerms the IRIs in the facts
     * @param bytesMax the memory for the graph and its stored rows
     */
    record State(HostSnapshot hosts, Set<String> factTerms, long bytesMax) {}

    private final SnapshotUpdater updater = new SnapshotUpdater();
    private RegistrationTables tables = RegistrationTables.EMPTY;
    private @Nullable TagReasoner reasoner;
    private @Nullable State state;

    /** Kept, so that a flood of requests does not repeat a run that must fail. */
    private @Nullable InvalidArgument failure;

    private @Nullable Allowance lastRun;
    private volatile long bytes;

    /** Returns the approximate memory. */
    long bytes() {
        return bytes;
    }

    /**
     * Brings the graph up to date. One thread runs the reasoner while the others wait.
     *
     * @param copyBytes the memory limit for the snapshot together with this graph
     * @throws InvalidArgument if the reasoner exceeds a limit
     */
    synchronized State of(Namespace namespace, RegistrySnapshot snapshot, TagReasoner current, long copyBytes) {
        boolean hasChanged = !snapshot.tables().equals(tables) || !current.equals(reasoner);
        if (!hasChanged && state != null) {
            return state;
        } else if (!hasChanged && failure != null && !failure.field().equals(ReasoningLimits.TIME)) {
            throw failure;
        }
        state = null;
        failure = null;
        snapshot.tables().update(updater, tables, namespace);
        tables = snapshot.tables();
        reasoner = current;
        long indexBytes = (long) ENTRY_BYTES * tables.tagCount();
        long room = copyBytes - (snapshot.bytes() - bytes) - indexBytes;
        try {
            HostSnapshot hosts = updater.snapshot(current, kept -> {
                lastRun = new Allowance(kept, room, copyBytes);
                return lastRun;
            });
            long used = lastRun == null ? 0 : lastRun.used;
            long bytesMax = Math.min(room, used + Math.max(used, ROW_BYTES_MIN));
            bytes = bytesMax + indexBytes;
            state = new State(hosts, updater.factTerms(), bytesMax);
            return state;
        } catch (InvalidArgument e) {
            failure = e;
            bytes = Math.max(0, room) + indexBytes;
            throw e;
        }
    }

    /** The memory of one run of the reasoner. */
    private static final class Allowance implements MemoryBudget {

        private final long room;
        private final long copyBytes;
        private long used;

        Allowance(long used, long room, long copyBytes) {
            this.used = used;
            this.room = room;
            this.copyBytes = copyBytes;
        }

        @Override
        public void charge(long more) {
            require(more);
            used += more;
        }

        @Override
        public void require(long more) {
            if (used + more > room) {
                throw new InvalidArgument(
                        "query",
                        "the facts of the namespace exceed this node's SPARQL limit of " + copyBytes
                                + " bytes; raise the heap with -Xmx, or sparql.copy-bytes");
            }
        }
    }
}
