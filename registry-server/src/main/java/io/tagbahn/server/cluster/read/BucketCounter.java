// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.ServiceName;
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
import io.tagbahn.server.store.InstanceHealth;
import io.tagbahn.server.store.InstanceSnapshot;
import io.tagbahn.server.store.Now;
import io.tagbahn.server.store.RegistrationStore;
import io.tagbahn.server.store.Utf8;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** Builds this node's page of a cluster-wide count of instances. The page ends at the first bucket after it is full. */
public final class BucketCounter implements LocalStore.BucketVisitor {

    /** The size of a group in a message, at most, besides its texts. */
    private static final int GROUP_BYTES = 48;

    private static final int TEXT_BYTES = 4;

    /** All records. It is the same share in every view, so their counts outlast a change of the cluster. */
    private record WholeShare() implements Predicate<InstanceId> {
        @Override
        public boolean test(InstanceId id) {
            return true;
        }
    }

    /** The records of which this node is the first home among the nodes asked. */
    private record FirstHomeShare(ClusterView view, Set<String> among) implements Predicate<InstanceId> {
        @Override
        public boolean test(InstanceId id) {
            return FirstHomes.isFirst(view.self(), id, view, among);
        }
    }

    private final Predicate<InstanceId> share;
    private final Optional<Namespace> namespace;
    private final Grouping grouping;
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
        this.share = among.size() == 1 ? new WholeShare() : new FirstHomeShare(view, Set.copyOf(among));
        this.namespace = namespace;
        this.grouping = grouping;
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
        return grouping.counts(hostHash) && !sharedHosts.contains(hostHash) && share.test(instance.id());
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
        return GROUP_BYTES
                + bytesOf(group.service())
                + bytesOf(group.tags())
                + bytesOf(group.classes())
                + group.host().map(host -> bytesOf(host.toString())).orElse(0L)
                + group.importName().map(BucketCounter::bytesOf).orElse(0L);
    }

    private static long bytesOf(String text) {
        return (long) TEXT_BYTES + Utf8.length(text);
    }

    private static long bytesOf(List<String> texts) {
        long sum = 0;
        for (String text : texts) {
            sum += bytesOf(text);
        }
        return sum;
    }

    /** Returns the page. The store keeps the counts by service, so they usually need no scan. */
    public CompletionStage<CountPage> count(LocalStore local, ReplicaStatus node, long deadlineNanos) {
        if (namespace.isEmpty() || grouping.kind() != Grouping.Kind.SERVICE || firstBucket > 0) {
            return scan(local, node, deadlineNanos);
        }
        return local.write(deadlineNanos, (store, now) -> store.health().counts(namespace.get(), share))
                .thenCompose(known -> known.filter(this::fitsOnePage)
                        .<CompletionStage<CountPage>>map(
                                all -> CompletableFuture.completedFuture(new CountPage(node, all, OptionalInt.empty())))
                        .orElseGet(() -> scan(local, node, deadlineNanos)));
    }

    private boolean fitsOnePage(Map<InstanceGroup, GroupCount> counts) {
        return (long) counts.size() * (GROUP_BYTES + TEXT_BYTES + ServiceName.BYTES_MAX) <= bytesMax
                || counts.keySet().stream().mapToLong(BucketCounter::bytesOf).sum() <= bytesMax;
    }

    private CompletionStage<CountPage> scan(LocalStore local, ReplicaStatus node, long deadlineNanos) {
        return local.walk(deadlineNanos, this).thenApply(done -> new CountPage(node, groups, nextBucket));
    }
}
