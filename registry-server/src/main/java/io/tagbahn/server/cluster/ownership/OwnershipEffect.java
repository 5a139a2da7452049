// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.ownership;

import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.view.NodeStage;
import io.tagbahn.server.cluster.view.ReplicaPlan;
import io.tagbahn.server.ring.Placement;
import java.time.Duration;
import java.util.Optional;

/** Work that the {@link OwnershipMachine} asks for. It is to be done in order, after publishing the new state. */
sealed interface OwnershipEffect {

    /** Post the newly owned entries of local records, and drop the postings that this node no longer owns. */
    record UpdateStore(long id, ClusterView view) implements OwnershipEffect {}

    /** This node may have missed writes, and has given up its coverage. */
    record MissedWrites(String reason) implements OwnershipEffect {}

    /**
     * @param sweep whether to drop the data that is still unconfirmed at the end
     * @param held a ring whose share this node already has
     */
    record StartTransfer(long id, ClusterView view, boolean sweep, Optional<Placement> held)
            implements OwnershipEffect {}

    record CancelTransfer() implements OwnershipEffect {}

    record Announce(NodeStage stage) implements OwnershipEffect {}

    record AnnouncePlan(ReplicaPlan plan) implements OwnershipEffect {}

    /** A partition has healed and only one ring is in use again. */
    record PartitionHealed() implements OwnershipEffect {}

    /** Results are marked degraded for this long, because too many nodes were lost together. */
    record DataLost(Duration degradedFor) implements OwnershipEffect {}
}
