// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.HeartbeatResult;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.StaleGeneration;
import io.tagbahn.server.protocol.ApplyOutcome;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.HealthVerdict;
import io.tagbahn.server.protocol.OperatorOverride;
import io.tagbahn.server.protocol.OverrideCopy;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.server.protocol.WriteRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;

/**
 * The registrations of a node and the postings derived from them.
 *
 * <p>The store has a single writer. Methods that take a {@link Now} or are marked "writer only" must be called by one
 * thread at a time, each call happening after the previous one. Lookups are lock-free and thread-safe, also during a
 * write. While a registration is being written, a reader may see its entries appear one by one. Once the write has
 * returned, every reader finds the instance under exactly the entries of its newest generation, with that generation's
 * fields.
 *
 * <p>A write that throws has no effect.
 */
public final class RegistrationStore {

    /** How far a generation may be ahead of the {@link HybridClock}. */
    public static final Duration GENERATION_AHEAD_MAX = Duration.ofMinutes(5);

    /** The lowest generation that is read as a time in milliseconds (a date in 2004). Lower ones are counters. */
    public static final long TIMESTAMP_MIN = 1L << 40;

    /** Most leases that one tick expires, so that a mass expiry does not block other writes. */
    public static final int EXPIRED_PER_TICK_MAX = 1_000;

    /** The interval at which a tick reports a lapsed lease again, as long as it is neither renewed nor expired. */
    public static final Duration RECHECK_INTERVAL = Duration.ofMillis(400);

    private final StoreState state;
    private final PersistentRegistrations persistent;
    private final LeaseWrites writes;
    private final LeaseReaper reaper;

    public RegistrationStore(StoreLimits limits, LeaseTerms leaseLimits, SelfPreservationConfig preservation) {
        this.state = new StoreState(limits, leaseLimits, preservation);
        this.persistent = new PersistentRegistrations(state, new ReplicaMerge(state));
        this.writes = new LeaseWrites(state, persistent);
        this.reaper = new LeaseReaper(state, persistent, EXPIRED_PER_TICK_MAX);
    }

    /** Creates a store without self-preservation. */
    public RegistrationStore(StoreLimits limits, LeaseTerms leaseLimits) {
        this(limits, leaseLimits, SelfPreservationConfig.off());
    }

    /** Sets the listener for entry changes. Call before the first write. */
    public void onEntries(EntryListener listener) {
        state.postings.listener(listener);
    }

    /** Sets the listener for instances that end. Call before the first write. */
    public void onDeparture(DepartureListener listener) {
        state.onDeparture(listener);
    }

    // Local writes

    /**
     * Registers an instance, or adds or removes its tags.
     *
     * @throws InvalidArgument if the generation is too far ahead or a limit would be exceeded
     * @throws io.tagbahn.model.Overloaded if the registration adds something, and the memory for registrations is full
     * @throws StaleGeneration if a newer registration or deregistration is known
     * @throws NotFound if tags are added to or removed from an instance that is not registered
     */
    public RegisterResult register(RegisterCommand command, Now now) {
        return writes.register(command, now);
    }

    /** Renews the leases whose generation equals the registered one, and reports the others. */
    public HeartbeatResult heartbeat(List<LeaseRef> renewed, Now now) {
        return writes.heartbeat(renewed, now);
    }

    /**
     * Removes an instance and writes a tombstone. An unknown instance gets a tombstone too, because its registration
     * may still be in flight.
     *
     * @param lease generation 0 means the current generation
     * @throws StaleGeneration if a newer registration exists
     * @throws InvalidArgument if the generation is too far ahead
     */
    public DeregisterResult deregister(LeaseRef lease, Now now) {
        return writes.deregister(lease, now);
    }

    /**
     * Sets an instance's status override; UP clears it.
     *
     * @throws NotFound if the instance is not registered and has no override
     * @throws InvalidArgument if the limit on overrides is reached
     */
    public void setStatus(InstanceId id, InstanceStatus status, String reason, Now now) {
        setStatus(id, status, reason, "", now);
    }

    /** Like the other {@code setStatus}, and records who set it. */
    public void setStatus(InstanceId id, InstanceStatus status, String reason, String author, Now now) {
        StoredInstance stored = state.find(id);
        OperatorOverride newest = state.overrides.newest(id);
        var change = new WriteRequest.StatusChange(id, status, reason, author);
        if (stored == null || !stored.isHome()) {
            OperatorOverrides.checkUnregistered(change, newest);
        }
        state.overrides.checkLimit(change);
        OperatorOverride override = change.at(state.clock.after(newest.version(), now));
        String service = stored == null ? newest.latestService() : stored.service();
        state.overrides.merge(new OverrideCopy(id, override.forService(service), 0), now);
    }

    /**
     * Stores a health verdict.
     *
     * @param checked the instance as it was checked; the verdict is ignored if the check or its target has changed
     *     since
     * @return the updated instance, or empty if the verdict was ignored
     */
    public Optional<InstanceSnapshot> setVerdict(Instance checked, boolean failing, String reason, Now now) {
        StoredInstance stored = state.find(checked.id());
        if (stored == null || !stored.isHome() || !stored.instance().isCheckedAs(checked)) {
            return Optional.empty();
        }
        if (failing && stored.verdict().awaitsFirstPass()) {
            return Optional.empty(); // The failure is that of a predecessor.
        }
        long version = state.clock.after(stored.verdict().version(), now);
        return setVerdict(stored.id(), new HealthVerdict(failing, reason, version), now);
    }

    /** Stores an instance's verdict, unless a newer one is stored, and returns the instance. */
    public Optional<InstanceSnapshot> setVerdict(InstanceId id, HealthVerdict verdict, Now now) {
        Optional.ofNullable(state.find(id)).ifPresent(stored -> state.verdict(stored, verdict));
        persistent.shareVerdict(id);
        return snapshot(id, now);
    }

    /**
     * Changes the reason of a health verdict, unless the verdict has been replaced. The version rises by only one, so
     * that a concurrent {@link #setVerdict} on another node wins.
     *
     * @return the updated instance, or empty if nothing changed
     */
    public Optional<InstanceSnapshot> explainVerdict(InstanceId id, HealthVerdict verdict, String reason, Now now) {
        StoredInstance stored = state.find(id);
        if (stored == null || !stored.isHome() || !stored.verdict().equals(verdict)) {
            return Optional.empty();
        }
        return setVerdict(id, new HealthVerdict(verdict.failing(), reason, verdict.version() + 1), now);
    }

    /** Increases with every change of {@link #checkedInstances()}. Writer only. */
    public long checkedVersion() {
        return state.checked.version();
    }

    /** Returns the instances that have a health check and whose home is this node. Writer only. */
    public List<CheckedInstance> checkedInstances() {
        return state.checked.snapshot();
    }

    /**
     * Handles up to {@link #EXPIRED_PER_TICK_MAX} lapsed leases, and discards old tombstones. If there are other homes,
     * it only reports these leases, which stay until {@link #expire} is called. Otherwise it expires them.
     */
    public Expiry tick(Now now) {
        return reaper.tick(now);
    }

    /**
     * Expires a lapsed lease that no home has renewed, and returns its last state.
     *
     * @param askedNanos when the other homes were asked. Nothing changes unless the lease has been lapsed ever since.
     */
    public Optional<InstanceSnapshot> expire(LeaseRef lease, long askedNanos, Now now) {
        return reaper.expire(lease, askedNanos, now);
    }

    /** Like {@link #expire}, for a copy that has outlived the record on all other homes. It reports no departure. */
    public void discard(LeaseRef lease, long askedNanos, Now now) {
        reaper.discard(lease, askedNanos, now);
    }

    /** See {@link ShrunkServices#mayRegain}. */
    public boolean mayRegain(Namespace namespace, ServiceName service, double roomElsewhere) {
        return state.capacity.shrunk.mayRegain(namespace, service, roomElsewhere);
    }

    public StoreMemory memory() {
        return state.capacity.memory;
    }

    public ListeningClock listening() {
        return state.listening;
    }

    public HeldLeases held() {
        return state.held;
    }

    public ImportedCopies imported() {
        return state.imported;
    }

    public CheckpointedLeases checkpointed() {
        return state.checkpointed;
    }

    public PersistentRegistrations persistent() {
        return persistent;
    }

    /** Returns the status overrides. Writer only. */
    public OperatorOverrides overrides() {
        return state.overrides;
    }

    /** Returns how long an override is kept after its instance was last seen. */
    public Duration overrideRetention() {
        return state.leaseLimits.operatorStatus();
    }

    public HybridClock clock() {
        return state.clock;
    }

    // Replication

    /**
     * Sets the entries that this node owns. From now on records are posted under these only; existing postings under
     * other entries stay until they are {@linkplain #releasePosted released}.
     *
     * @param hasOtherHomes whether there are other homes to ask; if so, a tick expires no lease
     */
    public void own(Predicate<String> owned, boolean hasOtherHomes) {
        state.own(owned);
        reaper.hasOtherHomes(hasOtherHomes);
    }

    /** Like {@link #own} for all entries, as on a single node or in a cluster with no more members than replicas. */
    public void ownAll(boolean hasOtherHomes) {
        own(StoreState.ALL, hasOtherHomes);
    }

    /** Sets the test for the instances of which this node is a current home, and thus gets the heartbeats. Thread-safe. */
    public void currentHomeOf(Predicate<InstanceId> instances) {
        state.leases().currentHomeOf(instances);
    }

    /** Merges a change from another node and marks the instance as confirmed. Idempotent and commutative. */
    public ApplyOutcome apply(Change change, Now now) {
        ApplyOutcome outcome = persistent.apply(change, now);
        confirm(change.id());
        return outcome;
    }

    /** Marks an instance as confirmed, if it is stored. Writer only. */
    public void confirm(InstanceId id) {
        StoredInstance stored = state.find(id);
        if (stored != null) {
            state.confirm(stored);
        }
    }

    /**
     * Merges a change from a node that may have missed the instance's removal. The instance is unconfirmed afterwards,
     * unless it was already confirmed at the same generation.
     */
    public ApplyOutcome applyUnconfirmed(Change change, Now now) {
        StoredInstance before = state.find(change.id());
        boolean confirmed = before != null && state.isConfirmed(before);
        long generation = before == null ? 0 : before.generation();
        ApplyOutcome outcome = persistent.apply(change, now);
        StoredInstance after = state.find(change.id());
        if (after != null && !(confirmed && after.generation() == generation)) {
            state.markUnconfirmed(after);
        }
        return outcome;
    }

    /** Marks every stored instance as unconfirmed until it is written or received from another node again. */
    public void markAllUnconfirmed() {
        state.markAllUnconfirmed();
    }

    /** Returns the unconfirmed instances of a bucket. */
    public List<InstanceSnapshot> unconfirmed(int bucket, Now now) {
        List<InstanceSnapshot> unconfirmed = new ArrayList<>();
        for (StoredInstance stored : state.list(bucket)) {
            if (!state.isConfirmed(stored)) {
                unconfirmed.add(state.snapshot(stored, now));
            }
        }
        return unconfirmed;
    }

    /** Returns a snapshot of an instance. Writer only. */
    public Optional<InstanceSnapshot> snapshot(InstanceId id, Now now) {
        return Optional.ofNullable(state.find(id)).map(stored -> state.snapshot(stored, now));
    }

    /** Returns snapshots of a bucket's instances, sorted by id. Writer only. */
    public List<InstanceSnapshot> snapshots(int bucket, Optional<InstanceId> after, Now now) {
        List<InstanceSnapshot> snapshots = new ArrayList<>();
        scan(Optional.empty()).visitSnapshots(bucket, after, id -> true, /* withPostings= */ true, now, snapshots::add);
        return snapshots;
    }

    /** Returns a reader of one namespace, or of all if none is given. Writer only. */
    public BucketScan scan(Optional<Namespace> namespace) {
        return state.scan(namespace);
    }

    /** Writer only. */
    public HealthIndex health() {
        return state.health;
    }

    /** Returns the tombstone of an instance that was explicitly deregistered and is not stored. Writer only. */
    public Optional<Tombstone> deregistered(InstanceId id, Now now) {
        return state.find(id) == null
                ? state.tombstones.get(id, now.nanos()).filter(tombstone -> !tombstone.ended())
                : Optional.empty();
    }

    /** Lets the callers in a namespace that has been created again count their generations from the start. Writer only. */
    public void forgetCounters(Namespace namespace, Now now) {
        state.tombstones.forget(namespace, TIMESTAMP_MIN, now.nanos());
    }

    /** Returns the tombstones of a bucket's removed instances, sorted by id. Writer only. */
    public List<Tombstone> tombstones(int bucket, Now now) {
        List<Tombstone> tombstones = state.tombstones.sorted(bucket, now.nanos());
        tombstones.removeIf(tombstone -> state.find(tombstone.id()) != null);
        return tombstones;
    }

    /** Extends a lease that was renewed on another home. */
    public void prolong(LeaseRef lease, long leftMillis, Now now) {
        StoredInstance stored = state.find(lease.instanceId());
        if (stored != null
                && stored.isHome()
                && stored.generation() == lease.generation()
                && leftMillis > state.leftMillis(stored, now)) {
            state.lease(stored, stored.leaseMillis(), Math.min(leftMillis, stored.leaseMillis()), now);
        }
    }

    /** Drops a record whose homes are now other nodes. Its postings stay. */
    public void releaseHome(LeaseRef lease, Now now) {
        StoredInstance stored = state.find(lease.instanceId());
        if (stored != null && stored.isHome() && stored.generation() == lease.generation()) {
            state.dropRecord(stored);
            if (stored.posted().length == 0) {
                state.release(stored, now);
            }
        }
    }

    /**
     * Removes an instance from the entries that this node does not own. A full record is also posted under newly owned
     * entries.
     */
    public void releasePosted(InstanceId id, Now now) {
        StoredInstance stored = state.find(id);
        if (stored != null) {
            state.repost(stored, now);
        }
    }

    /** Like {@link #releasePosted(InstanceId, Now)}, for all instances of a bucket. */
    public void releasePosted(int bucket, Now now) {
        state.list(bucket).forEach(stored -> state.repost(stored, now));
    }

    public Duration leaseDefault() {
        return state.leaseLimits.leaseDefault();
    }

    /** Returns the namespaces in which self-preservation has paused expiry. */
    public Map<Namespace, ExpiryPause> expiryPauses() {
        return state.leases().pauses();
    }

    /** Returns the namespaces with a lapsed lease whose expiry is waiting for another home. Thread-safe. */
    public Set<Namespace> overdueNamespaces() {
        return state.leases().overdue();
    }

    // Reads

    /**
     * Visits the available instances under an entry, in the order in which they were posted.
     *
     * @return whether any instance is registered under the entry, available or not
     */
    public boolean forEachAvailable(String entry, Consumer<? super InstanceView> visitor) {
        return state.postings.forEachAvailable(entry, visitor);
    }

    /** Returns a count that rises whenever a change of instances has become fully visible to readers. */
    public long completedWrites() {
        return state.postings.completedWrites();
    }

    /** Returns whether any instance is registered under the entry, available or not. */
    public boolean hasEntry(String entry) {
        return state.postings.hasEntry(entry);
    }

    public FormerPostings formerPostings() {
        return state.postings.former;
    }

    /**
     * Visits a consistent snapshot of the entries in {@link Utf8#ORDER}, until the visitor returns false.
     *
     * @param prefix only entries that start with it are visited
     * @param after if present, only entries that sort after it are visited
     */
    public void visitEntries(String prefix, Optional<String> after, Predicate<String> visitor) {
        state.postings.names().visit(prefix, after, visitor);
    }

    public int entryCount() {
        return state.postings.names().size();
    }

    /**
     * Increases whenever an {@link InstanceSnapshot} in the bucket changes, except for its remaining lease time. Writer
     * only.
     */
    public long version(int bucket) {
        return state.version(bucket);
    }

    /** Visits the instances of a bucket, each with the bucket's {@link #version} after its last change. Writer only. */
    public void forEachVersion(int bucket, ObjLongConsumer<InstanceId> visitor) {
        state.forEachVersion(bucket, visitor);
    }

    /** Returns whether the instance's record or any of its postings is stored. Writer only. */
    public boolean contains(InstanceId id) {
        return state.find(id) != null;
    }

    /** Returns the number of stored entries of an instance. Writer only. */
    public int entryCount(InstanceId id) {
        StoredInstance stored = state.find(id);
        return stored == null ? 0 : Math.max(stored.entries().length, stored.posted().length);
    }

    /** Returns the number of instances in a bucket. Writer only. */
    public int instanceCount(int bucket) {
        return state.instanceCount(bucket);
    }

    /** Returns the number of leases. Writer only. */
    public int leaseCount() {
        return state.leases().size();
    }

    public int instanceCount() {
        return state.instanceCount();
    }
}
