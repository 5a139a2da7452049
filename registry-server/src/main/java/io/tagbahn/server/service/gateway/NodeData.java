// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Member;
import io.tagbahn.model.NodeReport;
import io.tagbahn.server.cache.ReadCache;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.replica.LocalStore;
import io.tagbahn.server.cluster.replica.PeerLookup;
import io.tagbahn.server.health.cluster.HealthChecker;
import io.tagbahn.server.inference.ClusterInference;
import io.tagbahn.server.listing.SharedCatalog;
import io.tagbahn.server.ontology.cluster.OntologyReplicator;
import io.tagbahn.server.watch.WatchHub;
import io.tagbahn.server.watch.WatchPeer;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The stores and indexes of a node, which hold the data of all namespaces. Only this package can reach them. The public
 * methods describe the node as a whole.
 */
public final class NodeData {

    private final LocalStore store;
    private final Supplier<Cluster> cluster;
    private final Supplier<ReadCache> cache;
    private final Supplier<ClusterInference> inference;
    private final Supplier<OntologyReplicator> ontologies;
    private final Supplier<WatchHub> watches;
    private final Supplier<SharedCatalog> catalog;
    private final PeerLookup<WatchPeer> watchPeers;
    private final Supplier<HealthChecker> health;

    /** The suppliers are not called before the node is ready. */
    public NodeData(
            LocalStore store,
            Supplier<Cluster> cluster,
            Supplier<ReadCache> cache,
            Supplier<ClusterInference> inference,
            Supplier<OntologyReplicator> ontologies,
            Supplier<WatchHub> watches,
            Supplier<SharedCatalog> catalog,
            PeerLookup<WatchPeer> watchPeers,
            Supplier<HealthChecker> health) {
        this.store = store;
        this.cluster = cluster;
        this.cache = cache;
        this.inference = inference;
        this.ontologies = ontologies;
        this.watches = watches;
        this.catalog = catalog;
        this.watchPeers = watchPeers;
        this.health = health;
    }

    LocalStore store() {
        return store;
    }

    Cluster cluster() {
        return cluster.get();
    }

    ReadCache cache() {
        return cache.get();
    }

    /** @throws io.tagbahn.model.NotReady while the node loads its ontologies */
    ClusterInference inference() {
        ontologies().checkReady();
        return inference.get();
    }

    /** See {@link io.tagbahn.server.inference.InferenceEngine#withSuggestions}. */
    CompletionStage<InvalidArgument> withSuggestions(InvalidArgument error) {
        return inference.get().engine().withSuggestions(error);
    }

    /** Requests reach the ontologies through {@link CurrentOntologies}. */
    OntologyReplicator ontologies() {
        return ontologies.get();
    }

    WatchHub watches() {
        return watches.get();
    }

    SharedCatalog catalog() {
        return catalog.get();
    }

    PeerLookup<WatchPeer> watchPeers() {
        return watchPeers;
    }

    HealthChecker health() {
        return health.get();
    }

    /** Returns true once this node has its ontologies and the data that it owns. */
    public boolean isReady() {
        return cluster().isReady() && ontologies().isReady();
    }

    /** Returns the version of this node's set of ontologies, whether or not it is current. */
    public String ontologyVersion() {
        return ontologies().repository().active().closure().version();
    }

    /** Returns the members that this node knows of. */
    public List<Member> members() {
        return cluster().view().members();
    }

    /** Returns the sorted ids of the nodes of which a durable change needs a majority. */
    public List<String> voters() {
        return cluster().voters();
    }

    /** See {@link Cluster#hasMajority}. */
    public boolean hasMajority() {
        return cluster().hasMajority();
    }

    /** Returns the number of entries on this node. */
    public int entryCount() {
        return store.entryCount();
    }

    /** Returns the number of instances on this node. */
    public int instanceCount() {
        return store.instanceCount();
    }

    public NodeReport.Memory memory() {
        return new NodeReport.Memory(store.memory().usedBytes(), store.memory().bytesMax());
    }

    /** Returns the time of the clock that orders writes across nodes. */
    public long hybridMillis() {
        return cluster().hybridClock().millis();
    }

    /** Returns true while some nodes are cut off from others. */
    public boolean isIsolated() {
        return !cluster().isolation().isNone();
    }
}
