// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.NotReady;
import io.tagbahn.server.changes.ChangeLogs;
import io.tagbahn.server.cluster.ClusterConfig;
import io.tagbahn.server.cluster.ownership.CatchUpTracker;
import io.tagbahn.server.cluster.ownership.ClusterContext;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.view.Quorum;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.LoggedChange;
import io.tagbahn.server.protocol.MirrorLag;
import io.tagbahn.server.protocol.ReplicaStatus;
import io.tagbahn.server.protocol.ScanCursor;
import io.tagbahn.server.store.ImportedCopies;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a copy of every record in the cluster, whatever the instance's status. It lists all records once, and then reads
 * those that the nodes' logs name. After a gap in a log or a change of the ring it lists them again.
 *
 * <p>A record leaves the copy only when its homes confirm that it is gone, so a failed node never shortens the copy. One
 * read is in flight at a time, which orders the results and batches changes under load. The public methods are
 * thread-safe; everything else is confined to the scheduler.
 */
public final class RecordMirror implements AutoCloseable {

    /** Receives the changes of the copy, on the mirror's scheduler. */
    public interface Listener {
        void changed(List<Change.RecordCopy> updated, List<InstanceId> removed);
    }

    /** How long the copy counts as complete after it was last known to be current. This bridges a change of the ring. */
    public static final Duration STALE_MAX = Duration.ofSeconds(30);

    /** How long {@link #catchUp} waits. */
    static final Duration CATCH_UP_MAX = Duration.ofSeconds(5);

    private static final Duration TICK = Duration.ofMillis(100);
    private static final Duration RETRY = Duration.ofMillis(250);
    private static final int BATCH_MAX = 500;

    /** What the copy may lack. */
    private enum State {
        /** It has not been listed yet, has no room for some records, or has been behind for longer than {@link #STALE_MAX}. It must not be read. */
        INCOMPLETE,
        /** It has every change that the logs have reported, or is about to read it. */
        FOLLOWING,
        /** Changes were missed, and the listing that replaces them has not taken effect yet. */
        BRIDGING
    }

    /** The progress of the listing of all records. */
    private sealed interface Listing {

        record Due(long notBeforeNanos) implements Listing {}

        /** A page is being read. */
        record Running() implements Listing {}

        /** A page is being read, but something may have been missed since the first one. Another listing must follow. */
        record Superseded() implements Listing {}

        /** @param upTo the listing takes effect once the changes up to this sequence number have been read */
        record Done(long upTo) implements Listing {}
    }

    private final ClusterContext context;
    private final Scheduler thread;
    private final Listener listener;
    private final LogFollower logs;
    private final MirrorRefresh refresh;
    private final MirrorMemory memory;

    private final Map<InstanceId, Change.RecordCopy> records = new HashMap<>();
    private final ImportedCopies imported = new ImportedCopies();

    /** The instances to read, each with the sequence number of its first unread change. */
    private final Map<InstanceId, Long> dirty = new LinkedHashMap<>();

    /** The instances whose homes did not answer. They are read again after the next tick. */
    private final Set<InstanceId> unknown = new HashSet<>();

    private final List<CatchUp> catchUps = new ArrayList<>();
    private Map<InstanceId, Long> reading = Map.of();
    private long sequence;
    private boolean draining;
    private Listing listing;
    private long layout;
    private volatile State state = State.INCOMPLETE;

    /** The last {@linkplain CatchUpTracker#epoch epoch} in which the copy caught up. */
    private volatile long epoch;

    private volatile long currentNanos;
    private long settledNanos;
    private volatile boolean closed;

    private final class LogListener implements LogFollower.Listener {
        @Override
        public void changed(List<LoggedChange> changes) {
            changes.forEach(change -> markDirty(new InstanceId(change.entry())));
            step();
        }

        @Override
        public void missed() {
            if (state == State.FOLLOWING) {
                state = State.BRIDGING;
            }
            listAgain();
            step();
        }
    }

    /**
     * One reading of all logs.
     *
     * @param upTo the sequence number of the last change that it found
     * @param epoch the epoch in which it started
     * @param coversAll whether it read the log of at least one home of every instance that had missed no writes
     * @param bootstrapped whether this node had finished its own state transfer
     */
    private record Round(
            long startNanos, long upTo, long epoch, boolean coversAll, boolean bootstrapped, boolean majority) {}

    /** A caller of {@link #catchUp}. */
    private static final class CatchUp {
        private final CompletableFuture<MirrorLag> done = new CompletableFuture<>();
        private final long arrivalNanos;
        private final Optional<Duration> lagMax;

        /** Null until the logs have been read. */
        private @Nullable Round round;

        /** Whether the last round was not enough. The next one waits for a tick, because a round may take no time. */
        private boolean repeats;

        CatchUp(long arrivalNanos, Optional<Duration> lagMax) {
            this.arrivalNanos = arrivalNanos;
            this.lagMax = lagMax;
        }
    }

    public RecordMirror(ClusterContext context, Scheduler thread, Listener listener) {
        this.context = context;
        this.thread = thread;
        this.listener = listener;
        this.logs = new LogFollower(ChangeLogs.Log.RECORDS, context, thread, thread, new LogListener());
        this.memory = new MirrorMemory(context);
        this.refresh = new MirrorRefresh(context, this::catchUp);
        this.epoch = context.freshness().epoch();
        this.settledNanos = context.nowNanos();
        this.listing = new Listing.Due(settledNanos);
    }

    public void start() {
        thread.execute(this::tick);
        ImportSampler.start(imported, context);
    }

    /** Returns true if the copy has every record that existed at some time within {@link #STALE_MAX}. */
    public boolean isComplete() {
        // After a pause of the process, a read may come before the next tick.
        return state != State.INCOMPLETE && context.nowNanos() - currentNanos <= STALE_MAX.toNanos();
    }

    /** Returns true if the copy is complete, and has caught up since the process was last paused. */
    public boolean isCurrent() {
        return context.freshness().isCurrent(epoch) && isComplete();
    }

    /** Returns the error for a read of a copy that is not complete. */
    public static NotReady incomplete() {
        return ReadGap.PARTIAL_DATA.error();
    }

    /**
     * Completes once the copy is current and has the writes that were acknowledged before this call. Concurrent calls
     * share their messages. Fails with {@link NotReady} if that takes too long.
     */
    public CompletionStage<Void> catchUp() {
        return catchUp(Optional.empty()).thenAccept(staleness -> {});
    }

    /**
     * Like {@link #catchUp()}, which may miss the writes on the other side of a partition.
     *
     * @param lagMax if present, a majority must have confirmed the copy at most this long before the call
     */
    public CompletionStage<MirrorLag> catchUp(Optional<Duration> lagMax) {
        CatchUp caller = new CatchUp(context.nowNanos(), lagMax);
        thread.execute(() -> {
            catchUps.add(caller);
            drain();
        });
        return closed ? CompletableFuture.failedFuture(incomplete()) : caller.done;
    }

    /**
     * Prepares a stale read. Unless the copy has caught up within {@link ClusterConfig#STALE_READ_MAX}, waits for that,
     * but no longer than the same time. Never fails.
     */
    public CompletionStage<MirrorLag> refresh() {
        return refresh.request();
    }

    /** Returns how current the copy is now. */
    public MirrorLag staleness() {
        return refresh.staleness(context.nowNanos());
    }

    private void drain() {
        if (draining) {
            return;
        }
        List<CatchUp> callers = catchUps.stream()
                .filter(caller -> caller.round == null && !caller.repeats)
                .toList();
        if (callers.isEmpty()) {
            return;
        }
        draining = true;
        long startNanos = context.nowNanos();
        long startEpoch = context.freshness().epoch();
        boolean bootstrapped = context.ownership().isBootstrapped();
        logs.drain()
                .thenAcceptAsync(
                        read -> {
                            draining = false;
                            boolean majority = context.quorum().isMajority(read.keySet());
                            Round round = new Round(
                                    startNanos, sequence, startEpoch, coversAll(read), bootstrapped, majority);
                            callers.forEach(caller -> caller.round = round);
                            settle();
                            drain();
                        },
                        thread);
    }

    /** A node that was paused has neither the writes that it missed nor their entries in its log. */
    private boolean coversAll(Map<String, ReplicaStatus> read) {
        ClusterView view = context.view();
        long unread = view.reachable().keySet().stream()
                .filter(node -> {
                    ReplicaStatus status = read.get(node);
                    return status == null
                            || (!status.bootstrapped() && status.completeRings().isEmpty() && !view.isJoining(node));
                })
                .count();
        return unread < view.homesWanted();
    }

    private void tick() {
        if (closed) {
            return;
        }
        thread.after(TICK, this::tick);
        ClusterView view = context.view();
        logs.follow(view.reachable().keySet());
        if (layout != view.layout()) {
            layout = view.layout();
            listAgain();
        }
        settle();
        memory.fitting().forEach(this::markDirty);
        changed(List.copyOf(unknown));
        publish(
                imported.takeOutdated(Integer.MAX_VALUE).stream()
                        .map(records::get)
                        .toList(),
                List.of());
        if (catchUps.isEmpty() && state != State.INCOMPLETE && (!isCurrent() || refresh.isIdle())) {
            catchUps.add(new CatchUp(context.nowNanos(), Optional.empty()));
        }
        catchUps.forEach(caller -> caller.repeats = false);
        drain();
    }

    private void changed(List<InstanceId> ids) {
        ids.forEach(this::markDirty);
        step();
    }

    private void markDirty(InstanceId id) {
        dirty.putIfAbsent(id, ++sequence);
    }

    /** Returns true if the log of at least one home of every instance is being followed. */
    private boolean followsEveryInstance() {
        return logs.unresponsive() < context.view().homesWanted();
    }

    /** Starts the next batch, and a listing if one is due. A page may wait seconds for a silent node, and must delay no batch. */
    private void step() {
        if (closed) {
            return;
        }
        if (reading.isEmpty() && !dirty.isEmpty()) {
            readBatch();
        }
        if (listing instanceof Listing.Due due && context.nowNanos() - due.notBeforeNanos() >= 0) {
            listing = new Listing.Running();
            readPage(ScanCursor.START, new HashSet<>());
        }
    }

    /** Runs a read, and applies its result, which is null if it failed. */
    private <T> void run(CompletionStage<T> read, Consumer<@Nullable T> apply) {
        read.whenComplete((result, error) -> thread.execute(() -> {
            apply.accept(result);
            settle();
            step();
        }));
    }

    // ------------------------------------------------------------ changed records

    private void readBatch() {
        Map<InstanceId, Long> batch = new LinkedHashMap<>();
        dirty.entrySet().stream().limit(BATCH_MAX).forEach(each -> batch.put(each.getKey(), each.getValue()));
        batch.keySet().forEach(dirty::remove);
        reading = batch;
        long deadlineNanos = context.callDeadline();
        run(RecordBatch.read(batch.keySet(), context.view(), context.peers(), deadlineNanos), read -> {
            reading = Map.of();
            batch.keySet().forEach(unknown::remove);
            unknown.addAll(read == null ? batch.keySet() : read.unknown());
            if (read != null) {
                read.unread().forEach(id -> dirty.put(id, batch.getOrDefault(id, 0L)));
                store(read.present(), read.absent());
            }
        });
    }

    private void store(List<Change.RecordCopy> present, List<InstanceId> absent) {
        List<Change.RecordCopy> updated =
                present.stream().filter(this::differs).filter(memory::admit).toList();
        absent.forEach(memory::release);
        List<InstanceId> removed = absent.stream().filter(records::containsKey).toList();
        for (Change.RecordCopy record : updated) {
            Change.RecordCopy before = Objects.requireNonNullElse(records.put(record.id(), record), record);
            imported.replace(before.instance(), record.instance());
        }
        removed.stream().map(records::remove).forEach(record -> imported.remove(record.instance()));
        publish(updated, removed);
    }

    private void publish(List<Change.RecordCopy> updated, List<InstanceId> removed) {
        if (!updated.isEmpty() || !removed.isEmpty()) {
            listener.changed(
                    updated.stream()
                            .map(record -> record.withInstance(imported.shown(record.instance())))
                            .toList(),
                    removed);
        }
    }

    /** Compares everything but the state of the lease. */
    private boolean differs(Change.RecordCopy record) {
        Change.RecordCopy known = records.get(record.id());
        return known == null
                || memory.lacks(record.id())
                || !known.after(Long.MAX_VALUE).withRestored(record.restored()).equals(record.after(Long.MAX_VALUE));
    }

    // ------------------------------------------------------------ listing

    private void listAgain() {
        if (listing instanceof Listing.Done) {
            listing = new Listing.Due(context.nowNanos());
        } else if (listing instanceof Listing.Running) {
            listing = new Listing.Superseded();
        }
    }

    /** @param seen the instances of the earlier pages */
    private void readPage(ScanCursor cursor, Set<InstanceId> seen) {
        long deadlineNanos = context.deadlineAfter(CATCH_UP_MAX);
        run(
                new RecordReader(context.ownership(), context.peers())
                        .bestKnownPage(cursor, RecordPage.RECORDS_MAX, deadlineNanos),
                page -> {
                    if (page == null || page.mayBeIncomplete()) {
                        listing = new Listing.Due(context.deadlineAfter(RETRY));
                    } else {
                        listed(seen, page);
                    }
                });
    }

    /** A listing asks one home, which may lag. So it only names the differences, and all homes decide them. */
    private void listed(Set<InstanceId> seen, RecordList page) {
        for (Change.RecordCopy record : page.records()) {
            seen.add(record.id());
            if (differs(record)) {
                markDirty(record.id());
            }
        }
        if (page.next().isEmpty()) {
            records.keySet().stream().filter(id -> !seen.contains(id)).forEach(this::markDirty);
            reading.keySet().forEach(this::markDirty); // that batch may be older than the listing
            listing = listing instanceof Listing.Superseded
                    ? new Listing.Due(context.nowNanos())
                    : new Listing.Done(sequence);
        } else if (!closed) {
            readPage(page.next().get(), seen);
        }
    }

    // ------------------------------------------------------------ completeness

    /** Updates the {@link State}, and ends the calls of {@link #catchUp} that need not wait any longer. */
    private void settle() {
        long nowNanos = context.nowNanos();
        // After a long pause, the logs count as followed although their changes have not arrived yet.
        if (nowNanos - settledNanos > STALE_MAX.toNanos()) {
            listAgain();
        }
        settledNanos = nowNanos;
        long firstUnread = Stream.concat(reading.values().stream(), dirty.values().stream())
                .mapToLong(Long::longValue)
                .min()
                .orElse(Long.MAX_VALUE);
        if (memory.lacksRecords()) {
            state = State.INCOMPLETE;
        } else if (listing instanceof Listing.Done done
                && done.upTo() < firstUnread
                && unknown.isEmpty()
                && followsEveryInstance()) {
            currentNanos = nowNanos;
            state = State.FOLLOWING;
        } else if (nowNanos - currentNanos > STALE_MAX.toNanos()) {
            state = State.INCOMPLETE;
        }
        for (CatchUp caller : List.copyOf(catchUps)) {
            Round round = caller.round;
            if (state != State.INCOMPLETE && round != null && round.upTo() < firstUnread) {
                apply(round);
                end(caller, round);
            }
            if (closed || nowNanos - caller.arrivalNanos >= CATCH_UP_MAX.toNanos()) {
                caller.done.completeExceptionally(incomplete());
            }
        }
        catchUps.removeIf(caller -> caller.done.isDone());
    }

    /** Takes note of a round whose changes the copy now has. */
    private void apply(Round round) {
        boolean whole = state == State.FOLLOWING && unknown.isEmpty();
        refresh.caughtUp(round.startNanos(), whole && round.coversAll(), round.majority());
        // Once this node has its own share again, it serves what it can reach, as on one side of a partition.
        if (whole && (round.coversAll() || round.bootstrapped())) {
            epoch = round.epoch();
        }
    }

    /** Answers a caller, or lets it wait for another round. */
    private void end(CatchUp caller, Round round) {
        boolean recent = caller.lagMax
                .map(lag -> refresh.isConfirmedSince(caller.arrivalNanos - lag.toNanos()))
                .orElse(true);
        Quorum quorum = context.quorum();
        if (recent && isCurrent()) {
            caller.done.complete(refresh.staleness(caller.arrivalNanos));
        } else if (!recent && !round.majority() && !quorum.isReachable()) {
            caller.done.completeExceptionally(new NotReady(
                    quorum.tooFew(quorum.confirmed()) + " are reachable, and a consistent read needs a majority;"
                            + " ask another node, or allow a stale read",
                    Optional.of(ClusterConfig.STALE_READ_MAX)));
        } else {
            caller.round = null;
            caller.repeats = true;
        }
    }

    /** Stops following, and fails the waiting calls. */
    @Override
    public void close() {
        closed = true;
        thread.execute(this::settle);
    }
}
