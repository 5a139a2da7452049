// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.replica;

import io.tagbahn.concurrent.Threads;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.model.Signal;
import io.tagbahn.server.store.Now;
import io.tagbahn.server.trace.Span;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The store's writer thread and its bounded queue. A short write that finds the store idle runs on the submitting
 * thread, which never waits for the lock.
 *
 * <p>The writer ticks the store before the first write, between writes, and at least every {@link #TICK}.
 */
final class WriteQueue implements StoreWriter {

    /** The resolution of lease expiry. */
    static final Duration TICK = Duration.ofMillis(100);

    private static final Logger log = LoggerFactory.getLogger(WriteQueue.class);

    private final BlockingQueue<Write<?>> queue;
    private final LongSupplier ticker;
    private final InstantSource clock;
    private final Tick tick;
    private final Thread thread;
    /** Held while writing. */
    private final ReentrantLock store = new ReentrantLock();
    /** Queued writes that have not finished. A short write must not overtake them. */
    private final AtomicInteger unfinished = new AtomicInteger();

    // Written by the writer thread, under the lock.
    private long tickedNanos;
    private boolean ticksOn;

    private volatile boolean started;
    private volatile boolean closed;

    WriteQueue(int writesMax, LongSupplier ticker, InstantSource clock, Tick tick) {
        this.queue = new ArrayBlockingQueue<>(writesMax);
        this.ticker = ticker;
        this.clock = clock;
        this.tick = tick;
        this.thread = Threads.daemon("registry-writer", this::run);
    }

    private record Write<T>(Function<Now, T> work, long deadlineNanos, CompletableFuture<T> result) {

        void execute(Now now) {
            if (deadlineNanos - now.nanos() <= 0) {
                result.completeExceptionally(new Overloaded(
                        "the deadline passed in the write queue; nothing was changed",
                        Signal.TRY_ELSEWHERE,
                        Optional.empty()));
                return;
            }
            try {
                result.complete(work.apply(now));
            } catch (RegistryException e) {
                result.completeExceptionally(e);
            } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
                // Even these must not end the thread: the node would keep serving data that never changes.
                log.error("a write failed", e);
                result.completeExceptionally(new RegistryFault("the write failed", e));
            }
        }

        void reject() {
            result.completeExceptionally(stopping());
        }
    }

    @Override
    public void start() {
        // The store measures interruptions between two ticks, so it must tick once before it holds a lease that can
        // expire.
        ticksOn = true;
        started = true;
        thread.start();
    }

    @Override
    public <T> CompletionStage<T> submit(long deadlineNanos, Function<Now, T> work) {
        Write<T> write = new Write<>(work, deadlineNanos, new CompletableFuture<>());
        if (closed) {
            write.reject();
            return write.result();
        }
        unfinished.incrementAndGet();
        if (!queue.offer(write)) {
            unfinished.decrementAndGet();
            write.result()
                    .completeExceptionally(new Overloaded(
                            "the write queue of this node is full; retry on another node",
                            Signal.TRY_ELSEWHERE,
                            Optional.empty()));
        } else if (closed && queue.remove(write)) {
            write.reject();
        }
        return Span.carried(write.result());
    }

    @Override
    public <T> CompletionStage<T> submit(long deadlineNanos, BooleanSupplier isBrief, Function<Now, T> work) {
        if (started && unfinished.get() == 0 && !store.isHeldByCurrentThread() && store.tryLock()) {
            try {
                Now now = now();
                // A due tick runs first, because it may expire the lease that the write concerns.
                if (!closed && !isTickDue(now) && isBrief.getAsBoolean()) {
                    Write<T> write = new Write<>(work, deadlineNanos, new CompletableFuture<>());
                    write.execute(now);
                    return write.result();
                }
            } finally {
                store.unlock();
            }
        }
        return submit(deadlineNanos, work);
    }

    private Now now() {
        return new Now(ticker.getAsLong(), clock.millis());
    }

    @Override
    public int waiting() {
        return queue.size();
    }

    private static NotReady stopping() {
        return new NotReady("the node is stopping", Optional.empty());
    }

    private void run() {
        while (!closed || !queue.isEmpty()) {
            try {
                turn(queue.poll(ticksOn ? 0 : TICK.toNanos(), TimeUnit.NANOSECONDS));
            } catch (InterruptedException e) {
                // Only close() interrupts. The loop's condition decides whether writes remain.
                log.debug("interrupted for shutdown");
            }
        }
        turn(null); // waits for a short write that began before closing
    }

    private void turn(@Nullable Write<?> write) {
        store.lock();
        try {
            Now now = now();
            if (isTickDue(now)) {
                tickedNanos = now.nanos();
                ticksOn = tickSafely(now);
            }
            if (write != null) {
                write.execute(now);
                unfinished.decrementAndGet();
            }
        } finally {
            store.unlock();
        }
    }

    private boolean isTickDue(Now now) {
        return ticksOn || now.nanos() - tickedNanos >= TICK.toNanos();
    }

    /** Logs a failed tick, which must not end the thread. */
    private boolean tickSafely(Now now) {
        try {
            return tick.tick(now);
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
            log.error("a tick failed", e);
            return false;
        }
    }

    /**
     * Stops accepting writes and lets the thread drain the queue. Waits for at most a second, then fails what is left.
     */
    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        try {
            thread.join(TimeUnit.SECONDS.toMillis(1));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        for (Write<?> left = queue.poll(); left != null; left = queue.poll()) {
            left.reject();
        }
    }
}
