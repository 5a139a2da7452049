// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import java.util.List;

/**
 * The result of applying one replicated change on a node.
 *
 * @param generation the newest generation of the instance on that node
 * @param removed the entries that the change removed from that node's record
 * @param persistent for a removal, whether the node knows the instance as persistent, now or in the past
 */
public record ApplyOutcome(Kind kind, long generation, List<String> removed, boolean persistent) {

    public ApplyOutcome {
        removed = List.copyOf(removed);
    }

    public ApplyOutcome(Kind kind, long generation) {
        this(kind, generation, List.of());
    }

    public ApplyOutcome(Kind kind, long generation, List<String> removed) {
        this(kind, generation, removed, false);
    }

    public ApplyOutcome asPersistent() {
        return new ApplyOutcome(kind, generation, removed, true);
    }

    /** The kinds of outcome. */
    public enum Kind {
        /** The change was applied, now or earlier. */
        TAKEN,
        /** The node has a newer version. Nothing was changed. */
        STALE,
        /** The instance was deregistered later. Nothing was changed. */
        GONE,
        /** The node's store is full. Nothing was changed. */
        REFUSED
    }
}
