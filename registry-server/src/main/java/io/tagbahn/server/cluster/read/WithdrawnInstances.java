// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.server.cluster.replica.Replicas;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.protocol.Change;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Finds the instances that are known to take no calls, because they were deregistered or their status is not {@code UP}.
 * An instance that the cluster does not know is not among them: it may have been lost in a restart.
 */
public final class WithdrawnInstances {

    private WithdrawnInstances() {}

    /**
     * Asks the homes of the instances. A home that does not respond only makes the result shorter.
     *
     * @param visible selects the registered instances that the result may name
     * @param visibleId selects the ids that the result may name although no registration is left to show whose they were
     * @param ignoresChecks whether to leave out the instances that only fail a health check
     */
    public static CompletionStage<List<InstanceId>> among(
            List<InstanceId> ids,
            Predicate<Change.RecordCopy> visible,
            Predicate<InstanceId> visibleId,
            boolean ignoresChecks,
            ClusterView view,
            Replicas peers,
            long deadlineNanos) {
        // An override also applies to an instance that has not registered again yet.
        Set<InstanceId> overridden = ConcurrentHashMap.newKeySet();
        CompletionStage<Void> overrides = Futures.all(ids.stream()
                .map(id -> peers.self().override(id, deadlineNanos).thenAccept(override -> {
                    if (override.status() != InstanceStatus.UP) {
                        overridden.add(id);
                    }
                }))
                .toList());
        return RecordBatch.read(ids, view, peers, deadlineNanos).thenCombine(overrides, (batch, done) -> {
            Set<InstanceId> withdrawn = new HashSet<>(batch.deregistered());
            batch.absent().stream().filter(overridden::contains).forEach(withdrawn::add);

            withdrawn.removeIf(visibleId.negate());
            batch.present().stream()
                    .filter(record -> isWithdrawn(record, ignoresChecks) && visible.test(record))
                    .forEach(record -> withdrawn.add(record.id()));
            return ids.stream().filter(withdrawn::contains).toList();
        });
    }

    /** An instance that has asked to be hidden until its check passes is starting, and must get no call. */
    private static boolean isWithdrawn(Change.RecordCopy record, boolean ignoresChecks) {
        if (ignoresChecks && record.verdict().failing() && !record.verdict().awaitsFirstPass()) {
            return record.instance().status().stricter(record.override().status()) != InstanceStatus.UP;
        }
        return !RecordBatch.isAvailable(record);
    }
}
