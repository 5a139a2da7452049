// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.view;

import io.tagbahn.model.InstanceId;
import io.tagbahn.server.ring.Placement;
import java.util.List;
import java.util.stream.Stream;

/** The share of a ring for which a node has complete data, and which a state transfer therefore need not copy. */
public record HeldShare(String node, Placement owners, Placement homes, List<Placement> widerRings) {

    public static HeldShare of(String node, Placement ring, ClusterView view) {
        List<Placement> wider = Stream.of(view.pending(), view.current())
                .distinct()
                .filter(other -> !ring.includesShare(node, other))
                .toList();
        return new HeldShare(
                node,
                ring,
                ring.replicas() == ClusterView.HOMES ? ring : new Placement(ring.ring(), ClusterView.HOMES),
                wider);
    }

    /** A node that has the record posts its newly owned entries by itself. */
    public boolean hasRecord(InstanceId id) {
        return homes.owns(node, id.value());
    }

    /** Returns true if the view makes the node a new owner of one of the entries. */
    public boolean gainsAny(List<String> entries) {
        for (Placement wider : widerRings) {
            for (String entry : entries) {
                if (!owners.owns(node, entry) && wider.owns(node, entry)) {
                    return true;
                }
            }
        }
        return false;
    }
}
