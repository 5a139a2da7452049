// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.replica;

import io.tagbahn.model.HeartbeatResult;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.server.protocol.ApplyOutcome;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.server.store.Buckets;
import io.tagbahn.server.store.DeregisterResult;
import io.tagbahn.server.store.EntryListener;
import io.tagbahn.server.store.Expiry;
import io.tagbahn.server.store.InstanceSnapshot;
import io.tagbahn.server.store.InstanceView;
import io.tagbahn.server.store.LeaseTerms;
import io.tagbahn.server.store.Now;
import io.tagbahn.server.store.OperatorStatus;
import io.tagbahn.server.store.RegisterResult;
import io.tagbahn.server.store.RegistrationStore;
import io.tagbahn.server.store.SelfPreservationConfig;
import io.tagbahn.server.store.StoreLimits;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's own share of the data: the store, with the thread that owns it.
 *
 * <p>Writes queue for that thread, but for brief ones that find the store free. Reads are answered on the caller's thread, without locks. What is written here goes
 * nowhere else.
 */
public final class LocalStore implements AutoCloseable {

    /** How often operators' words are kept when only the time of an instance's leaving has changed. */
    private static final Duration KEEP_INTERVAL = Duration.ofSeconds(10);

    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(1);

    private static final int BUCKETS_PER_TURN = 64;
    /** Instances after which a turn of a walk ends with the bucket. */
    private static final int INSTANCES_PER_TURN = 250;

    /** Entries or leases up to which a write is brief: it takes about as long as reading its call did. */
    private static final int BRIEF_MAX = 1_024;

    private static final Logger log = LoggerFactory.getLogger(LocalStore.class);

    private final RegistrationStore store;
    private final StatusOverrideStore keeper;
    private final StoreWriter writes;
    private volatile Consumer<Expiry> expiryListener = expiry -> {};
    private volatile Runnable refusalListener = () -> {};

    // Of the writing thread only, until it has ended.
    private long keptVersion;
    private long keptNanos;
    private long reportedNanos;
    private int expiredUnreported;
    private volatile int leases;
    private final LongAdder expired = new LongAdder();

    /** @param writesQueuedMax writes that may wait; more are refused */
    public LocalStore(
            StoreLimits limits,
            LeaseTerms terms,
            int writesQueuedMax,
            LongSupplier ticker,
            InstantSource clock,
            List<OperatorStatus> keptStatuses,
            StatusOverrideStore keeper) {
        this(
                new RegistrationStore(limits, terms, SelfPreservationConfig.of(terms)),
                tick -> new WriteQueue(writesQueuedMax, ticker, clock, tick),
                new Now(ticker.getAsLong(), clock.millis()),
                keptStatuses,
                keeper);
    }

    public LocalStore(
            RegistrationStore store,
            Function<StoreWriter.Tick, StoreWriter> writer,
            Now now,
            List<OperatorStatus> keptStatuses,
            StatusOverrideStore keeper) {
        this.store = store;
        this.keeper = keeper;
        this.writes = writer.apply(this::tick);
        this.keptNanos = now.nanos();
        this.reportedNanos = keptNanos - REPORT_INTERVAL.toNanos();
        store.restore(keptStatuses, now);
        this.keptVersion = store.operatorStatusesVersion();
    }

    /** Who is told of entries that come and go; before {@link #start}. */
    public void onEntries(EntryListener listener) {
        store.onEntries(listener);
    }

    public void start() {
        writes.start();
    }

    // ------------------------------------------------------------ writes, in the order in which they are queued

    /** As {@link RegistrationStore#register}. */
    public CompletionStage<RegisterResult> register(RegisterCommand command, long deadlineNanos) {
        return write(
                command.instance().id(),
                command.tags().size(),
                deadlineNanos,
                (held, now) -> held.register(command, now));
    }

    /** As {@link RegistrationStore#heartbeat}. */
    public CompletionStage<HeartbeatResult> heartbeat(List<LeaseRef> leases, long deadlineNanos) {
        return writes.submit(deadlineNanos, () -> leases.size() <= BRIEF_MAX, now -> store.heartbeat(leases, now));
    }

    /** As {@link RegistrationStore#deregister}. */
    public CompletionStage<DeregisterResult> deregister(LeaseRef lease, long deadlineNanos) {
        return write(lease.instanceId(), 0, deadlineNanos, (held, now) -> held.deregister(lease, now));
    }

    /** As {@link RegistrationStore#setStatus}; completes when the word would survive the node. */
    public CompletionStage<Void> setStatus(InstanceId id, InstanceStatus status, String reason, long deadlineNanos) {
        return setStatus(id, status, reason, deadlineNanos, now -> null).thenAccept(held -> {});
    }

    private <T> CompletionStage<T> setStatus(
            InstanceId id, InstanceStatus status, String reason, long deadlineNanos, Function<Now, T> after) {
        Function<Now, CompletionStage<T>> write = now -> {
            store.setStatus(id, status, reason, now);
            log.info("operator sets instance {} {}{}", id, status, reason.isEmpty() ? "" : ": " + reason);
            T result = after.apply(now);
            return keep(now).thenApply(kept -> result);
        };
        return writes.submit(deadlineNanos, write).thenCompose(Function.identity());
    }

    /** As {@link #setStatus}; answers what is held of the instance then. */
    public CompletionStage<Optional<InstanceSnapshot>> setStatusOf(
            InstanceId id, InstanceStatus status, String reason, long deadlineNanos) {
        return setStatus(id, status, reason, deadlineNanos, now -> store.held(id, now));
    }

    /** Has the store do something in its turn. */
    public <T> CompletionStage<T> write(long deadlineNanos, BiFunction<RegistrationStore, Now, T> work) {
        return writes.submit(deadlineNanos, now -> work.apply(store, now));
    }

    /** The same for a change of one instance that names so many entries. */
    public <T> CompletionStage<T> write(
            InstanceId id, int entries, long deadlineNanos, BiFunction<RegistrationStore, Now, T> work) {
        return writes.submit(deadlineNanos, () -> isBrief(id, entries), now -> work.apply(store, now));
    }

    private boolean isBrief(InstanceId id, int entries) {
        return entries <= BRIEF_MAX && store.entryCount(id) <= BRIEF_MAX;
    }

    /** How what another node says counts. */
    public enum Source {
        /** From one that knows what has become of the instance. */
        HOME,
        /** From one that may not have been told of its end. */
        HEARSAY
    }

    /** Takes in what other nodes say, each change by itself. */
    public CompletionStage<List<ApplyOutcome>> take(List<Change> changes, long deadlineNanos) {
        return take(changes, change -> Source.HOME, deadlineNanos);
    }

    public CompletionStage<List<ApplyOutcome>> take(
            List<Change> changes, Function<Change, Source> source, long deadlineNanos) {
        BooleanSupplier isBrief = () -> changes.size() == 1
                && isBrief(changes.get(0).id(), changes.get(0).entries().size());
        return writes.submit(deadlineNanos, isBrief, now -> {
            List<ApplyOutcome> outcomes = new ArrayList<>(changes.size());
            boolean refused = false;
            for (Change change : changes) {
                ApplyOutcome outcome = source.apply(change) == Source.HOME
                        ? store.apply(change, now)
                        : store.applyHearsay(change, now);
                refused |= outcome.kind() == ApplyOutcome.Kind.REFUSED;
                outcomes.add(outcome);
            }
            if (refused) {
                refusalListener.run();
            }
            return outcomes;
        });
    }

    /** Who is told that copies could not be taken in, on the writing thread. */
    public void onRefusal(Runnable listener) {
        refusalListener = listener;
    }

    /** A step of a walk over all that is held. */
    public interface BucketVisitor {
        void visit(RegistrationStore store, int bucket, Now now);
    }

    /** Visits all buckets, some at a time, so that other writes come in between. */
    public CompletionStage<Void> walk(long deadlineNanos, BucketVisitor visitor) {
        return walk(0, deadlineNanos, visitor);
    }

    private CompletionStage<Void> walk(int from, long deadlineNanos, BucketVisitor visitor) {
        CompletionStage<Integer> turn = writes.submit(deadlineNanos, now -> {
            int most = Math.min(Buckets.COUNT, from + BUCKETS_PER_TURN);
            int bucket = from;
            int instances = 0;
            while (bucket < most && instances < INSTANCES_PER_TURN) {
                visitor.visit(store, bucket, now);
                instances += store.instanceCount(bucket);
                bucket++;
            }
            return bucket;
        });
        return turn.thenCompose(
                to -> to == Buckets.COUNT ? CompletableFuture.completedFuture(null) : walk(to, deadlineNanos, visitor));
    }

    /** Who is told of leases that end, on the writing thread. */
    public void onExpiry(Consumer<Expiry> listener) {
        expiryListener = listener;
    }

    private CompletionStage<Void> keep(Now now) {
        keptVersion = store.operatorStatusesVersion();
        keptNanos = now.nanos();
        return keeper.keep(store.operatorStatuses());
    }

    private boolean tick(Now now) {
        Expiry expiry = store.tick(now);
        if (!expiry.ended().isEmpty() || !expiry.ending().isEmpty()) {
            expiryListener.accept(expiry);
        }
        leases = store.leaseCount();
        expired.add(expiry.ended().size());
        expiredUnreported += expiry.ended().size();
        if (expiredUnreported > 0 && now.nanos() - reportedNanos >= REPORT_INTERVAL.toNanos()) {
            log.info("{} leases ended without a heartbeat", expiredUnreported);
            expiredUnreported = 0;
            reportedNanos = now.nanos();
        }
        if (store.operatorStatusesVersion() != keptVersion && now.nanos() - keptNanos >= KEEP_INTERVAL.toNanos()) {
            keep(now);
        }
        return expiry.more();
    }

    // ------------------------------------------------------------ reads

    /** As {@link RegistrationStore#forEachPeer}. */
    public boolean forEachPeer(String entry, Consumer<? super InstanceView> peers) {
        return store.forEachPeer(entry, peers);
    }

    /** As {@link RegistrationStore#hasEntry}. */
    public boolean hasEntry(String entry) {
        return store.hasEntry(entry);
    }

    /** As {@link RegistrationStore#visitEntries}. */
    public void visitEntries(String prefix, Optional<String> after, Predicate<String> visitor) {
        store.visitEntries(prefix, after, visitor);
    }

    /** How long a lease is where none is asked for. */
    public Duration leaseDefault() {
        return store.leaseDefault();
    }

    /** Whether leases are held past their end, because too many ended at once. */
    public boolean isHolding() {
        return store.isHolding();
    }

    /** Leases that are kept here, as of a tick ago. */
    public int leaseCount() {
        return leases;
    }

    /** Leases that ended here without a heartbeat, in all. */
    public long expiredCount() {
        return expired.sum();
    }

    /** Writes that wait for their turn. */
    public int writesWaiting() {
        return writes.waiting();
    }

    public int entryCount() {
        return store.entryCount();
    }

    public int instanceCount() {
        return store.instanceCount();
    }

    /** Carries out the writes that are queued, keeps what has to survive, and stops. */
    @Override
    public void close() {
        writes.close();
        if (store.operatorStatusesVersion() != keptVersion) {
            keeper.keep(store.operatorStatuses());
        }
    }
}
