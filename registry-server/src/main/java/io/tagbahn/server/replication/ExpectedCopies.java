// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.replication;

import io.tagbahn.model.InstanceId;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.InstanceDigest;
import io.tagbahn.server.protocol.RecordFingerprint;
import io.tagbahn.server.store.ContentHash;
import io.tagbahn.server.store.InstanceSnapshot;
import io.tagbahn.server.store.Tombstone;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Derives from an instance's record the copy that each node should store. */
public final class ExpectedCopies {

    private final Owners owners;

    public ExpectedCopies(Owners owners) {
        this.owners = owners;
    }

    /**
     * Returns the copy of a local instance to send to a node; empty if the node should store none.
     *
     * @param home whether the local node receives writes to the record
     * @param receivesWrites whether the local node receives writes to an entry; its postings under other entries may be stale
     */
    public Optional<Change> copyFor(
            String node, InstanceSnapshot stored, boolean home, Predicate<String> receivesWrites) {
        if (stored.home() && owners.homes(stored.id()).contains(node)) {
            return Optional.of(record(stored));
        }
        List<String> entries = ownedBy(node, home ? stored.entries() : stored.posted());
        if (!home) {
            entries.removeIf(receivesWrites.negate());
        }
        return entries.isEmpty()
                ? Optional.empty()
                : Optional.of(new Change.PostedCopy(
                        stored.instance(),
                        entries,
                        stored.generation(),
                        stored.statusOverride(),
                        stored.origin(),
                        stored.verdict(),
                        stored.fingerprint()));
    }

    /** Returns the change that makes a node store exactly its part of a record. */
    public Change shareOf(String node, InstanceSnapshot record) {
        if (owners.homes(record.id()).contains(node)) {
            return record(record);
        }
        return new Change.PostedCopy(
                record.instance(),
                ownedBy(node, record.entries()),
                record.generation(),
                record.statusOverride(),
                record.origin(),
                record.verdict(),
                record.fingerprint());
    }

    /** Returns a copy of the full record, with its remaining lease time. */
    public static Change.RecordCopy record(InstanceSnapshot stored) {
        return new Change.RecordCopy(
                stored.instance(),
                stored.entries(),
                stored.generation(),
                stored.leaseMillis(),
                stored.leftMillis(),
                stored.statusOverride(),
                stored.origin(),
                stored.verdict(),
                stored.restored());
    }

    private List<String> ownedBy(String node, List<String> entries) {
        List<String> owned = new ArrayList<>();
        for (String entry : entries) {
            if (owners.owners(entry).contains(node)) {
                owned.add(entry);
            }
        }
        return owned;
    }

    /** Returns the digest of the copy that each node should store, by node id. */
    public Map<String, InstanceDigest> expected(InstanceSnapshot record) {
        Collection<String> homes = owners.homes(record.id());
        Map<String, long[]> sums = new LinkedHashMap<>();
        homes.forEach(home -> sums.put(home, new long[1]));
        long all = 0;
        for (String entry : record.entries()) {
            long hash = ContentHash.of(entry);
            all += hash;
            for (String owner : owners.owners(entry)) {
                sums.computeIfAbsent(owner, first -> new long[1])[0] += hash;
            }
        }
        Map<String, InstanceDigest> expected = new LinkedHashMap<>();
        long version = hashOfVersion(record);
        for (Map.Entry<String, long[]> posted : sums.entrySet()) {
            expected.put(
                    posted.getKey(),
                    digest(record, version, homes.contains(posted.getKey()), all, posted.getValue()[0]));
        }
        return expected;
    }

    /**
     * Returns the digest of a node's copy. It ignores entries that the node does not own, and the record unless the
     * node is a home.
     */
    public Optional<InstanceDigest> actual(String node, InstanceSnapshot stored) {
        boolean home = stored.home() && owners.homes(stored.id()).contains(node);
        List<String> posted = ownedBy(node, stored.posted());
        if (!home && posted.isEmpty()) {
            return Optional.empty();
        }
        long postedSum = sum(posted);
        long entriesSum = !home || posted.equals(stored.entries()) ? postedSum : sum(stored.entries());
        return Optional.of(digest(stored, hashOfVersion(stored), home, entriesSum, postedSum));
    }

    /** Returns true if a record is posted under exactly the entries that the node owns. */
    boolean hasExpectedPostings(String node, InstanceSnapshot record) {
        return ownedBy(node, record.entries()).equals(record.posted());
    }

    /** Hashes what all copies of an instance have in common. */
    static long hashOfVersion(InstanceSnapshot stored) {
        long hash = ContentHash.mixed(stored.generation(), ContentHash.of(stored.instance()));
        hash = ContentHash.mixed(hash, stored.origin());
        hash = ContentHash.mixed(hash, stored.statusOverride().version());
        if (stored.verdict().version() > 0) {
            hash = ContentHash.mixed(
                    hash, stored.verdict().version() * 2 + (stored.verdict().failing() ? 1 : 0));
        }
        return hash;
    }

    private static InstanceDigest digest(
            InstanceSnapshot stored, long version, boolean home, long entriesSum, long postedSum) {
        long hash = version;
        if (home) {
            hash = ContentHash.mixed(hash, stored.leaseMillis());
            hash = ContentHash.mixed(hash, entriesSum);
        }
        InstanceDigest.Kind kind = home ? InstanceDigest.Kind.RECORD : InstanceDigest.Kind.POSTINGS;
        return new InstanceDigest(stored.id(), stored.generation(), kind, ContentHash.mixed(hash, postedSum));
    }

    /** Returns the nodes that need a tombstone: the homes, which would otherwise restore the instance. */
    public Collection<String> expected(Tombstone tombstone) {
        return owners.homes(tombstone.id());
    }

    /** Returns the digest of a tombstone. It excludes the remaining lifetime, which differs between nodes. */
    public static InstanceDigest digest(Tombstone tombstone) {
        return new InstanceDigest(
                tombstone.id(), tombstone.generation(), InstanceDigest.Kind.TOMBSTONE, tombstone.generation());
    }

    private static long sum(List<String> entries) {
        long sum = 0;
        for (String entry : entries) {
            sum += ContentHash.of(entry);
        }
        return sum;
    }

    /** Returns the homes of an instance in rank order. */
    List<String> homes(InstanceId id) {
        return List.copyOf(owners.homes(id));
    }

    /**
     * Returns whether a node has the record if and only if it is a home, has no posting that it does not own, and knows the
     * record's fingerprint.
     */
    boolean isInPlace(String node, InstanceSnapshot stored) {
        return stored.home() == isHome(node, stored.id())
                && !stored.fingerprint().equals(RecordFingerprint.UNKNOWN)
                && ownedBy(node, stored.posted()).size() == stored.posted().size();
    }

    /** Returns whether a node is the instance's home of this rank; the first home has rank 0. */
    public boolean isHome(String node, int rank, InstanceId id) {
        List<String> homes = homes(id);
        return rank < homes.size() && homes.get(rank).equals(node);
    }

    /** Returns whether a node is one of the instance's homes. */
    public boolean isHome(String node, InstanceId id) {
        return owners.homes(id).contains(node);
    }

    /** Returns the contribution of an instance digest to its bucket's digest. */
    public static long inBucket(InstanceDigest digest) {
        return ContentHash.mixed(ContentHash.of(digest.id().value()), digest.hash());
    }
}
