// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.mirror;

import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The executor to which the state of an index or a copy is confined. Like grpc-java's {@code SynchronizationContext},
 * it lets that state assert that it is used only by the executor's tasks. Thread-safe.
 */
public final class OwnerThread implements Executor {

    /**
     * How long the idle threads of an index or a copy wait for work. Starting them again is a large part of the cost of
     * a small change.
     */
    public static final long IDLE_SECONDS = 5;

    private final Executor serial;

    /** Set for each task, because an idle executor replaces its thread. */
    private volatile @Nullable Thread current;

    /** @param serial must run one task at a time, and never within {@code execute} */
    public OwnerThread(Executor serial) {
        this.serial = serial;
    }

    @Override
    public void execute(Runnable task) {
        serial.execute(() -> {
            current = Thread.currentThread();
            try {
                task.run();
            } finally {
                current = null;
            }
        });
    }

    /** @throws IllegalStateException unless it is called by a task of this executor */
    public void assertCurrent() {
        if (!Thread.currentThread().equals(current)) {
            throw new IllegalStateException("the state of an index or a copy was used outside its owner thread, on "
                    + Thread.currentThread().getName());
        }
    }
}
