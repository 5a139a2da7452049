// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.replica;

import io.tagbahn.concurrent.Progress;
import io.tagbahn.model.HeartbeatResult;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.protocol.ApplyOutcome;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.Checkpoint;
import io.tagbahn.server.protocol.OperatorOverride;
import io.tagbahn.server.protocol.OverrideCopy;
import io.tagbahn.server.protocol.PersistentCopy;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.server.protocol.RestoredLeases;
import io.tagbahn.server.protocol.WriteRequest;
import io.tagbahn.server.store.BucketScan;
import io.tagbahn.server.store.Buckets;
import io.tagbahn.server.store.DeregisterResult;
import io.tagbahn.server.store.EntryListener;
import io.tagbahn.server.store.Expiry;
import io.tagbahn.server.store.ExpiryPause;
import io.tagbahn.server.store.FormerPostings;
import io.tagbahn.server.store.HybridClock;
import io.tagbahn.server.store.ImportedCopies;
import io.tagbahn.server.store.InstanceSnapshot;
import io.tagbahn.server.store.InstanceView;
import io.tagbahn.server.store.Lateness;
import io.tagbahn.server.store.LeaseTerms;
import io.tagbahn.server.store.ListeningClock;
import io.tagbahn.server.store.NameEntries;
import io.tagbahn.server.store.Now;
import io.tagbahn.server.store.OperatorStatus;
import io.tagbahn.server.store.RegisterResult;
import io.tagbahn.server.store.RegistrationStore;
import io.tagbahn.server.store.RestoredIndex;
import io.tagbahn.server.store.StoreLimits;
import io.tagbahn.server.store.StoreMemory;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's store together with its single writer thread. Thread-safe.
 *
 * <p>Writes queue for that thread, except short ones that find the store idle. Reads run lock-free on the caller's
 * thread. Nothing written here is replicated; that is the coordinator's job.
 */
public final class LocalStore implements AutoCloseable {

    private static final int BUCKETS_PER_TURN = 64;
    /** Number of instances after which one turn of a scan stops at the end of the bucket. */
    private static final int INSTANCES_PER_TURN = 250;

    /**
     * Maximum entries or leases of a short write. Such a write takes about as long as decoding its request, and less
     * than waking the writer.
     */
    private static final int SHORT_WRITE_MAX = 1_024;

    private static final Logger log = LoggerFactory.getLogger(LocalStore.class);

    private final RegistrationStore store;
    private final OverrideSaver saver;
    private final StoreWriter writes;
    private final Progress progress = Progress.ofLoop("registry-writer");
    private final LeaseEventLog leaseEvents = new LeaseEventLog();
    private volatile PersistentStore persistentStore = PersistentStore.NONE;
    private volatile Optional<LeaseCheckpoint> checkpoint = Optional.empty();
    private volatile boolean forgotLeases;
    private volatile BooleanSupplier acceptsHeartbeats = () -> false;

    private volatile Consumer<Expiry> expiryListener = expiry -> {};
    private volatile Consumer<Duration> latenessListener = duration -> {};
    private volatile Runnable rejectionListener = () -> {};

    // Confined to the writer until it has stopped.
    private volatile Now ticked;
    /** The time of the last tick, without the interruptions that the {@link ListeningClock} makes up for. */
    private volatile long listenedNanos;

    private final ExpiryLog expiryLog;
    private final MemoryLog memoryLog = new MemoryLog();
    private volatile int leases;
    private volatile boolean hasOverrides;
    private final LongAdder expired = new LongAdder();

    /** @param writesQueuedMax capacity of the write queue; further writes are rejected */
    public LocalStore(
            StoreLimits limits,
            LeaseTerms leaseLimits,
            int writesQueuedMax,
            LongSupplier ticker,
            InstantSource clock,
            List<OperatorStatus> persisted,
            OverrideStore overrides) {
        this(
                new RegistrationStore(limits, leaseLimits, leaseLimits.selfPreservation()),
                tick -> new WriteQueue(writesQueuedMax, ticker, clock, tick),
                new Now(ticker.getAsLong(), clock.millis()),
                persisted,
                overrides);
    }

    public LocalStore(
            RegistrationStore store,
            Function<StoreWriter.Tick, StoreWriter> writer,
            Now now,
            List<OperatorStatus> persisted,
            OverrideStore overrides) {
        this.store = store;
        this.writes = writer.apply(this::tick);
        this.ticked = now;
        this.listenedNanos = now.nanos();
        this.expiryLog = new ExpiryLog(now.nanos());
        store.overrides().restore(persisted, now);
        this.hasOverrides = !persisted.isEmpty();
        this.saver = new OverrideSaver(store.overrides(), overrides, now);
        store.onDeparture(leaseEvents);
        store.persistent().onRejection(() -> rejectionListener.run());
    }

    /** Sets the listener for additions and removals of entries. Call before {@link #start}. */
    public void onEntries(EntryListener listener) {
        store.onEntries(listener);
    }

    /**
     * Loads the persistent registrations, and writes all later changes of them to a disk. Call after {@link #onEntries} and
     * before {@link #start}.
     *
     * @return false if they do not fit into the heap, so that the store must not be used
     */
    public boolean restorePersistent(Collection<PersistentCopy> persisted, PersistentStore disk) {
        if (!memory().open(persisted, copy -> store.persistent().merge(copy, ticked))) {
            return false;
        }
        store.persistent().onChange(disk::append);
        persistentStore = disk;
        return true;
    }

    /**
     * Keeps a checkpoint of the leases on a disk. Call before the cluster is built, and thus before the first lease is stored.
     *
     * @param loaded the checkpoint of the last run; the cluster decides whether to restore it
     * @param ageMax the age at which a starting node discards a checkpoint
     */
    public void keepCheckpoint(Optional<Checkpoint> loaded, CheckpointStore disk, Duration ageMax) {
        checkpoint = Optional.of(new LeaseCheckpoint(this, store.checkpointed(), loaded, disk, ageMax, ticked));
    }

    /** Notes that this node has run before, and has no checkpoint of that run. Call before the cluster is built. */
    public void restartedWithoutCheckpoint() {
        forgotLeases = true;
    }

    public boolean hasRestartedWithoutCheckpoint() {
        return forgotLeases;
    }

    /** Returns empty if the node keeps no checkpoint. */
    public Optional<LeaseCheckpoint> checkpoint() {
        return checkpoint;
    }

    public void start() {
        writes.start();
    }

    // ------------------------------------------------------------ writes, executed in queue order

    /** Queues {@link RegistrationStore#register}. */
    public CompletionStage<RegisterResult> register(RegisterCommand command, long deadlineNanos) {
        return write(
                command.instance().id(),
                command.tags().size(),
                deadlineNanos,
                (locked, now) -> locked.register(command, now));
    }

    /** Queues {@link RegistrationStore#heartbeat}. */
    public CompletionStage<HeartbeatResult> heartbeat(List<LeaseRef> leases, long deadlineNanos) {
        long queuedNanos = listenedNanos;
        CompletionStage<HeartbeatResult> renewal = writes.submit(
                deadlineNanos, () -> leases.size() <= SHORT_WRITE_MAX, now -> store.heartbeat(leases, now));
        renewal.whenComplete((result, error) -> lateness().waited(listenedNanos - queuedNanos, ticked.nanos()));
        return renewal;
    }

    /** Queues {@link RegistrationStore#deregister}. */
    public CompletionStage<DeregisterResult> deregister(LeaseRef lease, long deadlineNanos) {
        return write(lease.instanceId(), 0, deadlineNanos, (locked, now) -> locked.deregister(lease, now));
    }

    /** Returns an instance's override if it is in effect, without locking. */
    public Optional<OperatorOverride> findOverride(InstanceId id) {
        return store.overrides().active(id);
    }

    /** Queues {@link RegistrationStore#setStatus}. Returns the instance's state once the override is persisted. */
    public CompletionStage<Optional<InstanceSnapshot>> setStatusOf(
            WriteRequest.StatusChange change, long deadlineNanos) {
        Function<Now, CompletionStage<Optional<InstanceSnapshot>>> write = now -> {
            store.setStatus(change.id(), change.status(), change.reason(), change.author(), now);
            log.info(
                    "status of instance {} overridden to {}{}",
                    StoreKeys.describe(change.id()),
                    change.status(),
                    change.reason().isEmpty() ? "" : ": " + change.reason());
            Optional<InstanceSnapshot> result = store.snapshot(change.id(), now);
            return saver.save(now).thenApply(done -> result);
        };
        return writes.submit(deadlineNanos, write).thenCompose(Function.identity());
    }

    /** Merges a status override. Returns true once it or a newer one is on disk, and false if the write failed. */
    public CompletionStage<Boolean> storeOverride(InstanceId id, OperatorOverride override, long deadlineNanos) {
        Function<Now, CompletionStage<Boolean>> write = now -> {
            store.clock().observe(override.latestVersion(), now);
            store.overrides().merge(new OverrideCopy(id, override, 0), now);
            return saver.save(now).handle((done, error) -> error == null);
        };
        return writes.submit(deadlineNanos, write).thenCompose(Function.identity());
    }

    /** Merges a persistent registration. Returns true once it or a newer one is on disk, and false if the write failed. */
    public CompletionStage<Boolean> storePersistent(PersistentCopy copy, long deadlineNanos) {
        int entries = copy.record().map(record -> record.entries().size()).orElse(0);
        return write(copy.id(), entries, deadlineNanos, (locked, now) -> {
                    return locked.persistent().merge(copy, now)
                            ? persistentStore.sync().handle((done, error) -> error == null)
                            : CompletableFuture.completedStage(false);
                })
                .thenCompose(Function.identity());
    }

    /** See {@link PersistentReplica#saveTombstones}. */
    public CompletionStage<Boolean> saveTombstones(List<PersistentCopy> tombstones, long deadlineNanos) {
        return write(deadlineNanos, (locked, now) -> {
                    tombstones.forEach(tombstone -> locked.persistent().merge(tombstone, now));
                    return persistentStore.sync().handle((done, error) -> error == null);
                })
                .thenCompose(Function.identity());
    }

    /** See {@link PersistentReplica#dropTombstones}. */
    public CompletionStage<Boolean> dropTombstones(List<PersistentCopy> tombstones, long deadlineNanos) {
        return write(deadlineNanos, (locked, now) -> {
            tombstones.forEach(tombstone -> locked.persistent().drop(tombstone, now));
            persistentStore.dropped(tombstones.size());
            return true;
        });
    }

    /** Returns true if the persistent tombstones are near their limit. */
    public boolean hasTooManyTombstones() {
        return store.persistent().hasTooManyTombstones();
    }

    /** Queues work that needs exclusive access to the store. */
    public <T> CompletionStage<T> write(long deadlineNanos, BiFunction<RegistrationStore, Now, T> work) {
        return writes.submit(deadlineNanos, now -> work.apply(store, now));
    }

    /** Queues a write of one instance that names this many entries. A short one may run on the calling thread. */
    public <T> CompletionStage<T> write(
            InstanceId id, int entries, long deadlineNanos, BiFunction<RegistrationStore, Now, T> work) {
        return writes.submit(deadlineNanos, () -> isBrief(id, entries), now -> work.apply(store, now));
    }

    private boolean isBrief(InstanceId id, int entries) {
        return entries <= SHORT_WRITE_MAX && store.entryCount(id) <= SHORT_WRITE_MAX;
    }

    /** The authority of a copy received from another node. */
    public enum Source {
        /** The sender knows the instance's latest state. */
        HOME,
        /** The sender may have missed the instance's deletion, so the copy is unconfirmed. */
        UNCONFIRMED
    }

    /** Applies changes received from other nodes, each independently. */
    public CompletionStage<List<ApplyOutcome>> merge(List<Change> changes, long deadlineNanos) {
        return merge(changes, change -> Source.HOME, deadlineNanos);
    }

    public CompletionStage<List<ApplyOutcome>> merge(
            List<Change> changes, Function<Change, Source> source, long deadlineNanos) {
        BooleanSupplier isBrief = () -> changes.size() == 1
                && isBrief(changes.get(0).id(), changes.get(0).entries().size());
        return writes.submit(deadlineNanos, isBrief, now -> {
            List<ApplyOutcome> outcomes = new ArrayList<>(changes.size());
            boolean refused = false;
            for (Change change : changes) {
                ApplyOutcome outcome = source.apply(change) == Source.HOME
                        ? store.apply(change, now)
                        : store.applyUnconfirmed(change, now);
                refused |= outcome.kind() == ApplyOutcome.Kind.REFUSED;
                outcomes.add(outcome);
            }
            if (refused) {
                rejectionListener.run();
            }
            return outcomes;
        });
    }

    /** Sets the listener that runs, on the writer thread, when the store is too full for a copy. */
    public void onRejection(Runnable listener) {
        rejectionListener = listener;
    }

    /** One step of a scan of the whole store. */
    public interface BucketVisitor {
        void visit(RegistrationStore store, int bucket, Now now);

        /** Returns the only namespace that the visitor reads, if any. Buckets without its instances may be skipped. */
        default Optional<Namespace> namespace() {
            return Optional.empty();
        }
    }

    /** Scans all buckets, a few per turn, so that other writes can run in between. */
    public CompletionStage<Void> walk(long deadlineNanos, BucketVisitor visitor) {
        return walk(0, deadlineNanos, visitor);
    }

    private CompletionStage<Void> walk(int from, long deadlineNanos, BucketVisitor visitor) {
        CompletionStage<Integer> turn = writes.submit(deadlineNanos, now -> {
            BucketScan scan = store.scan(visitor.namespace());
            int bucket = from;
            int instances = 0;
            for (int i = 0; i < BUCKETS_PER_TURN && bucket < Buckets.COUNT && instances < INSTANCES_PER_TURN; i++) {
                visitor.visit(store, bucket, now);
                instances += scan.size(bucket);
                bucket = scan.bucketAfter(bucket);
            }
            return bucket;
        });
        return turn.thenCompose(
                to -> to == Buckets.COUNT ? CompletableFuture.completedFuture(null) : walk(to, deadlineNanos, visitor));
    }

    /**
     * Sets the listener for lapsed and expired leases. It runs on the writer thread.
     *
     * @param isCurrentHome see {@link RegistrationStore#currentHomeOf}
     */
    public void onExpiry(Consumer<Expiry> listener, Predicate<InstanceId> isCurrentHome) {
        store.currentHomeOf(isCurrentHome);
        expiryListener = listener;
    }

    /** Sets the condition under which the node accepts heartbeats. It must not take a lock. Until then, no lease expires. */
    public void acceptsHeartbeatsWhen(BooleanSupplier condition) {
        acceptsHeartbeats = condition;
    }

    public StoreMemory memory() {
        return store.memory();
    }

    public ListeningClock listening() {
        return store.listening();
    }

    public Lateness lateness() {
        return store.listening().lateness();
    }

    /** Sets the listener that is told, on the writer thread, for how long this node has been late. */
    public void onLateness(Consumer<Duration> listener) {
        latenessListener = listener;
    }

    /** Queues {@link RegistrationStore#expire} for each lease. */
    public CompletionStage<Expiry> expire(List<LeaseRef> lapsed, long askedNanos, long deadlineNanos) {
        return writes.submit(deadlineNanos, now -> {
            List<InstanceSnapshot> ended = new ArrayList<>();
            lapsed.forEach(lease -> store.expire(lease, askedNanos, now).ifPresent(ended::add));
            Expiry expiry = new Expiry(ended, List.of(), List.of(), false);
            report(expiry, now);
            return expiry;
        });
    }

    private void report(Expiry expiry, Now now) {
        if (!expiry.ended().isEmpty()
                || !expiry.ending().isEmpty()
                || !expiry.held().isEmpty()) {
            expiryListener.accept(expiry);
        }
        expired.add(expiry.ended().size());
        expiryLog.add(expiry.ended(), now.nanos());
    }

    /** Returns the writer's progress. It ticks between writes, however long its queue is. */
    public Progress progress() {
        return progress;
    }

    private boolean tick(Now now) {
        progress.advance();
        store.listening().tick(now.nanos(), acceptsHeartbeats.getAsBoolean());
        listenedNanos = now.nanos() - store.listening().missedNanos(now.nanos());
        lateness().takeAnnouncement().ifPresent(latenessListener);
        Map<Namespace, ExpiryPause> pausesBefore = store.expiryPauses();
        Expiry expiry = store.tick(now);
        logSelfPreservation(pausesBefore, store.expiryPauses());
        report(expiry, now);
        memoryLog.update(memory());
        leases = store.leaseCount();
        hasOverrides = store.overrides().digest() != 0;
        leaseEvents.forget(now.epochMillis());
        leaseEvents.saveIfDue(now.nanos());
        ticked = now;
        saver.tick(now);
        persistentStore.compactIfDue(store.persistent()::all);
        checkpoint.ifPresent(kept -> kept.tick(now));
        return store.health().recount() || expiry.more();
    }

    private static void logSelfPreservation(Map<Namespace, ExpiryPause> before, Map<Namespace, ExpiryPause> after) {
        after.forEach((namespace, pause) -> {
            if (!before.containsKey(namespace)) {
                log.warn(
                        "self-preservation started: {} of {} leases in the namespace {} get no heartbeats{}; expiry is paused"
                                + " there for up to {} s, so results may include dead instances (see lease.self-preservation)",
                        pause.silent(),
                        pause.total(),
                        namespace,
                        pause.cause() == ExpiryPause.Cause.LATENESS
                                ? ", and an overloaded node has kept clients waiting"
                                : "",
                        pause.limit().toMillis() / 1000.0);
            }
        });
        before.keySet().stream()
                .filter(namespace -> !after.containsKey(namespace))
                .forEach(namespace ->
                        log.info("self-preservation ended: leases in the namespace {} expire again", namespace));
    }

    // ------------------------------------------------------------ reads

    /** Passes the instances under an entry to the consumer, without locking. */
    public boolean forEachInstance(String entry, Consumer<? super InstanceView> instances) {
        return store.forEachAvailable(entry, instances);
    }

    /** See {@link RegistrationStore#completedWrites}. */
    public long completedWrites() {
        return store.completedWrites();
    }

    public ImportedCopies imported() {
        return store.imported();
    }

    /** Returns true if any instance is posted under the entry. */
    public boolean hasEntry(String entry) {
        return store.hasEntry(entry);
    }

    public FormerPostings formerPostings() {
        return store.formerPostings();
    }

    /** Visits the entries with a prefix in order, starting after a given one, while the visitor returns true. */
    public void visitEntries(String prefix, Optional<String> after, Predicate<String> visitor) {
        store.visitEntries(prefix, after, visitor);
    }

    /** See {@link NameEntries#visit}. */
    public void visitNames(Optional<String> after, Predicate<String> visitor) {
        NameEntries.visit(store, after, visitor);
    }

    /** Returns the record or tombstone of an instance that is or was persistent, without locking. */
    public Optional<PersistentCopy> findPersistent(InstanceId id) {
        return store.persistent().find(id);
    }

    /** Returns true if this node knows of any persistent registration or status override, even of a removed one. */
    public boolean hasDurableState() {
        return hasOverrides || knowsPersistent();
    }

    /** Returns true if this node knows of any persistent registration, even of a deleted one. */
    public boolean knowsPersistent() {
        return !store.persistent().isEmpty();
    }

    /** Returns the number of persistent registrations in the cluster, as far as this node knows. */
    public int persistentCount() {
        return store.persistent().liveCount();
    }

    /** Returns the recent expiries, deregistrations and denied heartbeats that this node has seen. */
    public LeaseEventLog leaseEvents() {
        return leaseEvents;
    }

    /** Returns the clock from which generations and versions are drawn. */
    public HybridClock clock() {
        return store.clock();
    }

    /** Returns how long a status override is kept after its instance was last seen. */
    public Duration overrideRetention() {
        return store.overrideRetention();
    }

    /** Returns the lease duration used when a registration names none. */
    public Duration leaseDefault() {
        return store.leaseDefault();
    }

    /** Returns true while self-preservation pauses lease expiry in any namespace. */
    public boolean isSelfPreserving() {
        return !store.expiryPauses().isEmpty();
    }

    /** Returns a live view of the namespaces in which this node has restored leases that no heartbeat has confirmed. */
    public Set<Namespace> restoredIn() {
        return store.checkpointed().restoredIn();
    }

    public RestoredIndex restored() {
        return store.checkpointed().index();
    }

    /** Returns true while a lapsed lease waits for a silent home, or is held by another node. */
    public boolean hasOverdueLeases() {
        return !store.overdueNamespaces().isEmpty();
    }

    /**
     * Returns true while any namespace may have dead instances. Their leases are kept by self-preservation, wait for a silent home,
     * or come from a checkpoint.
     */
    public boolean isExpiryPaused() {
        return isSelfPreserving() || hasOverdueLeases() || !restored().all().isEmpty();
    }

    /** Returns true if a summary of a namespace may count dead instances. */
    public boolean isExpiryPaused(Namespace namespace) {
        return retainsLapsedLeases(namespace) || restored().all().namespaces().contains(namespace);
    }

    /**
     * Returns true if the result of a read may hold a dead instance. A restored lease counts only if the result has its instance.
     *
     * @param before the restored leases of all nodes when the read began, because one may have expired since
     * @param found returns the store keys of the result's instances
     */
    public boolean mayHoldDead(Namespace namespace, RestoredLeases before, Supplier<Stream<InstanceId>> found) {
        RestoredLeases after = restored().all();
        return retainsLapsedLeases(namespace)
                || (!(before.isEmpty() && after.isEmpty())
                        && found.get().anyMatch(id -> before.includes(id) || after.includes(id)));
    }

    private boolean retainsLapsedLeases(Namespace namespace) {
        return store.expiryPauses().containsKey(namespace)
                || store.overdueNamespaces().contains(namespace);
    }

    /** Returns the number of leases on this node, as of the last tick. */
    public int leaseCount() {
        return leases;
    }

    /** Returns the total of leases that expired on this node. */
    public long expiredCount() {
        return expired.sum();
    }

    /** Returns the length of the write queue. */
    public int writesWaiting() {
        return writes.waiting();
    }

    public int entryCount() {
        return store.entryCount();
    }

    public int instanceCount() {
        return store.instanceCount();
    }

    /** Executes the queued writes, persists the status overrides, the lease events and the checkpoint, and stops. */
    @Override
    public void close() {
        // With the time of the last tick, the checkpoint would give each lease more time than it has left.
        writes.submit(ticked.nanos() + Duration.ofDays(1).toNanos(), now -> ticked = now);
        writes.close();
        saver.flush(ticked);
        leaseEvents.flush();
        checkpoint.ifPresent(kept -> kept.flush(ticked));
    }
}
