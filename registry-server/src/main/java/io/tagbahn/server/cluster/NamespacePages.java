// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.server.cluster.ownership.ClusterContext;
import io.tagbahn.server.protocol.ClockReading;
import io.tagbahn.server.protocol.OverrideCopy;
import io.tagbahn.server.protocol.OverridePage;
import io.tagbahn.server.protocol.PersistentCopy;
import io.tagbahn.server.protocol.PersistentPage;
import io.tagbahn.server.replication.BatchLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Reads one namespace's part of this node's durable data, at a cost that does not grow with the other namespaces. */
final class NamespacePages {

    private static final int COPIES_MAX = 1_000;

    private NamespacePages() {}

    static CompletionStage<PersistentPage> persistent(
            ClusterContext context, Namespace namespace, Optional<InstanceId> after, long deadlineNanos) {
        return context.local().write(deadlineNanos, (store, now) -> {
            List<PersistentCopy> next = new ArrayList<>();
            store.persistent().visit(namespace, after, copy -> next.add(copy) && next.size() <= COPIES_MAX);
            List<PersistentCopy> page =
                    BatchLimits.first(next, COPIES_MAX, context.config().copyBytesMax(), BatchLimits::bytesOf);
            return new PersistentPage(page, page.size() < next.size());
        });
    }

    static CompletionStage<OverridePage> overrides(
            ClusterContext context, Namespace namespace, Optional<InstanceId> after, long deadlineNanos) {
        return context.local().write(deadlineNanos, (store, now) -> {
            List<OverrideCopy> next = new ArrayList<>();
            store.overrides().visit(namespace, after, now, copy -> next.add(copy) && next.size() <= COPIES_MAX);
            List<OverrideCopy> page =
                    BatchLimits.first(next, COPIES_MAX, context.config().copyBytesMax(), BatchLimits::bytesOf);
            ClockReading clock =
                    new ClockReading(now.epochMillis(), store.clock().millis(now));
            return new OverridePage(page, page.size() < next.size(), clock);
        });
    }
}
