// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.model.Instance;
import io.tagbahn.model.RegistryException;
import java.util.Collection;

/** Supplies the current host list and every change, until it is closed. */
interface HostFeed extends AutoCloseable {

    /** Receives host lists. */
    @FunctionalInterface
    interface Sink {
        /** @param complete false if some hosts may be missing */
        void listed(Collection<Instance> instances, boolean complete);

        /** Called when a request to the registry fails. */
        default void unavailable(RegistryException why) {}
    }

    /** Starts the feed. Call it only once. */
    void start(Sink sink);

    @Override
    void close();
}
