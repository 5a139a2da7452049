// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import io.netty.channel.EventLoop;
import java.util.Queue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Runs the stream tasks of one event loop in short batches, so that a change sent to thousands of streams does not
 * delay requests on the same loop.
 *
 * <p>Any thread may add tasks; at most one per stream is pending.
 */
// Each batch reports its own failures.
@SuppressWarnings("FutureReturnValueIgnored")
final class StreamScheduler {

    /** The maximum number of tasks per batch. */
    static final int TASKS_MAX = 8;

    /** A batch starts no further task after this time. */
    static final long BATCH_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(1);

    private final EventLoop loop;
    private final LongSupplier ticker;
    private final Consumer<Throwable> failed;
    private final Queue<Runnable> waiting = new LinkedBlockingQueue<>();
    private final AtomicBoolean isDue = new AtomicBoolean();

    /** @param failed receives the exceptions of tasks; the remaining tasks still run */
    StreamScheduler(EventLoop loop, LongSupplier ticker, Consumer<Throwable> failed) {
        this.loop = loop;
        this.ticker = ticker;
        this.failed = failed;
    }

    /** Returns the number of queued tasks. */
    int waiting() {
        return waiting.size();
    }

    /** Queues a task to run on the loop, in order. The task is dropped if the loop has stopped. */
    void add(Runnable task) {
        waiting.add(task);
        if (isDue.compareAndSet(false, true)) {
            try {
                loop.execute(this::runBatch);
            } catch (RejectedExecutionException stopped) {
                waiting.clear(); // the loop's connections have closed with it
                isDue.set(false);
            }
        }
    }

    private void runBatch() {
        long beganNanos = ticker.getAsLong();
        for (int i = 0; i < TASKS_MAX && ticker.getAsLong() - beganNanos < BATCH_NANOS_MAX; i++) {
            Runnable task = waiting.poll();
            if (task == null) {
                break;
            }
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                failed.accept(e);
            }
        }
        isDue.set(false);
        if (!waiting.isEmpty() && isDue.compareAndSet(false, true)) {
            // Unlike execute, this lets the loop read its sockets first.
            loop.schedule(this::runBatch, 0, TimeUnit.NANOSECONDS);
        }
    }
}
