// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.Namespace;
import java.util.AbstractList;
import java.util.List;
import java.util.Map;

/**
 * The leased registrations that a node had before it stopped.
 *
 * @param changes at most one record or deregistration for each instance. The list is not copied, because it may read from a file.
 * @param epochs the epoch of each namespace besides the default one. It tells a namespace from a later one of the same name.
 * @param complete whether it has every acknowledged write, because the only node of a cluster wrote it at shutdown
 * @param lost whether it may have had leases that cannot be restored
 */
public record Checkpoint(List<Change> changes, Map<Namespace, Long> epochs, boolean complete, boolean lost) {

    /** Stands for a checkpoint that should exist, but cannot be used. */
    public static final Checkpoint LOST = new Checkpoint(List.of(), Map.of(), false, true);

    public Checkpoint {
        epochs = Map.copyOf(epochs);
    }

    public Checkpoint(List<Change> changes, Map<Namespace, Long> epochs, boolean complete) {
        this(changes, epochs, complete, false);
    }

    /** Returns an incomplete checkpoint that has further changes. */
    public Checkpoint plus(List<Change> more) {
        List<Change> all = new AbstractList<>() {
            @Override
            public Change get(int index) {
                return index < changes.size() ? changes.get(index) : more.get(index - changes.size());
            }

            @Override
            public int size() {
                return changes.size() + more.size();
            }
        };
        return new Checkpoint(all, epochs, false, lost);
    }

    /** Returns true if the last run had leases, or may have had some. */
    public boolean expectsHeartbeats() {
        return lost || changes.stream().anyMatch(Change.RecordCopy.class::isInstance);
    }
}
