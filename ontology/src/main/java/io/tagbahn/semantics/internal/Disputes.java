// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal;

import io.tagbahn.model.InstanceId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.jena.graph.Node;

/**
 * The providers whose hosts disagree with other hosts in their plain tags. Immutable.
 *
 * @param groups all known hosts of each such provider, by its IRI in the reasoner's graph
 * @param statements those statements about the disputed resources whose hosts are known
 */
public record Disputes(Map<String, Set<Group>> groups, Map<Node, List<String>> statements) {

    public static final Disputes NONE = new Disputes(Map.of(), Map.of());

    /** @param stated what these hosts state about each disputed resource that they describe */
    record Group(Map<Node, Set<String>> stated, HostGroup hosts) {}

    /** Returns whether a host is in any group. */
    public boolean involves(InstanceId host) {
        return groups.values().stream()
                .flatMap(Set::stream)
                .anyMatch(group -> group.hosts().hosts().contains(host));
    }
}
