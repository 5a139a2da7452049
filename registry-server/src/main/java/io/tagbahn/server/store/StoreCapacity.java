// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.limits.SharedLimit;
import io.tagbahn.server.protocol.PersistentCopy;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Counts the instances of a store and their bytes, and checks a write against the {@link StoreLimits} before it has any effect. Writer only. */
final class StoreCapacity {

    final StoreMemory memory;

    private final StoreLimits limits;
    private final SharedLimit instanceLimit;
    private final SharedLimit entryLimit;
    private final Postings postings;
    private final PersistentTable persistent;

    StoreCapacity(
            StoreLimits limits,
            SharedLimit entryLimit,
            StoreMemory memory,
            Postings postings,
            PersistentTable persistent) {
        this.limits = limits;
        this.instanceLimit = new SharedLimit(limits.instancesMax());
        this.entryLimit = entryLimit;
        this.memory = memory;
        this.postings = postings;
        this.persistent = persistent;
    }

    void added(StoredInstance stored) {
        instanceLimit.add(StoreKeys.namespace(stored.id()), 1);
    }

    void removed(StoredInstance stored) {
        instanceLimit.add(StoreKeys.namespace(stored.id()), -1);
        memory.add(stored.id(), stored.count(0));
        memory.addChecks(stored.countChecks(0));
    }

    /** Counts a slot's bytes again, after a change of its fields, its entries or its persistent record. */
    void recount(StoredInstance stored) {
        PersistentCopy copy = persistent.get(stored.id());
        long countedTwice = copy == null || !copy.isLive()
                ? 0
                : StoredBytes.inCommon(stored, copy.record().orElseThrow());
        memory.add(stored.id(), stored.count(bytesOf(stored) - countedTwice));
        memory.addChecks(stored.countChecks(StoredBytes.checks(stored.instance())));
    }

    private static long bytesOf(StoredInstance stored) {
        return StoredBytes.ofSlot(stored.instance(), Arrays.asList(stored.entries()), Arrays.asList(stored.posted()));
    }

    /** Rejects an instance's entries if they are too many, or would not fit into one message and so could not be replicated. */
    void checkEntries(List<String> entries) {
        int tags = entries.size() - 1;
        if (tags > limits.tagsPerRegistrationMax()) {
            throw new InvalidArgument(
                    "serviceTags",
                    "an instance may have at most " + limits.tagsPerRegistrationMax() + " tags, got " + tags);
        }
        long bytes = 0;
        for (String entry : entries) {
            bytes += 3L * entry.length(); // upper bound on the UTF-8 bytes of a char
        }
        if (bytes > limits.tagBytesMax()) {
            bytes = entries.stream().mapToLong(Utf8::length).sum();
        }
        if (bytes > limits.tagBytesMax()) {
            throw new InvalidArgument(
                    "serviceTags",
                    "the tags and name of an instance must be at most " + limits.tagBytesMax() + " bytes of UTF-8, got "
                            + bytes);
        }
    }

    /**
     * Rejects a write that would exceed the limit on instances, entries or bytes.
     *
     * @param recorded the entries of the instance's record after the write; empty if this node will have only postings
     */
    void checkRoom(
            StoreMemory.Writer writer,
            @Nullable StoredInstance known,
            Instance instance,
            List<String> recorded,
            PostingDiff diff) {
        checkEntryLimit(diff.added());
        if (known == null) {
            checkInstanceLimit(instance.id());
        }
        long growth = slotGrowth(known, instance, recorded, diff);
        // The exact growth takes a lookup for each entry, and matters only near the limit.
        if (!memory.fits(writer, instance.id(), growth + StoredBytes.ofEntriesAtMost(diff.added()))) {
            memory.check(writer, instance.id(), growth + postings.growth(diff));
        }
    }

    /** Returns how many more bytes an instance's slot would take, without the entries that it creates. */
    static long slotGrowth(@Nullable StoredInstance known, Instance instance, List<String> recorded, PostingDiff diff) {
        return StoredBytes.ofSlot(instance, recorded, diff.after()) - (known == null ? 0 : bytesOf(known));
    }

    void checkInstanceLimit(InstanceId id) {
        if (!instanceLimit.allows(StoreKeys.namespace(id), 1)) {
            throw new InvalidArgument(
                    "instance", "this node has reached its limit of " + limits.instancesMax() + " instances");
        }
    }

    void checkEntryLimit(List<String> added) {
        int count = postings.names().size() + added.size() > limits.entriesMax() ? postings.countNew(added) : 0;
        if (count > 0 && !entryLimit.allows(StoreKeys.namespace(added.get(0)), count)) {
            throw new InvalidArgument(
                    "serviceTags", "this node would exceed its limit of " + limits.entriesMax() + " entries");
        }
    }
}
