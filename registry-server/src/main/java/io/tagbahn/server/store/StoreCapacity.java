// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.limits.SharedLimit;
import io.tagbahn.server.protocol.FullStore;
import io.tagbahn.server.protocol.PersistentCopy;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Counts the instances of a store and their bytes, and checks a write against the {@link StoreLimits} before it has any effect. Writer only. */
final class StoreCapacity {

    /** Growth is remembered for at least one such period, and at most two. */
    private static final Duration PERIOD = Duration.ofHours(1);

    /** A shrunk service takes about 120 bytes, so all of them take less than 3% of the limit. */
    private static final int BYTES_PER_SHRUNK_SERVICE = 4_096;

    private static final int SHRUNK_SERVICES_MIN = 1_000;
    private static final int SHRUNK_SERVICES_MAX = 1_000_000;

    final StoreMemory memory;
    final ShrunkServices shrunk;

    private final StoreLimits limits;
    private final SharedLimit instanceLimit;
    private final SharedLimit entryLimit;
    private final Postings postings;
    private final PersistentTable persistent;
    private long period;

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
        this.shrunk = new ShrunkServices(
                (int) Math.max(
                        SHRUNK_SERVICES_MIN,
                        Math.min(SHRUNK_SERVICES_MAX, memory.bytesMax() / BYTES_PER_SHRUNK_SERVICE)),
                this::copyRoomLeft);
    }

    /** Returns the unused part of the room for copies, under the limit that leaves least. */
    private double copyRoomLeft() {
        return Math.min(
                memory.copyRoomLeft(),
                Math.min(
                        copyRoomLeft(instanceLimit, limits.instancesMax()),
                        copyRoomLeft(entryLimit, limits.entriesMax())));
    }

    private static double copyRoomLeft(SharedLimit limit, long max) {
        return StoreMemory.partLeft(limit.total(), max, max + max / 4);
    }

    void tick(Now now) {
        shrunk.tick(now.nanos());
        long current = Math.floorDiv(now.nanos(), PERIOD.toNanos());
        if (current != period) {
            period = current;
            shrunk.age();
            memory.age();
            instanceLimit.age();
            entryLimit.age();
            persistent.age();
        }
    }

    /** Records that an instance no longer belongs to its service. */
    void leftService(StoredInstance stored) {
        shrunk.add(stored.instance(), stored.countSize(0));
    }

    void added(StoredInstance stored) {
        instanceLimit.add(StoreKeys.namespace(stored.id()), 1);
    }

    void removed(StoredInstance stored) {
        instanceLimit.add(StoreKeys.namespace(stored.id()), -1);
        leftService(stored);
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
        shrunk.add(stored.instance(), stored.countSize(ShrunkServices.sizeOf(stored)));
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
        checkEntryLimit(writer, diff.added());
        if (known == null) {
            checkInstanceLimit(writer, instance.id());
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

    void checkInstanceLimit(StoreMemory.Writer writer, InstanceId id) {
        if (!allows(instanceLimit, limits.instancesMax(), writer, StoreKeys.namespace(id), 1)) {
            throw FullStore.refusal("a node has reached its limit of " + limits.instancesMax()
                    + " instances; deregister some or raise limits.instances");
        }
    }

    void checkEntryLimit(StoreMemory.Writer writer, List<String> added) {
        int count = postings.names().size() + added.size() > limits.entriesMax() ? postings.countNew(added) : 0;
        if (count > 0 && !allows(entryLimit, limits.entriesMax(), writer, StoreKeys.namespace(added.get(0)), count)) {
            throw FullStore.refusal("a node would exceed its limit of " + limits.entriesMax()
                    + " entries; deregister instances or raise limits.entries");
        }
    }

    /** Applies a limit on a number. Its room for copies is a further quarter. */
    static boolean allows(SharedLimit limit, long max, StoreMemory.Writer writer, Namespace namespace, int count) {
        return writer == StoreMemory.Writer.CLIENT
                ? limit.allows(namespace, count)
                : limit.total() + count <= max + max / 4;
    }
}
