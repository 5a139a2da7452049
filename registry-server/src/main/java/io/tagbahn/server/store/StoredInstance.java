// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceCounts;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.HealthVerdict;
import io.tagbahn.server.protocol.OperatorOverride;
import io.tagbahn.server.protocol.RecordFingerprint;
import io.tagbahn.server.protocol.RecordHashes;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The mutable slot of one instance; the same object for as long as the instance is stored.
 *
 * <p>Postings point to the slot, so a change of fields or status appears under all entries at once and touches no
 * posting. Everything except {@link #view} is confined to the writer.
 */
final class StoredInstance implements Posting {

    static final String[] NONE = {};
    private static final int[] NO_HASHES = {};
    private static final long NANOS_PER_MILLI = 1_000_000;

    /** The view that readers get; null while the instance is unavailable. */
    private volatile @Nullable InstanceView view;

    private Instance instance;

    private RecordFingerprint fingerprint = RecordFingerprint.UNKNOWN;
    /** The verdict of the instance's current health check. */
    private HealthVerdict verdict = HealthVerdict.NONE;
    /** All entries including the service name, distinct and in {@link Utf8#ORDER}; empty unless this node is a home. */
    private String[] entries = NONE;
    /**
     * The entries under which this node lists the instance, in the same order; the same array as {@code entries} if
     * they are equal.
     */
    private String[] posted = NONE;

    /** The {@link RecordHashes} of the instance and its entries; empty if it has no entries. */
    private int[] hashes = NO_HASHES;

    private boolean home;
    /** Whether the lease has lapsed here, and the other homes have yet to confirm that. */
    private boolean ending;

    /** Whether the record comes from a checkpoint, and no heartbeat has confirmed it. */
    private boolean restored;

    private long endingSinceNanos;

    private long generation;
    /** Hash of the full registration that this state derives from. */
    private long origin;

    /** The bucket's change count at this instance's last change. */
    private long changedAt;

    private long expiresNanos;
    /** When {@link LeaseHeap} next examines the lease; never later than its expiry. */
    private long dueNanos;

    /** When the instance registered; long ago if this node has copied its lease later. */
    private long grantedNanos;
    /** The time until which self-preservation may retain the lease. */
    private long holdEndsNanos;

    private int leaseMillis;
    /** The store's confirmation epoch in which the instance was last confirmed. */
    private int confirmedAt;

    /** The round of {@link CheckpointedLeases} in which the instance last changed. */
    private int changedInRound;

    /** The lease's index in {@link LeaseHeap}. */
    private int leasePosition;

    /** The bytes that {@link StoreMemory} has counted for this slot. */
    private int countedBytes;

    /** The size that {@link ShrunkServices} has counted for this slot. */
    private int countedSize;

    /** The health checks among the counted bytes. */
    private byte countedChecks;

    /** The tally of the {@link HealthIndex} that includes this slot, and what the slot adds to it. */
    private HealthIndex.@Nullable Tally tally;

    private InstanceCounts counted = InstanceCounts.NONE;

    StoredInstance(Instance instance) {
        this.instance = instance;
    }

    InstanceId id() {
        return instance.id();
    }

    Instance instance() {
        return instance;
    }

    String service() {
        return instance.serviceName().value();
    }

    RecordFingerprint fingerprint() {
        return fingerprint;
    }

    /** Readers see the new fingerprint after the next {@link #change}. */
    void fingerprint(RecordFingerprint newFingerprint) {
        fingerprint = newFingerprint;
    }

    HealthVerdict verdict() {
        return verdict;
    }

    void verdict(HealthVerdict newVerdict) {
        verdict = newVerdict;
    }

    /**
     * Sets the instance's fields and applies its overrides. An instance that fails its health check is unavailable.
     *
     * @param write the number of the current write
     * @return whether readers see a change
     */
    boolean change(Instance newInstance, OperatorOverride override, ImportedCopies imported, long write) {
        if (!instance.equals(newInstance)) {
            imported.replace(instance, newInstance);
            instance = newInstance; // only if it differs, or the view and the slot would retain two equal copies
            rehash();
        }
        InstanceView present = view;
        if (instance.status().stricter(override.status()) != InstanceStatus.UP || verdict.failing()) {
            withdraw();
            return present != null;
        }
        // The view caches an encoded form, so keep it if nothing changed.
        Instance shown = override.weight().applyTo(imported.shown(instance));
        boolean changed =
                present == null || !present.instance().equals(shown) || present.fingerprint() != fingerprint.hash();
        if (changed) {
            replaceView(new InstanceView(shown, fingerprint.hash(), write, null));
        }
        return changed;
    }

    /** Hides the instance from all readers, including those that hold an old posting. */
    void withdraw() {
        replaceView(null);
    }

    private void replaceView(@Nullable InstanceView next) {
        InstanceView present = view;
        if (present != null) {
            present.markReplaced();
        }
        view = next;
    }

    String[] entries() {
        return entries;
    }

    String[] posted() {
        return posted;
    }

    void entries(String[] newEntries, String[] newPosted) {
        boolean changed = !Arrays.equals(entries, newEntries);
        entries = newEntries;
        posted = newPosted;
        if (changed) {
            rehash();
        }
    }

    /** Returns valid hashes even if another node has sent a record without entries. */
    int[] hashes() {
        return hashes.length == 0 ? RecordHashes.of(instance, Arrays.asList(entries)) : hashes;
    }

    private void rehash() {
        hashes = entries.length == 0 ? NO_HASHES : RecordHashes.of(instance, Arrays.asList(entries));
    }

    /** Returns whether this node has the full record and its lease, rather than only postings. */
    boolean isHome() {
        return home;
    }

    /** Returns whether this node has the record, and it never expires. */
    boolean isPersistent() {
        return home && leaseMillis == Change.RecordCopy.NO_LEASE;
    }

    /** Returns whether this node has the record, and it is in the {@link LeaseTable}. */
    boolean hasLease() {
        return home && leaseMillis != Change.RecordCopy.NO_LEASE;
    }

    void home(boolean newHome) {
        home = newHome;
    }

    boolean isRestored() {
        return restored;
    }

    void restored(boolean newRestored) {
        restored = newRestored;
    }

    boolean isEnding() {
        return ending;
    }

    boolean isEndingSince(long nanos) {
        return ending && endingSinceNanos - nanos <= 0;
    }

    void markEnding(long nowNanos) {
        ending = true;
        endingSinceNanos = nowNanos;
    }

    void clearEnding() {
        ending = false;
    }

    long generation() {
        return generation;
    }

    void generation(long newGeneration) {
        generation = newGeneration;
    }

    long origin() {
        return origin;
    }

    void origin(long newOrigin) {
        origin = newOrigin;
    }

    long changedAt() {
        return changedAt;
    }

    void changedAt(long change) {
        changedAt = change;
    }

    int leaseMillis() {
        return leaseMillis;
    }

    void leaseMillis(int newLeaseMillis) {
        leaseMillis = newLeaseMillis;
    }

    long leaseNanos() {
        return leaseMillis * NANOS_PER_MILLI;
    }

    long grantedNanos() {
        return grantedNanos;
    }

    void grantedNanos(long newGrantedNanos) {
        grantedNanos = newGrantedNanos;
    }

    long holdEndsNanos() {
        return holdEndsNanos;
    }

    void holdEndsNanos(long newHoldEndsNanos) {
        holdEndsNanos = newHoldEndsNanos;
    }

    /** Returns how long self-preservation may retain the lease beyond its expiry; not positive if it may not. */
    long holdLeftNanos() {
        return holdEndsNanos - expiresNanos;
    }

    /** Notes a change, and returns true if it is the first one in this round. */
    boolean changesIn(int round) {
        boolean first = changedInRound != round;
        changedInRound = round;
        return first;
    }

    int confirmedAt() {
        return confirmedAt;
    }

    void confirmedAt(int epoch) {
        confirmedAt = epoch;
    }

    long expiresNanos() {
        return expiresNanos;
    }

    void expiresNanos(long newExpiresNanos) {
        expiresNanos = newExpiresNanos;
    }

    long dueNanos() {
        return dueNanos;
    }

    void dueNanos(long newDueNanos) {
        dueNanos = newDueNanos;
    }

    /** Sets the slot's bytes, and returns by how much they have changed. */
    long count(long bytes) {
        long change = bytes - countedBytes;
        countedBytes = Math.toIntExact(bytes);
        return change;
    }

    /** Sets the slot's share of its service's size, and returns by how much it has changed. */
    long countSize(long size) {
        long change = size - countedSize;
        countedSize = Math.toIntExact(size);
        return change;
    }

    /** Sets the number of the slot's health checks, and returns by how much it has changed. */
    int countChecks(long checks) {
        int before = countedChecks;
        countedChecks = (byte) Math.min(checks, Byte.MAX_VALUE);
        return countedChecks - before;
    }

    HealthIndex.@Nullable Tally tally() {
        return tally;
    }

    InstanceCounts counted() {
        return counted;
    }

    void countIn(HealthIndex.@Nullable Tally newTally, InstanceCounts newCounted) {
        tally = newTally;
        counted = newCounted;
    }

    int leasePosition() {
        return leasePosition;
    }

    void leasePosition(int newLeasePosition) {
        leasePosition = newLeasePosition;
    }

    @Override
    public void forEachAvailable(long writes, Consumer<? super InstanceView> visitor) {
        InstanceView current = view;
        if (current != null) {
            // The tags of a later write may not include the entry under which the reader found this slot.
            visitor.accept(current.isWrittenBy(writes) ? current : new InstanceView(current.instance()));
        }
    }

    @Override
    public Posting with(StoredInstance other) {
        return SharedPosting.of(this, other);
    }
}
