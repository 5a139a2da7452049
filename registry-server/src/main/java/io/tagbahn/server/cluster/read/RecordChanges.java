// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.changes.ChangeLogs;
import io.tagbahn.server.cluster.ownership.ClusterContext;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.protocol.ChangedInstances;
import io.tagbahn.server.protocol.LogPosition;
import io.tagbahn.server.protocol.LogPositions;
import io.tagbahn.server.protocol.LoggedChanges;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Brings a listing of {@link RecordReader#select} up to date on request, from the logs of the nodes that supply it. Unlike a
 * {@link RecordMirror}, it has no state, and does nothing between requests.
 *
 * <p>The reader gets its position before it lists or reads the records, so a concurrent write is reported again.
 */
public final class RecordChanges {

    private static final int CHANGES_MAX = 10_000;

    /** Beyond this, a listing is cheaper. */
    private static final int INSTANCES_MAX = 1_000;

    private record NodeLog(String node, LoggedChanges page) {}

    private final ClusterContext context;

    public RecordChanges(ClusterContext context) {
        this.context = context;
    }

    /** Returns the instances that have changed since a position, if a listing would now be complete. Never fails. */
    public CompletionStage<ChangedInstances> since(LogPositions position, Namespace namespace, long deadlineNanos) {
        return new FirstHomes(context.ownership(), context.peers())
                .askFewest((replica, among) -> replica.changes(
                                ChangeLogs.Log.RECORDS,
                                Optional.ofNullable(position.byNode().get(replica.id())),
                                CHANGES_MAX,
                                Duration.ZERO,
                                deadlineNanos)
                        .thenApply(page -> new NodeLog(replica.id(), page)))
                .handle((logs, error) -> error == null && isComplete(logs)
                        ? changes(position, logs, namespace)
                        : ChangedInstances.UNKNOWN);
    }

    /** No log reports the beginning or the end of a state that degrades a listing. */
    private boolean isComplete(FirstHomes.Responses<NodeLog> logs) {
        return logs.view().isStable()
                && !logs.degradedReason(log -> log.page().node()).isDegraded()
                && logs.all().stream().allMatch(log -> log.page().atEnd());
    }

    private static ChangedInstances changes(
            LogPositions position, FirstHomes.Responses<NodeLog> logs, Namespace namespace) {
        Map<String, LogPosition> byNode = new HashMap<>();
        logs.all().forEach(log -> byNode.put(log.node(), log.page().next()));
        LogPositions next = new LogPositions(logs.view().layout(), byNode);
        boolean hasGap = next.layout() != position.layout()
                || !byNode.keySet().equals(position.byNode().keySet())
                || logs.all().stream().anyMatch(log -> log.page().reset());
        Set<InstanceId> ids = logs.all().stream()
                .flatMap(log -> log.page().changes().stream())
                .filter(change -> StoreKeys.isIn(namespace, change.entry()))
                .map(change -> StoreKeys.plain(new InstanceId(change.entry())))
                .collect(Collectors.toUnmodifiableSet());
        return new ChangedInstances(next, hasGap || ids.size() > INSTANCES_MAX ? Optional.empty() : Optional.of(ids));
    }

    /** Reads each record from the node that supplies it to a listing at this position. Never fails. */
    public CompletionStage<RecordBatch> read(Collection<InstanceId> keys, LogPositions position, long deadlineNanos) {
        ClusterView view = context.view();
        return RecordBatch.read(
                keys,
                key -> view.layout() != position.layout()
                        ? List.of()
                        : view.homes(key).stream()
                                .filter(position.byNode()::containsKey)
                                .limit(1)
                                .toList(),
                view,
                context.peers(),
                deadlineNanos);
    }
}
