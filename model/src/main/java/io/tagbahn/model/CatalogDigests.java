// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import io.tagbahn.annotation.Internal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.BitSet;
import java.util.stream.LongStream;

/**
 * Summarizes a set of entries, so that a reader and a node can find where their catalogs differ. Immutable.
 *
 * <p>The leading bits of an entry's {@linkplain #hash hash} select its bucket. The digest of a bucket is the sum of its hashes,
 * modulo 2^64. These rules are part of the protocol.
 *
 * @hidden
 */
@Internal
public final class CatalogDigests {

    /** With this many digests, a request still fits the smallest frame that a node can be configured with. */
    public static final int BUCKETS_MAX = 4_096;

    private static final int ENTRIES_PER_BUCKET = 8;

    private final long[] sums;

    private CatalogDigests(long[] sums) {
        this.sums = sums;
    }

    /**
     * A selection of buckets.
     *
     * @param total the number of buckets into which the entries are divided
     * @param selected must not be changed afterwards
     * @hidden
     */
    @Internal
    public record Buckets(int total, BitSet selected) {

        public Buckets {
            if (!isValidCount(total) || selected.length() > total) {
                throw new IllegalArgumentException("cannot select bucket " + (selected.length() - 1) + " of " + total);
            }
        }

        /** Returns whether the entry with this hash is in a selected bucket. */
        public boolean contains(long hash) {
            return selected.get(bucketOf(hash, total));
        }
    }

    /**
     * Keeps the digests of a changing set of entries, so that a request for them reads no entry. Not thread-safe.
     *
     * @hidden
     */
    @Internal
    public static final class Accumulator {

        private final long[] finest = new long[BUCKETS_MAX];

        public void add(long hash) {
            finest[bucketOf(hash, BUCKETS_MAX)] += hash;
        }

        public void remove(long hash) {
            finest[bucketOf(hash, BUCKETS_MAX)] -= hash;
        }

        /** Returns the digests, in a suitable number of buckets for this many entries. */
        public CatalogDigests digests(int entries) {
            long[] merged = new long[bucketsFor(entries)];
            for (int bucket = 0; bucket < BUCKETS_MAX; bucket++) {
                merged[bucket * merged.length / BUCKETS_MAX] += finest[bucket];
            }
            return new CatalogDigests(merged);
        }
    }

    /** Returns the first eight bytes of the SHA-256 hash of the entry's UTF-8 encoding, as a big-endian number. */
    public static long hash(String entry) {
        try {
            byte[] sha256 = MessageDigest.getInstance("SHA-256").digest(entry.getBytes(StandardCharsets.UTF_8));
            return ByteBuffer.wrap(sha256).getLong();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
    }

    /** Returns a suitable number of buckets for this many entries. */
    public static int bucketsFor(int entries) {
        return Math.min(BUCKETS_MAX, Integer.highestOneBit(Math.max(1, entries / ENTRIES_PER_BUCKET)));
    }

    /** Returns the digests of the entries with these hashes. */
    public static CatalogDigests of(LongStream hashes, int buckets) {
        if (!isValidCount(buckets)) {
            throw new IllegalArgumentException("buckets " + buckets + " is not a power of two up to " + BUCKETS_MAX);
        }
        long[] sums = new long[buckets];
        hashes.forEach(hash -> sums[bucketOf(hash, buckets)] += hash);
        return new CatalogDigests(sums);
    }

    /** @throws InvalidArgument if the bytes are not a valid number of digests */
    public static CatalogDigests parse(ByteBuffer bytes) {
        int length = bytes.remaining();
        if (length % Long.BYTES != 0 || !isValidCount(length / Long.BYTES)) {
            throw new InvalidArgument(
                    "digests",
                    "must have 8 bytes for each bucket, and the number of buckets must be a power of two between 1 and "
                            + BUCKETS_MAX + ", got " + length + " bytes");
        }
        long[] sums = new long[length / Long.BYTES];
        bytes.duplicate().asLongBuffer().get(sums);
        return new CatalogDigests(sums);
    }

    private static boolean isValidCount(int buckets) {
        return buckets > 0 && buckets <= BUCKETS_MAX && Integer.bitCount(buckets) == 1;
    }

    private static int bucketOf(long hash, int buckets) {
        return (int) (((hash >>> Integer.SIZE) * buckets) >>> Integer.SIZE);
    }

    public int buckets() {
        return sums.length;
    }

    public byte[] toBytes() {
        byte[] bytes = new byte[sums.length * Long.BYTES];
        ByteBuffer.wrap(bytes).asLongBuffer().put(sums);
        return bytes;
    }

    /** Returns the buckets in which the entries with these hashes have another digest. */
    public Buckets differingFrom(LongStream hashes) {
        long[] others = of(hashes, sums.length).sums;
        BitSet differing = new BitSet(sums.length);
        for (int bucket = 0; bucket < sums.length; bucket++) {
            differing.set(bucket, sums[bucket] != others[bucket]);
        }
        return new Buckets(sums.length, differing);
    }
}
