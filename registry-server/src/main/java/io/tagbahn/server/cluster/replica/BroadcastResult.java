// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.replica;

import io.tagbahn.model.NotReady;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Where a change that every node persists is in effect.
 *
 * @param missing the nodes that are not known to use the change
 * @param unsaved the nodes that use it from memory, because they cannot write to their disks
 * @param durable whether any node has it on disk
 */
public record BroadcastResult(List<String> missing, List<String> unsaved, boolean durable) {

    public BroadcastResult {
        missing = List.copyOf(missing);
        unsaved = List.copyOf(unsaved);
    }

    /**
     * @param nodes the number of nodes that were sent the change, including this one
     * @param unacknowledged the nodes that did not confirm that they have saved the change
     * @param unsaved the nodes known to use it from memory
     */
    public static BroadcastResult of(int nodes, List<String> unacknowledged, Collection<String> unsaved) {
        List<String> missing =
                unacknowledged.stream().filter(node -> !unsaved.contains(node)).toList();
        return new BroadcastResult(
                missing, unsaved.stream().sorted().toList(), missing.size() + unsaved.size() < nodes);
    }

    /** Returns a warning for the caller if some node has the change only in memory. */
    public Optional<String> unsavedWarning() {
        return unsaved.isEmpty()
                ? Optional.empty()
                : Optional.of("in effect, but not yet on the disk of " + String.join(", ", unsaved)
                        + "; the write will be retried");
    }

    /** @throws NotReady if a restart could undo the change, which therefore must not be acknowledged */
    public void requireDurable() {
        if (!durable) {
            throw new NotReady(
                    "the change is in effect on " + String.join(", ", unsaved)
                            + ", but no node could write it to disk; a restart undoes it unless a retry succeeds first",
                    Optional.empty());
        }
    }
}
