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
 * The thread that changes the store, and the bounded queue in front of it. A brief write that finds the store free is
 * carried out by the thread that brings it, which never waits for the store.
 *
 * <p>Between writes, and at least every {@link #TICK}, the thread ticks the store.
 */
final class WriteQueue implements StoreWriter {

    /** How late a lease may end. */
    static final Duration TICK = Duration.ofMillis(100);

    private static final Logger log = LoggerFactory.getLogger(WriteQueue.class);

    private final BlockingQueue<Write<?>> queue;
    private final LongSupplier ticker;
    private final InstantSource clock;
    private final Tick tick;
    private final Thread thread;
    /** Held by whoever writes. */
    private final ReentrantLock store = new ReentrantLock();
    /** Writes that were queued and are not over: none may overtake them. */
    private final AtomicInteger unfinished = new AtomicInteger();

    // Written by the thread while it holds the store.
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

    private record Write<T>(Function<Now, T> work, long deadlineNanos, CompletableFuture<T> answer) {

        void carryOut(Now now) {
            if (deadlineNanos - now.nanos() <= 0) {
                answer.completeExceptionally(new Overloaded(
                        "the call waited past its deadline; nothing was changed",
                        Signal.TRY_ELSEWHERE,
                        Optional.empty()));
                return;
            }
            try {
                answer.complete(work.apply(now));
            } catch (RegistryException e) {
                answer.completeExceptionally(e);
            } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
                // Not even these may end the thread: the node would go on to answer from what changes no more.
                log.error("a write failed", e);
                answer.completeExceptionally(new RegistryFault("the write failed", e));
            }
        }

        void refuse() {
            answer.completeExceptionally(stopping());
        }
    }

    @Override
    public void start() {
        tickedNanos = ticker.getAsLong();
        started = true;
        thread.start();
    }

    @Override
    public <T> CompletionStage<T> submit(long deadlineNanos, Function<Now, T> work) {
        Write<T> write = new Write<>(work, deadlineNanos, new CompletableFuture<>());
        if (closed) {
            write.refuse();
            return write.answer();
        }
        unfinished.incrementAndGet();
        if (!queue.offer(write)) {
            unfinished.decrementAndGet();
            write.answer()
                    .completeExceptionally(new Overloaded(
                            "too many writes are waiting at this node", Signal.TRY_ELSEWHERE, Optional.empty()));
        } else if (closed && queue.remove(write)) {
            write.refuse();
        }
        return Span.carried(write.answer());
    }

    @Override
    public <T> CompletionStage<T> submit(long deadlineNanos, BooleanSupplier isBrief, Function<Now, T> work) {
        if (started && unfinished.get() == 0 && !store.isHeldByCurrentThread() && store.tryLock()) {
            try {
                Now now = now();
                // A tick that is due comes first: it may end what the write is about.
                if (!closed && !isTickDue(now) && isBrief.getAsBoolean()) {
                    Write<T> write = new Write<>(work, deadlineNanos, new CompletableFuture<>());
                    write.carryOut(now);
                    return write.answer();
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
                // Only close() interrupts: the loop's condition says whether there is more to do.
                log.debug("woken up to close");
            }
        }
        turn(null); // waits for a brief write that has begun before the end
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
                write.carryOut(now);
                unfinished.decrementAndGet();
            }
        } finally {
            store.unlock();
        }
    }

    private boolean isTickDue(Now now) {
        return ticksOn || now.nanos() - tickedNanos >= TICK.toNanos();
    }

    /** A tick that fails is reported and must not end the thread. */
    private boolean tickSafely(Now now) {
        try {
            return tick.tick(now);
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
            log.error("a tick failed", e);
            return false;
        }
    }

    /** Carries out what is queued, takes nothing more, and ends the thread; waits for it for a second at most. */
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
            left.refuse();
        }
    }
}
