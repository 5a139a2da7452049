// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.reasoning;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.ReasoningLimits;
import io.tagbahn.semantics.internal.limits.CpuClock;
import io.tagbahn.semantics.internal.limits.Jena;
import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.text.Causes;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the limits of one reasoner run. The run has its own thread and cancels cooperatively: every loop of the rule
 * engines calls {@link #check} or {@link #charge}.
 */
final class ReasoningBudget {

    static final String THREAD_NAME = "tagbahn-reasoner";

    /** Jena walks RDF lists and dependencies between goals recursively. */
    private static final long STACK_BYTES = 32L << 20;

    /** Longest wait for a cancelled run to reach its next check. */
    private static final long STOP_MILLIS_MAX = 10_000;

    private final int factsMax;
    private final MemoryBudget memory;
    private long facts;
    private long peakFacts;
    private volatile boolean cancelled;

    /** Why a charge was refused. It is kept because a builtin's exceptions are caught. */
    private @Nullable RuntimeException exceeded;

    private ReasoningBudget(int factsMax, MemoryBudget memory) {
        this.memory = memory;
        this.factsMax = factsMax;
    }

    /**
     * Runs a task within limits. Before returning or throwing, waits a bounded time for its thread to end.
     *
     * @throws InvalidArgument if the task exceeds a limit or fails
     * @throws CancellationException if the calling thread is interrupted
     */
    static <T> T run(ReasoningLimits limits, MemoryBudget memory, Function<ReasoningBudget, T> task) {
        return supervise(limits, memory, task, work -> {
            Thread thread = newThread(work);
            thread.start();
            return () -> thread.join(STOP_MILLIS_MAX);
        });
    }

    /** Like {@link #run(ReasoningLimits, MemoryBudget, Function)}, on a thread that outlives the run. */
    static <T> T runOn(
            Executor threads, ReasoningLimits limits, MemoryBudget memory, Function<ReasoningBudget, T> task) {
        return supervise(limits, memory, task, work -> {
            CountDownLatch ended = new CountDownLatch(1);
            threads.execute(() -> {
                work.run();
                ended.countDown();
            });
            return () -> ended.await(STOP_MILLIS_MAX, TimeUnit.MILLISECONDS);
        });
    }

    static Thread newThread(Runnable work) {
        Thread thread = new Thread(null, work, THREAD_NAME, STACK_BYTES);
        thread.setDaemon(true);
        return thread;
    }

    /** A run that has been handed to a thread. */
    private interface Started {
        void awaitEnd() throws InterruptedException;
    }

    private static <T> T supervise(
            ReasoningLimits limits,
            MemoryBudget memory,
            Function<ReasoningBudget, T> task,
            Function<Runnable, Started> start) {
        ReasoningBudget budget = new ReasoningBudget(limits.size(), memory);
        FutureTask<T> result = new FutureTask<>(() -> task.apply(budget));
        AtomicLong cpuNanos = new AtomicLong(limits.time().toNanos()); // the cost of a run that does not end
        Started started = start.apply(() -> {
            long beforeNanos = CpuClock.nanos().orElse(0);
            result.run();
            cpuNanos.set(CpuClock.nanos().orElse(0) - beforeNanos);
        });
        try {
            return result.get(limits.time().toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw new InvalidArgument(
                    ReasoningLimits.TIME,
                    "reasoning did not finish within " + limits.time().toMillis()
                            + " ms and was stopped; raise the limit, or check for rules that never end");
        } catch (ExecutionException e) {
            throw failure(e.getCause() == null ? e : e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CancellationException("reasoning was interrupted");
        } finally {
            budget.cancelled = true;
            awaitEnd(started);
            CpuClock.addDelegated(cpuNanos.get());
        }
    }

    private static void awaitEnd(Started run) {
        boolean interrupted = Thread.interrupted();
        try {
            run.awaitEnd();
        } catch (InterruptedException e) {
            interrupted = true;
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private static InvalidArgument failure(Throwable cause) {
        if (cause instanceof InvalidArgument invalid) {
            return invalid;
        }
        if (cause instanceof StackOverflowError) {
            return new InvalidArgument("reasoner", "recursion is too deep; check the ontologies for a cyclic RDF list");
        }
        if (cause instanceof LinkageError) {
            throw Jena.unusable(cause);
        }
        if (cause instanceof Error error) {
            throw error;
        }
        return new InvalidArgument("reasoner", "Jena failed: " + Causes.describe(cause));
    }

    /** Ends the run if it was cancelled or has exceeded a limit. */
    void check() {
        if (exceeded != null) {
            throw exceeded;
        }
        if (cancelled) {
            throw new CancellationException();
        }
    }

    /** Counts the facts that earlier runs have left in memory. Call it before any charge. */
    void keep(long count) {
        facts = count;
        peakFacts = count;
    }

    long facts() {
        return facts;
    }

    /** Accounts for facts that are about to be stored; a negative count releases them. */
    void charge(long count) {
        check();
        try {
            add(count);
        } catch (RuntimeException e) {
            exceeded = e;
            throw e;
        }
    }

    private void add(long count) {
        facts += count;
        if (facts > factsMax) {
            throw new InvalidArgument(
                    ReasoningLimits.SIZE,
                    "reasoning needs more than " + factsMax
                            + " facts in memory and was stopped; raise the limit, or check for rules that never end");
        }
        if (facts > peakFacts) {
            memory.charge(MemoryBudget.FACT_BYTES * (facts - peakFacts));
            peakFacts = facts;
        }
    }
}
