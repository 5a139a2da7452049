// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.InstanceCounts;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.server.cluster.ownership.Ownership;
import io.tagbahn.server.cluster.replica.Replica;
import io.tagbahn.server.cluster.replica.Replicas;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.CountPage;
import io.tagbahn.server.protocol.GroupCount;
import io.tagbahn.server.protocol.Grouping;
import io.tagbahn.server.protocol.InstanceGroup;
import io.tagbahn.server.protocol.IsolationMarking;
import io.tagbahn.server.protocol.RecordHashes;
import io.tagbahn.server.protocol.ReplicaStatus;
import io.tagbahn.server.protocol.ScanCursor;
import io.tagbahn.server.store.InstanceHealth;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Counts the instances of a namespace by health, for every service or in smaller groups. Each node counts its own share, so no records are sent. */
public final class ServiceCensus {

    /** The counts of all services, by name. */
    public record Result(Map<String, InstanceCounts> byService, DegradedReason degradedReason) {}

    /** The counts of all groups. */
    public record Groups(Map<InstanceGroup, GroupCount> counts, DegradedReason degradedReason) {

        /** Adds up the groups that pass a test. */
        public Result byService(Predicate<InstanceGroup> counted) {
            Map<String, InstanceCounts> byService = new HashMap<>();
            counts.forEach((group, count) -> {
                if (counted.test(group)) {
                    byService.merge(group.service(), count.counts(), InstanceCounts::plus);
                }
            });
            return new Result(byService, degradedReason);
        }
    }

    private record Share(ReplicaStatus node, Map<InstanceGroup, GroupCount> groups) {}

    private final FirstHomes homes;
    private final Namespace namespace;
    private final long deadlineNanos;
    private final IsolationMarking marking;

    public ServiceCensus(
            Ownership ownership, Replicas peers, Namespace namespace, IsolationMarking marking, long deadlineNanos) {
        this.marking = marking;
        this.homes = new FirstHomes(ownership, peers);
        this.namespace = namespace;
        this.deadlineNanos = deadlineNanos;
    }

    /** Counts all instances of each service. */
    public CompletionStage<Result> countAll() {
        return countAll(name -> true);
    }

    /** Counts all instances of the services whose names pass a test. */
    public CompletionStage<Result> countAll(Predicate<String> isWanted) {
        return count(Grouping.BY_SERVICE)
                .thenApply(groups -> groups.byService(group -> isWanted.test(group.service())));
    }

    /**
     * Counts instances in groups. The records of a node that cannot do so are counted here,
     * as when the groups of one bucket do not fit into a message.
     */
    public CompletionStage<Groups> count(Grouping grouping) {
        return homes.askFewest((replica, among) -> count(replica, among, grouping))
                .thenApply(shares -> sum(shares.with(marking)));
    }

    private CompletionStage<Share> count(Replica replica, Set<String> among, Grouping grouping) {
        Predicate<Change.RecordCopy> counted =
                record -> grouping.counts(RecordHashes.ofHost(record.instance().host()));
        return countThere(
                        bucket -> replica.countServices(namespace, grouping, bucket, among, deadlineNanos),
                        0,
                        new HashMap<>())
                .exceptionallyCompose(error -> Futures.cause(error) instanceof RegistryFault
                        ? countHere(replica, among, grouping, counted, ScanCursor.START, new HashMap<>())
                        : CompletableFuture.failedFuture(error));
    }

    /** Counts the instances of every namespace that has any. */
    public static CompletionStage<Map<Namespace, Integer>> byNamespace(
            Ownership ownership, Replicas peers, long deadlineNanos) {
        return new FirstHomes(ownership, peers)
                .askFewest((replica, among) ->
                        countThere(bucket -> replica.countNamespaces(bucket, among, deadlineNanos), 0, new HashMap<>()))
                .thenApply(shares -> sum(shares).counts().entrySet().stream()
                        .collect(Collectors.toUnmodifiableMap(
                                count -> new Namespace(count.getKey().service()),
                                count -> count.getValue().counts().total())));
    }

    private static CompletionStage<Share> countThere(
            IntFunction<CompletionStage<CountPage>> pages, int bucket, Map<InstanceGroup, GroupCount> soFar) {
        return pages.apply(bucket).thenCompose(page -> {
            if (soFar.isEmpty() && page.nextBucket().isEmpty()) {
                return CompletableFuture.completedFuture(new Share(page.node(), page.groups()));
            }
            page.groups().forEach((group, count) -> soFar.merge(group, count, GroupCount::plus));
            return page.nextBucket().isEmpty()
                    ? CompletableFuture.completedFuture(new Share(page.node(), soFar))
                    : countThere(pages, page.nextBucket().getAsInt(), soFar);
        });
    }

    private CompletionStage<Share> countHere(
            Replica replica,
            Set<String> among,
            Grouping grouping,
            Predicate<Change.RecordCopy> counted,
            ScanCursor from,
            Map<InstanceGroup, GroupCount> soFar) {
        return RecordReader.scan(
                        replica,
                        namespace,
                        InstanceSelector.ALL,
                        Optional.empty(),
                        from,
                        among,
                        RecordPage.RECORDS_MAX,
                        deadlineNanos)
                .thenCompose(page -> {
                    for (Change change : page.changes()) {
                        if (change instanceof Change.RecordCopy record && counted.test(record)) {
                            soFar.merge(
                                    grouping.groupOf(record.instance(), record.entries(), !record.isPersistent()),
                                    new GroupCount(
                                            InstanceHealth.of(record).asCounts(),
                                            record.leaseMillis() - record.leftMillis()),
                                    GroupCount::plus);
                        }
                    }
                    return page.next().isEmpty()
                            ? CompletableFuture.completedFuture(new Share(page.node(), soFar))
                            : countHere(
                                    replica,
                                    among,
                                    grouping,
                                    counted,
                                    page.next().get(),
                                    soFar);
                });
    }

    private static Groups sum(FirstHomes.Responses<Share> shares) {
        if (shares.all().size() == 1) {
            return new Groups(shares.all().getFirst().groups(), shares.degradedReason(Share::node));
        }
        Map<InstanceGroup, GroupCount> sum = new HashMap<>();
        for (Share share : shares.all()) {
            share.groups().forEach((group, count) -> sum.merge(group, count, GroupCount::plus));
        }
        return new Groups(sum, shares.degradedReason(Share::node));
    }
}
