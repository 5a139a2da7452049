// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.concurrent;

import io.tagbahn.concurrent.ThreadStallDetector.Activity;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** The signs of life of one thread, which a {@link Watchdog} observes. Thread-safe. */
public final class Progress {

    /** A blocked thread may use this much CPU time between two observations, to see whether it can go on. */
    private static final long WAKE_UP_NANOS_MAX = 250_000;

    private final String name;
    private final Optional<Executor> executor;
    private final AtomicBoolean probing = new AtomicBoolean();
    private volatile boolean advanced;
    private volatile boolean ended;
    private volatile @Nullable Thread thread;

    /** Confined to the watchdog's thread. */
    private long cpuNanos;

    private Progress(String name, Optional<Executor> executor) {
        this.name = name;
        this.executor = executor;
    }

    /** Follows a thread that calls {@link #advance} regularly, even while it has nothing to do. */
    public static Progress ofLoop(String name) {
        return new Progress(name, Optional.empty());
    }

    /**
     * Follows the only thread of an executor, by sending it an empty task whenever it is quiet. If its queue can be long,
     * the thread should also call {@link #advance} between tasks.
     */
    public static Progress ofExecutor(String name, Executor executor) {
        return new Progress(name, Optional.of(executor));
    }

    /** Reports that the calling thread, which is the one that is followed, is between two tasks. */
    public void advance() {
        if (!advanced) {
            thread = Thread.currentThread();
            advanced = true;
        }
    }

    /** Reports that the thread is being stopped on purpose, so that its silence is no stall. */
    public void end() {
        ended = true;
    }

    String name() {
        return name;
    }

    /** Returns what the thread has done since the previous call. */
    Activity observe() {
        if (advanced || ended) {
            advanced = false;
            return Activity.ADVANCED;
        }
        executor.ifPresent(this::probe);
        return hasUsedCpu() ? Activity.COMPUTING : Activity.BLOCKED;
    }

    /** Learns which thread the executor has. An unknown thread counts as computing, so its stall is noticed ten times later. */
    void identifyThread() {
        executor.ifPresent(this::probe);
    }

    private void probe(Executor tasks) {
        if (probing.compareAndSet(false, true)) {
            try {
                tasks.execute(() -> {
                    probing.set(false);
                    advance();
                });
            } catch (RejectedExecutionException e) {
                probing.set(false);
            }
        }
    }

    /** Gives the benefit of the doubt to a thread that has not started, and on a JVM that cannot measure. */
    private boolean hasUsedCpu() {
        Thread known = thread;
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        if (known == null || !threads.isThreadCpuTimeSupported() || !threads.isThreadCpuTimeEnabled()) {
            return true;
        }
        long beforeNanos = cpuNanos;
        cpuNanos = threads.getThreadCpuTime(known.threadId());
        return cpuNanos - beforeNanos > WAKE_UP_NANOS_MAX;
    }

    StackTraceElement[] stackTrace() {
        Thread known = thread;
        return known == null ? new StackTraceElement[0] : known.getStackTrace();
    }
}
