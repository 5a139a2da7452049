// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import io.tagbahn.concurrent.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;

/** The threads of a simulated node. Each runs its tasks at once and in order, unless it is stalled. */
final class SimulatedThreads {

    enum Job {
        WRITER,
        TIMER,
        ONTOLOGIES,
        MATCHER,
        /** Serves the watches and the mirror of all records. */
        OTHER;

        /** Returns true if the thread must not block, so that a node's watchdog follows it. */
        boolean isWatched() {
            return this != ONTOLOGIES && this != MATCHER;
        }
    }

    private final BiConsumer<Duration, Runnable> later;

    /** The waiting tasks of each stalled thread. */
    private final Map<Job, Queue<Runnable>> stalled = new EnumMap<>(Job.class);

    /** @param later runs a task after a delay, while the process runs */
    SimulatedThreads(BiConsumer<Duration, Runnable> later) {
        this.later = later;
    }

    Executor get(Job job) {
        return task -> execute(job, task);
    }

    private void execute(Job job, Runnable task) {
        Queue<Runnable> waiting = stalled.get(job);
        if (waiting == null) {
            task.run();
        } else {
            waiting.add(task);
        }
    }

    Scheduler scheduler(Job job) {
        return (delay, task) -> {
            boolean[] cancelled = new boolean[1];
            later.accept(
                    delay,
                    () -> execute(job, () -> {
                        if (!cancelled[0]) {
                            task.run();
                        }
                    }));
            return () -> cancelled[0] = true;
        };
    }

    /** Stops one thread for a while, unless it is stalled already. The others go on. */
    void stall(Job job, Duration length) {
        Queue<Runnable> waiting = new ArrayDeque<>();
        if (stalled.putIfAbsent(job, waiting) == null) {
            later.accept(length, () -> {
                while (!waiting.isEmpty()) {
                    waiting.remove().run();
                }
                stalled.remove(job);
            });
        }
    }
}
