// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.ownership;

import io.tagbahn.model.InstanceId;
import io.tagbahn.server.cluster.replica.CopyTransfer;
import io.tagbahn.server.cluster.replica.LocalStore;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.store.ContentHash;
import io.tagbahn.server.store.Utf8;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The postings that a state transfer holds back until it has copied from all sources, because they replace a local version.
 *
 * <p>A source that is not a home sends only the entries that it owns itself. Merging such a part would remove the instance from
 * the other entries until their parts arrive, and this node may be answering for those entries meanwhile.
 */
final class DeferredPostings {

    private final LocalStore local;

    /** Changed only on the store's writer. */
    private final Map<InstanceId, Change.PostedCopy> deferred = new LinkedHashMap<>();

    DeferredPostings(LocalStore local) {
        this.local = local;
    }

    /** Takes the postings that must wait, and returns the other changes. */
    CompletionStage<List<Change>> takeFrom(List<Change> changes, long deadlineNanos) {
        if (changes.stream().noneMatch(Change.PostedCopy.class::isInstance)) {
            return CompletableFuture.completedFuture(changes);
        }
        return local.write(deadlineNanos, (store, now) -> {
            List<Change> others = new ArrayList<>(changes.size());
            for (Change change : changes) {
                if (change instanceof Change.PostedCopy copy
                        && store.snapshot(copy.id(), now)
                                .filter(stored -> stored.generation() < copy.generation())
                                .isPresent()) {
                    deferred.merge(copy.id(), copy, DeferredPostings::mergeCopies);
                } else {
                    others.add(change);
                }
            }
            return others;
        });
    }

    private static Change.PostedCopy mergeCopies(Change.PostedCopy one, Change.PostedCopy other) {
        int order = one.generation() == other.generation()
                ? ContentHash.compare(one.instance(), one.origin(), other.instance(), other.origin())
                : Long.compare(one.generation(), other.generation());
        if (order != 0) {
            return order > 0 ? one : other;
        }
        Set<String> entries = new TreeSet<>(Utf8.ORDER);
        entries.addAll(one.entries());
        entries.addAll(other.entries());
        return new Change.PostedCopy(
                one.instance(),
                List.copyOf(entries),
                one.generation(),
                one.override().merge(other.override()),
                one.origin(),
                other.verdict().supersedes(one.verdict()) ? other.verdict() : one.verdict(),
                one.fingerprint().later(other.fingerprint()));
    }

    /** Merges the postings as unconfirmed copies. Call once no more are taken. */
    CompletionStage<Void> merge(long deadlineNanos) {
        return merge(List.copyOf(deferred.values()), deadlineNanos);
    }

    private CompletionStage<Void> merge(List<Change> left, long deadlineNanos) {
        if (left.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        int count = Math.min(left.size(), CopyTransfer.CHANGES_MAX);
        return local.merge(left.subList(0, count), change -> LocalStore.Source.UNCONFIRMED, deadlineNanos)
                .thenCompose(merged -> merge(left.subList(count, left.size()), deadlineNanos));
    }
}
