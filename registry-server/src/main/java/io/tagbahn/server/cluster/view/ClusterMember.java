// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.view;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Locality;
import io.tagbahn.model.MemberState;
import io.tagbahn.server.ring.RingMember;
import java.util.Optional;

/**
 * A node as the other members see it.
 *
 * @param address of its public API
 * @param peerAddress of its port for other nodes
 * @param weight its relative share of the ring; the default is {@link RingMember#WEIGHT_DEFAULT}
 * @param stage as announced by the node itself
 * @param state as judged by the failure detector; alive and suspected members receive calls
 * @param commit the commit that it was built from, if it announces one
 * @param settings what it announces of the settings on which nodes must agree
 * @param links its report on its connections; empty in a static member list
 */
public record ClusterMember(
        String id,
        HostPort address,
        HostPort peerAddress,
        Locality locality,
        int weight,
        NodeStage stage,
        MemberState state,
        long incarnation,
        Optional<String> commit,
        MemberSettings settings,
        Optional<LinkReport> links) {

    /** Creates a member whose commit and settings are unknown. */
    public ClusterMember(
            String id,
            HostPort address,
            HostPort peerAddress,
            Locality locality,
            int weight,
            NodeStage stage,
            MemberState state,
            long incarnation) {
        this(
                id,
                address,
                peerAddress,
                locality,
                weight,
                stage,
                state,
                incarnation,
                Optional.empty(),
                MemberSettings.UNKNOWN,
                Optional.empty());
    }

    /** Returns true unless the member is dead or has left. */
    public boolean isReachable() {
        return state != MemberState.DEAD && state != MemberState.LEFT;
    }

    public ClusterMember withStage(NodeStage newStage) {
        return new ClusterMember(
                id, address, peerAddress, locality, weight, newStage, state, incarnation, commit, settings, links);
    }

    public ClusterMember withState(MemberState newState) {
        return new ClusterMember(
                id, address, peerAddress, locality, weight, stage, newState, incarnation, commit, settings, links);
    }

    public ClusterMember withSettings(MemberSettings newSettings) {
        return new ClusterMember(
                id, address, peerAddress, locality, weight, stage, state, incarnation, commit, newSettings, links);
    }

    /** Returns true if the member is reachable and has joined. */
    public boolean isServing() {
        return isReachable() && stage != NodeStage.JOINING;
    }

    public boolean isWithdrawn() {
        return links.filter(LinkReport::withdrawn).isPresent();
    }

    /** Returns true if the member reports that it has broken links, and that others cannot rely on its data. */
    public boolean isImpaired() {
        return links.filter(report -> report.state() != LinkReport.State.NORMAL).isPresent();
    }

    RingMember onRing() {
        return new RingMember(id, locality.zone(), weight);
    }
}
