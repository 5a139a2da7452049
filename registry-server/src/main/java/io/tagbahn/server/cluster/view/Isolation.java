// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.view;

import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;

/**
 * The nodes that may be missing writes, because they are cut off from a node that accepts some.
 *
 * <p>Such a node still has all the data that its side has seen, so replication relies on it as usual. Only the node that
 * answers a client takes this into account: it prefers other nodes, and marks the finished result if it could not avoid them.
 *
 * @param lacksMajority whether this node hears from no majority, so that all nodes of its side may be missing writes
 * @param unreached the members that another serving member cannot reach, which may include this node
 */
public record Isolation(boolean lacksMajority, Set<String> unreached) {

    public static final Isolation NONE = new Isolation(false, Set.of());

    public Isolation {
        unreached = Set.copyOf(unreached);
    }

    public boolean isNone() {
        return !lacksMajority && unreached.isEmpty();
    }

    /** Returns true if a result that these nodes supplied may lack live instances. */
    public boolean affects(Collection<String> nodes) {
        return lacksMajority || (!unreached.isEmpty() && !Collections.disjoint(unreached, nodes));
    }

    /** Returns true if records may be missing although they are read from all their homes. */
    public boolean affectsAllHomes(ClusterView view) {
        return lacksMajority || (!unreached.isEmpty() && unreached.size() >= view.homesWanted());
    }

    /** Returns the owners that a lookup asks first: the preferred ones that miss no writes, or else all that miss none. */
    public Set<String> prefer(Set<String> preferred, ClusterView view) {
        if (unreached.isEmpty()) {
            return preferred;
        }
        Set<String> nodes = new HashSet<>(
                unreached.containsAll(preferred) ? view.reachable().keySet() : preferred);
        nodes.removeAll(unreached);
        return nodes;
    }
}
