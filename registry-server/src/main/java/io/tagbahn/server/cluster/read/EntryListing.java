// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import io.tagbahn.model.DegradedReason;
import io.tagbahn.server.cluster.replica.Replicas;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.view.Isolation;
import io.tagbahn.server.protocol.EntryList;
import io.tagbahn.server.store.Utf8;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Lists one page of the cluster's entries by merging the sorted pages of a set of nodes that covers the ring.
 *
 * <p>Nodes that fail or are incomplete are replaced by other owners, if there are any.
 */
public final class EntryListing {

    private final ClusterView view;
    private final Isolation isolation;
    private final Replicas peers;
    private final String prefix;
    private final Optional<String> after;
    private final int limit;
    private final long deadlineNanos;

    public EntryListing(
            ClusterView view,
            Isolation isolation,
            Replicas peers,
            String prefix,
            Optional<String> after,
            int limit,
            long deadlineNanos) {
        this.view = view;
        this.isolation = isolation;
        this.peers = peers;
        this.prefix = prefix;
        this.after = after;
        this.limit = limit;
        this.deadlineNanos = deadlineNanos;
    }

    public CompletionStage<EntryPage> page(Executor executor) {
        return new ScatterGather<>(
                        view,
                        isolation.unreached(),
                        peers,
                        replica -> replica.entries(prefix, after, limit, deadlineNanos),
                        EntryList::node,
                        error -> false)
                .send()
                .thenApplyAsync(responses -> merge(responses.counted().values(), reason(responses)), executor);
    }

    private DegradedReason reason(ScatterGather.Responses<EntryList> responses) {
        return isolation.affects(responses.counted().keySet()) ? DegradedReason.INCOMPLETE : responses.degradedReason();
    }

    private EntryPage merge(Collection<EntryList> responses, DegradedReason reason) {
        if (responses.size() == 1) {
            EntryList only = responses.iterator().next();
            return new EntryPage(only.entries(), only.more(), reason);
        }
        PriorityQueue<Cursor> heads = new PriorityQueue<>();
        boolean more = false;
        for (EntryList list : responses) {
            more |= list.more();
            if (!list.entries().isEmpty()) {
                heads.add(new Cursor(list.entries(), 0));
            }
        }
        List<String> page = new ArrayList<>();
        while (!heads.isEmpty()) {
            Cursor head = heads.remove();
            String entry = head.entry();
            if (page.isEmpty() || !page.get(page.size() - 1).equals(entry)) {
                if (page.size() == limit) {
                    more = true;
                    break;
                }
                page.add(entry);
            }
            if (head.index() + 1 < head.entries().size()) {
                heads.add(new Cursor(head.entries(), head.index() + 1));
            } else if (endsEarly(responses, head.entries())) {
                // Beyond its last entry, this node may have unread ones that sort before those of others.
                more = true;
                break;
            }
        }
        return new EntryPage(page, more, reason);
    }

    @SuppressWarnings("ReferenceEquality") // compares identities
    private static boolean endsEarly(Collection<EntryList> responses, List<String> entries) {
        return responses.stream().anyMatch(list -> list.more() && list.entries() == entries);
    }

    private record Cursor(List<String> entries, int index) implements Comparable<Cursor> {

        String entry() {
            return entries.get(index);
        }

        @Override
        public int compareTo(Cursor other) {
            return Utf8.ORDER.compare(entry(), other.entry());
        }
    }
}
