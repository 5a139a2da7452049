// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.replication;

import io.tagbahn.server.store.Buckets;
import io.tagbahn.server.store.Held;
import io.tagbahn.server.store.Now;
import io.tagbahn.server.store.RegistrationStore;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The hashes by which one node compares its instances with others on one ring, bucket by bucket. They are kept, and worked
 * out anew for buckets that have changed: a registry at rest reads none of its tags to compare them.
 *
 * <p>Tombstones are not in them, since those end by themselves. For the writer of the store.
 */
public final class Digests {

    private final String self;
    private final Shares shares;
    private final long[] versions = new long[Buckets.COUNT];
    private final BitSet misplaced = new BitSet(Buckets.COUNT);
    /** What a node should hold of instances of which this one is the home of a rank. */
    private final Map<Ranked, long[]> expected = new HashMap<>();
    /** What this node holds of instances of which a node is the home of a rank. */
    private final Map<Ranked, long[]> actual = new HashMap<>();

    private record Ranked(String node, int rank) {}

    /** Those of a store in which nothing was written yet. */
    public Digests(String self, Shares shares) {
        this.self = self;
        this.shares = shares;
    }

    /** What they go by. */
    public Shares shares() {
        return shares;
    }

    /** Brings a bucket up to date. */
    public void refresh(RegistrationStore store, int bucket, Now now) {
        if (versions[bucket] == store.version(bucket)) {
            return;
        }
        expected.values().forEach(hashes -> hashes[bucket] = 0);
        actual.values().forEach(hashes -> hashes[bucket] = 0);
        misplaced.clear(bucket);
        for (Held held : store.held(bucket, Optional.empty(), now)) {
            count(held, bucket);
        }
        versions[bucket] = store.version(bucket);
    }

    private void count(Held held, int bucket) {
        List<String> homes = shares.homes(held.id());
        shares.actual(self, held).map(Shares::inBucket).ifPresent(hash -> {
            for (int rank = 0; rank < homes.size(); rank++) {
                add(actual, new Ranked(homes.get(rank), rank), bucket, hash);
            }
        });
        int rank = homes.indexOf(self);
        if (held.home() && rank >= 0) {
            shares.expected(held)
                    .forEach(
                            (node, holding) -> add(expected, new Ranked(node, rank), bucket, Shares.inBucket(holding)));
        }
        if (!shares.isInPlace(self, held)) {
            misplaced.set(bucket);
        }
    }

    private static void add(Map<Ranked, long[]> digests, Ranked of, int bucket, long hash) {
        digests.computeIfAbsent(of, unused -> new long[Buckets.COUNT])[bucket] += hash;
    }

    /** The hash of what a node should hold of instances of which this one is the home of a rank. */
    public long expected(String node, int rank, int bucket) {
        return at(expected.get(new Ranked(node, rank)), bucket);
    }

    /** The hash of what this node holds of instances of which another is the home of a rank. */
    public long actual(String home, int rank, int bucket) {
        return at(actual.get(new Ranked(home, rank)), bucket);
    }

    private static long at(long @Nullable [] hashes, int bucket) {
        return hashes == null ? 0 : hashes[bucket];
    }

    /** Whether this node holds something in a bucket that it should not, or lacks the record of something there. */
    public boolean hasMisplaced(int bucket) {
        return misplaced.get(bucket);
    }
}
