// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.sim;

import io.tagbahn.model.HostPort;
import java.util.List;

/** The state that a node persists across restarts. */
public final class SimDisk {

    long incarnation;
    List<HostPort> peers = List.of();

    /** Erases the disk. */
    public void wipe() {
        incarnation = 0;
        peers = List.of();
    }

    public long incarnation() {
        return incarnation;
    }
}
