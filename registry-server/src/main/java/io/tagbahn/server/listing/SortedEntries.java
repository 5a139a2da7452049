// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.listing;

import io.tagbahn.model.CatalogDigests;
import io.tagbahn.server.store.Utf8;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/** Entries in UTF-8 order, with their {@linkplain CatalogDigests#hash hashes}. Immutable. */
final class SortedEntries {

    /** The memory of a reference and a hash. */
    private static final int SLOT_BYTES = 12;

    /** The memory of a string besides its characters. */
    private static final int STRING_BYTES = 44;

    private final String[] entries;
    private final long[] hashes;
    private final long textBytes;

    private SortedEntries(String[] entries, long[] hashes, long textBytes) {
        this.entries = entries;
        this.hashes = hashes;
        this.textBytes = textBytes;
    }

    static SortedEntries of(List<String> sorted) {
        return new SortedEntries(
                sorted.toArray(String[]::new),
                sorted.stream().mapToLong(CatalogDigests::hash).toArray(),
                sorted.stream().mapToLong(SortedEntries::bytesOf).sum());
    }

    /** Joins parts that follow each other in order. */
    static SortedEntries concat(List<SortedEntries> parts) {
        Builder all = new Builder(parts.stream().mapToInt(SortedEntries::size).sum());
        parts.forEach(part -> all.addRange(part, 0, part.size()));
        return all.build(parts.stream().mapToLong(part -> part.textBytes).sum());
    }

    /** One character beyond Latin-1 doubles the size of a string. */
    private static long bytesOf(String entry) {
        return STRING_BYTES + (Utf8.length(entry) == entry.length() ? 1L : 2L) * entry.length();
    }

    int size() {
        return entries.length;
    }

    /** Returns the memory that this object adds to another one with the same strings. */
    long slotBytes() {
        return (long) SLOT_BYTES * size();
    }

    long bytes() {
        return slotBytes() + textBytes;
    }

    LongStream hashes() {
        return Arrays.stream(hashes);
    }

    /** Returns the entries in a range of indexes that meet a condition. */
    SortedEntries filtered(int from, int to, Predicate<String> condition) {
        Builder kept = new Builder(to - from);
        long bytes = 0;
        for (int i = from; i < to; i++) {
            if (condition.test(entries[i])) {
                kept.add(entries[i], hashes[i]);
                bytes += bytesOf(entries[i]);
            }
        }
        return kept.build(bytes);
    }

    /**
     * Applies the changes of those entries that meet a condition.
     *
     * @param present for each changed entry, whether it exists now
     */
    SortedEntries changed(Map<String, Boolean> present, Predicate<String> condition) {
        List<String> changed =
                present.keySet().stream().filter(condition).sorted(Utf8.ORDER).toList();
        if (changed.isEmpty()) {
            return this;
        }
        Builder merged = new Builder(size() + changed.size());
        long bytes = textBytes;
        int next = 0;
        for (String entry : changed) {
            int end = indexAfter(entry);
            boolean existed = end > 0 && entries[end - 1].equals(entry);
            merged.addRange(this, next, existed ? end - 1 : end);
            bytes -= existed ? bytesOf(entry) : 0;
            next = end;
            if (present.getOrDefault(entry, false)) {
                merged.add(entry, CatalogDigests.hash(entry));
                bytes += bytesOf(entry);
            }
        }
        merged.addRange(this, next, size());
        return merged.build(bytes);
    }

    private int indexAfter(String entry) {
        int found = Arrays.binarySearch(entries, entry, Utf8.ORDER);
        return found >= 0 ? found + 1 : -found - 1;
    }

    /** Returns up to {@code limit} entries after a given one, from some buckets or from all. */
    List<String> list(Optional<String> after, Optional<CatalogDigests.Buckets> buckets, int limit) {
        List<String> found = new ArrayList<>();
        for (int i = after.map(this::indexAfter).orElse(0); i < size() && found.size() < limit; i++) {
            if (buckets.isEmpty() || buckets.get().contains(hashes[i])) {
                found.add(entries[i]);
            }
        }
        return found;
    }

    private static final class Builder {
        private final String[] entries;
        private final long[] hashes;
        private int size;

        Builder(int capacity) {
            this.entries = new String[capacity];
            this.hashes = new long[capacity];
        }

        void add(String entry, long hash) {
            entries[size] = entry;
            hashes[size++] = hash;
        }

        void addRange(SortedEntries source, int from, int to) {
            System.arraycopy(source.entries, from, entries, size, to - from);
            System.arraycopy(source.hashes, from, hashes, size, to - from);
            size += to - from;
        }

        SortedEntries build(long textBytes) {
            return size == entries.length
                    ? new SortedEntries(entries, hashes, textBytes)
                    : new SortedEntries(Arrays.copyOf(entries, size), Arrays.copyOf(hashes, size), textBytes);
        }
    }
}
