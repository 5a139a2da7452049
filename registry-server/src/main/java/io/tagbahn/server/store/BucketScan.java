// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.server.protocol.RecordHashes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Reads the instances of one namespace or of all, bucket by bucket. Other namespaces add nothing to its cost. Writer only. */
public final class BucketScan {
    /** Selects records before their snapshots are taken. */
    public interface RecordPredicate {
        /** @param hashes the {@link RecordHashes}, which are the cheapest to read and must not be changed */
        boolean test(Instance instance, List<String> entries, int[] hashes);
    }

    private final StoreState state;
    private final InstanceTable instances;
    private final Optional<Namespace> namespace;

    BucketScan(StoreState state, InstanceTable instances, Optional<Namespace> namespace) {
        this.state = state;
        this.instances = instances;
        this.namespace = namespace;
    }

    /** Returns the next bucket that may have instances, or {@link Buckets#COUNT}. */
    public int bucketAfter(int bucket) {
        return instances.bucketAfter(namespace, bucket);
    }

    public int size(int bucket) {
        return instances.in(namespace, bucket).size();
    }

    /**
     * Visits snapshots of a bucket's wanted records, sorted by id, until the visitor returns false.
     *
     * @param withPostings whether to include the instances that have only postings here
     */
    public void visitSnapshots(
            int bucket,
            Optional<InstanceId> after,
            Predicate<InstanceId> isWanted,
            boolean withPostings,
            Now now,
            Predicate<InstanceSnapshot> visitor) {
        List<StoredInstance> wanted = new ArrayList<>(instances.in(namespace, bucket));
        wanted.removeIf(stored -> stored.isHome() ? !isWanted.test(stored.id()) : !withPostings);
        visit(wanted, after, now, visitor);
    }

    /** Visits snapshots of a bucket's records in no particular order. */
    public void forEachRecord(int bucket, RecordPredicate isWanted, Now now, Consumer<InstanceSnapshot> visitor) {
        records(bucket, isWanted).forEach(stored -> visitor.accept(state.snapshot(stored, now)));
    }

    /** Like {@link #forEachRecord}, but sorted by id, and only until the visitor returns false. */
    public void visitRecords(
            int bucket,
            Optional<InstanceId> after,
            RecordPredicate isWanted,
            Now now,
            Predicate<InstanceSnapshot> visitor) {
        visit(records(bucket, isWanted), after, now, visitor);
    }

    private void visit(
            List<StoredInstance> selected, Optional<InstanceId> after, Now now, Predicate<InstanceSnapshot> visitor) {
        selected.sort(Comparator.comparing(StoredInstance::id));
        for (StoredInstance stored : selected) {
            if ((after.isEmpty() || stored.id().compareTo(after.get()) > 0)
                    && !visitor.test(state.snapshot(stored, now))) {
                return;
            }
        }
    }

    private List<StoredInstance> records(int bucket, RecordPredicate isWanted) {
        List<StoredInstance> records = new ArrayList<>();
        for (StoredInstance stored : instances.in(namespace, bucket)) {
            if (stored.isHome() && isWanted.test(stored.instance(), Arrays.asList(stored.entries()), stored.hashes())) {
                records.add(stored);
            }
        }
        return records;
    }
}
