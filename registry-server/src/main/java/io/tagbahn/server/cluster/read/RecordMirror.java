// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.NotReady;
import io.tagbahn.server.changes.ChangeLogs;
import io.tagbahn.server.cluster.ClusterConfig;
import io.tagbahn.server.cluster.ownership.ClusterContext;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.LoggedChange;
import io.tagbahn.server.protocol.ScanCursor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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

    private final ClusterContext context;
    private final Scheduler thread;
    private final Listener listener;
    private final LogFollower logs;
    private final MirrorRefresh refresh;

    private final Map<InstanceId, Change.RecordCopy> records = new HashMap<>();

    /** The instances to read, each with the sequence number of its first unread change. */
    private final Map<InstanceId, Long> dirty = new LinkedHashMap<>();

    /** The instances whose homes did not answer. They are read again after the next tick. */
    private final Set<InstanceId> unknown = new HashSet<>();

    private final List<CatchUp> catchUps = new ArrayList<>();
    private Map<InstanceId, Long> reading = Map.of();
    private long sequence;
    private boolean busy;
    private boolean draining;

    private @Nullable Scan scan;
    private boolean scanWanted;
    private boolean scanIsNext;
    private long scanAtNanos;
    private long layout;

    /** The sequence number up to which changes must be read before the last listing has taken effect. */
    private long scannedUpTo = Long.MAX_VALUE;

    private volatile boolean complete;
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
            scanWanted = true;
            step();
        }
    }

    /** A listing in progress. */
    private static final class Scan {
        private final Set<InstanceId> seen = new HashSet<>();
        private ScanCursor cursor = ScanCursor.START;
    }

    /** A caller of {@link #catchUp}. */
    private static final class CatchUp {
        private static final long NOT_DRAINED = Long.MAX_VALUE;

        private final CompletableFuture<Boolean> done = new CompletableFuture<>();
        private final long deadlineNanos;
        private long upTo = NOT_DRAINED;
        private boolean coversAll;

        CatchUp(long deadlineNanos) {
            this.deadlineNanos = deadlineNanos;
        }
    }

    public RecordMirror(ClusterContext context, Scheduler thread, Listener listener) {
        this.context = context;
        this.thread = thread;
        this.listener = listener;
        this.logs = new LogFollower(ChangeLogs.Log.RECORDS, context, thread, thread, new LogListener());
        this.refresh = new MirrorRefresh(context, this::confirm);
        this.scanAtNanos = context.nowNanos();
        this.settledNanos = scanAtNanos;
    }

    public void start() {
        thread.execute(this::tick);
    }

    /** Returns true if the copy has every record that existed at some time within {@link #STALE_MAX}. */
    public boolean isComplete() {
        // After a pause of the process, a read may come before the next tick.
        return complete && context.nowNanos() - currentNanos <= STALE_MAX.toNanos();
    }

    /** Returns the error for a read of a copy that is not complete. */
    public static NotReady incomplete() {
        return ReadGap.PARTIAL_DATA.error();
    }

    /**
     * Completes once the copy is complete and has the writes that were acknowledged before this call. Concurrent calls
     * share their messages. Fails with {@link NotReady} if that takes too long.
     */
    public CompletionStage<Void> catchUp() {
        return confirm().thenAccept(coversAll -> {});
    }

    /** Catches up, and returns true if the log of at least one home of every instance was read. */
    private CompletionStage<Boolean> confirm() {
        CatchUp caller = new CatchUp(context.deadlineAfter(CATCH_UP_MAX));
        thread.execute(() -> {
            catchUps.add(caller);
            drain();
        });
        return closed ? CompletableFuture.failedFuture(incomplete()) : caller.done;
    }

    /**
     * Prepares a stale read. Unless the copy has caught up within {@link ClusterConfig#STALE_READ_MAX}, waits for that,
     * but no longer than the same time. Never fails.
     *
     * @return zero if the copy is within the bound, or else how far it may be behind
     */
    public CompletionStage<Duration> refresh() {
        return refresh.request();
    }

    private void drain() {
        if (draining) {
            return;
        }
        List<CatchUp> callers = catchUps.stream()
                .filter(caller -> caller.upTo == CatchUp.NOT_DRAINED)
                .toList();
        if (!callers.isEmpty()) {
            draining = true;
            logs.drain()
                    .thenAcceptAsync(
                            unread -> {
                                draining = false;
                                for (CatchUp caller : callers) {
                                    caller.upTo = sequence;
                                    caller.coversAll = unread < context.view().homesWanted();
                                }
                                settle();
                                drain();
                            },
                            thread);
        }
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
            scanWanted = true;
        }
        settle();
        changed(List.copyOf(unknown));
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

    /** Starts the next read. Batches and pages take turns, so that neither starves the other. */
    private void step() {
        if (busy || closed) {
            return;
        }
        boolean scans = scan != null || (scanWanted && context.nowNanos() - scanAtNanos >= 0);
        if (scans && (scanIsNext || dirty.isEmpty())) {
            scanIsNext = false;
            readPage();
        } else if (!dirty.isEmpty()) {
            scanIsNext = true;
            readBatch();
        }
    }

    /** Runs a read, and applies its result, which is null if it failed. */
    private <T> void run(CompletionStage<T> read, Consumer<@Nullable T> apply) {
        busy = true;
        read.whenComplete((result, error) -> thread.execute(() -> {
            busy = false;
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
        List<Change.RecordCopy> updated = present.stream().filter(this::differs).toList();
        List<InstanceId> removed = absent.stream().filter(records::containsKey).toList();
        updated.forEach(record -> records.put(record.id(), record));
        removed.forEach(records::remove);
        if (!updated.isEmpty() || !removed.isEmpty()) {
            listener.changed(updated, removed);
        }
    }

    /** Compares everything but the remaining lease time. */
    private boolean differs(Change.RecordCopy record) {
        Change.RecordCopy known = records.get(record.id());
        return known == null || !known.after(Long.MAX_VALUE).equals(record.after(Long.MAX_VALUE));
    }

    // ------------------------------------------------------------ listing

    private void readPage() {
        Scan running = scan == null ? new Scan() : scan;
        scanWanted &= scan != null;
        scan = running;
        long deadlineNanos = context.deadlineAfter(CATCH_UP_MAX);
        run(
                new RecordReader(context.ownership(), context.peers())
                        .page(running.cursor, RecordPage.RECORDS_MAX, deadlineNanos),
                page -> {
                    if (page == null || page.mayBeIncomplete()) {
                        scan = null;
                        scanWanted = true;
                        scanAtNanos = context.deadlineAfter(RETRY);
                    } else {
                        listed(running, page);
                    }
                });
    }

    /** A listing asks one home, which may lag. So it only names the differences, and all homes decide them. */
    private void listed(Scan running, RecordList page) {
        for (Change.RecordCopy record : page.records()) {
            running.seen.add(record.id());
            if (differs(record)) {
                markDirty(record.id());
            }
        }
        if (page.next().isPresent()) {
            running.cursor = page.next().get();
        } else {
            records.keySet().stream().filter(id -> !running.seen.contains(id)).forEach(this::markDirty);
            scan = null;
            scannedUpTo = sequence;
        }
    }

    // ------------------------------------------------------------ completeness

    /** Updates {@link #complete}, and ends the calls of {@link #catchUp} that need not wait any longer. */
    private void settle() {
        long nowNanos = context.nowNanos();
        // After a long pause, the logs count as followed although their changes have not arrived yet.
        scanWanted |= nowNanos - settledNanos > STALE_MAX.toNanos();
        settledNanos = nowNanos;
        long firstUnread = Stream.concat(reading.values().stream(), dirty.values().stream())
                .mapToLong(Long::longValue)
                .min()
                .orElse(Long.MAX_VALUE);
        if (scan == null && !scanWanted && scannedUpTo < firstUnread && unknown.isEmpty() && followsEveryInstance()) {
            currentNanos = nowNanos;
            complete = true;
        } else if (nowNanos - currentNanos > STALE_MAX.toNanos()) {
            complete = false;
        }
        for (CatchUp caller : List.copyOf(catchUps)) {
            if (complete && caller.upTo < firstUnread) {
                caller.done.complete(caller.coversAll);
            } else if (closed || nowNanos - caller.deadlineNanos >= 0) {
                caller.done.completeExceptionally(incomplete());
            }
        }
        catchUps.removeIf(caller -> caller.done.isDone());
    }

    /** Stops following, and fails the waiting calls. */
    @Override
    public void close() {
        closed = true;
        thread.execute(this::settle);
    }
}
