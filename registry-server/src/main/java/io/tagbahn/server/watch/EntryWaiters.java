// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

import io.tagbahn.concurrent.Scheduler;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;

/** Long polls that wait for any entry to be added or removed. Confined to the {@link WatchHub} thread. */
final class EntryWaiters {

    private final WatchThread thread;
    private final Set<Waiter> waiting = new LinkedHashSet<>();
    private final AtomicLong version = new AtomicLong();

    /** A waiting request, compared by identity. */
    private static final class Waiter {
        private final CompletableFuture<Boolean> woken;

        Waiter(CompletableFuture<Boolean> woken) {
            this.woken = woken;
        }
    }

    EntryWaiters(WatchThread thread) {
        this.thread = thread;
    }

    /** Returns a counter that increases whenever entries are added or removed. Safe to call from any thread. */
    long version() {
        return version.get();
    }

    int count() {
        return waiting.size();
    }

    /** @param seen the version that the caller last saw */
    void add(long seen, Duration wait, CompletableFuture<Boolean> woken) {
        if (seen != version.get()) {
            woken.complete(true);
            return;
        }
        Waiter waiter = new Waiter(woken);
        waiting.add(waiter);
        Scheduler.Scheduled end = thread.later(wait, () -> {
            if (waiting.remove(waiter)) {
                woken.complete(false);
            }
        });
        CompletionStage<Boolean> ended = woken;
        ended.whenComplete((done, error) -> end.cancel());
    }

    /** Notifies all waiters that entries may have been added or removed. */
    void wake() {
        version.incrementAndGet();
        all().forEach(each -> each.woken.complete(true));
    }

    /** Fails all waiters because the node is shutting down. */
    void stop() {
        all().forEach(each -> each.woken.completeExceptionally(WatchThread.stopping()));
    }

    private List<Waiter> all() {
        List<Waiter> all = List.copyOf(waiting);
        waiting.clear();
        return all;
    }
}
