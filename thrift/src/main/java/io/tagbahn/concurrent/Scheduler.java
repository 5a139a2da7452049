// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.concurrent;

import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * Runs tasks one at a time, immediately or after a delay. Tasks must not block. State that only these tasks touch needs
 * no locks.
 */
public interface Scheduler extends Executor {

    /** A handle to a scheduled task. */
    interface Scheduled {
        /** Cancels the task. Has no effect if the task has started. */
        void cancel();
    }

    /** Schedules a task to run once after the delay. */
    Scheduled after(Duration delay, Runnable task);

    /** Schedules a task to run after the tasks that are already due. */
    @Override
    default void execute(Runnable task) {
        after(Duration.ZERO, task);
    }
}
