// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.InstanceCounts;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.Namespace;
import io.tagbahn.server.cluster.ownership.Ownership;
import io.tagbahn.server.cluster.replica.FeatureSupport;
import io.tagbahn.server.cluster.replica.Replica;
import io.tagbahn.server.cluster.replica.Replicas;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.CountPage;
import io.tagbahn.server.protocol.ReplicaStatus;
import io.tagbahn.server.protocol.ScanCursor;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Counts the instances of every service in a namespace by health. Each node counts its own share, so no records are sent. */
public final class ServiceCensus {

    /** The counts of all services, by name. */
    public record Result(Map<String, InstanceCounts> byService, DegradedReason degradedReason) {}

    private record Share(ReplicaStatus node, Map<String, InstanceCounts> byService) {}

    private final FirstHomes homes;
    private final Namespace namespace;
    private final long deadlineNanos;

    public ServiceCensus(Ownership ownership, Replicas peers, Namespace namespace, long deadlineNanos) {
        this.homes = new FirstHomes(ownership, peers);
        this.namespace = namespace;
        this.deadlineNanos = deadlineNanos;
    }

    /** Counts all instances. The records of a node that cannot count, because it runs an earlier release, are counted here. */
    public CompletionStage<Result> countAll() {
        return homes.askFewest((replica, among) -> FeatureSupport.orElse(
                        countThere(
                                bucket -> replica.countServices(namespace, bucket, among, deadlineNanos),
                                0,
                                new HashMap<>()),
                        () -> countHere(replica, among, record -> true, ScanCursor.START, new HashMap<>())))
                .thenApply(ServiceCensus::sum);
    }

    /** Counts the instances whose records pass a test. This reads all records, so it is slower. */
    public CompletionStage<Result> count(Predicate<Change.RecordCopy> counted) {
        return homes.askFewest(
                        (replica, among) -> countHere(replica, among, counted, ScanCursor.START, new HashMap<>()))
                .thenApply(ServiceCensus::sum);
    }

    /** Counts the instances of every namespace that has any. The next homes count for a node of an earlier release. */
    public static CompletionStage<Map<Namespace, Integer>> byNamespace(
            Ownership ownership, Replicas peers, long deadlineNanos) {
        return new FirstHomes(ownership, peers)
                .askFewest((replica, among) ->
                        countThere(bucket -> replica.countNamespaces(bucket, among, deadlineNanos), 0, new HashMap<>()))
                .thenApply(shares -> sum(shares).byService().entrySet().stream()
                        .collect(Collectors.toUnmodifiableMap(
                                count -> new Namespace(count.getKey()),
                                count -> count.getValue().total())));
    }

    private static CompletionStage<Share> countThere(
            IntFunction<CompletionStage<CountPage>> pages, int bucket, Map<String, InstanceCounts> soFar) {
        return pages.apply(bucket).thenCompose(page -> {
            page.services().forEach(service -> soFar.merge(service.name(), service.counts(), InstanceCounts::plus));
            return page.nextBucket().isEmpty()
                    ? CompletableFuture.completedFuture(new Share(page.node(), soFar))
                    : countThere(pages, page.nextBucket().getAsInt(), soFar);
        });
    }

    private CompletionStage<Share> countHere(
            Replica replica,
            Set<String> among,
            Predicate<Change.RecordCopy> counted,
            ScanCursor from,
            Map<String, InstanceCounts> soFar) {
        return RecordReader.scan(
                        replica, namespace, InstanceSelector.ALL, from, among, RecordPage.RECORDS_MAX, deadlineNanos)
                .thenCompose(page -> {
                    for (Change change : page.changes()) {
                        if (change instanceof Change.RecordCopy record && counted.test(record)) {
                            InstanceHealth.of(record).countIn(soFar);
                        }
                    }
                    return page.next().isEmpty()
                            ? CompletableFuture.completedFuture(new Share(page.node(), soFar))
                            : countHere(replica, among, counted, page.next().get(), soFar);
                });
    }

    private static Result sum(FirstHomes.Responses<Share> shares) {
        Map<String, InstanceCounts> sum = shares.all().get(0).byService();
        for (Share share : shares.all().subList(1, shares.all().size())) {
            share.byService().forEach((name, counts) -> sum.merge(name, counts, InstanceCounts::plus));
        }
        return new Result(sum, shares.degradedReason(Share::node));
    }
}
