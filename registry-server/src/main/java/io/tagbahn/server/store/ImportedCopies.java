// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.ImportMetadata;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.protocol.Change;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Groups the copies that importers have made by their import, and marks those of a silent import as
 * {@linkplain ImportMetadata#UNCONFIRMED unconfirmed}. Thread-safe.
 *
 * <p>An importer renews all its leases together, and only after a contact with its source. A sample of the leases therefore
 * shows how long the import has been silent. Every node decides by itself, and the mark is neither stored nor replicated.
 */
public final class ImportedCopies {

    /** The time between samples of an import that is unconfirmed, or whose leases could not be read. */
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    /** The copies that a sample takes in turns. One is not enough, because it may be a leftover that nobody renews. */
    private static final int SAMPLE_SIZE = 2;

    private record Import(Namespace namespace, String name, String sourceNamespace) {

        static Import of(Instance copy) {
            return new Import(
                    StoreKeys.namespace(copy.id()),
                    copy.metadata().getOrDefault(ImportMetadata.SOURCE, ""),
                    copy.metadata().getOrDefault(ImportMetadata.NAMESPACE, ""));
        }
    }

    private static final class Group {
        private final Set<InstanceId> ids = new LinkedHashSet<>();

        /** The copy that was last written or found renewed. Every sample includes it. */
        private Optional<InstanceId> witness = Optional.empty();

        /** Empty until the first sample. */
        private OptionalLong dueNanos = OptionalLong.empty();

        private boolean unconfirmed;

        long overdueNanos(long nowNanos) {
            return dueNanos.isEmpty() ? Long.MAX_VALUE : nowNanos - dueNanos.getAsLong();
        }
    }

    private final Map<Import, Group> groups = new HashMap<>();
    private final Set<InstanceId> outdated = new LinkedHashSet<>();

    /** Notes a stored instance, which need not be a copy. */
    public void add(Instance instance) {
        if (ImportMetadata.isCopy(instance)) {
            synchronized (this) {
                Group group = groups.computeIfAbsent(Import.of(instance), first -> new Group());
                group.ids.add(instance.id());
                group.witness = Optional.of(instance.id());
            }
        }
    }

    /** Like {@link #add}, for a restored lease. An import that is known only from a checkpoint begins as unconfirmed. */
    void addRestored(Instance instance) {
        if (ImportMetadata.isCopy(instance)) {
            synchronized (this) {
                groups.computeIfAbsent(Import.of(instance), first -> {
                    Group group = new Group();
                    group.unconfirmed = true;
                    return group;
                });
                add(instance);
            }
        }
    }

    /** Notes a new version of a stored instance. */
    public void replace(Instance before, Instance after) {
        add(after);
        if (ImportMetadata.isCopy(before) && !Import.of(before).equals(Import.of(after))) {
            remove(before);
        }
    }

    public void remove(Instance instance) {
        if (ImportMetadata.isCopy(instance)) {
            synchronized (this) {
                outdated.remove(instance.id());
                groups.computeIfPresent(Import.of(instance), (key, group) -> {
                    group.ids.remove(instance.id());
                    return group.ids.isEmpty() ? null : group;
                });
            }
        }
    }

    /** Returns an instance as readers see it. */
    public Instance shown(Instance instance) {
        return marked(instance, ImportMetadata.isCopy(instance) && isUnconfirmed(instance));
    }

    /** Adds or removes the mark of an unconfirmed copy. */
    public static Instance marked(Instance instance, boolean isUnconfirmed) {
        if (isUnconfirmed == ImportMetadata.isUnconfirmed(instance)) {
            return instance;
        }
        Map<String, String> metadata = new HashMap<>(instance.metadata());
        metadata.compute(ImportMetadata.UNCONFIRMED, (key, present) -> present == null ? "true" : null);
        try {
            return instance.withMetadata(metadata);
        } catch (InvalidArgument e) {
            return instance; // its metadata has no room left
        }
    }

    private synchronized boolean isUnconfirmed(Instance copy) {
        Group group = groups.get(Import.of(copy));
        return group != null && group.unconfirmed;
    }

    public synchronized boolean hasUnconfirmed() {
        return groups.values().stream().anyMatch(group -> group.unconfirmed);
    }

    /** Returns the copies whose leases should be {@linkplain #sampled read} now, for a limited number of imports. */
    public synchronized Set<InstanceId> sample(int importsMax, long nowNanos) {
        Set<InstanceId> sample = new LinkedHashSet<>();
        List<Group> due = groups.values().stream()
                .filter(group -> group.overdueNanos(nowNanos) >= 0)
                .sorted(Comparator.comparingLong(group -> -group.overdueNanos(nowNanos)))
                .limit(importsMax)
                .toList();
        for (Group group : due) {
            List<InstanceId> next = take(group.ids, SAMPLE_SIZE);
            group.ids.addAll(next);
            sample.addAll(next);
            group.witness.filter(group.ids::contains).ifPresent(sample::add);
            group.dueNanos = OptionalLong.of(nowNanos + RETRY_INTERVAL.toNanos());
        }
        return sample;
    }

    /** Decides about each import by the most recently renewed of its records. */
    public synchronized void sampled(List<Change.RecordCopy> records, long nowNanos) {
        Map<Import, Change.RecordCopy> freshest = new HashMap<>();
        records.forEach(record -> freshest.merge(
                Import.of(record.instance()),
                record,
                (one, other) -> trustLeft(one).compareTo(trustLeft(other)) >= 0 ? one : other));
        freshest.forEach((key, record) -> {
            Group group = groups.get(key);
            if (group == null) {
                return;
            }
            Duration left = trustLeft(record);
            if (!left.isNegative()) {
                group.witness = Optional.of(record.id());
                group.dueNanos = OptionalLong.of(nowNanos + left.toNanos());
            }
            if (group.unconfirmed != left.isNegative()) {
                group.unconfirmed = left.isNegative();
                outdated.addAll(group.ids);
            }
        });
    }

    /** A persistent copy has no lease that could show a silence, so it is always trusted. */
    private static Duration trustLeft(Change.RecordCopy record) {
        if (record.restored()) {
            return Duration.ofMillis(-1); // the time of its last heartbeat is unknown
        }
        long ageMillis = record.isPersistent() ? 0 : record.leaseMillis() - record.leftMillis();
        return ImportMetadata.trust(record.instance()).minusMillis(ageMillis);
    }

    /** Returns some of the copies that are {@linkplain #shown shown} differently than when they were last returned. */
    public synchronized List<InstanceId> takeOutdated(int max) {
        return outdated.isEmpty() ? List.of() : take(outdated, max);
    }

    private static List<InstanceId> take(Set<InstanceId> ids, int max) {
        List<InstanceId> taken = ids.stream().limit(max).toList();
        taken.forEach(ids::remove);
        return taken;
    }
}
