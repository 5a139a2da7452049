// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.limits.SharedLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Consumer;

/**
 * The inverted index from entries to instances, and the sorted index of entries.
 *
 * <p>A lookup is one hash table access. Each entry is one canonical string, shared by the hash table, the sorted index
 * and the registrations.
 */
final class Postings {

    private final ConcurrentMap<String, Posting> byEntry = new ConcurrentHashMap<>();
    private volatile NameIndex names = NameIndex.EMPTY;
    private volatile long completedWrites;
    private final SharedLimit entryLimit;
    private final StoreMemory memory;
    final FormerPostings former = new FormerPostings(this::forgetUnused);
    private EntryListener listener = EntryListener.NONE;

    /** Both limits are told of added and removed entries. */
    Postings(SharedLimit entryLimit, StoreMemory memory) {
        this.memory = memory;
        this.entryLimit = entryLimit;
    }

    /** Notifies the listener that instances under these entries have changed. */
    void touched(List<String> entries) {
        if (!entries.isEmpty()) {
            listener.touched(entries);
        }
    }

    /** Returns the number of writes whose views and postings are all visible to readers. */
    long completedWrites() {
        return completedWrites;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // there is one writer
    void completeWrite() {
        completedWrites++;
    }

    EntryListener listener() {
        return listener;
    }

    void listener(EntryListener newListener) {
        listener = newListener;
    }

    /** Returns an immutable snapshot of the entries. */
    NameIndex names() {
        return names;
    }

    /**
     * Visits the entry's instances that lookups may return.
     *
     * @return whether the entry exists
     */
    boolean forEachAvailable(String entry, Consumer<? super InstanceView> visitor) {
        long writes = completedWrites;
        Posting posting = byEntry.get(entry);
        if (posting == null) {
            return false;
        }
        posting.forEachAvailable(writes, visitor);
        return true;
    }

    boolean hasEntry(String entry) {
        return byEntry.containsKey(entry);
    }

    private void forgetUnused(List<String> entries) {
        List<String> unused = entries.stream()
                .filter(entry -> !hasEntry(entry) && !former.hasEntry(entry))
                .toList();
        if (!unused.isEmpty()) {
            listener.forgotten(unused);
        }
    }

    /** Returns the bytes of the entries that a change of one instance would create, less those that it would remove. */
    long growth(PostingDiff diff) {
        return bytesOf(diff.added().stream().filter(entry -> !hasEntry(entry)).toList())
                - bytesOf(diff.removed().stream()
                        .filter(entry -> !(byEntry.get(entry) instanceof SharedPosting))
                        .toList());
    }

    private static long bytesOf(List<String> entries) {
        long bytes = 0;
        for (String entry : entries) {
            bytes += StoredBytes.ofEntry(entry);
        }
        return bytes;
    }

    /** Counts the entries that are not in the index yet. */
    int countNew(List<String> entries) {
        int count = 0;
        for (String entry : entries) {
            if (!byEntry.containsKey(entry)) {
                count++;
            }
        }
        return count;
    }

    /**
     * Posts an instance under entries that it does not have yet. Readers may see it under some before others.
     *
     * @param entries sorted and distinct
     * @return the canonical strings of the same entries
     */
    List<String> add(List<String> entries, StoredInstance instance) {
        NameIndex present = names;
        List<String> shared = new ArrayList<>(entries.size());
        List<String> added = new ArrayList<>();
        for (String entry : entries) {
            Posting posting = byEntry.get(entry);
            if (posting == null) {
                byEntry.put(entry, instance);
                added.add(entry);
                shared.add(entry);
            } else {
                byEntry.put(entry, posting.with(instance));
                String canonical = present.find(entry);
                shared.add(canonical == null ? entry : canonical);
            }
        }
        if (!added.isEmpty()) {
            names = present.plus(added);
            entryLimit.add(StoreKeys.namespace(instance.id()), added.size());
            memory.add(instance.id(), bytesOf(added));
            listener.added(added);
        }
        if (added.size() < shared.size()) {
            listener.touched(shared);
        }
        return shared;
    }

    /** Removes an instance from entries that it has. An entry that loses its last instance is removed at once. */
    void remove(List<String> entries, StoredInstance instance) {
        List<String> removed = new ArrayList<>();
        for (String entry : entries) {
            if (byEntry.get(entry) instanceof SharedPosting shared) {
                byEntry.put(entry, shared.without(instance));
            } else {
                byEntry.remove(entry);
                removed.add(entry);
            }
        }
        if (!removed.isEmpty()) {
            names = names.minus(removed);
            entryLimit.add(StoreKeys.namespace(instance.id()), -removed.size());
            memory.add(instance.id(), -bytesOf(removed));
            listener.removed(removed);
            forgetUnused(removed);
        }
        if (removed.size() < entries.size()) {
            listener.touched(entries);
        }
    }
}
