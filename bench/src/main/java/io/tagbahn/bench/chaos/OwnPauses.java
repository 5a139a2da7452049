// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.chaos;

import java.util.concurrent.locks.LockSupport;

/** Measures pauses of this process. Gaps no longer than such a pause cannot be attributed to the registry. */
final class OwnPauses implements AutoCloseable {

    private static final long BEAT_NANOS = 5_000_000;

    private final Thread thread = new Thread(this::watch, "chaos-pauses");
    private volatile boolean closed;
    private volatile long longestNanos;

    OwnPauses() {
        thread.setDaemon(true);
        thread.start();
    }

    private void watch() {
        long beforeNanos = System.nanoTime();
        while (!closed) {
            LockSupport.parkNanos(BEAT_NANOS);
            long nowNanos = System.nanoTime();
            longestNanos = Math.max(longestNanos, nowNanos - beforeNanos - BEAT_NANOS);
            beforeNanos = nowNanos;
        }
    }

    /** The longest scheduling or GC pause so far. Does not cover network delays. */
    long longestNanos() {
        return longestNanos;
    }

    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }
}
