// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.concurrent;

import io.tagbahn.concurrent.ThreadStallDetector.State;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices when a thread stalls while the rest of the process runs. It applies a {@link ThreadStallDetector} to each thread, on a
 * thread of its own. Thread-safe.
 */
public final class Watchdog implements AutoCloseable {

    /** The description of the metric for {@link #stalledCount}. */
    public static final String STALLED_HELP =
            "Threads that have stopped making progress. While any has, the process is not ready.";

    /** The limit of a process that has no deadline of its own to meet. */
    public static final Duration LIMIT_DEFAULT = Duration.ofSeconds(2);

    private static final Logger log = LoggerFactory.getLogger(Watchdog.class);

    /** Is told of each stall and of its end, on the watchdog's thread. It must not block. */
    public interface Listener {

        void stalled(String thread);

        void recovered(String thread);
    }

    private static final class Watched {
        private final Progress progress;
        private final ThreadStallDetector detector;
        private volatile State state = State.RUNNING;

        Watched(Progress progress, ThreadStallDetector detector) {
            this.progress = progress;
            this.detector = detector;
        }
    }

    private final Duration limit;
    private final LongSupplier ticker;
    private final List<Watched> threads = new CopyOnWriteArrayList<>();
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private final ThreadScheduler timer = new ThreadScheduler("watchdog", ThreadScheduler.OnClose.DISCARD);

    /** @param limit how long a thread may be blocked before it has stalled */
    public Watchdog(Duration limit, LongSupplier ticker) {
        this.limit = limit;
        this.ticker = ticker;
    }

    /** Watches a thread that must not block. */
    public void watch(Progress thread) {
        watch(thread, limit);
    }

    /** Watches the only thread of an executor, which must not block. */
    public void watch(String name, Executor thread) {
        watch(Progress.ofExecutor(name, thread));
    }

    /** Watches a thread that may be blocked for as long as its own limit, if that is longer than the usual one. */
    public void watch(Progress thread, Duration ownLimit) {
        thread.identifyThread();
        Duration longer = ownLimit.compareTo(limit) > 0 ? ownLimit : limit;
        threads.add(new Watched(thread, new ThreadStallDetector(longer, ticker.getAsLong())));
    }

    /** Call before {@link #start}. */
    public void addListener(Listener listener) {
        listeners.add(listener);
    }

    /** Starts observing. Close the watchdog before the threads that it watches. */
    public void start() {
        timer.after(ThreadStallDetector.INTERVAL, () -> {
            start();
            observe();
        });
    }

    void observe() {
        for (Watched thread : threads) {
            State before = thread.state;
            State now = thread.detector.observe(thread.progress.observe(), ticker.getAsLong());
            if (now != before) {
                thread.state = now;
                report(thread.progress, now);
            }
        }
    }

    private void report(Progress thread, State state) {
        String name = thread.name();
        switch (state) {
            case RUNNING -> {
                listeners.forEach(listener -> listener.recovered(name));
                log.info("thread {} is running again", name);
            }
            case STALLED -> {
                listeners.forEach(listener -> listener.stalled(name));
                log.warn("thread {} has stalled, so this process is not ready", name, position(thread));
            }
            case HUNG -> log.error("thread {} is still stalled; restart this process", name, position(thread));
        }
    }

    private static Throwable position(Progress thread) {
        Throwable position = new TimeoutException("the thread is here");
        position.setStackTrace(thread.stackTrace());
        return position;
    }

    /** Returns the number of threads that have stalled and not recovered. */
    public long stalledCount() {
        return threads.stream().filter(thread -> thread.state != State.RUNNING).count();
    }

    /** Returns false if a stall has lasted so long that only a restart is likely to end it. */
    public boolean isLive() {
        return threads.stream().noneMatch(thread -> thread.state == State.HUNG);
    }

    @Override
    public void close() {
        timer.close();
    }
}
