// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Reads the instances of one namespace or of all, bucket by bucket. Other namespaces add nothing to its cost. Writer only. */
public final class BucketScan {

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

    /** Visits the ids of a bucket in no particular order. */
    public void forEachId(int bucket, Consumer<InstanceId> visitor) {
        instances.in(namespace, bucket).forEach(stored -> visitor.accept(stored.id()));
    }

    /** Visits snapshots of a bucket's instances, sorted by id, until the visitor returns false. */
    public void visitSnapshots(int bucket, Optional<InstanceId> after, Now now, Predicate<InstanceSnapshot> visitor) {
        for (StoredInstance stored : instances.sorted(namespace, bucket)) {
            if ((after.isEmpty() || stored.id().compareTo(after.get()) > 0)
                    && !visitor.test(state.snapshot(stored, now))) {
                return;
            }
        }
    }
}
