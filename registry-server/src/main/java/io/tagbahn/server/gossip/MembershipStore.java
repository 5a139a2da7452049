// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.gossip;

import io.tagbahn.model.HostPort;
import io.tagbahn.server.swim.ClusterId;
import java.util.List;
import java.util.Optional;

/** Persists the membership state that must survive a restart. */
public interface MembershipStore {

    /** Returns an upper bound on the incarnations of all earlier runs; 0 on the first start. */
    long incarnation();

    /** Persists the incarnation and returns once it is written. */
    void saveIncarnation(long incarnation);

    /** Returns the persisted cluster id; empty if this node has not been in a cluster with data. */
    Optional<ClusterId> clusterId();

    /** Persists the cluster id, retrying in the background if that fails. */
    void saveClusterId(ClusterId id);

    /** Returns the last known gossip addresses of other members. */
    List<HostPort> peers();

    void savePeers(List<HostPort> peers);
}
