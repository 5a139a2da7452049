// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.concurrent.ThreadScheduler.OnClose;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ThreadSchedulerTest {

    private static final Duration NEVER = Duration.ofDays(1);

    private final CompletableFuture<Thread> ranOn = new CompletableFuture<>();

    @Test
    void keepsRunningOnItsDaemonThreadAfterATaskFails() throws Exception {
        try (ThreadScheduler scheduler = new ThreadScheduler("worker", OnClose.DISCARD)) {
            scheduler.execute(() -> {
                throw new IllegalStateException("expected by the test");
            });
            scheduler.execute(this::task);

            Thread thread = ranOn.get(1, TimeUnit.MINUTES);
            assertThat(thread.getName()).isEqualTo("worker");
            assertThat(thread.isDaemon()).isTrue();
        }
    }

    @Test
    void decoratesTasksOnTheSubmittingThread() throws Exception {
        List<Thread> decoratedOn = new ArrayList<>();
        try (ThreadScheduler scheduler = new ThreadScheduler("worker", OnClose.DISCARD, original -> {
            decoratedOn.add(Thread.currentThread());
            return this::task;
        })) {
            scheduler.execute(() -> {});

            assertThat(decoratedOn).containsExactly(Thread.currentThread());
            assertThat(ranOn.get(1, TimeUnit.MINUTES).getName()).isEqualTo("worker");
        }
    }

    @Test
    void discardDropsNewTasksSilently() {
        closed(OnClose.DISCARD).execute(this::task);

        assertThat(ranOn).isNotDone();
    }

    @Test
    void rejectThrowsForNewTasks() {
        assertThatThrownBy(() -> closed(OnClose.REJECT).execute(this::task))
                .isInstanceOf(RejectedExecutionException.class);
    }

    @Test
    void drainRunsNewTasksAtOnceOnTheCallersThread() {
        closed(OnClose.DRAIN).after(NEVER, this::task);

        assertThat(ranOn).isCompletedWithValue(Thread.currentThread());
    }

    @Test
    void drainStillRunsPendingTasks() throws Exception {
        try (ThreadScheduler scheduler = new ThreadScheduler("worker", OnClose.DRAIN)) {
            scheduler.after(Duration.ofMillis(100), this::task);
        }

        assertThat(ranOn.get(1, TimeUnit.MINUTES).getName()).isEqualTo("worker");
    }

    private void task() {
        ranOn.complete(Thread.currentThread());
    }

    private static ThreadScheduler closed(OnClose onClose) {
        ThreadScheduler scheduler = new ThreadScheduler("worker", onClose);
        scheduler.close();
        return scheduler;
    }
}
