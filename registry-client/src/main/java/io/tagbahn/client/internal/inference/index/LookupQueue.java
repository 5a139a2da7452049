// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.index;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.client.internal.transport.CoalescingTask;
import io.tagbahn.client.internal.transport.QueryDeadline;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Signal;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.SparqlSelector;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Lets the lookups of an index take turns, so that a burst neither fills the heap with partial results nor overloads
 * the registry. Each query text has its own queue, so that a slow selector delays no other. Thread-safe.
 */
public final class LookupQueue {

    /** The most lookups of one index that run or wait: one for each 16 KiB of the heap. */
    public static final int PENDING_MAX = Math.clamp(Runtime.getRuntime().maxMemory() >> 14, 1_000, 100_000);

    static final int RUNNING_PER_TEXT_MAX = 128;

    private static final class Lane {
        final Deque<CompletableFuture<Void>> waiting = new ArrayDeque<>(0);
        int running;
    }

    private final Executor thread;
    private final Scheduler timer;
    private final int lookupsMax;

    @GuardedBy("this")
    private final Map<String, Lane> lanes = new HashMap<>();

    @GuardedBy("this")
    private int lookups;

    /** @param lookupsMax the most lookups that run or wait */
    LookupQueue(Executor thread, Scheduler timer, int lookupsMax) {
        this.thread = thread;
        this.timer = timer;
        this.lookupsMax = lookupsMax;
    }

    /**
     * Runs a lookup in its turn. Fails with {@link Overloaded} if there are too many lookups, or if its turn comes too
     * late to finish it.
     */
    <T> CompletableFuture<T> run(HostQuery query, QueryDeadline deadline, Supplier<CompletableFuture<T>> lookup) {
        String text = query instanceof SparqlSelector selector ? selector.text() : "";
        CompletableFuture<Void> turn = new CompletableFuture<>();
        synchronized (this) {
            if (lookups >= lookupsMax) {
                return refuse(lookupsMax + " lookups are already pending; make fewer at once");
            }
            lookups++;
            Lane lane = lanes.computeIfAbsent(text, _ -> new Lane());
            if (lane.running < RUNNING_PER_TEXT_MAX) {
                lane.running++;
                turn.complete(null);
            } else {
                lane.waiting.add(turn);
            }
        }
        boolean waits = !turn.isDone();
        return turn.thenCompose(_ -> waits && deadline.isNear()
                        ? refuse("the lookup waited too long for its turn; make fewer at once,"
                                + " or raise inference.timeout")
                        : lookup.get())
                .whenComplete((_, _) -> passTurn(text));
    }

    private static <T> CompletableFuture<T> refuse(String reason) {
        return CompletableFuture.failedFuture(new Overloaded(reason, Signal.RETRY_AFTER, Optional.empty()));
    }

    private synchronized void passTurn(String text) {
        lookups--;
        lanes.computeIfPresent(text, (_, lane) -> {
            CompletableFuture<Void> next = lane.waiting.poll();
            if (next != null) {
                new CoalescingTask(thread, timer, () -> next.complete(null)).request();
            }
            return next == null && --lane.running == 0 ? null : lane;
        });
    }
}
