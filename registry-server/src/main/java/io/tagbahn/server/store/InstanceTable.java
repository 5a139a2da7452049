// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.StoreKeys;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Instances by id, partitioned into {@link Buckets} so that nodes can compare them bucket by bucket. */
final class InstanceTable {

    private static final Comparator<StoredInstance> BY_ID = Comparator.comparing(StoredInstance::id);

    private final List<Map<InstanceId, StoredInstance>> buckets = new ArrayList<>(Buckets.COUNT);

    /** The same instances by namespace and bucket, so that a scan of one namespace does not touch the others. */
    private final Map<Namespace, NavigableMap<Integer, List<StoredInstance>>> byNamespace = new HashMap<>();

    private int size;

    InstanceTable() {
        for (int i = 0; i < Buckets.COUNT; i++) {
            buckets.add(new HashMap<>(0));
        }
    }

    @Nullable
    StoredInstance get(InstanceId id) {
        return buckets.get(Buckets.of(id)).get(id);
    }

    /** Adds an instance, which must not be present. */
    void add(StoredInstance instance) {
        buckets.get(Buckets.of(instance.id())).put(instance.id(), instance);
        byNamespace
                .computeIfAbsent(StoreKeys.namespace(instance.id()), first -> new TreeMap<>())
                .computeIfAbsent(Buckets.of(instance.id()), first -> new ArrayList<>(1))
                .add(instance);
        size++;
    }

    void remove(InstanceId id) {
        int bucket = Buckets.of(id);
        StoredInstance removed = buckets.get(bucket).remove(id);
        if (removed == null) {
            return;
        }
        size--;
        byNamespace.computeIfPresent(StoreKeys.namespace(id), (namespace, byBucket) -> {
            byBucket.computeIfPresent(bucket, (same, list) -> list.remove(removed) && list.isEmpty() ? null : list);
            return byBucket.isEmpty() ? null : byBucket;
        });
    }

    int size(int bucket) {
        return buckets.get(bucket).size();
    }

    int size() {
        return size;
    }

    void forEach(int bucket, Consumer<StoredInstance> visitor) {
        buckets.get(bucket).values().forEach(visitor);
    }

    /** Returns a bucket's instances, of one namespace or of all. */
    Collection<StoredInstance> in(Optional<Namespace> namespace, int bucket) {
        return namespace.isEmpty()
                ? buckets.get(bucket).values()
                : bucketsOf(namespace.get()).getOrDefault(bucket, List.of());
    }

    /** Like {@link #in}, but returns a copy that is sorted by id. */
    List<StoredInstance> sorted(Optional<Namespace> namespace, int bucket) {
        List<StoredInstance> sorted = new ArrayList<>(in(namespace, bucket));
        sorted.sort(BY_ID);
        return sorted;
    }

    /** Returns the next bucket that may have instances of the namespace, or {@link Buckets#COUNT}. */
    int bucketAfter(Optional<Namespace> namespace, int bucket) {
        return namespace.isEmpty()
                ? bucket + 1
                : Objects.requireNonNullElse(bucketsOf(namespace.get()).higherKey(bucket), Buckets.COUNT);
    }

    private NavigableMap<Integer, List<StoredInstance>> bucketsOf(Namespace namespace) {
        return byNamespace.getOrDefault(namespace, Collections.emptyNavigableMap());
    }
}
