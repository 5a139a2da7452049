// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import io.tagbahn.model.Degradable;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Where;
import io.tagbahn.server.cluster.view.Isolation;
import io.tagbahn.server.protocol.RetaggedInstances;
import io.tagbahn.server.store.InstanceView;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The result of a lookup across the cluster.
 *
 * @param peers the instances under each entry, in request order
 * @param gap why some entry got no complete response; empty if all did
 * @param expiryPaused whether a node that responded is in self-preservation, or an instance is an unconfirmed copy
 * @param answered whether at least one entry got a complete response; if not, the result says nothing
 * @param nodes the nodes that supplied the result
 */
public record LookupResult(
        List<List<InstanceView>> peers,
        Optional<ReadGap> gap,
        boolean expiryPaused,
        boolean answered,
        Set<String> nodes,
        RetaggedInstances retagged)
        implements Degradable {

    public LookupResult(
            List<List<InstanceView>> peers,
            Optional<ReadGap> gap,
            boolean expiryPaused,
            boolean answered,
            Set<String> nodes) {
        this(peers, gap, expiryPaused, answered, nodes, RetaggedInstances.NONE);
    }

    @Override
    public DegradedReason degradedReason() {
        return ReadGap.degradedReason(gap.isPresent(), expiryPaused);
    }

    /** Returns true if no entry has an instance. */
    public boolean isEmpty() {
        return peers.stream().allMatch(List::isEmpty);
    }

    /** Returns this result with only the instances that meet the conditions. */
    public LookupResult where(Where where) {
        if (where.conditions().isEmpty()) {
            return this;
        }
        List<List<InstanceView>> selected = peers.stream()
                .map(all -> all.stream()
                        .filter(peer -> where.accepts(peer.instance()))
                        .toList())
                .toList();
        return withPeers(selected);
    }

    /** Returns true if some instance is under every entry. */
    public boolean hasCommonInstance() {
        return peers.stream()
                .flatMap(List::stream)
                .collect(Collectors.groupingBy(peer -> peer.instance().id(), Collectors.counting()))
                .containsValue((long) peers.size());
    }

    public LookupResult withPeers(List<List<InstanceView>> selected) {
        return new LookupResult(selected, gap, expiryPaused, answered, nodes, retagged);
    }

    /** Returns this result for a client, with a gap if it came from nodes that may be missing writes. */
    public LookupResult marked(Isolation isolation) {
        return gap.isEmpty() && isolation.affects(nodes)
                ? new LookupResult(peers, Optional.of(ReadGap.ISOLATED), expiryPaused, answered, nodes, retagged)
                : this;
    }
}
