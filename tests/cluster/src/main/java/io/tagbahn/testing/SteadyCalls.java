// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.testing;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Makes a few hundred calls per second in the background of a test and counts the outcomes. */
public final class SteadyCalls implements AutoCloseable {

    private static final int FAILURES_KEPT = 100;
    private static final int THREADS = 2;
    private static final long EVERY_MILLIS = 5;

    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(THREADS, task -> {
        Thread thread = new Thread(task, "steady-calls");
        thread.setDaemon(true);
        return thread;
    });
    private final Callable<String> call;
    // Guarded by this.
    private final Map<String, Long> answersByServer = new TreeMap<>();
    private final List<String> failures = new ArrayList<>();
    private long failed;
    private long maxMillis;

    /** @param call returns the name of the server that responded */
    public SteadyCalls(Callable<String> call) {
        this.call = call;
        for (int i = 0; i < THREADS; i++) {
            var _ = threads.scheduleWithFixedDelay(this::once, 0, EVERY_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void once() {
        long began = System.nanoTime();
        try {
            String server = call.call();
            count(server, began);
        } catch (Exception e) {
            if (!threads.isShutdown()) {
                count(e);
            }
        }
    }

    private synchronized void count(String server, long beganNanos) {
        answersByServer.merge(server, 1L, Long::sum);
        maxMillis = Math.max(maxMillis, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos));
    }

    private synchronized void count(Exception failure) {
        failed++;
        if (failures.size() < FAILURES_KEPT) {
            failures.add(String.valueOf(failure));
        }
    }

    public synchronized Map<String, Long> answersByServer() {
        return Map.copyOf(answersByServer);
    }

    public synchronized long answers() {
        return answersByServer.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns the first 100 failures. */
    public synchronized List<String> failures() {
        return List.copyOf(failures);
    }

    /** Returns a one-line summary. */
    public synchronized String summary() {
        return answers() + " calls answered, " + failed + " failed, the longest took " + maxMillis + " ms, "
                + answersByServer.size() + " servers";
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
