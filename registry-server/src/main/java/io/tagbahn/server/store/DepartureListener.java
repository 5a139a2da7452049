// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.Instance;

/** Is told, on the writer thread, when a store removes the record of an instance that has ended. */
public interface DepartureListener {

    DepartureListener NONE = new DepartureListener() {
        @Override
        public void expired(InstanceSnapshot last, long atMillis) {}

        @Override
        public void deregistered(Instance stored, long generation, long atMillis) {}
    };

    void expired(InstanceSnapshot last, long atMillis);

    void deregistered(Instance stored, long generation, long atMillis);
}
