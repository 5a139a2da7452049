// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** Pins a series of calls to one node until that node fails, or the series is released. */
public final class NodeAffinity {
    /** The node that answered the last call. */
    volatile Optional<KnownNode> node = Optional.empty();

    final AtomicBoolean released = new AtomicBoolean();

    /** Lets the next call try the client's favourite node first. If that fails, it goes back to the pinned node. */
    public void release() {
        released.set(true);
    }
}
