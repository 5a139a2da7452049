// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.ownership;

import io.tagbahn.model.InstanceId;
import io.tagbahn.server.cluster.replica.LocalStore;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.view.HeldShare;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.store.InstanceSnapshot;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * The local copies that no home with complete data has confirmed during a state transfer. They may be left over from an
 * earlier ring, or come from a node that missed writes.
 */
final class UnconfirmedCopies {

    private final LocalStore local;
    private final ClusterView view;

    UnconfirmedCopies(LocalStore local, ClusterView view) {
        this.local = local;
        this.view = view;
    }

    /** Marks everything in the store as unconfirmed. */
    CompletionStage<Void> markAll(long deadlineNanos) {
        return local.write(deadlineNanos, (store, now) -> {
            store.markAllUnconfirmed();
            return null;
        });
    }

    /**
     * Returns, by home, the instances to ask about. A transfer does not mention an instance that has lost all the entries
     * that this node owns, unless this node is its home.
     *
     * @param held needs no confirmation, because this node has received every write to it
     */
    CompletionStage<Map<String, List<InstanceId>>> byHome(Optional<HeldShare> held, long deadlineNanos) {
        Map<String, List<InstanceId>> byHome = new LinkedHashMap<>();
        return local.walk(deadlineNanos, (store, bucket, now) -> {
                    for (InstanceSnapshot stored : store.unconfirmed(bucket, now)) {
                        if (!stored.posted().isEmpty()
                                && !view.pendingHomes(stored.id()).contains(view.self())
                                && isTransferred(stored, held)) {
                            view.homes(stored.id())
                                    .forEach(home -> byHome.computeIfAbsent(home, node -> new ArrayList<>())
                                            .add(stored.id()));
                        }
                    }
                })
                .thenApply(done -> byHome);
    }

    private static boolean isTransferred(InstanceSnapshot stored, Optional<HeldShare> held) {
        return held.map(share -> !share.hasRecord(stored.id()) && share.gainsAny(stored.posted()))
                .orElse(true);
    }

    /**
     * Drops the postings of each instance that a quorum of its homes would have sent if it existed. The homes on either ring
     * count, because a joining home has no data yet.
     *
     * @param knows whether a home had the latest state of an instance throughout the transfer
     * @param valid false once the transfer has been replaced, since another may have marked the store again
     */
    CompletionStage<Void> sweep(
            Optional<HeldShare> held,
            BiPredicate<String, InstanceId> knows,
            BooleanSupplier valid,
            long deadlineNanos) {
        return local.walk(deadlineNanos, (store, bucket, now) -> {
            for (InstanceSnapshot stored : store.unconfirmed(bucket, now)) {
                Predicate<List<String>> isQuorum = homes -> homes.stream()
                                .filter(home -> knows.test(home, stored.id()))
                                .count()
                        > homes.size() / 2;
                if (!stored.home()
                        && isTransferred(stored, held)
                        && (isQuorum.test(view.pendingHomes(stored.id()))
                                || isQuorum.test(view.currentHomes(stored.id())))
                        && valid.getAsBoolean()) {
                    store.apply(new Change.Removal(stored.id(), stored.generation(), true), now);
                }
            }
        });
    }
}
