// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.model.NotReady;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.server.cache.ReadCache;
import io.tagbahn.server.cache.ReadCacheStats;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.health.cluster.HealthChecker;
import io.tagbahn.server.inference.ClusterInference;
import io.tagbahn.server.listing.SharedCatalog;
import io.tagbahn.server.namespace.cluster.NamespaceReplicator;
import io.tagbahn.server.ontology.cluster.OntologyReplicator;
import io.tagbahn.server.ring.Placement;
import io.tagbahn.server.watch.WatchHub;
import java.util.Optional;

/**
 * Publishes the parts that a node has only once it has joined a cluster. The public port opens earlier, and answers
 * {@link NotReady} until then.
 *
 * <p>Only the starting thread writes. Any thread reads one immutable snapshot.
 */
final class Joined {

    /**
     * The progress of startup. The member port comes before the parts, because joining needs it.
     *
     * @param standaloneReason why this node opens no member port, if it does not
     */
    private record State(
            Optional<String> standaloneReason, Optional<MemberPort> memberPort, Optional<ClusterParts> parts) {}

    private volatile State state = new State(Optional.empty(), Optional.empty(), Optional.empty());

    /** Records that no other node can join this one. */
    void standalone(String reason) {
        state = new State(Optional.of(reason), Optional.empty(), Optional.empty());
    }

    void listening(MemberPort port) {
        state = new State(Optional.empty(), Optional.of(port), Optional.empty());
    }

    void publish(ClusterParts parts) {
        State before = state;
        state = new State(before.standaloneReason(), before.memberPort(), Optional.of(parts));
    }

    /** @throws Unauthorized if the node is standalone */
    MemberPort memberPort() {
        State now = state;
        if (now.standaloneReason().isPresent()) {
            throw new Unauthorized(
                    "this node is standalone: " + now.standaloneReason().get());
        }
        return now.memberPort().orElseThrow(Joined::starting);
    }

    /** @throws NotReady until the node has joined */
    ClusterParts parts() {
        return state.parts().orElseThrow(Joined::starting);
    }

    private static NotReady starting() {
        return new NotReady("the node is starting", Optional.empty());
    }

    Cluster cluster() {
        return parts().cluster();
    }

    ClusterInference inference() {
        return parts().inference();
    }

    OntologyReplicator ontologies() {
        return parts().ontologies();
    }

    ReadCache cache() {
        return parts().cache();
    }

    ReadCacheStats cacheStats() {
        return state.parts().map(parts -> parts.cache().stats()).orElse(ReadCacheStats.NONE);
    }

    WatchHub watches() {
        return parts().watches();
    }

    Optional<MemberPort> presentMemberPort() {
        return state.memberPort();
    }

    Optional<String> clusterId() {
        return state.memberPort().flatMap(port -> port.gossip().clusterId()).map(Object::toString);
    }

    Optional<ClusterParts> presentParts() {
        return state.parts();
    }

    Optional<Cluster> presentCluster() {
        return state.parts().map(ClusterParts::cluster);
    }

    Optional<HealthChecker> presentHealth() {
        return state.parts().map(ClusterParts::health);
    }

    Optional<WatchHub> presentWatches() {
        return state.parts().map(ClusterParts::watches);
    }

    Optional<SharedCatalog> presentCatalog() {
        return state.parts().map(ClusterParts::catalog);
    }

    Optional<NamespaceReplicator> presentNamespaces() {
        return state.parts().map(ClusterParts::namespaces);
    }

    boolean hasQuota(String caller) {
        Optional<ClusterParts> parts = state.parts();
        return parts.isEmpty() || parts.get().quotas().take(caller);
    }

    /** Returns the number of replicas in use, or the configured one before this node has joined. */
    int replicas(int configured) {
        Optional<ClusterView> view = state.parts().map(parts -> parts.cluster().view());
        int replicas = view.map(ClusterView::replicas).orElse(configured);
        return replicas == Placement.ALL
                ? view.map(joined -> joined.currentRing().size()).orElse(1)
                : replicas;
    }

    boolean hasOtherNodes() {
        Optional<ClusterParts> parts = state.parts();
        return parts.isPresent() && !parts.get().cluster().isAlone();
    }
}
