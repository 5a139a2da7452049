// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.Instance;
import java.util.List;

/** Is told, on the writer thread, when a store removes the record of an instance that has ended, or some of its tags. */
public interface DepartureListener {

    DepartureListener NONE = new DepartureListener() {
        @Override
        public void expired(InstanceSnapshot last, long atMillis) {}

        @Override
        public void deregistered(Instance stored, long generation, long atMillis) {}

        @Override
        public void untagged(Instance stored, List<String> removed, long generation, long atMillis) {}
    };

    void expired(InstanceSnapshot last, long atMillis);

    void deregistered(Instance stored, long generation, long atMillis);

    /** @param generation that of the record that had the entries */
    void untagged(Instance stored, List<String> removed, long generation, long atMillis);
}
