// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

import io.tagbahn.server.protocol.LoggedChange;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Accumulates changes from the feed until the watch thread processes them. Thread-safe. */
final class PendingChanges {

    /** Maximum entries tracked individually. Beyond this, everything is treated as changed. */
    private static final int ENTRIES_MAX = 100_000;

    private final Set<String> entries = new HashSet<>();
    private boolean allChanged;
    private boolean scheduled;

    /**
     * A batch of accumulated changes.
     *
     * @param entries the entries that changed
     * @param allChanged whether any other entry may have changed too
     */
    record Batch(List<String> entries, boolean allChanged) {}

    /** @return whether this is the first change since the last drain, in which case the caller must schedule one */
    synchronized boolean add(List<LoggedChange> changes) {
        for (LoggedChange change : changes) {
            entries.add(change.entry());
        }
        if (entries.size() > ENTRIES_MAX) {
            entries.clear();
            allChanged = true;
        }
        return markScheduled();
    }

    /** Records that anything may have changed. Returns the same as {@link #add}. */
    synchronized boolean markAllChanged() {
        allChanged = true;
        return markScheduled();
    }

    private boolean markScheduled() {
        boolean first = !scheduled;
        scheduled = true;
        return first;
    }

    synchronized Batch drain() {
        Batch batch = new Batch(List.copyOf(entries), allChanged);
        entries.clear();
        allChanged = false;
        scheduled = false;
        return batch;
    }
}
