// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.InstanceId;
import java.util.List;

/**
 * Receives changes to the store's entries, in order, on the writer thread. Implementations must not block and may
 * retain the lists.
 */
public interface EntryListener {

    EntryListener NONE = new EntryListener() {
        @Override
        public void added(List<String> entries) {
            // No-op.
        }

        @Override
        public void removed(List<String> entries) {
            // No-op.
        }

        @Override
        public void touched(List<String> entries) {
            // No-op.
        }
    };

    /** Returns a listener that notifies both listeners. */
    static EntryListener both(EntryListener one, EntryListener other) {
        return new EntryListener() {
            @Override
            public void added(List<String> entries) {
                one.added(entries);
                other.added(entries);
            }

            @Override
            public void removed(List<String> entries) {
                one.removed(entries);
                other.removed(entries);
            }

            @Override
            public void touched(List<String> entries) {
                one.touched(entries);
                other.touched(entries);
            }

            @Override
            public void recordChanged(InstanceId id) {
                one.recordChanged(id);
                other.recordChanged(id);
            }

            @Override
            public void forgotten(List<String> entries) {
                one.forgotten(entries);
                other.forgotten(entries);
            }
        };
    }

    /** Called with entries that got their first instance. */
    void added(List<String> entries);

    /** Called with entries that lost their last instance. */
    void removed(List<String> entries);

    /** Called with entries whose instances were added, removed or changed. */
    void touched(List<String> entries);

    /** Called, possibly several times per write, when anything about an instance but its lease changes. */
    default void recordChanged(InstanceId id) {}

    /** Called with {@linkplain #removed removed} entries, once they have no {@linkplain FormerPostings former posting} either. */
    default void forgotten(List<String> entries) {}
}
