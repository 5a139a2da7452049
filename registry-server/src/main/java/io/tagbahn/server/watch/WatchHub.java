// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Signal;
import io.tagbahn.server.changes.ChangeLogs;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.read.ChangeFeed;
import io.tagbahn.server.cluster.read.LogFollower;
import io.tagbahn.server.cluster.read.ReadGap;
import io.tagbahn.server.inference.ClusterInference;
import io.tagbahn.server.ontology.cluster.OntologyReplicator;
import io.tagbahn.server.protocol.LoggedChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves watches: long polls that wait for a query result to change.
 *
 * <p>Each distinct query runs once for all of its readers, and again only after a change that may affect it. One
 * {@link ChangeFeed} follows the changes on all nodes that hold the queried data. A watch token is a hash of the
 * result. There is therefore no state for a reader that is not waiting, any node can continue a watch, and all changes
 * between two polls are delivered as one result. A reader may ask for a {@link Delta}, which it gets if its result is
 * still in the {@link ResultHistory}.
 *
 * <p>All work runs on one thread, and queries use the same read path as other requests.
 */
public final class WatchHub implements WatchPeer, AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(WatchHub.class);

    /** How long a subscription without readers is kept for the next poll. */
    private static final Duration IDLE_RETENTION = Duration.ofSeconds(15);
    /** How long an incomplete result is withheld from readers that already have one. Longer than the query timeout. */
    private static final Duration HOLD_BACK = Duration.ofSeconds(6);

    private static final Duration TICK = Duration.ofMillis(100);
    private static final Duration RETRY_DELAY = Duration.ofMillis(250);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** How often all queries run while a node reports a state that may have made any of their results degraded. */
    private static final Duration MARK_INTERVAL = Duration.ofSeconds(3);

    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration CLOSE = Duration.ofSeconds(1);

    /** Maximum concurrent queries. */
    private static final int RUNNING_MAX = 8;

    private final WatchQueries queries;
    private final Cluster cluster;
    private final ClusterInference inference;
    private final LongSupplier ticker;
    private final WatchThread thread;
    private final ChangeFeed feed;
    private final PendingChanges pending = new PendingChanges();
    private final EntryWaiters entryWaiters;
    private final EntryWaiters nameWaiters;

    // This and the following fields are confined to the watch thread.
    private final Map<WatchTarget, Subscription> subscriptions = new LinkedHashMap<>();
    private final WatchDependencies index = new WatchDependencies();
    private final LinkedHashSet<Subscription> due = new LinkedHashSet<>();
    private final WatchPacer pacer;
    private final WatchMemory memory;
    private final WaitingReaders readers;
    private String closureVersion = "";
    private int runningQueries;
    private final PollLimit polls;
    private boolean stopping;
    private long polledNanos;

    /** @param timer runs all tasks, one at a time; the hub does not close it */
    public WatchHub(
            Cluster cluster,
            ClusterInference inference,
            OntologyReplicator ontologies,
            WatchTerms config,
            NodeLoad load,
            LongSupplier ticker,
            Scheduler timer) {
        this.queries = new WatchQueries(cluster, inference, ontologies);
        this.cluster = cluster;
        this.inference = inference;
        this.memory = new WatchMemory(config);
        this.polls = new PollLimit(config.readersMax());
        this.pacer = new WatchPacer(load, ticker.getAsLong());
        this.ticker = ticker;
        this.thread = new WatchThread(timer);
        this.readers = new WaitingReaders(polls, memory, pacer, thread, ticker);
        this.entryWaiters = new EntryWaiters(ChangeLogs.Log.ENTRIES, cluster, thread, ticker);
        this.nameWaiters = new EntryWaiters(ChangeLogs.Log.NAMES, cluster, thread, ticker);
        this.feed = cluster.feed(ChangeLogs.Log.TOUCHES, new LogFollower.Listener() {
            @Override
            public void changed(List<LoggedChange> changes) {
                if (pending.add(changes)) {
                    takeSoon();
                }
            }

            @Override
            public void missed() {
                if (pending.markAllChanged()) {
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

    /**
     * The response to a long poll: the current token, and the result if it changed.
     *
     * @param change what to send instead of the whole result
     */
    public record Update(String token, Optional<WatchAnswer> answer, Optional<Change> change) {
        public Update(String token, Optional<WatchAnswer> answer) {
            this(token, answer, Optional.empty());
        }
    }

    /** A delta, and the result with only its new and changed rows. */
    public record Change(Delta delta, WatchAnswer rows) {}

    // ------------------------------------------------------------ readers

    /**
     * Waits until the result of a query differs from the one that the reader has.
     *
     * @param token the token of the reader's current result
     * @param delta present if the reader can apply a delta to that result
     * @param wait how long to wait for a change; the current result is checked even if this is zero
     * @param timeout total time limit
     * @return an update, without a result if nothing changed in time; the caller may fail it to end the poll
     */
    public CompletableFuture<Update> watch(
            WatchTarget target,
            Watcher watcher,
            Optional<String> token,
            Optional<DeltaRequest> delta,
            Duration wait,
            Duration timeout) {
        Subscription.Reader reader = new Subscription.Reader(watcher, token, delta, wait, timeout);
        thread.submit(reader.response, () -> arrive(target, reader));
        return reader.response;
    }

    /** Ends the polls of the selected queries as if their wait had elapsed. */
    public void endPolls(Predicate<WatchTarget> selected) {
        thread.submit(() -> subscriptions.values().stream()
                .filter(subscription -> selected.test(subscription.target))
                .forEach(subscription ->
                        List.copyOf(subscription.readers).forEach(reader -> readers.endPoll(subscription, reader))));
    }

    public CompletionStage<WatchStats> stats() {
        CompletableFuture<WatchStats> stats = new CompletableFuture<>();
        thread.submit(
                stats,
                () -> stats.complete(
                        new WatchStats(subscriptions.size(), readers.count(), memory.totalBytes(), index.outdated())));
        return stats;
    }

    @Override
    public CompletionStage<Listing> openWatches(long deadlineNanos) {
        CompletableFuture<Listing> listing = new CompletableFuture<>();
        thread.submit(listing, () -> listing.complete(Listing.of(subscriptions.values())));
        return listing;
    }

    /** Returns a counter for {@link #awaitEntries} that increases whenever entries are added or removed on any node. */
    public long entriesVersion(ChangeLogs.Log log) {
        return waiters(log).version();
    }

    private EntryWaiters waiters(ChangeLogs.Log log) {
        return log == ChangeLogs.Log.NAMES ? nameWaiters : entryWaiters;
    }

    /**
     * Completes with true once entries may have been added or removed since a version, or with false on timeout.
     *
     * @param namespace the one to which the wait is charged
     * @param nodes those whose logs the caller reads; another node may have chosen them
     * @param seen the version that the caller last saw
     * @return the caller may fail it to end the poll
     */
    public CompletableFuture<Boolean> awaitEntries(
            ChangeLogs.Log log, Namespace namespace, Set<String> nodes, long seen, Duration wait) {
        CompletableFuture<Boolean> woken = new CompletableFuture<>();
        thread.submit(woken, () -> {
            if (stopping) {
                woken.completeExceptionally(WatchThread.stopping());
            } else if (!polls.allows(namespace, 0)) {
                woken.completeExceptionally(tooMany());
            } else {
                polls.add(namespace, 0);
                waiters(log).add(nodes, seen, wait, woken);
                CompletionStage<Boolean> ended = woken;
                ended.whenComplete((changed, error) -> polls.remove(namespace, 0));
            }
        });
        return woken;
    }

    private void arrive(WatchTarget target, Subscription.Reader reader) {
        if (stopping) {
            reader.response.completeExceptionally(WatchThread.stopping());
            return;
        }
        Subscription subscription = subscriptions.get(target);
        long queryBytes = subscription == null ? target.bytes() : subscription.queryBytes;
        if (!polls.allows(target.namespace(), queryBytes) || (subscription == null && !memory.hasCapacityFor(target))) {
            reader.response.completeExceptionally(tooMany());
            return;
        }
        feed.request();
        long nowNanos = ticker.getAsLong();
        if (subscription != null
                && subscription.readers.isEmpty()
                && nowNanos - subscription.idleSinceNanos > HOLD_BACK.toNanos()) {
            subscription.incomplete = false; // the last incomplete result is too old to matter
        }
        if (subscription == null) {
            subscription = new Subscription(target);
            subscriptions.put(target, subscription);
            memory.add(target, subscriptions.values());
            index.add(target);
            due.add(subscription);
        }
        readers.add(subscription, reader, nowNanos);
        WatchAnswer result = subscription.result;
        boolean isKnown = !subscription.running
                && !subscription.stale
                && !subscription.deferred
                && !due.contains(subscription)
                && cluster.isCurrent(subscription.epoch)
                && feed.isComplete();
        if (result != null && isKnown && subscription.hasServed(reader)) {
            readers.deliver(subscription, reader, result);
        } else if (!subscription.running) {
            // Query now, so that a new reader sees its own recent writes, which the feed reports slightly later.
            due.add(subscription);
            runDue();
        } else {
            subscription.rerun = true;
            reader.late = true; // the running query may predate this reader's request
        }
    }

    private static Overloaded tooMany() {
        return new Overloaded(
                "too many watches on this node; retry on another node, or raise the heap with -Xmx, or the watch.* limits",
                Signal.TRY_ELSEWHERE,
                Optional.empty());
    }

    // ------------------------------------------------------------ changes

    private void takeSoon() {
        thread.submit(this::takeChanges);
    }

    private void takeChanges() {
        PendingChanges.Batch batch = pending.drain();
        if (batch.allChanged()) {
            due.addAll(subscriptions.values());
        } else {
            addDue(affected(batch.entries()));
        }
        runDue();
    }

    private Collection<WatchTarget> affected(List<String> entries) {
        try {
            return index.affected(entries);
        } catch (RuntimeException | Error e) {
            log.error("cannot determine which watches a change affects; rerunning all of them", e);
            return List.copyOf(subscriptions.keySet());
        }
    }

    private void addDue(Collection<? extends WatchTarget> targets) {
        for (WatchTarget target : targets) {
            Subscription subscription = subscriptions.get(target);
            if (subscription != null) {
                due.add(subscription);
            }
        }
    }

    private void tick() {
        long nowNanos = ticker.getAsLong();
        if (!subscriptions.isEmpty()) {
            feed.request();
        }
        entryWaiters.tick();
        nameWaiters.tick();
        readers.tick(nowNanos);
        String version = inference.closure().version();
        if (!version.equals(closureVersion)) {
            closureVersion = version;
            addDue(index.closure(inference.closure()));
        }
        if (!subscriptions.isEmpty() && isPollDue(nowNanos - polledNanos, version)) {
            polledNanos = nowNanos;
            due.addAll(subscriptions.values());
        }
        for (Iterator<Subscription> each = subscriptions.values().iterator(); each.hasNext(); ) {
            Subscription subscription = each.next();
            if (subscription.readers.isEmpty()
                    && !subscription.running
                    && nowNanos - subscription.idleSinceNanos > IDLE_RETENTION.toNanos()) {
                each.remove();
                memory.remove(subscription);
                index.remove(subscription.target);
                due.remove(subscription);
            }
        }
        runDue();
    }

    /** Returns true if all queries must run, because their results may have changed without a report from the feed. */
    private boolean isPollDue(long sinceLastNanos, String ontologyVersion) {
        return (sinceLastNanos > POLL_INTERVAL.toNanos() && !feed.isComplete())
                || (sinceLastNanos > MARK_INTERVAL.toNanos() && feed.mayDegrade(ontologyVersion));
    }

    // ------------------------------------------------------------ queries

    /** Starts the queries that are due, up to the concurrency limit. */
    private void runDue() {
        List<Subscription> now = new ArrayList<>();
        long nowNanos = ticker.getAsLong();
        for (Iterator<Subscription> each = due.iterator();
                each.hasNext() && runningQueries + now.size() < RUNNING_MAX; ) {
            Subscription subscription = each.next();
            each.remove();
            long delayNanos = subscription.throttle.delayNanos(nowNanos);
            if (subscription.running) {
                subscription.rerun = true;
            } else if (subscription.readers.isEmpty()) {
                memory.cache(subscription, null); // the next reader reruns the query
            } else if (delayNanos == 0) {
                now.add(subscription);
            } else if (!subscription.deferred) {
                subscription.deferred = true;
                thread.soon(Duration.ofNanos(delayNanos), () -> {
                    subscription.deferred = false;
                    rerun(subscription);
                });
            }
        }
        now.forEach(this::runQuery);
    }

    private void runQuery(Subscription subscription) {
        long nowNanos = ticker.getAsLong();
        pacer.charge(runningQueries > 0, nowNanos);
        runningQueries++;
        subscription.running = true;
        subscription.epoch = cluster.epoch();
        subscription.rerun = false;
        subscription.throttle.record(nowNanos, pacer.queryIntervalNanos());
        long deadlineNanos = nowNanos + QUERY_TIMEOUT.toNanos();
        CompletionStage<WatchAnswer> result;
        try {
            result = queries.run(subscription.target, feed.followed(), deadlineNanos);
        } catch (RuntimeException | Error e) { // Otherwise the query would be marked as running forever.
            result = CompletableFuture.failedFuture(e);
        }
        result.whenComplete((value, error) -> thread.submit(() -> onQueryDone(subscription, value, error)));
    }

    private void onQueryDone(Subscription subscription, @Nullable WatchAnswer result, @Nullable Throwable error) {
        runningQueries--;
        subscription.running = false;
        long nowNanos = ticker.getAsLong();
        if (error != null || result == null) {
            failed(subscription, error == null ? ReadGap.NO_RESPONSE.error() : Futures.cause(error));
        } else if (result.unknownBecause().isPresent()) {
            failed(subscription, result.unknownBecause().get().error());
        } else {
            onResult(subscription, result, nowNanos);
        }
        pacer.charge(true, ticker.getAsLong());
        runDue();
    }

    private void onResult(Subscription subscription, WatchAnswer result, long nowNanos) {
        subscription.failure = null;
        boolean isLasting = queries.staysIncomplete(subscription.target);
        boolean mayPass = result.mayBeIncomplete() && !isLasting;
        subscription.stale = mayPass && isHeldBack(subscription, nowNanos);
        subscription.incomplete = mayPass;
        if (!subscription.stale) {
            memory.cache(subscription, result);
            subscription.remember(result);
        }
        for (Subscription.Reader reader : List.copyOf(subscription.readers)) {
            boolean isOlder = reader.late && subscription.rerun && !mayPass;
            reader.late = false;
            if (!isOlder && (!subscription.stale || reader.token.isEmpty())) {
                readers.deliver(subscription, reader, result);
            }
        }
        if (mayPass) {
            rerunLater(subscription, RETRY_DELAY);
        } else if (subscription.rerun) {
            due.add(subscription);
        } else if (!feed.followed().containsAll(result.nodes())) {
            rerunLater(subscription, POLL_INTERVAL); // the feed lacks the changes on nodes that it does not follow
        } else if (result.degraded()) {
            // The feed does not report the end of a mark.
            rerunLater(subscription, isLasting ? MARK_INTERVAL : POLL_INTERVAL);
        }
    }

    /** A briefly incomplete result would look like a removal to a reader that has a complete one. */
    private static boolean isHeldBack(Subscription subscription, long nowNanos) {
        if (!subscription.incomplete) {
            subscription.incompleteSinceNanos = nowNanos;
        }
        return nowNanos - subscription.incompleteSinceNanos < HOLD_BACK.toNanos();
    }

    /**
     * After a transient failure, readers that have a result keep waiting. A permanent failure is reported to all
     * readers, and so is one while nodes are cut off, which would leave them with an outdated result and no mark.
     */
    private void failed(Subscription subscription, Throwable failure) {
        boolean isPermanent = failure instanceof InvalidArgument;
        subscription.stale = true;
        subscription.failure = failure;
        for (Subscription.Reader reader : List.copyOf(subscription.readers)) {
            if (isPermanent || reader.token.isEmpty() || !cluster.isolation().isNone()) {
                readers.fail(subscription, reader, failure);
            }
        }
        if (!isPermanent) {
            rerunLater(subscription, RETRY_DELAY);
        }
    }

    private void rerunLater(Subscription subscription, Duration delay) {
        if (subscription.retry != null) {
            subscription.retry.cancel();
        }
        subscription.retry = thread.later(delay, () -> rerun(subscription));
    }

    private void rerun(Subscription subscription) {
        if (subscriptions.get(subscription.target) == subscription) {
            due.add(subscription);
            runDue();
        }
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
        // One exception for all, because a stack trace for each of many polls would take seconds.
        CompletionException failure = new CompletionException(WatchThread.stopping());
        for (Subscription subscription : subscriptions.values()) {
            for (Subscription.Reader reader : List.copyOf(subscription.readers)) {
                readers.fail(subscription, reader, failure);
            }
        }
        entryWaiters.stop();
        nameWaiters.stop();
    }
}
