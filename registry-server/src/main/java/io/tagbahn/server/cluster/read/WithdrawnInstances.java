// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.server.cluster.replica.Replica;
import io.tagbahn.server.cluster.replica.Replicas;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.CopyPage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * Finds the instances that are known to take no calls, because they were deregistered or their status is not {@code UP}.
 * An instance that the cluster does not know is not among them: it may have been lost in a restart.
 */
public final class WithdrawnInstances {

    private final ClusterView view;
    private final Replicas peers;

    // Guarded by this.
    private final Map<InstanceId, Change.RecordCopy> records = new HashMap<>();
    private final Map<InstanceId, Long> removedGenerations = new HashMap<>();
    private final Set<InstanceId> overridden = new HashSet<>();

    public WithdrawnInstances(ClusterView view, Replicas peers) {
        this.view = view;
        this.peers = peers;
    }

    /**
     * Asks the homes of the instances. A home that does not respond only makes the result shorter.
     *
     * @param self this node, which has all status overrides
     * @param visible selects the registered instances that the result may name
     */
    public CompletionStage<List<InstanceId>> among(
            List<InstanceId> ids, Replica self, Predicate<Change.RecordCopy> visible, long deadlineNanos) {
        Map<String, List<InstanceId>> byHome = new TreeMap<>();
        List<CompletionStage<?>> reads = new ArrayList<>();
        for (InstanceId id : ids) {
            view.homes(id)
                    .forEach(home -> byHome.computeIfAbsent(home, first -> new ArrayList<>())
                            .add(id));
            reads.add(self.override(id, deadlineNanos).thenAccept(override -> onOverride(id, override.status())));
        }
        byHome.forEach((home, homed) -> peers.get(home, view)
                .filter(replica -> !replica.isStalled())
                .ifPresent(replica ->
                        reads.add(replica.copiesOf(home, homed, deadlineNanos).thenAccept(this::onCopies))));
        return Futures.all(reads)
                .thenApply(done ->
                        ids.stream().filter(id -> isWithdrawn(id, visible)).toList());
    }

    private synchronized void onOverride(InstanceId id, InstanceStatus status) {
        if (status != InstanceStatus.UP) {
            overridden.add(id);
        }
    }

    private synchronized void onCopies(CopyPage page) {
        for (Change change : page.changes()) {
            if (change instanceof Change.RecordCopy record) {
                records.merge(record.id(), record, RecordReader::newer);
            } else if (change instanceof Change.Removal removal) {
                removedGenerations.merge(removal.id(), removal.generation(), Math::max);
            }
        }
    }

    private synchronized boolean isWithdrawn(InstanceId id, Predicate<Change.RecordCopy> visible) {
        Change.RecordCopy record = records.get(id);
        if (record != null && record.generation() > removedGenerations.getOrDefault(id, 0L)) {
            return InstanceHealth.of(record).status() != InstanceStatus.UP && visible.test(record);
        }
        return removedGenerations.containsKey(id) || overridden.contains(id);
    }
}
