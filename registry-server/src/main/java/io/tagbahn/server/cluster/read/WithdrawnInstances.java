// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.server.cluster.ownership.ClusterContext;
import io.tagbahn.server.cluster.replica.LeaseEventLog;
import io.tagbahn.server.cluster.replica.Replicas;
import io.tagbahn.server.protocol.Change;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Predicate;

/**
 * Finds the instances that are known to take no calls, because they were deregistered or their status is not {@code UP}.
 * An instance that the cluster does not know is not among them: it may have been lost in a restart.
 */
public final class WithdrawnInstances {

    /**
     * @param visible selects the records that the caller may see
     * @param visibleId selects the ids that the result may name although no registration is left to show whose they were
     * @param ignoresChecks whether to leave out the instances that only fail a health check
     * @param target tests whether the caller's query matches a visible record; the other instances count as withdrawn
     * @param outOfSight the instances that the caller saw under a tag that it may no longer read
     */
    public record Criteria(
            Predicate<Change.RecordCopy> visible,
            Predicate<InstanceId> visibleId,
            boolean ignoresChecks,
            Optional<Predicate<Change.RecordCopy>> target,
            Set<InstanceId> outOfSight) {}

    private WithdrawnInstances() {}

    /** Asks the homes of the instances. A home that does not respond only makes the result shorter. */
    public static CompletionStage<List<InstanceId>> among(
            List<InstanceId> ids, Criteria criteria, ClusterContext context, long deadlineNanos) {
        Replicas peers = context.peers();
        // An override also applies to an instance that has not registered again yet.
        Set<InstanceId> overridden = ConcurrentHashMap.newKeySet();
        CompletionStage<Void> overrides = Futures.all(ids.stream()
                .map(id -> peers.self().override(id, deadlineNanos).thenAccept(override -> {
                    if (override.status() != InstanceStatus.UP) {
                        overridden.add(id);
                    }
                }))
                .toList());
        CompletionStage<RecordBatch> records = RecordBatch.read(ids, context.view(), peers, deadlineNanos)
                .thenCombine(overrides, (batch, done) -> batch);
        return records.thenCompose(batch -> LostInstances.formerRecords(
                        context, unclear(batch, criteria), deadlineNanos)
                .thenApplyAsync(
                        former -> {
                            Set<InstanceId> withdrawn = new HashSet<>(batch.deregistered());
                            batch.absent().stream().filter(overridden::contains).forEach(withdrawn::add);
                            withdrawn.removeIf(criteria.visibleId().negate());
                            batch.present().stream()
                                    .filter(record -> isWithdrawn(record, criteria.ignoresChecks())
                                            && criteria.visible().test(record))
                                    .forEach(record -> withdrawn.add(record.id()));
                            Map<InstanceId, Change.RecordCopy> last = lastRecords(batch, former);
                            return ids.stream()
                                    .filter(id -> withdrawn.contains(id)
                                            || hasStoppedQualifying(
                                                    id,
                                                    Optional.ofNullable(last.get(id)),
                                                    former.getOrDefault(id, List.of()),
                                                    criteria))
                                    .toList();
                        },
                        ForkJoinPool.commonPool()));
    }

    /** Returns the instances that only their former records can decide. */
    private static Set<InstanceId> unclear(RecordBatch batch, Criteria criteria) {
        Set<InstanceId> ids = new HashSet<>(criteria.target().isPresent() ? batch.absent() : List.of());
        batch.deregistered().forEach(ids::remove);
        batch.present().stream()
                .filter(record ->
                        criteria.ignoresChecks() && !criteria.visible().test(record))
                .forEach(record -> ids.add(record.id()));
        return ids;
    }

    /** Returns the record of each instance, or else the one that it had when its lease expired. */
    private static Map<InstanceId, Change.RecordCopy> lastRecords(
            RecordBatch batch, Map<InstanceId, List<Change.RecordCopy>> former) {
        Map<InstanceId, Change.RecordCopy> last = new HashMap<>();
        former.forEach((id, records) -> last.put(id, records.get(records.size() - 1)));
        last.values().removeIf(record -> !LeaseEventLog.hasAllEntries(record));
        batch.present().forEach(record -> last.put(record.id(), record));
        return last;
    }

    /** To a limited token, an instance that it could never see must look like one that has never existed. */
    private static boolean hasStoppedQualifying(
            InstanceId id, Optional<Change.RecordCopy> last, List<Change.RecordCopy> former, Criteria criteria) {
        if (last.filter(criteria.visible()).isPresent()) {
            return criteria.target()
                    .filter(matches -> !matches.test(last.get()))
                    .isPresent();
        }
        return criteria.outOfSight().contains(id)
                || (last.isPresent() && former.stream().anyMatch(criteria.visible()));
    }

    /** An instance that has asked to be hidden until its check passes is starting, and must get no call. */
    private static boolean isWithdrawn(Change.RecordCopy record, boolean ignoresChecks) {
        if (ignoresChecks && record.verdict().failing() && !record.verdict().awaitsFirstPass()) {
            return record.instance().status().stricter(record.override().status()) != InstanceStatus.UP;
        }
        return !RecordBatch.isAvailable(record);
    }
}
