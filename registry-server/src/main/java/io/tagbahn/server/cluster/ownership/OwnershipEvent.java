// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.ownership;

import io.tagbahn.server.cluster.view.ClusterMember;
import java.util.List;
import java.util.Set;

/** An input of the {@link OwnershipMachine}. Reports about work that has since been replaced are ignored. */
sealed interface OwnershipEvent {

    record MembersChanged(List<ClusterMember> members) implements OwnershipEvent {}

    /** Time has passed. */
    record Tick() implements OwnershipEvent {}

    /**
     * This node did not respond for so long that the others may have gone on without it. {@link CatchUpTracker} decides that.
     *
     * @param reason a clause for the log
     */
    record Paused(String reason) implements OwnershipEvent {}

    /** This node learned that other members had declared it dead. */
    record DeclaredDead() implements OwnershipEvent {}

    /** The {@link LinkMonitor} has ended a time in which this node was withdrawn or missed writes. */
    record Rejoined() implements OwnershipEvent {}

    /** These returning members have received the records of this node's side of a partition. */
    record Merged(Set<String> members) implements OwnershipEvent {}

    /** This node is about to tell the others that it has left, after which they send it no writes. */
    record Departing() implements OwnershipEvent {}

    /** The features on top of the cluster are ready to serve. */
    record FeaturesReady() implements OwnershipEvent {}

    record StoreUpdated(long id) implements OwnershipEvent {}

    record StoreUpdateFailed(long id) implements OwnershipEvent {}

    /** All other members see the rings of the transfer, so they send this node its writes. */
    record RingsAgreed(long id) implements OwnershipEvent {}

    /** The transfer has copied what it could, but some data is only on members that this node cannot reach. */
    record TransferIncomplete(long id) implements OwnershipEvent {}

    /** @param sourceLostData whether a source reported that data may be missing from the whole cluster */
    record TransferFinished(long id, boolean sourceLostData) implements OwnershipEvent {}
}
