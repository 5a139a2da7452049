// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.selection;

import io.tagbahn.model.InstanceId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.jena.graph.Node;

/**
 * The disagreements among hosts about the statements of a graph, and the statements whose hosts are drained. Neither
 * can be derived from the descriptions alone. Immutable.
 *
 * @param groups the groups of hosts of each provider that needs a view of its own, by its IRI in the reasoner's graph
 * @param statements those statements about the disputed resources whose hosts are known
 * @param drained the descriptions and statements that a query compares, and of which no host can take calls
 */
public record Disputes(Map<String, Set<Group>> groups, Map<Node, List<String>> statements, Set<String> drained) {

    public static final Disputes NONE = new Disputes(Map.of(), Map.of(), Set.of());

    /**
     * @param stated the statements that count for these hosts, about each disputed resource that they describe
     * @param hosts empty for all hosts of a description, including future ones
     */
    record Group(Map<Node, Set<String>> stated, Optional<HostGroup> hosts) {}

    /** Returns whether a host is in any group. */
    public boolean involves(InstanceId host) {
        return groups.values().stream()
                .flatMap(Set::stream)
                .flatMap(group -> group.hosts().stream())
                .anyMatch(group -> group.hosts().contains(host));
    }
}
