// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.changes;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Signal;
import io.tagbahn.server.protocol.LogPosition;
import io.tagbahn.server.protocol.LoggedChange;
import io.tagbahn.server.store.EntryListener;
import io.tagbahn.server.store.NameEntries;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/**
 * The {@linkplain Log change logs} of a node's store. Each is recorded only while it has readers.
 *
 * <p>The writer thread does not wake readers itself. It requests a call of {@link #wake} soon, which batches changes
 * that come in quick succession.
 */
public final class ChangeLogs implements EntryListener, AutoCloseable {

    /** Most changes retained in {@link Log#TOUCHES}; a reader that falls further behind gets a reset. */
    public static final int TOUCHES_MAX = 65_536;

    /** Most waiting readers; further ones are rejected. */
    static final int WAITING_MAX = 10_000;

    /** The log of names is not among these, because names are few. It gets a quarter of their size. */
    public static final int FULL_SIZE_LOGS = 3;

    private final ChangeLog entries;
    private final ChangeLog names;
    private final ChangeLog touches;
    private final ChangeLog records;
    private final int readCharsMax;
    private volatile Runnable wakeSoon = () -> {};
    private final List<CompletableFuture<Boolean>> waiting = new ArrayList<>();
    private volatile boolean anyWaiting;

    /** Whether {@link Log#RECORDS} was ever read. In most clusters it is not, and writes skip it. */
    private volatile boolean recordsFollowed;

    /** Whether {@link Log#NAMES} was ever read. */
    private volatile boolean namesFollowed;

    private boolean closed;

    /** Selects a log. */
    public enum Log {
        /** Added and removed entries. */
        ENTRIES,
        /** Added and removed entries that are plain names. */
        NAMES,
        /** All changes that affect lookup results. */
        TOUCHES,
        /** Changed records, whatever the instance's status. The entries are instance ids. */
        RECORDS
    }

    /**
     * A page of changes.
     *
     * @param next the position from which to continue
     * @param reset whether changes were missed, so that the reader must start over
     * @param atEnd whether the log has no further changes
     */
    public record Read(LogPosition next, boolean reset, List<LoggedChange> changes, boolean atEnd) {}

    /**
     * Creates empty logs.
     *
     * @param epoch distinguishes these logs from those of earlier processes
     * @param entries retention of {@link Log#ENTRIES}; the other logs have the same byte limit and at most
     *     {@link #TOUCHES_MAX} changes
     */
    public ChangeLogs(long epoch, Retention entries, LongSupplier ticker) {
        this.entries = new ChangeLog(epoch, entries, ticker);
        Retention others = new Retention(TOUCHES_MAX, entries.bytesMax(), entries.readCharsMax());
        this.names = new ChangeLog(
                epoch, new Retention(TOUCHES_MAX, entries.bytesMax() / 4, entries.readCharsMax()), ticker);
        this.touches = new ChangeLog(epoch, others, ticker);
        this.records = new ChangeLog(epoch, others, ticker);
        this.readCharsMax = entries.readCharsMax();
    }

    /**
     * Sets the listener that runs when a change arrives for a waiting reader. It must arrange a call of {@link #wake}
     * within milliseconds.
     */
    public void onWakeNeeded(Runnable listener) {
        wakeSoon = listener;
    }

    @Override
    public void added(List<String> added) {
        appendEntries(added, LoggedChange.Kind.ADDED);
    }

    @Override
    public void removed(List<String> removed) {
        appendEntries(removed, LoggedChange.Kind.REMOVED);
    }

    @Override
    public void touched(List<String> touched) {
        append(touches, touched, LoggedChange.Kind.TOUCHED);
    }

    @Override
    public void recordChanged(InstanceId id) {
        if (recordsFollowed) {
            append(records, List.of(id.value()), LoggedChange.Kind.TOUCHED);
        }
    }

    private void appendEntries(List<String> changed, LoggedChange.Kind kind) {
        append(entries, changed, kind);
        append(touches, changed, kind);
        List<String> changedNames =
                namesFollowed ? changed.stream().filter(NameEntries::isName).toList() : List.of();
        if (!changedNames.isEmpty()) {
            append(names, changedNames, kind);
        }
    }

    private void append(ChangeLog log, List<String> changed, LoggedChange.Kind kind) {
        if (log.append(changed, kind) && anyWaiting) {
            wakeSoon.run();
        }
    }

    /** Returns the changes after a position, or only the current position if none is given. */
    public Read read(Log log, Optional<LogPosition> since, int limit) {
        if (log == Log.RECORDS) {
            recordsFollowed = true;
        } else if (log == Log.NAMES) {
            namesFollowed = true;
        }
        ChangeLog of = switch (log) {
            case ENTRIES -> entries;
            case NAMES -> names;
            case TOUCHES -> touches;
            case RECORDS -> records;
        };
        if (since.isEmpty()) {
            return new Read(of.position(), false, List.of(), true);
        }
        return of.since(since.get(), limit)
                .map(part -> new Read(part.next(), false, part.changes(), part.atEnd()))
                .orElseGet(() -> new Read(of.position(), true, List.of(), true));
    }

    /** Returns the number of entry characters after which a page ends. */
    public int readCharsMax() {
        return readCharsMax;
    }

    /**
     * Completes on the next {@link #wake}. Fails with {@link NotReady} when the logs are closed, or at once with
     * {@link Overloaded} if too many readers wait.
     */
    public CompletionStage<Boolean> next() {
        CompletableFuture<Boolean> woken = new CompletableFuture<>();
        synchronized (waiting) {
            if (closed) {
                return CompletableFuture.failedFuture(stopping());
            }
            if (waiting.size() == WAITING_MAX) {
                return CompletableFuture.failedFuture(new Overloaded(
                        "too many readers are waiting for changes (" + WAITING_MAX + "); retry on another node",
                        Signal.TRY_ELSEWHERE,
                        Optional.empty()));
            }
            waiting.add(woken);
            anyWaiting = true;
        }
        return woken;
    }

    /** Wakes all waiting readers. */
    public void wake() {
        List<CompletableFuture<Boolean>> woken;
        synchronized (waiting) {
            woken = List.copyOf(waiting);
            waiting.clear();
            anyWaiting = false;
        }
        woken.forEach(one -> one.complete(true));
    }

    /** Fails all waiting readers, so that they do not delay shutdown. */
    @Override
    public void close() {
        List<CompletableFuture<Boolean>> left;
        synchronized (waiting) {
            closed = true;
            left = List.copyOf(waiting);
            waiting.clear();
            anyWaiting = false;
        }
        left.forEach(one -> one.completeExceptionally(stopping()));
    }

    private static NotReady stopping() {
        return new NotReady("the node is stopping", Optional.empty());
    }

    /** Removes a reader that has stopped waiting. */
    @SuppressWarnings("ReferenceEquality") // compares identities
    public void forget(CompletionStage<Boolean> one) {
        synchronized (waiting) {
            waiting.removeIf(each -> each == one);
        }
    }
}
