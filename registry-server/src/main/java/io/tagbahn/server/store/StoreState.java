// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.server.limits.SharedLimit;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.HealthVerdict;
import io.tagbahn.server.protocol.RecordFingerprint;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The state of a store and the primitive steps from which writes are built. Confined to the writer, except for the
 * postings.
 */
final class StoreState {

    static final Predicate<String> ALL = entry -> true;

    private static final long NANOS_PER_MILLI = 1_000_000;

    final StoreLimits limits;
    final StoreCapacity capacity;
    final LeaseTerms leaseLimits;
    final Postings postings;
    final ListeningClock listening;

    final Tombstones tombstones;
    final OperatorOverrides overrides;
    final PersistentTable persistent;
    final HybridClock clock = new HybridClock();
    final CheckedInstances checked = new CheckedInstances();
    final HealthIndex health = new HealthIndex(this);
    final HeldLeases held = new HeldLeases(this::find);
    final ImportedCopies imported = new ImportedCopies();
    final CheckpointedLeases checkpointed = new CheckpointedLeases(this);

    private final InstanceTable instances = new InstanceTable();
    private final long[] changesByBucket = new long[Buckets.COUNT];
    private final Leases leases;
    private Predicate<String> owned = ALL;
    private DepartureListener departures = DepartureListener.NONE;
    private volatile int instanceCount;

    /** Whether an instance has a new view, and its postings have yet to follow. */
    private boolean isPostingPending;
    /** Incremented each time all instances are marked unconfirmed. */
    private int confirmationEpoch;

    StoreState(StoreLimits limits, LeaseTerms leaseLimits, SelfPreservationConfig preservation) {
        this.limits = limits;
        this.leaseLimits = leaseLimits;
        this.listening = new ListeningClock(leaseLimits);
        this.leases = new Leases(preservation, listening, held);
        StoreMemory memory = new StoreMemory(limits.memory());
        SharedLimit entryLimit = new SharedLimit(limits.entriesMax());
        this.postings = new Postings(entryLimit, memory);
        this.persistent = new PersistentTable(limits.instancesMax(), memory);
        this.capacity = new StoreCapacity(limits, entryLimit, memory, postings, persistent);
        this.tombstones =
                new Tombstones(limits.tombstonesMax(), leaseLimits.tombstone().toNanos());
        tombstones.onDeregistration(checkpointed::changed);
        this.overrides =
                new OperatorOverrides(limits.operatorStatusesMax(), id -> find(id) != null, this::applyOverride);
    }

    private void applyOverride(InstanceId id) {
        StoredInstance stored = find(id);
        if (stored != null) {
            change(stored, stored.instance());
        }
    }

    int instanceCount() {
        return instanceCount;
    }

    int instanceCount(int bucket) {
        return instances.size(bucket);
    }

    /** See {@link RegistrationStore#version}. */
    long version(int bucket) {
        return changesByBucket[bucket];
    }

    private void raiseVersion(StoredInstance stored) {
        stored.changedAt(++changesByBucket[Buckets.of(stored.id())]);
    }

    private void markChanged(StoredInstance stored) {
        raiseVersion(stored);
        postings.listener().recordChanged(stored.id());
        if (stored.hasLease()) {
            checkpointed.changed(stored);
        }
    }

    /** See {@link RegistrationStore#forEachVersion}. */
    void forEachVersion(int bucket, ObjLongConsumer<InstanceId> visitor) {
        instances.forEach(bucket, stored -> visitor.accept(stored.id(), stored.changedAt()));
    }

    void markAllUnconfirmed() {
        confirmationEpoch++;
    }

    void markUnconfirmed(StoredInstance stored) {
        stored.confirmedAt(confirmationEpoch - 1);
    }

    void confirm(StoredInstance stored) {
        stored.confirmedAt(confirmationEpoch);
    }

    /** Returns whether the instance was written or received since all instances were last marked unconfirmed. */
    boolean isConfirmed(StoredInstance stored) {
        return stored.confirmedAt() == confirmationEpoch;
    }

    Leases leases() {
        return leases;
    }

    /** Sets the entries that this node owns. Existing postings stay until their instance changes. */
    void own(Predicate<String> newOwned) {
        owned = newOwned;
    }

    @Nullable
    StoredInstance find(InstanceId id) {
        return instances.get(id);
    }

    List<StoredInstance> sorted(int bucket) {
        return instances.sorted(Optional.empty(), bucket);
    }

    /** Returns a copy of a bucket's instances, in no particular order. */
    List<StoredInstance> list(int bucket) {
        return new ArrayList<>(instances.in(Optional.empty(), bucket));
    }

    void forEach(int bucket, Consumer<StoredInstance> visitor) {
        instances.forEach(bucket, visitor);
    }

    BucketScan scan(Optional<Namespace> namespace) {
        return new BucketScan(this, instances, namespace);
    }

    /** Returns the highest generation of an instance that is registered or remembered as removed, or 0. */
    long newest(InstanceId id, Now now) {
        StoredInstance known = find(id);
        return Math.max(
                persistent.generation(id), known == null ? tombstones.newest(id, now.nanos()) : known.generation());
    }

    /**
     * Rejects a generation that is too far ahead of the clock. The successor of a known generation is always accepted, so that no
     * clock can lock an instance out.
     */
    void checkAhead(String field, InstanceId id, long generation, Now now) {
        long max = clock.millis(now) + RegistrationStore.GENERATION_AHEAD_MAX.toMillis();
        if (generation <= max) {
            return;
        }
        if (generation - 1 > newest(id, now)) {
            throw new InvalidArgument(
                    field,
                    "must be between 1 and " + max + " (the registry's clock plus five minutes, in milliseconds since"
                            + " 1970), got " + generation + "; synchronize the clocks or omit the generation");
        }
    }

    /** Returns the entries that this node owns; the same list if it owns all entries. */
    @SuppressWarnings("ReferenceEquality") // compares identities
    List<String> ownedOf(List<String> entries) {
        if (owned == ALL) {
            return entries;
        }
        List<String> own = new ArrayList<>();
        for (String entry : entries) {
            if (owned.test(entry)) {
                own.add(entry);
            }
        }
        return own;
    }

    /**
     * Sets an instance's fields, creating its slot if necessary. The caller must then post it.
     *
     * @param verdict the health verdict for these fields; a newer stored verdict for the same check is retained
     */
    StoredInstance upsert(
            @Nullable StoredInstance known,
            Instance instance,
            RecordFingerprint fingerprint,
            HealthVerdict verdict,
            Now now) {
        StoredInstance stored = known == null ? new StoredInstance(instance) : known;
        stored.fingerprint(fingerprint);
        isPostingPending = true;
        boolean other = known == null || !known.instance().isCheckedAs(instance);
        if (other || verdict.supersedes(stored.verdict())) {
            stored.verdict(verdict);
        }
        if (known == null) {
            imported.add(instance);
        } else if (!known.instance().serviceName().equals(instance.serviceName())) {
            capacity.leftService(known);
        }
        change(stored, instance);
        confirm(stored);
        if (known == null) {
            instances.add(stored);
            capacity.added(stored);
            instanceCount = instances.size();
            overrides.seen(instance.id(), now.nanos());
        }
        return stored;
    }

    /** Prepares an addition or removal of tags. The caller must then post the instance. */
    void retag(StoredInstance stored, List<String> entries) {
        stored.fingerprint(ContentHash.fingerprint(stored.instance(), entries));
        isPostingPending = true;
        publishView(stored, stored.instance());
    }

    /** Updates an instance's fields and effective status, and notifies the listener if lookups are affected. */
    void change(StoredInstance stored, Instance instance) {
        markChanged(stored);
        publishView(stored, instance);
        checked.update(stored);
        health.update(stored);
    }

    private void publishView(StoredInstance stored, Instance instance) {
        if (stored.change(instance, overrides.newest(instance.id()), imported, postings.completedWrites() + 1)) {
            if (!isPostingPending) {
                postings.completeWrite();
            }
            postings.touched(Arrays.asList(stored.posted()));
        }
    }

    /** Lets lookups see that copies have become unconfirmed, or confirmed again. Returns true if there may be more. */
    boolean showImported(int max) {
        List<InstanceId> outdated = imported.takeOutdated(max);
        outdated.stream()
                .map(this::find)
                .filter(Objects::nonNull)
                .forEach(stored -> publishView(stored, stored.instance()));
        return outdated.size() == max;
    }

    /** Stores a health verdict for the instance's current check, if it supersedes the stored one. */
    void verdict(StoredInstance stored, HealthVerdict verdict) {
        if (verdict.supersedes(stored.verdict())) {
            stored.verdict(verdict);
            change(stored, stored.instance());
        }
    }

    /** Computes the change that posts an instance under exactly these entries. */
    PostingDiff postingDiff(@Nullable StoredInstance known, List<String> entries) {
        return PostingDiff.of(known == null ? List.of() : Arrays.asList(known.posted()), entries);
    }

    /** Applies the change and returns the canonical strings of the posted entries. */
    private String[] post(StoredInstance stored, PostingDiff diff) {
        String[] posted = stored.posted();
        if (!diff.isEmpty()) {
            List<String> shared = postings.add(diff.added(), stored);
            if (!diff.removed().isEmpty()) {
                // An entry that this node no longer owns has moved to another node, and the tags have not changed.
                postings.former.add(ownedOf(diff.removed()), stored, postings.completedWrites() + 1);
            }
            postings.remove(diff.removed(), stored);
            posted = EntrySets.union(EntrySets.minus(diff.before(), diff.removed()), shared)
                    .toArray(String[]::new);
        }
        isPostingPending = false;
        postings.completeWrite();
        return posted;
    }

    /** Sets a record's entries and posts it under those that this node owns. */
    void record(StoredInstance stored, List<String> entries, PostingDiff own) {
        markChanged(stored);
        String[] posted = post(stored, own);
        if (!own.isEmpty() || !entries.equals(Arrays.asList(stored.entries()))) {
            stored.entries(shareStrings(entries, posted), posted);
        }
        capacity.recount(stored);
    }

    /** Posts an instance under the entries that another node sent, without changing the record. */
    void postOnly(StoredInstance stored, PostingDiff entries) {
        markChanged(stored);
        stored.entries(stored.isHome() ? stored.entries() : StoredInstance.NONE, post(stored, entries));
        capacity.recount(stored);
    }

    /** Posts an instance under the entries that this node now owns. The record stays the same, so it is not saved again. */
    void repost(StoredInstance stored, Now now) {
        List<String> entries = Arrays.asList(stored.isHome() ? stored.entries() : stored.posted());
        PostingDiff diff = postingDiff(stored, ownedOf(entries));
        if (!diff.isEmpty()) {
            raiseVersion(stored);
            String[] posted = post(stored, diff);
            stored.entries(stored.isHome() ? shareStrings(entries, posted) : stored.entries(), posted);
            capacity.recount(stored);
        }
        if (!stored.isHome() && stored.posted().length == 0) {
            release(stored, now);
        }
    }

    private static String[] shareStrings(List<String> entries, String[] posted) {
        return posted.length == entries.size() ? posted : EntrySets.sharing(entries, posted);
    }

    /** Makes this node a home of the instance, or renews its lease. */
    void lease(StoredInstance stored, int leaseMillis, long leftMillis, Now now) {
        boolean hadLease = stored.hasLease();
        stored.leaseMillis(leaseMillis);
        stored.clearEnding();
        long expiresNanos = now.nanos() + leftMillis * NANOS_PER_MILLI;
        if (leaseMillis == Change.RecordCopy.NO_LEASE) {
            if (hadLease) {
                leases.of(stored).remove(stored);
            }
        } else if (hadLease) {
            leases.of(stored).renew(stored, expiresNanos, now.nanos());
        } else {
            leases.of(stored).add(stored, expiresNanos, now.nanos());
            checkpointed.changed(stored);
        }
        if (!stored.isHome()) {
            stored.home(true);
            checked.update(stored);
            health.update(stored);
        }
    }

    /**
     * Returns the remaining lease time to report to other nodes: 0 once the lease has lapsed, and more than is left
     * during self-preservation.
     */
    long leftMillis(StoredInstance stored, Now now) {
        if (!stored.isHome()) {
            return 0;
        }
        return stored.isPersistent()
                ? Change.RecordCopy.NO_LEASE
                : leases.of(stored).promisedNanos(stored, now.nanos()) / NANOS_PER_MILLI;
    }

    /** Returns true if this node has no reason to keep a lease that the other homes have been asked about. */
    boolean allowsExpiry(StoredInstance ending, Now now) {
        return listening.allowsExpiry(ending) && leftMillis(ending, now) == 0;
    }

    /** Drops the record and its lease but keeps the postings. */
    void dropRecord(StoredInstance stored) {
        markChanged(stored);
        if (stored.hasLease()) {
            leases.of(stored).remove(stored);
        }
        if (stored.isHome()) {
            stored.home(false);
            checkpointed.restored(stored, false);
            checked.update(stored);
            health.update(stored);
            stored.clearEnding();
            stored.leaseMillis(0);
            stored.entries(StoredInstance.NONE, stored.posted());
            capacity.recount(stored);
        }
    }

    void onDeparture(DepartureListener listener) {
        departures = listener;
    }

    /** Reports that an instance has ended, if this node has its record. Call before the record is removed. */
    void reportDeparture(StoredInstance stored, boolean leaseEnded, Now now) {
        if (!stored.isHome()) {
            return;
        }
        if (leaseEnded) {
            checkpointed.expires(stored, now);
            departures.expired(snapshot(stored, now), clock.millis(now));
        } else {
            departures.deregistered(stored.instance(), stored.generation(), clock.millis(now));
        }
    }

    /** Reports that an instance loses entries, if this node has its record. Call before the record is changed. */
    void reportRemoval(@Nullable StoredInstance stored, List<String> removed, Now now) {
        if (stored != null && stored.isHome() && !removed.isEmpty()) {
            departures.untagged(stored.instance(), removed, stored.generation(), clock.millis(now));
        }
    }

    /** Removes an instance and writes a tombstone. */
    void drop(StoredInstance stored, long generation, boolean leaseEnded, Now now) {
        drop(stored, generation, leaseEnded, Long.MAX_VALUE, now);
    }

    /** @param keptMillis the tombstone's lifetime */
    void drop(StoredInstance stored, long generation, boolean leaseEnded, long keptMillis, Now now) {
        boolean hasNeverPassed = stored.verdict().awaitsFirstPass();
        forget(stored, now);
        tombstones.put(stored.id(), generation, leaseEnded, keptMillis, now.nanos());
        if (hasNeverPassed) {
            tombstones.markNeverPassed(stored.id(), now.nanos());
        }
    }

    /**
     * Removes an instance that other nodes now store. The tombstone keeps out delayed copies of older generations. A ring
     * change can move very many instances, so it is written only if it displaces no tombstone of a real removal.
     */
    void release(StoredInstance stored, Now now) {
        if (tombstones.count() < limits.tombstonesMax() / 2) {
            drop(stored, stored.generation(), true, now);
        } else {
            forget(stored, now);
        }
    }

    /** Removes an instance without writing a tombstone. */
    void forget(StoredInstance stored, Now now) {
        stored.withdraw();
        imported.remove(stored.instance());
        dropRecord(stored);
        postings.remove(Arrays.asList(stored.posted()), stored);
        stored.entries(StoredInstance.NONE, StoredInstance.NONE);
        instances.remove(stored.id());
        capacity.removed(stored);
        instanceCount = instances.size();
        overrides.seen(stored.id(), now.nanos());
    }

    InstanceSnapshot snapshot(StoredInstance stored, Now now) {
        return new InstanceSnapshot(
                stored.instance(),
                stored.generation(),
                stored.isHome(),
                Arrays.asList(stored.entries()),
                Arrays.asList(stored.posted()),
                stored.leaseMillis(),
                leftMillis(stored, now),
                overrides.newest(stored.id()),
                stored.origin(),
                stored.verdict(),
                stored.fingerprint(),
                stored.isRestored());
    }
}
