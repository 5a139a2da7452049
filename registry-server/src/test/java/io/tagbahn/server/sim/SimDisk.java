// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.sim;

import io.tagbahn.model.HostPort;
import io.tagbahn.server.swim.ClusterId;
import java.util.List;
import java.util.Optional;

/** The state that a node persists across restarts. */
public final class SimDisk {

    long incarnation;
    Optional<ClusterId> clusterId = Optional.empty();
    List<HostPort> peers = List.of();

    /** Erases the disk. */
    public void wipe() {
        incarnation = 0;
        clusterId = Optional.empty();
        peers = List.of();
    }

    public long incarnation() {
        return incarnation;
    }
}
