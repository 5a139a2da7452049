// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.concurrent.ThreadScheduler;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Signal;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.read.ChangeFeed;
import io.tagbahn.server.inference.ClusterInference;
import io.tagbahn.server.protocol.LoggedChange;
import io.tagbahn.server.trace.Span;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves watches: long polls that wait for a query result to change.
 *
 * <p>Each distinct query runs once for all of its readers, and again only after a change that may affect it. One
 * {@link ChangeFeed} follows the changes on all nodes that hold the queried data. A watch token is a hash of the
 * result. There is therefore no state for a reader that is not waiting, any node can continue a watch, and all changes
 * between two polls are delivered as one result.
 *
 * <p>All work runs on one thread, and queries use the same read path as other requests.
 */
public final class WatchHub implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(WatchHub.class);

    /**
     * Changes within this window are coalesced into one run. It grows with the number of readers, to limit the response
     * rate.
     */
    private static final Duration MERGED = Duration.ofMillis(50);

    private static final Duration MERGED_PER_READER = Duration.ofNanos(100_000);
    private static final Duration MERGED_MAX = Duration.ofSeconds(1);
    /** How long a subscription without readers is kept for the next poll. */
    private static final Duration KEPT = Duration.ofSeconds(15);
    /** How long an incomplete result is withheld from readers that already have one. Longer than the query timeout. */
    private static final Duration DEGRADED = Duration.ofSeconds(6);

    private static final Duration TICK = Duration.ofMillis(100);
    private static final Duration AGAIN = Duration.ofMillis(250);
    private static final Duration LOOK = Duration.ofSeconds(1);
    private static final Duration ASKING = Duration.ofSeconds(5);
    private static final Duration CLOSE = Duration.ofSeconds(1);

    /** Maximum concurrent queries. */
    private static final int ASKED_MAX = 8;

    private final Cluster cluster;
    private final ClusterInference inference;
    private final WatchTerms terms;
    private final LongSupplier ticker;
    private final WatchThread thread;
    private final ChangeFeed feed;
    private final PendingChanges noted = new PendingChanges();
    private final EntryWaiters entryWaiters;

    // This and the following fields are confined to the watch thread.
    private final Map<WatchTarget, Subscription> watched = new HashMap<>();
    private final WatchIndex index = new WatchIndex();
    private final LinkedHashSet<Subscription> due = new LinkedHashSet<>();
    private String closureVersion = "";
    private int asked;
    private int readers;
    private long bytes;
    private boolean askingSoon;
    private boolean stopping;
    private long lookedNanos;

    /** Creates a hub with its own thread. */
    public WatchHub(Cluster cluster, ClusterInference inference, WatchTerms terms, LongSupplier ticker) {
        this(
                cluster,
                inference,
                terms,
                ticker,
                new ThreadScheduler("watches", ThreadScheduler.OnClose.DISCARD, Span::carried));
    }

    private WatchHub(
            Cluster cluster,
            ClusterInference inference,
            WatchTerms terms,
            LongSupplier ticker,
            ThreadScheduler thread) {
        this(cluster, inference, terms, ticker, thread, thread::close);
    }

    /** @param timer runs all tasks, one at a time; the hub does not close it */
    public WatchHub(
            Cluster cluster, ClusterInference inference, WatchTerms terms, LongSupplier ticker, Scheduler timer) {
        this(cluster, inference, terms, ticker, timer, () -> {});
    }

    private WatchHub(
            Cluster cluster,
            ClusterInference inference,
            WatchTerms terms,
            LongSupplier ticker,
            Scheduler timer,
            Runnable endTimer) {
        this.cluster = cluster;
        this.inference = inference;
        this.terms = terms;
        this.ticker = ticker;
        this.thread = new WatchThread(timer, endTimer);
        this.entryWaiters = new EntryWaiters(thread);
        this.feed = cluster.feed(new ChangeFeed.Listener() {
            @Override
            public void changed(List<LoggedChange> changes) {
                if (noted.note(changes)) {
                    takeSoon();
                }
            }

            @Override
            public void missed() {
                if (noted.noteAnything()) {
                    takeSoon();
                }
            }
        });
        thread.soon(TICK, this::tickAgain);
    }

    private void tickAgain() {
        try {
            tick();
        } finally {
            thread.soon(TICK, this::tickAgain);
        }
    }

    /** The response to a long poll: the current token, and the result if it changed. */
    public record Told(String token, Optional<WatchAnswer> answer) {}

    // ------------------------------------------------------------ readers

    /**
     * Waits until the result of a query differs from the one that the reader has.
     *
     * @param token the token of the reader's current result
     * @param wait how long to wait for a change; the current result is checked even if this is zero
     * @param patience total time limit
     * @return an update, without a result if nothing changed in time
     */
    public CompletionStage<Told> watch(WatchTarget target, Optional<String> token, Duration wait, Duration patience) {
        Subscription.Reader reader = new Subscription.Reader(token, wait, patience);
        thread.submit(reader.told, () -> arrive(target, reader));
        return reader.told;
    }

    public CompletionStage<WatchStats> figures() {
        CompletableFuture<WatchStats> figures = new CompletableFuture<>();
        thread.submit(figures, () -> figures.complete(new WatchStats(watched.size(), readers, bytes)));
        return figures;
    }

    /** Returns a counter for {@link #awaitEntries} that increases whenever entries are added or removed on any node. */
    public long entriesVersion() {
        return entryWaiters.version();
    }

    /**
     * Completes with true once entries may have been added or removed since a version, or with false on timeout.
     *
     * @param seen the version that the caller last saw
     */
    public CompletionStage<Boolean> awaitEntries(long seen, Duration wait) {
        CompletableFuture<Boolean> woken = new CompletableFuture<>();
        thread.submit(woken, () -> {
            if (stopping) {
                woken.completeExceptionally(WatchThread.stopping());
            } else if (isFull()) {
                woken.completeExceptionally(tooMany());
            } else {
                feed.request();
                entryWaiters.add(seen, wait, woken);
            }
        });
        return woken;
    }

    private void arrive(WatchTarget target, Subscription.Reader reader) {
        if (stopping) {
            reader.told.completeExceptionally(WatchThread.stopping());
            return;
        }
        Subscription of = watched.get(target);
        if (isFull() || (of == null && !hasRoomFor(target))) {
            reader.told.completeExceptionally(tooMany());
            return;
        }
        feed.request();
        long nowNanos = ticker.getAsLong();
        if (of != null && of.readers.isEmpty() && nowNanos - of.idleSinceNanos > DEGRADED.toNanos()) {
            of.degraded = false; // the last incomplete result is too old to matter
        }
        if (of == null) {
            of = new Subscription(target);
            watched.put(target, of);
            bytes += target.bytes();
            index.add(target);
            due.add(of);
        }
        Subscription question = of;
        readers++;
        question.readers.add(reader);
        reader.end =
                thread.later(reader.token.isPresent() ? reader.wait : reader.patience, () -> timeOut(question, reader));
        WatchAnswer answer = question.answer;
        boolean isKnown = !question.asking && !question.behind && !due.contains(question) && feed.isComplete();
        if (answer != null && isKnown && reader.token.isPresent()) {
            tell(question, reader, answer);
        } else if (!question.asking) {
            due.add(question); // Query now, so that a new reader sees its own recent writes: the feed reports them
            // slightly later.
            ask();
        } else {
            question.again = true;
            reader.late = true; // the running query may predate this reader's request
        }
    }

    private boolean isFull() {
        return readers + entryWaiters.count() >= terms.readersMax();
    }

    private boolean hasRoomFor(WatchTarget target) {
        return watched.size() < terms.targetsMax() && bytes + target.bytes() <= terms.bytesMax();
    }

    private static Overloaded tooMany() {
        return new Overloaded(
                "too many watches on this node; retry on another node", Signal.TRY_ELSEWHERE, Optional.empty());
    }

    private void tell(Subscription question, Subscription.Reader reader, WatchAnswer answer) {
        reader.looked = true;
        if (!reader.token.equals(Optional.of(answer.token()))) {
            leave(question, reader);
            reader.told.complete(new Told(answer.token(), Optional.of(answer)));
        } else if (reader.over) {
            timeOut(question, reader);
        }
    }

    private void timeOut(Subscription question, Subscription.Reader reader) {
        Duration left = reader.patience.minus(reader.wait);
        boolean isKnown = reader.looked && question.failure == null;
        if (!isKnown && !reader.over && left.compareTo(Duration.ZERO) > 0 && reader.token.isPresent()) {
            reader.over = true;
            reader.end = thread.later(left, () -> timeOut(question, reader));
            return;
        }
        leave(question, reader);
        if (reader.token.isPresent() && isKnown) {
            reader.told.complete(new Told(reader.token.get(), Optional.empty()));
        } else {
            // This node cannot tell whether the result changed, but another node may.
            Throwable failure = question.failure;
            reader.told.completeExceptionally(
                    failure != null
                            ? failure
                            : new NotReady("watch timed out before a result was available", Optional.empty()));
        }
    }

    private void leave(Subscription question, Subscription.Reader reader) {
        if (question.readers.remove(reader)) {
            readers--;
            if (reader.end != null) {
                reader.end.cancel();
            }
            question.idleSinceNanos = ticker.getAsLong();
        }
    }

    // ------------------------------------------------------------ changes

    private void takeSoon() {
        thread.submit(() -> thread.soon(MERGED, this::takeChanges));
    }

    private void takeChanges() {
        PendingChanges.Taken taken = noted.take();
        if (taken.anything()) {
            due.addAll(watched.values());
        } else {
            addDue(concerned(taken.entries()));
        }
        if (taken.came()) {
            entryWaiters.wake();
        }
        ask();
    }

    private Collection<WatchTarget> concerned(List<String> entries) {
        try {
            return index.concerned(entries);
        } catch (RuntimeException | Error e) {
            log.error("cannot determine which watches a change affects; rerunning all of them", e);
            return List.copyOf(watched.keySet());
        }
    }

    private void addDue(Collection<? extends WatchTarget> targets) {
        for (WatchTarget target : targets) {
            Subscription question = watched.get(target);
            if (question != null) {
                due.add(question);
            }
        }
    }

    private void tick() {
        long nowNanos = ticker.getAsLong();
        if (!watched.isEmpty() || entryWaiters.count() > 0) {
            feed.request();
        }
        String version = inference.closure().version();
        if (!version.equals(closureVersion)) {
            closureVersion = version;
            index.closure(inference.closure());
            addDue(index.meant());
        }
        if (!feed.isComplete() && nowNanos - lookedNanos > LOOK.toNanos()) {
            lookedNanos = nowNanos;
            due.addAll(watched.values());
        }
        for (Iterator<Subscription> each = watched.values().iterator(); each.hasNext(); ) {
            Subscription question = each.next();
            if (question.readers.isEmpty() && !question.asking && nowNanos - question.idleSinceNanos > KEPT.toNanos()) {
                each.remove();
                keep(question, null);
                bytes -= question.target.bytes();
                index.remove(question.target);
                due.remove(question);
            }
        }
        ask();
    }

    // ------------------------------------------------------------ queries

    /** Starts the queries that are due, up to the concurrency limit. */
    private void ask() {
        List<Subscription> now = new ArrayList<>();
        long nowNanos = ticker.getAsLong();
        long mergedNanos = Math.min(MERGED_MAX.toNanos(), MERGED.toNanos() + readers * MERGED_PER_READER.toNanos());
        boolean early = false;
        for (Iterator<Subscription> each = due.iterator(); each.hasNext() && asked + now.size() < ASKED_MAX; ) {
            Subscription question = each.next();
            boolean isEarly = question.answer != null && nowNanos - question.askedNanos < mergedNanos;
            if (isEarly && !question.asking && !question.readers.isEmpty()) {
                early = true;
            } else if (question.asking) {
                question.again = true;
                each.remove();
            } else if (question.readers.isEmpty()) {
                keep(question, null); // the next reader reruns the query
                each.remove();
            } else {
                each.remove();
                now.add(question);
            }
        }
        now.forEach(this::ask);
        if (early && !askingSoon) {
            askingSoon = true;
            thread.soon(MERGED, () -> {
                askingSoon = false;
                ask();
            });
        }
    }

    private void ask(Subscription question) {
        asked++;
        question.asking = true;
        question.again = false;
        question.askedNanos = ticker.getAsLong();
        long deadlineNanos = question.askedNanos + ASKING.toNanos();
        CompletionStage<WatchAnswer> answer;
        try {
            answer = question(question.target, deadlineNanos);
        } catch (RuntimeException | Error e) { // Otherwise the query would be marked as running forever.
            answer = CompletableFuture.failedFuture(e);
        }
        answer.whenComplete((value, error) -> thread.submit(() -> answered(question, value, error)));
    }

    private CompletionStage<WatchAnswer> question(WatchTarget target, long deadlineNanos) {
        if (target instanceof WatchTarget.Entries entries) {
            return cluster.find(entries.entries(), feed.followed(), deadlineNanos)
                    .thenApply(WatchAnswer::of);
        }
        if (target instanceof WatchTarget.Meant meant) {
            return inference.match(meant.query(), deadlineNanos).thenApply(WatchAnswer::of);
        }
        throw new IllegalArgumentException("unknown watch target: " + target);
    }

    private void answered(Subscription question, @Nullable WatchAnswer answer, @Nullable Throwable error) {
        asked--;
        question.asking = false;
        long nowNanos = ticker.getAsLong();
        if (error != null || answer == null) {
            failed(question, error == null ? unanswered() : Futures.cause(error));
        } else if (!answer.isKnown()) {
            failed(question, unanswered());
        } else {
            take(question, answer, nowNanos);
        }
        ask();
    }

    private void take(Subscription question, WatchAnswer answer, long nowNanos) {
        question.failure = null;
        question.behind = answer.degraded() && isHeldBack(question, nowNanos);
        question.degraded = answer.degraded();
        if (!question.behind) {
            keep(question, answer);
        }
        for (Subscription.Reader reader : List.copyOf(question.readers)) {
            boolean isOlder = reader.late && question.again && !answer.degraded();
            reader.late = false;
            if (!isOlder && (!question.behind || reader.token.isEmpty())) {
                tell(question, reader, answer);
            }
        }
        if (answer.degraded()) {
            askLater(question, AGAIN);
        } else if (question.again) {
            askLater(question, MERGED);
        } else if (!feed.followed().containsAll(answer.by())) {
            askLater(question, LOOK); // the feed does not follow a node that responded
        }
    }

    /** Caches a result for later readers if it fits in the memory limit. */
    private void keep(Subscription question, @Nullable WatchAnswer answer) {
        bytes -= question.answer == null ? 0 : question.answer.bytes();
        question.answer = answer != null && bytes + answer.bytes() <= terms.bytesMax() ? answer : null;
        bytes += question.answer == null ? 0 : question.answer.bytes();
    }

    /** A briefly incomplete result would look like a removal to a reader that has a complete one. */
    private static boolean isHeldBack(Subscription question, long nowNanos) {
        if (!question.degraded) {
            question.degradedSinceNanos = nowNanos;
        }
        return nowNanos - question.degradedSinceNanos < DEGRADED.toNanos();
    }

    private static NotReady unanswered() {
        return new NotReady("no owner of the watched data is reachable", Optional.empty());
    }

    /**
     * After a transient failure, readers that have a result keep waiting. A permanent failure is reported to all
     * readers.
     */
    private void failed(Subscription question, Throwable failure) {
        boolean isForGood = failure instanceof InvalidArgument;
        question.behind = true;
        question.failure = failure;
        for (Subscription.Reader reader : List.copyOf(question.readers)) {
            if (isForGood || reader.token.isEmpty()) {
                leave(question, reader);
                reader.told.completeExceptionally(failure);
            }
        }
        if (!isForGood) {
            askLater(question, AGAIN);
        }
    }

    private void askLater(Subscription question, Duration delay) {
        thread.soon(delay, () -> {
            if (watched.get(question.target) == question) {
                due.add(question);
                ask();
            }
        });
    }

    // ------------------------------------------------------------ shutdown

    /** Fails all waiting readers at once, so that they move to another node and do not delay the shutdown. */
    @Override
    public void close() {
        feed.close();
        thread.close(this::stop, CLOSE);
    }

    private void stop() {
        stopping = true;
        for (Subscription question : watched.values()) {
            for (Subscription.Reader reader : List.copyOf(question.readers)) {
                leave(question, reader);
                reader.told.completeExceptionally(WatchThread.stopping());
            }
        }
        entryWaiters.stop();
    }
}
