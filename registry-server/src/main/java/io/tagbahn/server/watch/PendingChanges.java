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
    private boolean anything;
    private boolean came;
    private boolean told;

    /**
     * A batch of accumulated changes.
     *
     * @param entries the entries that changed
     * @param anything whether any other entry may have changed too
     * @param came whether entries may have been added or removed
     */
    record Taken(List<String> entries, boolean anything, boolean came) {}

    /** @return whether this is the first change since the last drain, in which case the caller must schedule one */
    synchronized boolean note(List<LoggedChange> changes) {
        for (LoggedChange change : changes) {
            entries.add(change.entry());
            came |= change.kind() != LoggedChange.Kind.TOUCHED;
        }
        if (entries.size() > ENTRIES_MAX) {
            entries.clear();
            anything = true;
        }
        return tell();
    }

    /** Records that anything may have changed. Returns the same as {@link #note}. */
    synchronized boolean noteAnything() {
        anything = true;
        return tell();
    }

    private boolean tell() {
        boolean first = !told;
        told = true;
        return first;
    }

    synchronized Taken take() {
        Taken taken = new Taken(List.copyOf(entries), anything, came || anything);
        entries.clear();
        anything = false;
        came = false;
        told = false;
        return taken;
    }
}
