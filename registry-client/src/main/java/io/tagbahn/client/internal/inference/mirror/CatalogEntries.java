// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.mirror;

import io.tagbahn.client.internal.transport.EntryBudget;
import io.tagbahn.client.internal.transport.HeapShare;
import io.tagbahn.model.CatalogDigests;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The entries of a {@link CatalogMirror}, with the hashes that it needs to resume. Written by one thread at a time, and
 * read by any.
 */
final class CatalogEntries {

    /** The entries that were actually added and removed. */
    record Change(List<String> added, List<String> removed) {
        boolean isEmpty() {
            return added.isEmpty() && removed.isEmpty();
        }
    }

    private final Map<String, Long> hashes = new ConcurrentHashMap<>();
    private final CatalogDigests.Accumulator sums = new CatalogDigests.Accumulator();

    int size() {
        return hashes.size();
    }

    boolean contains(String entry) {
        return hashes.containsKey(entry);
    }

    /** Only the writing thread may call this. */
    CatalogDigests digests() {
        return sums.digests(size());
    }

    Change apply(List<String> added, List<String> removed) {
        List<String> gone = removed.stream().filter(this::remove).toList();
        return new Change(
                added.stream()
                        .filter(entry -> put(entry, CatalogDigests.hash(entry)))
                        .toList(),
                gone);
    }

    private boolean put(String entry, long hash) {
        boolean isNew = hashes.put(entry, hash) == null;
        if (isNew) {
            sums.add(hash);
        }
        return isNew;
    }

    private boolean remove(String entry) {
        Long hash = hashes.remove(entry);
        if (hash != null) {
            sums.remove(hash);
        }
        return hash != null;
    }

    /** Begins to replace the entries of some buckets, or all entries. */
    Replacement replace(Optional<CatalogDigests.Buckets> buckets, EntryBudget budget) {
        return new Replacement(buckets, budget);
    }

    /**
     * Collects the pages of a snapshot. The entries stay as they are until it is committed.
     *
     * <p>If the heap cannot hold both the old and the new entries, loading continues as long as the snapshot's removals
     * could free enough memory. Only a few more entries are then stored, and the next snapshot loads the rest.
     */
    final class Replacement {
        private final Set<String> unconfirmed = new HashSet<>();
        private final Map<String, Long> added = new HashMap<>();
        private final EntryBudget budget;
        private boolean incomplete;
        private long unconfirmedBytes;

        /** The memory of the new entries for which the heap had no room. */
        private long excessBytes;

        private Replacement(Optional<CatalogDigests.Buckets> buckets, EntryBudget budget) {
            this.budget = budget;
            hashes.forEach((entry, hash) -> {
                if (buckets.isEmpty() || buckets.get().contains(hash)) {
                    unconfirmed.add(entry);
                }
            });
            unconfirmedBytes = EntryBudget.weightOf(unconfirmed);
            budget.recount(hashes.keySet()); // forgets the pages of an abandoned snapshot
        }

        /** @throws io.tagbahn.model.RegistryFault if the entries would exceed the budget after a commit */
        Replacement add(List<String> page, boolean isPageIncomplete) {
            incomplete |= isPageIncomplete;
            unconfirmedBytes -= EntryBudget.weightOf(
                    page.stream().filter(unconfirmed::remove).toList());
            List<String> fresh = page.stream().filter(entry -> !contains(entry)).toList();
            budget.requireCount((long) size() + fresh.size());
            if (excessBytes > 0 || !budget.admit(fresh, List.of())) {
                excessBytes += EntryBudget.weightOf(fresh);
            }
            if (excessBytes > unconfirmedBytes) {
                throw EntryBudget.heapRefusal();
            }
            if (!omitsEntries()) {
                fresh.forEach(entry -> added.put(entry, CatalogDigests.hash(entry)));
            }
            return this;
        }

        /** Returns whether entries were left out for lack of memory, so that another snapshot must follow. */
        boolean omitsEntries() {
            return excessBytes > HeapShare.STEP_BYTES;
        }

        /** Returns whether any page may have lacked entries. */
        boolean isIncomplete() {
            return incomplete;
        }

        /** Returns the number of entries after a commit. */
        private int size() {
            return hashes.size() - unconfirmed.size() + added.size();
        }

        Change commit() {
            unconfirmed.forEach(CatalogEntries.this::remove);
            added.forEach(CatalogEntries.this::put);
            budget.recount(hashes.keySet());
            return new Change(List.copyOf(added.keySet()), List.copyOf(unconfirmed));
        }
    }
}
