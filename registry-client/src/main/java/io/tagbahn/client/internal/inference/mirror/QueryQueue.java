// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.mirror;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.concurrent.Threads;
import io.tagbahn.model.Unreachable;
import io.tagbahn.semantics.internal.selection.FactGraph;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Runs the queries of one namespace beside each other, so that a slow one delays no other. A query that a call or a
 * lookup waits for runs before those that only refresh a result. The newest of those runs first, because under overload
 * the oldest calls are about to run out of time. Thread-safe.
 */
public final class QueryQueue {

    private static final int RUNNING_MAX = 32;

    /** Keeps the many values of one slow query from taking all threads. */
    public static final int RUNNING_PER_TEXT_MAX = 4;

    /** Ordered by priority. */
    public enum Urgency {
        AWAITED(RUNNING_MAX, RUNNING_PER_TEXT_MAX),
        /** Leaves half of the threads free. */
        REFRESH(RUNNING_MAX / 2, RUNNING_PER_TEXT_MAX / 2),
        /** A call waits, but its values may be part of a flood, which must also leave half of the cores free. */
        LOW_PRIORITY(
                RUNNING_MAX / 2,
                Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, RUNNING_PER_TEXT_MAX / 2));

        private final int runningMax;
        private final int runningPerTextMax;

        Urgency(int runningMax, int runningPerTextMax) {
            this.runningMax = runningMax;
            this.runningPerTextMax = runningPerTextMax;
        }
    }

    private final ClientContext client;
    private final ExecutorService workers;
    private final Runnable closeAction = this::close;

    /** By urgency and text. */
    @GuardedBy("this")
    private final Map<Urgency, Map<String, Deque<Runnable>>> waiting = new EnumMap<>(Urgency.class);

    @GuardedBy("this")
    private final List<String> runningTexts = new ArrayList<>();

    QueryQueue(ClientContext client) {
        this.client = client;
        this.workers = client.workers(ClientContext.Job.QUERIES, newWorkers());
    }

    private static ExecutorService newWorkers() {
        return new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                OwnerThread.IDLE_SECONDS,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                task -> Threads.daemon("tagbahn-client-sparql", FactGraph.STACK_BYTES, task));
    }

    /** Returns a future that completes on the query's thread. Cancelling it skips a query that has not started. */
    public <T> CompletableFuture<T> submit(String text, Urgency urgency, Supplier<T> query) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Runnable start = () -> {
            try {
                result.completeAsync(
                        query,
                        task -> workers.execute(() -> {
                            task.run();
                            finish(text);
                        }));
            } catch (RejectedExecutionException e) {
                result.completeExceptionally(new Unreachable("the copy of the tags is closed", e));
            }
        };
        synchronized (this) {
            Deque<Runnable> queue = waiting.computeIfAbsent(urgency, first -> new LinkedHashMap<>())
                    .computeIfAbsent(text, first -> new ArrayDeque<>());
            if (urgency == Urgency.AWAITED) {
                queue.addFirst(start);
            } else {
                queue.addLast(start);
            }
            var _ = result.whenComplete((value, error) -> {
                synchronized (this) {
                    queue.removeLastOccurrence(start);
                }
            });
        }
        takeStartable().forEach(Runnable::run);
        return result;
    }

    private void finish(String text) {
        synchronized (this) {
            runningTexts.remove(text);
            if (runningTexts.isEmpty()) {
                client.removeCloseAction(closeAction);
            }
        }
        takeStartable().forEach(Runnable::run);
    }

    private synchronized List<Runnable> takeStartable() {
        List<Runnable> startable = new ArrayList<>();
        for (Map.Entry<Urgency, Map<String, Deque<Runnable>>> byText : waiting.entrySet()) {
            for (Map.Entry<String, Deque<Runnable>> queue : byText.getValue().entrySet()) {
                while (!queue.getValue().isEmpty() && (isClosed() || takeThread(queue.getKey(), byText.getKey()))) {
                    startable.add(queue.getValue().remove());
                }
            }
            byText.getValue().values().removeIf(Deque::isEmpty);
        }
        return startable;
    }

    @GuardedBy("this")
    private boolean takeThread(String text, Urgency urgency) {
        if (runningTexts.size() >= urgency.runningMax
                || Collections.frequency(runningTexts, text) >= urgency.runningPerTextMax) {
            return false;
        }
        if (runningTexts.isEmpty()) {
            client.addCloseAction(closeAction); // only during runs, because nobody closes an index
        }
        return runningTexts.add(text);
    }

    synchronized boolean isIdle() {
        return runningTexts.isEmpty();
    }

    boolean isClosed() {
        return workers.isShutdown();
    }

    /** Cancels the running queries. The waiting ones then fail. */
    void close() {
        workers.shutdownNow();
        client.removeCloseAction(closeAction);
    }
}
