// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Limits the calls in flight in a server, and queues the connections that wait for a permit.
 *
 * <p>A connection is queued at most once, so the number of connections bounds the queue.
 */
final class CallPermits {

    private final int max;
    private final AtomicInteger taken = new AtomicInteger();
    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();

    CallPermits(int max) {
        this.max = max;
    }

    boolean take() {
        while (true) {
            int now = taken.get();
            if (now >= max) {
                return false;
            }
            if (taken.compareAndSet(now, now + 1)) {
                return true;
            }
        }
    }

    void release() {
        taken.decrementAndGet();
        wake();
    }

    /** Runs the task, on any thread, when a permit may be available. */
    void await(Runnable task) {
        waiting.add(task);
        // A permit may have been released before the task was queued.
        passOn();
    }

    /** Wakes the next waiter if a permit is available. */
    void passOn() {
        if (taken.get() < max) {
            wake();
        }
    }

    private void wake() {
        Runnable next = waiting.isEmpty() ? null : waiting.poll();
        if (next != null) {
            next.run();
        }
    }

    int taken() {
        return taken.get();
    }
}
