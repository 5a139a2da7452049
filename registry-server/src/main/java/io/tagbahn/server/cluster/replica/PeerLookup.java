// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.replica;

import io.tagbahn.server.cluster.view.ClusterView;
import java.util.Optional;

/**
 * Resolves a node id to that node's implementation of one role, such as {@link Replica}.
 *
 * @param <P> the role's interface
 */
@FunctionalInterface
public interface PeerLookup<P> {

    /** Returns the node's role, or empty if the node is not a reachable member in the view. Never blocks. */
    Optional<P> get(String id, ClusterView view);

    /** Returns a lookup that also resolves this node's own id, to an in-process implementation. */
    default PeerLookup<P> withLocal(P local) {
        return (id, view) -> id.equals(view.self()) ? Optional.of(local) : get(id, view);
    }
}
