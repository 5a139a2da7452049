// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers.cluster;

import io.tagbahn.server.callers.CallerLogPage;
import java.util.Iterator;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Where a node keeps its part of the record across restarts. Its methods block. */
public interface CallerLogStore {

    /** What {@link #load} has found. */
    enum Contents {
        /** The node has never run before. */
        NEW,
        WHOLE,
        /** The node has run before, but its record is missing or damaged. */
        PARTIAL
    }

    /** Passes what can be read to a visitor. */
    Contents load(Consumer<CallerLogPage> visitor);

    /**
     * Replaces the stored record, and returns true if it is on disk. A failed write is retried in the background.
     *
     * @param pages of which only the last has no {@link CallerLogPage#next}; called for each attempt
     */
    boolean save(Supplier<Iterator<CallerLogPage>> pages);
}
