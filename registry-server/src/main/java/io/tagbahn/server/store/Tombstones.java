// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.StoreKeys;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The tombstones of removed instances, which keep a delayed message from restoring them.
 *
 * <p>They are stored in a preallocated ring buffer, so memory use does not depend on churn. If the buffer is full, the
 * oldest tombstone is evicted early; a delayed message can then restore its instance until the lease expires. A namespace
 * with few tombstones is spared, so that the churn of another does not cost it any. Lookup is
 * by a 64-bit hash of the id. If two ids ever collide, one instance needs a generation above the other's. The ids
 * themselves are stored as bytes, for replication.
 */
final class Tombstones {

    private static final long NANOS_PER_MILLI = 1_000_000;
    /** Assumed average size of an id; with longer ids, fewer tombstones fit. */
    private static final int ID_BYTES = 48;
    /** Minimum size of the id buffer, so that even a tiny ring fits the longest id. */
    private static final int ID_BYTES_MIN = 1 << 12;

    private static final int NONE = -1;

    private final long lifetimeNanos;
    private final long[] hashes;
    private final long[] generations;
    private final long[] expiresAtNanos;
    private final BitSet ended;

    /** The instances that were still hidden, because their checks had never passed. */
    private final BitSet neverPassed = new BitSet();

    /**
     * Open-addressing hash table of ring positions plus one; 0 is a free slot. Two to four times the size of the ring.
     */
    private final int[] table;

    /** Circular buffer of the ids' bytes. */
    private final byte[] idBytes;

    private final int[] idStart;
    private final int[] idLength;
    private int idBytesUsed;

    /** A linked list per bucket, oldest first: the head, tail and next positions. */
    private final int[] bucketFirst = new int[Buckets.COUNT];

    private final int[] bucketLast = new int[Buckets.COUNT];
    private final int[] bucketNext;

    private final Map<Namespace, Integer> counts = new HashMap<>();

    private Consumer<InstanceId> deregistrations = id -> {};
    private int oldest;
    private int count;

    Tombstones(int countMax, long lifetimeNanos) {
        this.lifetimeNanos = lifetimeNanos;
        hashes = new long[countMax];
        generations = new long[countMax];
        expiresAtNanos = new long[countMax];
        ended = new BitSet(countMax);
        table = new int[Integer.highestOneBit(countMax) * 4];
        idBytes = new byte[(int) Math.max(ID_BYTES_MIN, Math.min(Integer.MAX_VALUE - 8, (long) ID_BYTES * countMax))];
        idStart = new int[countMax];
        idLength = new int[countMax];
        bucketNext = new int[countMax];
        Arrays.fill(bucketFirst, NONE);
        Arrays.fill(bucketLast, NONE);
    }

    /** Sets the listener for the tombstones that are not from a lease expiry. */
    void onDeregistration(Consumer<InstanceId> listener) {
        deregistrations = listener;
    }

    int count() {
        return count;
    }

    /** Returns the highest removed generation of the instance, or 0 if there is no tombstone. */
    long newest(InstanceId id, long nowNanos) {
        int position = find(id, nowNanos);
        return position == NONE ? 0 : generations[position];
    }

    /** Returns whether the tombstone is from a lease expiry, which a home with a live lease may overrule. */
    boolean isEnded(InstanceId id, long nowNanos) {
        int position = find(id, nowNanos);
        return position != NONE && ended.get(position);
    }

    /** Notes that the instance of a tombstone was hidden until its check passes, and that it never did. */
    void markNeverPassed(InstanceId id, long nowNanos) {
        int position = find(id, nowNanos);
        if (position != NONE) {
            neverPassed.set(position);
        }
    }

    boolean hasNeverPassed(InstanceId id, long nowNanos) {
        int position = find(id, nowNanos);
        return position != NONE && neverPassed.get(position);
    }

    Optional<Tombstone> get(InstanceId id, long nowNanos) {
        int position = find(id, nowNanos);
        return position == NONE ? Optional.empty() : Optional.of(tombstone(id, position, nowNanos));
    }

    /** Returns the tombstones of a bucket, sorted by id. */
    List<Tombstone> sorted(int bucket, long nowNanos) {
        forget(nowNanos);
        List<Tombstone> sorted = new ArrayList<>();
        for (int position = bucketFirst[bucket]; position != NONE; position = bucketNext[position]) {
            // A newer tombstone of the same instance may have taken the slot.
            if (table[slotOf(hashes[position])] == position + 1 && expiresAtNanos[position] - nowNanos > 0) {
                sorted.add(tombstone(id(position), position, nowNanos));
            }
        }
        sorted.sort(Comparator.comparing(Tombstone::id));
        return sorted;
    }

    private int find(InstanceId id, long nowNanos) {
        forget(nowNanos);
        int position = table[slotOf(hash(id))] - 1;
        // A replicated tombstone may expire before older ones that precede it in the ring.
        return position >= 0 && expiresAtNanos[position] - nowNanos > 0 ? position : NONE;
    }

    private Tombstone tombstone(InstanceId id, int position, long nowNanos) {
        return new Tombstone(
                id,
                generations[position],
                ended.get(position),
                (expiresAtNanos[position] - nowNanos) / NANOS_PER_MILLI);
    }

    /** Records a deregistration up to this generation. */
    void put(InstanceId id, long generation, long nowNanos) {
        put(id, generation, false, Long.MAX_VALUE, nowNanos);
    }

    /**
     * Records a removal up to this generation.
     *
     * @param keptMillis the tombstone's lifetime; capped at the configured one
     */
    void put(InstanceId id, long generation, boolean leaseEnded, long keptMillis, long nowNanos) {
        long before = newest(id, nowNanos);
        long newest = Math.max(generation, before);
        boolean byLease = (newest == before && before != 0) ? isEnded(id, nowNanos) : leaseEnded;
        if (generation == before && !leaseEnded) {
            byLease = false;
        }
        boolean keepsMark = newest == before && hasNeverPassed(id, nowNanos);
        byte[] text = id.value().getBytes(StandardCharsets.UTF_8);
        while (count == hashes.length || idBytesUsed + text.length > idBytes.length) {
            evictOrSpareOldest();
        }
        long kept = keptMillis >= lifetimeNanos / NANOS_PER_MILLI ? lifetimeNanos : keptMillis * NANOS_PER_MILLI;
        int replaced = table[slotOf(hash(id))] - 1;
        long keptBefore = before == 0 || replaced < 0 ? 0 : expiresAtNanos[replaced] - nowNanos;
        append(id, text, newest, nowNanos + Math.max(kept, keptBefore), byLease, keepsMark);
        if (!byLease) {
            deregistrations.accept(id);
        }
    }

    /** A spared tombstone moves to the end of the ring. Fewer than half of all are spared, so eviction stays cheap. */
    private void evictOrSpareOldest() {
        int position = oldest;
        InstanceId id = id(position);
        boolean spared = table[slotOf(hashes[position])] == position + 1
                && 2L * counts.getOrDefault(StoreKeys.namespace(id), 0) * counts.size() < count;
        forgetOldest();
        if (spared) {
            append(
                    id,
                    id.value().getBytes(StandardCharsets.UTF_8),
                    generations[position],
                    expiresAtNanos[position],
                    ended.get(position),
                    neverPassed.get(position));
        }
    }

    private void append(
            InstanceId id, byte[] text, long generation, long expiresNanos, boolean byLease, boolean hasNeverPassed) {
        long hash = hash(id);
        int position = (oldest + count) % hashes.length;
        write(position, text);
        count++;
        counts.merge(StoreKeys.namespace(id), 1, Integer::sum);
        hashes[position] = hash;
        generations[position] = generation;
        expiresAtNanos[position] = expiresNanos;
        ended.set(position, byLease);
        neverPassed.set(position, hasNeverPassed);
        table[slotOf(hash)] = position + 1;
        chain(position, Buckets.of(id));
    }

    private void chain(int position, int bucket) {
        bucketNext[position] = NONE;
        if (bucketLast[bucket] == NONE) {
            bucketFirst[bucket] = position;
        } else {
            bucketNext[bucketLast[bucket]] = position;
        }
        bucketLast[bucket] = position;
    }

    private void write(int position, byte[] text) {
        int start = count == 0 ? 0 : (idStart[oldest] + idBytesUsed) % idBytes.length;
        int first = Math.min(text.length, idBytes.length - start);
        System.arraycopy(text, 0, idBytes, start, first);
        System.arraycopy(text, first, idBytes, 0, text.length - first);
        idStart[position] = start;
        idLength[position] = text.length;
        idBytesUsed += text.length;
    }

    private InstanceId id(int position) {
        byte[] text = new byte[idLength[position]];
        int first = Math.min(text.length, idBytes.length - idStart[position]);
        System.arraycopy(idBytes, idStart[position], text, 0, first);
        System.arraycopy(idBytes, 0, text, first, text.length - first);
        return new InstanceId(new String(text, StandardCharsets.UTF_8));
    }

    /** Ends the lifetime of a namespace's tombstones whose generation is below a limit. */
    void forget(Namespace namespace, long belowGeneration, long nowNanos) {
        for (int i = 0; i < count; i++) {
            int position = (oldest + i) % hashes.length;
            if (generations[position] < belowGeneration
                    && StoreKeys.namespace(id(position)).equals(namespace)) {
                expiresAtNanos[position] = nowNanos;
            }
        }
    }

    /** Discards expired tombstones. */
    void forget(long nowNanos) {
        while (count > 0 && expiresAtNanos[oldest] - nowNanos <= 0) {
            forgetOldest();
        }
    }

    private void forgetOldest() {
        int slot = slotOf(hashes[oldest]);
        // A newer tombstone of the same instance may have taken the slot.
        if (table[slot] == oldest + 1) {
            free(slot);
        }
        InstanceId id = id(oldest);
        counts.computeIfPresent(StoreKeys.namespace(id), (same, kept) -> kept == 1 ? null : kept - 1);
        int bucket = Buckets.of(id);
        bucketFirst[bucket] = bucketNext[oldest];
        if (bucketFirst[bucket] == NONE) {
            bucketLast[bucket] = NONE;
        }
        idBytesUsed -= idLength[oldest];
        oldest = (oldest + 1) % hashes.length;
        count--;
    }

    /** Returns the slot of the hash, or the free slot in which it would be inserted. */
    private int slotOf(long hash) {
        int slot = home(hash);
        while (table[slot] != 0 && hashes[table[slot] - 1] != hash) {
            slot = (slot + 1) & (table.length - 1);
        }
        return slot;
    }

    private int home(long hash) {
        return (int) (hash >>> 32) & (table.length - 1);
    }

    /** Frees a slot by backward-shift deletion. */
    private void free(int slot) {
        int mask = table.length - 1;
        int hole = slot;
        int at = (slot + 1) & mask;
        while (table[at] != 0) {
            int home = home(hashes[table[at] - 1]);
            if (((at - home) & mask) >= ((at - hole) & mask)) {
                table[hole] = table[at];
                hole = at;
            }
            at = (at + 1) & mask;
        }
        table[hole] = 0;
    }

    private static long hash(InstanceId id) {
        return ContentHash.of(id.value());
    }
}
