// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class CallbackExecutorsTest {

    private final ThreadScheduler timer = new ThreadScheduler("timer", ThreadScheduler.OnClose.DRAIN);
    private final CallbackExecutor executor = new CallbackExecutor("callbacks", timer);

    @AfterEach
    void closeTimer() {
        timer.close();
    }

    @Test
    void tasksBlockAtOnceUpToTheLimitAndFurtherOnesAreRejected() throws InterruptedException {
        CompletableFuture<Void> released = new CompletableFuture<>();
        CountDownLatch started = new CountDownLatch(CallbackExecutor.TASKS_MAX);
        try {
            for (int i = 0; i < CallbackExecutor.TASKS_MAX; i++) {
                executor.execute(() -> {
                    started.countDown();
                    released.join();
                });
            }
            assertThat(started.await(60, TimeUnit.SECONDS)).isTrue();
            assertThatThrownBy(() -> executor.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
        } finally {
            released.complete(null);
        }
        await().ignoreException(RejectedExecutionException.class).untilAsserted(() -> executor.execute(() -> {}));
    }

    @Test
    void taskRunsWhileOthersSpinOnEveryCarrier() {
        AtomicBoolean isOver = new AtomicBoolean();
        try {
            for (int i = 0; i <= Runtime.getRuntime().availableProcessors(); i++) {
                executor.execute(() -> {
                    while (!isOver.get()) {
                        Thread.onSpinWait();
                    }
                });
            }
            assertThat(CompletableFuture.runAsync(() -> {}, executor)).succeedsWithin(Duration.ofSeconds(30));
        } finally {
            isOver.set(true);
        }
    }

    @Test
    void tasksStillRunAfterTheTimerIsClosed() {
        timer.close();

        assertThat(CompletableFuture.runAsync(() -> {}, executor)).succeedsWithin(Duration.ofSeconds(30));
    }

    @Test
    void serialExecutorKeepsTheOrderUpToItsLimitWhateverTasksThrow() {
        List<Runnable> submitted = new ArrayList<>();
        List<Integer> ran = new ArrayList<>();
        SerialExecutor executor = new SerialExecutor(submitted::add);
        executor.execute(() -> {
            Thread.currentThread().interrupt();
            throw new NoClassDefFoundError("metrics");
        });
        List<Integer> numbers =
                IntStream.range(1, SerialExecutor.WAITING_MAX).boxed().toList();
        numbers.forEach(number -> executor.execute(() -> ran.add(number)));
        assertThatThrownBy(() -> executor.execute(() -> ran.add(0))).isInstanceOf(RejectedExecutionException.class);
        assertThat(submitted).hasSize(1);
        submitted.get(0).run();
        assertThat(ran).isEqualTo(numbers);
        assertThat(Thread.interrupted()).isFalse();
    }
}
