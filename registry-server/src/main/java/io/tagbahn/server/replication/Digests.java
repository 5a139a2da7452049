// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.replication;

import io.tagbahn.model.InstanceId;
import io.tagbahn.server.protocol.InstanceDigest;
import io.tagbahn.server.store.Buckets;
import io.tagbahn.server.store.InstanceSnapshot;
import io.tagbahn.server.store.Now;
import io.tagbahn.server.store.RegistrationStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The per-bucket digests that a node compares with other nodes in anti-entropy, for one ring.
 *
 * <p>They are updated incrementally: only changed instances are hashed again, and heartbeats change nothing. The cache
 * costs about 140 bytes per instance. Tombstones are not included, because they expire by themselves. Confined to the
 * store's writer.
 */
public final class Digests {

    private static final String[] NO_NODES = {};
    private static final long[] NO_HASHES = {};

    private final String self;
    private final ExpectedCopies copies;
    private final long[] versions = new long[Buckets.COUNT];
    private final int[] misplaced = new int[Buckets.COUNT];
    /** Indexed by bucket. */
    private final List<Map<InstanceId, Counted>> counted = Stream.<Map<InstanceId, Counted>>generate(
                    () -> new HashMap<>(0))
            .limit(Buckets.COUNT)
            .toList();
    /** Digests of what a node should store, of the instances whose home of the given rank is this node. */
    private final Map<Ranked, long[]> expected = new HashMap<>();
    /** Digests of what this node stores, of the instances whose home of the given rank is the given node. */
    private final Map<Ranked, long[]> actual = new HashMap<>();

    private record Ranked(String node, int rank) {}

    /**
     * The contribution of one version of an instance to the digests. It uses arrays to save memory, as there is one per
     * instance.
     *
     * @param kind the kind of copy that this node stores; null if it stores nothing that it should
     * @param nodes the nodes that should store a copy, parallel to {@code hashes}; empty unless this node is a home
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Counted(
            long generation,
            boolean isInPlace,
            InstanceDigest.@Nullable Kind kind,
            long hash,
            String[] nodes,
            long[] hashes) {

        Optional<InstanceDigest> actual(InstanceId id) {
            return Optional.ofNullable(kind).map(stored -> new InstanceDigest(id, generation, stored, hash));
        }

        InstanceDigest expected(InstanceId id, int place, List<String> homes) {
            InstanceDigest.Kind wanted =
                    homes.contains(nodes[place]) ? InstanceDigest.Kind.RECORD : InstanceDigest.Kind.POSTINGS;
            return new InstanceDigest(id, generation, wanted, hashes[place]);
        }
    }

    /** Creates the digests of an empty store. */
    public Digests(String self, ExpectedCopies copies) {
        this.self = self;
        this.copies = copies;
    }

    /** Returns the placement on which the digests are based. */
    public ExpectedCopies copies() {
        return copies;
    }

    /** Updates the digests of a bucket from the store. */
    public void refresh(RegistrationStore store, int bucket, Now now) {
        if (versions[bucket] == store.version(bucket)) {
            return;
        }
        Map<InstanceId, Counted> instances = counted.get(bucket);
        long countedUpTo = versions[bucket];
        store.forEachVersion(bucket, (id, version) -> {
            if (version > countedUpTo) {
                Counted present = counted(store.snapshot(id, now).orElseThrow());
                Counted before = instances.put(id, present);
                if (before != null) {
                    count(id, before, -1);
                }
                count(id, present, 1);
            }
        });
        if (instances.size() > store.instanceCount(bucket)) {
            for (InstanceId id : List.copyOf(instances.keySet())) {
                if (!store.contains(id)) {
                    count(id, Objects.requireNonNull(instances.remove(id)), -1);
                }
            }
        }
        versions[bucket] = store.version(bucket);
    }

    private Counted counted(InstanceSnapshot stored) {
        Map<String, InstanceDigest> ofNodes =
                stored.home() && copies.isHome(self, stored.id()) ? copies.expected(stored) : Map.of();
        Optional<InstanceDigest> own = !ofNodes.isEmpty() && copies.hasExpectedPostings(self, stored)
                ? Optional.ofNullable(ofNodes.get(self))
                : copies.actual(self, stored);
        return new Counted(
                stored.generation(),
                copies.isInPlace(self, stored),
                own.map(InstanceDigest::kind).orElse(null),
                own.map(InstanceDigest::hash).orElse(0L),
                ofNodes.isEmpty() ? NO_NODES : ofNodes.keySet().toArray(String[]::new),
                ofNodes.isEmpty()
                        ? NO_HASHES
                        : ofNodes.values().stream()
                                .mapToLong(InstanceDigest::hash)
                                .toArray());
    }

    /** Adds an instance to its bucket's digests if {@code sign} is 1, or subtracts it if {@code sign} is -1. */
    private void count(InstanceId id, Counted instance, int sign) {
        int bucket = Buckets.of(id);
        List<String> homes = copies.homes(id);
        instance.actual(id).map(ExpectedCopies::inBucket).ifPresent(hash -> {
            for (int rank = 0; rank < homes.size(); rank++) {
                add(actual, new Ranked(homes.get(rank), rank), bucket, sign * hash);
            }
        });
        for (int i = 0; i < instance.nodes().length; i++) {
            long hash = ExpectedCopies.inBucket(instance.expected(id, i, homes));
            add(expected, new Ranked(instance.nodes()[i], homes.indexOf(self)), bucket, sign * hash);
        }
        misplaced[bucket] += instance.isInPlace() ? 0 : sign;
    }

    /** Returns the instance digests that make up {@link #expected(String, int, int)}. */
    public List<InstanceDigest> expectedInstances(String node, int rank, int bucket) {
        List<InstanceDigest> digests = new ArrayList<>();
        counted.get(bucket).forEach((id, instance) -> {
            int place = Arrays.asList(instance.nodes()).indexOf(node);
            if (place >= 0 && copies.isHome(self, rank, id)) {
                digests.add(instance.expected(id, place, copies.homes(id)));
            }
        });
        return digests;
    }

    /** Returns the instance digests that make up {@link #actual(String, int, int)}. */
    public List<InstanceDigest> actualInstances(String home, int rank, int bucket) {
        List<InstanceDigest> digests = new ArrayList<>();
        counted.get(bucket).forEach((id, instance) -> {
            if (copies.isHome(home, rank, id)) {
                instance.actual(id).ifPresent(digests::add);
            }
        });
        return digests;
    }

    private static void add(Map<Ranked, long[]> digests, Ranked of, int bucket, long hash) {
        digests.computeIfAbsent(of, _ -> new long[Buckets.COUNT])[bucket] += hash;
    }

    /**
     * Returns the digest of what {@code node} should store, of the instances whose home of this rank is the local node.
     */
    public long expected(String node, int rank, int bucket) {
        return at(expected.get(new Ranked(node, rank)), bucket);
    }

    /** Returns the digest of what the local node stores, of the instances whose home of this rank is {@code home}. */
    public long actual(String home, int rank, int bucket) {
        return at(actual.get(new Ranked(home, rank)), bucket);
    }

    private static long at(long @Nullable [] hashes, int bucket) {
        return hashes == null ? 0 : hashes[bucket];
    }

    /**
     * Returns whether a bucket has data that this node should not store, or postings whose record it should have and
     * lacks.
     */
    public boolean hasMisplaced(int bucket) {
        return misplaced[bucket] > 0;
    }
}
