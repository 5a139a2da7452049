// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import io.tagbahn.model.Host;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.cluster.replica.LocalStore;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.CountPage;
import io.tagbahn.server.protocol.GroupCount;
import io.tagbahn.server.protocol.Grouping;
import io.tagbahn.server.protocol.InstanceGroup;
import io.tagbahn.server.protocol.RecordHashes;
import io.tagbahn.server.protocol.ReplicaStatus;
import io.tagbahn.server.store.InstanceSnapshot;
import io.tagbahn.server.store.Now;
import io.tagbahn.server.store.RegistrationStore;
import io.tagbahn.server.store.Utf8;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/** Builds this node's page of a cluster-wide count of instances. The page ends at the first bucket after it is full. */
public final class BucketCounter implements LocalStore.BucketVisitor {

    /** The size of a group in a message, at most, besides its texts. */
    private static final int GROUP_BYTES = 48;

    private static final int TEXT_BYTES = 4;

    private final ClusterView view;
    private final Optional<Namespace> namespace;
    private final Grouping grouping;
    private final Set<String> among;
    private final int firstBucket;
    private final int bytesMax;
    private final Map<InstanceGroup, GroupCount> groups = new HashMap<>();

    /** The hash codes of the hosts that have a group, and of those that have several. */
    private final Set<Integer> seenHosts = new HashSet<>();

    private final Set<Integer> sharedHosts = new HashSet<>();
    private long bytes;
    private OptionalInt nextBucket = OptionalInt.empty();

    /** @param among all nodes that are being asked */
    public static BucketCounter of(
            ClusterView view,
            Namespace namespace,
            Grouping grouping,
            Set<String> among,
            int firstBucket,
            int bytesMax) {
        return new BucketCounter(view, Optional.of(namespace), grouping, among, firstBucket, bytesMax);
    }

    /** Counts the instances of all namespaces. The name of its namespace takes the place of an instance's service. */
    public static BucketCounter byNamespace(ClusterView view, Set<String> among, int firstBucket, int bytesMax) {
        return new BucketCounter(view, Optional.empty(), Grouping.BY_SERVICE, among, firstBucket, bytesMax);
    }

    private BucketCounter(
            ClusterView view,
            Optional<Namespace> namespace,
            Grouping grouping,
            Set<String> among,
            int firstBucket,
            int bytesMax) {
        this.view = view;
        this.namespace = namespace;
        this.grouping = grouping;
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
        if (bucket < firstBucket || nextBucket.isPresent() || areAllHostsShared()) {
            return;
        }
        if (bytes >= bytesMax) {
            nextBucket = OptionalInt.of(bucket);
            return;
        }
        store.scan(namespace)
                .forEachRecord(
                        bucket,
                        (instance, entries, hashes) -> isCountedHere(instance, RecordHashes.host(hashes)),
                        now,
                        this::count);
    }

    private boolean areAllHostsShared() {
        return grouping.kind() == Grouping.Kind.HOST
                && grouping.hashes()
                        .filter(hosts -> hosts.size() == sharedHosts.size())
                        .isPresent();
    }

    private boolean isCountedHere(Instance instance, int hostHash) {
        return grouping.counts(hostHash)
                && !sharedHosts.contains(hostHash)
                && (among.size() == 1 || FirstHomes.isFirst(view.self(), instance.id(), view, among));
    }

    private void count(InstanceSnapshot stored) {
        InstanceGroup group = namespace.isPresent()
                ? grouping.groupOf(
                        stored.instance(), stored.entries(), stored.leaseMillis() != Change.RecordCopy.NO_LEASE)
                : InstanceGroup.of(StoreKeys.namespace(stored.id()).name());
        int known = groups.size();
        groups.merge(
                group,
                new GroupCount(InstanceHealth.of(stored).asCounts(), stored.leaseMillis() - stored.leftMillis()),
                GroupCount::plus);
        if (groups.size() > known) {
            bytes += bytesOf(group);
            group.host().map(RecordHashes::ofHost).ifPresent(hash -> {
                if (!seenHosts.add(hash)) {
                    sharedHosts.add(hash);
                }
            });
        }
    }

    private static long bytesOf(InstanceGroup group) {
        List<String> texts = new ArrayList<>(group.tags());
        texts.addAll(group.classes());
        texts.add(group.service());
        group.host().map(Host::toString).ifPresent(texts::add);
        group.importName().ifPresent(texts::add);
        long sum = GROUP_BYTES;
        for (String text : texts) {
            sum += TEXT_BYTES + Utf8.length(text);
        }
        return sum;
    }

    public CountPage page(ReplicaStatus node) {
        return new CountPage(node, groups, nextBucket);
    }
}
