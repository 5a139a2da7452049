// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.concurrent.ThrottledTask;
import io.tagbahn.server.changes.ChangeLogs;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.read.ChangeFeed;
import io.tagbahn.server.cluster.read.LogFollower;
import io.tagbahn.server.protocol.LoggedChange;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Long polls that wait for any entry to be added or removed. Confined to the {@link WatchHub} thread.
 *
 * <p>They follow only the log of entries or of names. A node that serves DNS always has such a poll, and would otherwise receive
 * every write in the cluster.
 */
final class EntryWaiters {

    private final WatchThread thread;
    private final ChangeFeed feed;
    private final Set<Waiter> waiting = new LinkedHashSet<>();
    /** The nodes whose logs the waiting requests read. */
    private final Set<String> readNodes = new HashSet<>();

    private final AtomicLong version = new AtomicLong();
    private Set<String> failing = Set.of();

    /** A waiting request, compared by identity. */
    private static final class Waiter {
        private final CompletableFuture<Boolean> woken;

        Waiter(CompletableFuture<Boolean> woken) {
            this.woken = woken;
        }
    }

    EntryWaiters(ChangeLogs.Log log, Cluster cluster, WatchThread thread, LongSupplier ticker) {
        this.thread = thread;
        ThrottledTask wake = new ThrottledTask(thread::later, ticker, WatchPacer.QUERY_INTERVAL_MIN, this::wake);
        this.feed = cluster.feed(log, new LogFollower.Listener() {
            @Override
            public void changed(List<LoggedChange> changes) {
                if (changes.stream().anyMatch(change -> change.kind() != LoggedChange.Kind.TOUCHED)) {
                    wake.request();
                }
            }

            @Override
            public void missed() {
                wake.request();
            }
        });
    }

    /** Keeps the feed running while a request waits, and wakes the requests when a node fails, so that they turn to others. */
    void tick() {
        if (!waiting.isEmpty()) {
            feed.request(readNodes);
            Set<String> failedBefore = failing;
            failing = feed.failing();
            if (!failedBefore.containsAll(failing)) {
                wake();
            }
        }
    }

    /** Returns a counter that increases whenever entries are added or removed. Safe to call from any thread. */
    long version() {
        return version.get();
    }

    /** See {@link WatchHub#awaitEntries}. */
    void add(Set<String> nodes, long seen, Duration wait, CompletableFuture<Boolean> woken) {
        feed.request(nodes);
        if (seen != version.get()) {
            woken.complete(true);
            return;
        }
        Waiter waiter = new Waiter(woken);
        waiting.add(waiter);
        readNodes.addAll(nodes);
        thread.onFailure(woken, () -> waiting.remove(waiter));
        Scheduler.Scheduled end = thread.later(wait, () -> {
            if (waiting.remove(waiter)) {
                woken.complete(false);
            }
        });
        CompletionStage<Boolean> ended = woken;
        ended.whenComplete((done, error) -> end.cancel());
    }

    /** Notifies all waiters that entries may have been added or removed. */
    private void wake() {
        version.incrementAndGet();
        all().forEach(each -> each.woken.complete(true));
    }

    /** Fails all waiters because the node is shutting down. */
    void stop() {
        feed.close();
        all().forEach(each -> each.woken.completeExceptionally(WatchThread.stopping()));
    }

    private List<Waiter> all() {
        List<Waiter> all = List.copyOf(waiting);
        waiting.clear();
        readNodes.clear();
        return all;
    }
}
