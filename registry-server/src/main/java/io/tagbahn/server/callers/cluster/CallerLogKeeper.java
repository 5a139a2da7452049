// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers.cluster;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotReady;
import io.tagbahn.server.callers.CallerLog;
import io.tagbahn.server.callers.CallerLogPage;
import io.tagbahn.server.callers.Ledger;
import io.tagbahn.server.callers.Ledger.Part;
import io.tagbahn.server.callers.Ledger.State;
import io.tagbahn.server.callers.RecordedLookup;
import io.tagbahn.server.callers.RowSelection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Looks after this node's part of the record: loads, sweeps and saves it, and keeps the {@link Ledger}. Thread-safe. */
public final class CallerLogKeeper implements CallerLogPeer, AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(CallerLogKeeper.class);

    private static final Duration TICK = Duration.ofSeconds(1);
    private static final Duration SWEEP_INTERVAL = Duration.ofHours(1);

    /** A new row is saved this soon, unless saving would then take more than a fiftieth of the time. */
    private static final Duration SAVE_ROWS = Duration.ofSeconds(2);

    private static final int REST_PER_SAVE = 50;
    private static final Duration SAVE_TIMES = Duration.ofMinutes(5);

    private final String node;
    private final CallerLog lookups;
    private final CallerLogStore store;
    private final Scheduler thread;
    private final LongSupplier ticker;
    private final long run;
    private final AtomicBoolean isSweepDue = new AtomicBoolean();
    private final AtomicReference<Ledger> ledger = new AtomicReference<>(Ledger.EMPTY);

    private volatile Predicate<Namespace> exists = namespace -> true;
    /** Set once this node is handing its rows over, after which it takes no others. */
    private volatile boolean isLeaving;

    @GuardedBy("this")
    private Ledger saved = Ledger.EMPTY;

    @GuardedBy("this")
    private long savedNanos;

    @GuardedBy("this")
    private long restNanos;

    @GuardedBy("this")
    private long sweptNanos;

    @GuardedBy("this")
    private boolean isClosed;

    /**
     * Loads the record, and notes how the node's earlier runs have ended.
     *
     * @param thread may block
     */
    public CallerLogKeeper(
            String node, CallerLog lookups, CallerLogStore store, Scheduler thread, LongSupplier ticker) {
        this.node = node;
        this.lookups = lookups;
        this.store = store;
        this.thread = thread;
        this.ticker = ticker;
        long nowMillis = lookups.nowMillis();
        CallerLogStore.Contents contents = store.load(page -> {
            lookups.merge(page.lookups());
            ledger.updateAndGet(known -> known.merge(page.ledger(), nowMillis));
        });
        List<Part> own = Objects.requireNonNull(ledger.get()).parts().stream()
                .filter(part -> part.node().equals(node))
                .toList();
        this.run = Math.max(nowMillis, own.stream().mapToLong(Part::run).max().orElse(Ledger.UNRECORDED) + 1);
        List<Part> changed = new ArrayList<>(List.of(new Part(node, run, State.RUNNING, nowMillis)));
        own.stream()
                .filter(part -> part.state() == State.RUNNING)
                .forEach(part -> changed.add(part.in(State.CRASHED, nowMillis)));
        if (contents == CallerLogStore.Contents.PARTIAL) {
            changed.add(new Part(node, Ledger.UNRECORDED, State.MISSING, nowMillis));
        }
        ledger.updateAndGet(known -> known.merge(new Ledger(nowMillis, changed, Map.of()), nowMillis));
        this.sweptNanos = ticker.getAsLong();
    }

    /** Saves that the node is running, by which the next run would know of a crash, and starts the upkeep. */
    public void start() {
        lookups.onFull(this::sweepSoon);
        thread.execute(this::save);
        thread.after(TICK, this::tick);
    }

    /** Drops the rows of the namespaces that no longer exist. */
    public void retain(Predicate<Namespace> existing) {
        exists = existing;
        sweepSoon();
    }

    private void sweepSoon() {
        if (!isSweepDue.get() && isSweepDue.compareAndSet(false, true)) {
            thread.execute(this::sweep);
        }
    }

    private synchronized void sweep() {
        isSweepDue.set(false);
        sweptNanos = ticker.getAsLong();
        lookups.sweep(exists);
    }

    private synchronized void tick() {
        thread.after(TICK, this::tick);
        long nowNanos = ticker.getAsLong();
        if (nowNanos - sweptNanos > SWEEP_INTERVAL.toNanos()) {
            sweep();
        }
        CallerLog.Change change = ledger().equals(saved) ? lookups.change() : CallerLog.Change.ROWS;
        Duration interval = change == CallerLog.Change.ROWS ? SAVE_ROWS : SAVE_TIMES;
        if (change != CallerLog.Change.NONE && nowNanos - savedNanos >= Math.max(interval.toNanos(), restNanos)) {
            save();
        }
    }

    private synchronized boolean save() {
        if (isClosed) {
            return false;
        }
        long beganNanos = ticker.getAsLong();
        lookups.markSaved();
        saved = ledger();
        boolean isSaved = store.save(this::pages);
        savedNanos = ticker.getAsLong();
        restNanos = Math.min(SAVE_TIMES.toNanos(), REST_PER_SAVE * (savedNanos - beganNanos));
        return isSaved;
    }

    private Iterator<CallerLogPage> pages() {
        Iterator<List<RecordedLookup>> batches = lookups.batches();
        return Stream.iterate(
                        Optional.of(nextPage(batches)),
                        Optional::isPresent,
                        page -> page.filter(last -> last.next().isPresent()).map(last -> nextPage(batches)))
                .map(Optional::orElseThrow)
                .iterator();
    }

    private CallerLogPage nextPage(Iterator<List<RecordedLookup>> batches) {
        return batches.hasNext()
                ? new CallerLogPage(batches.next(), Ledger.EMPTY, OptionalLong.of(0))
                : new CallerLogPage(List.of(), ledger(), OptionalLong.empty());
    }

    // ------------------------------------------------------------ the ledger

    Ledger ledger() {
        return merge(new Ledger(Long.MAX_VALUE, List.of(), lookups.droppedUntilMillis()));
    }

    /** Merges another ledger into this node's, which has the last word on its own runs. */
    Ledger merge(Ledger other) {
        long nowMillis = lookups.nowMillis();
        return ledger.updateAndGet(known -> {
            Ledger merged = known.merge(other, nowMillis);
            List<Part> corrected = new ArrayList<>();
            for (Part part : merged.parts()) {
                if (part.node().equals(node) && part.run() == run && part.state() == State.MISSING) {
                    corrected.add(part.in(State.RUNNING, nowMillis));
                } else if (part.node().equals(node) && part.run() != run && part.state() == State.RUNNING) {
                    corrected.add(part.in(State.MISSING, run)); // the disk did not know of that run
                }
            }
            return corrected.isEmpty() ? merged : merged.with(corrected, nowMillis);
        });
    }

    /** Returns the ledger as it is once all rows of this run are safe. */
    Ledger finalLedger() {
        long nowMillis = lookups.nowMillis();
        return ledger().with(List.of(new Part(node, run, State.KEPT, nowMillis)), nowMillis);
    }

    /** Refuses the rows of other nodes from now on, and returns all rows. */
    synchronized Iterator<List<RecordedLookup>> leave() {
        isLeaving = true;
        return lookups.batches();
    }

    // ------------------------------------------------------------ other nodes

    @Override
    public CompletionStage<CallerLogPage> lookups(RowSelection selection, OptionalLong after, long deadlineNanos) {
        // Not on the keeper's thread, which may be waiting for the disk.
        return CompletableFuture.supplyAsync(() -> lookups.page(selection, after, ledger()), ForkJoinPool.commonPool());
    }

    @Override
    public CompletionStage<Ledger> store(CallerLogPage page, boolean durably, long deadlineNanos) {
        if (page.lookups().isEmpty() && !durably) {
            return CompletableFuture.completedFuture(merge(page.ledger()));
        }
        return CompletableFuture.supplyAsync(() -> take(page, durably), thread);
    }

    private synchronized Ledger take(CallerLogPage page, boolean durably) {
        if (isLeaving) {
            throw new NotReady("node " + node + " is stopping", Optional.empty());
        }
        lookups.merge(page.lookups());
        if (durably && !save()) {
            throw new NotReady("node " + node + " cannot save the record of callers", Optional.empty());
        }
        return merge(page.ledger());
    }

    /** Stops without saving, as in a crash. */
    public synchronized void abandon() {
        isClosed = true;
    }

    /** Saves the record as complete. Call once the node serves no more lookups. */
    @Override
    public synchronized void close() {
        if (!isClosed) {
            isLeaving = true;
            ledger.set(finalLedger());
            if (!save()) {
                log.warn("the next start will report that the record of callers is incomplete");
            }
            isClosed = true;
        }
    }
}
