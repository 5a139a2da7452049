// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceCounts;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.ServiceSummary;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.cluster.replica.LocalStore;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.protocol.CountPage;
import io.tagbahn.server.protocol.ReplicaStatus;
import io.tagbahn.server.store.InstanceSnapshot;
import io.tagbahn.server.store.Now;
import io.tagbahn.server.store.RegistrationStore;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;

/** Builds this node's page of a cluster-wide count of instances. The page ends at the first bucket after it is full. */
public final class BucketCounter implements LocalStore.BucketVisitor {

    /** The size of a service in a message, at most, besides its name. */
    private static final int SERVICE_BYTES = 32;

    private final ClusterView view;
    private final Optional<Namespace> namespace;
    private final Function<Instance, String> group;
    private final Set<String> among;
    private final int firstBucket;
    private final int bytesMax;
    private final Map<String, InstanceCounts> byService = new HashMap<>();
    private long bytes;
    private OptionalInt nextBucket = OptionalInt.empty();

    /** @param among all nodes that are being asked */
    public static BucketCounter byService(
            ClusterView view, Namespace namespace, Set<String> among, int firstBucket, int bytesMax) {
        return new BucketCounter(
                view, Optional.of(namespace), instance -> instance.serviceName().value(), among, firstBucket, bytesMax);
    }

    /** Like {@link #byService}, but counts the instances of all namespaces under their namespace's name. */
    public static BucketCounter byNamespace(ClusterView view, Set<String> among, int firstBucket, int bytesMax) {
        return new BucketCounter(
                view,
                Optional.empty(),
                instance -> StoreKeys.namespace(instance.id()).name(),
                among,
                firstBucket,
                bytesMax);
    }

    private BucketCounter(
            ClusterView view,
            Optional<Namespace> namespace,
            Function<Instance, String> group,
            Set<String> among,
            int firstBucket,
            int bytesMax) {
        this.view = view;
        this.namespace = namespace;
        this.group = group;
        this.among = among;
        this.firstBucket = firstBucket;
        this.bytesMax = bytesMax;
    }

    @Override
    public Optional<Namespace> namespace() {
        return namespace;
    }

    @Override
    public void visit(RegistrationStore store, int bucket, Now now) {
        if (bucket < firstBucket || nextBucket.isPresent()) {
            return;
        }
        if (bytes >= bytesMax) {
            nextBucket = OptionalInt.of(bucket);
            return;
        }
        store.scan(namespace).forEachId(bucket, id -> {
            if (among.size() == 1 || FirstHomes.isFirst(view.self(), id, view, among)) {
                store.snapshot(id, now).filter(InstanceSnapshot::home).ifPresent(this::count);
            }
        });
    }

    private void count(InstanceSnapshot stored) {
        String name = group.apply(stored.instance());
        if (!byService.containsKey(name)) {
            bytes += SERVICE_BYTES + name.getBytes(StandardCharsets.UTF_8).length;
        }
        byService.merge(name, InstanceHealth.of(stored).asCounts(), InstanceCounts::plus);
    }

    public CountPage page(ReplicaStatus node) {
        List<ServiceSummary> services = new ArrayList<>(byService.size());
        byService.forEach((name, counts) -> services.add(new ServiceSummary(name, counts)));
        return new CountPage(node, services, nextBucket);
    }
}
