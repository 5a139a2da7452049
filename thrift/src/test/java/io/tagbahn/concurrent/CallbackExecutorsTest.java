// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class CallbackExecutorsTest {

    @Test
    void elasticExecutorGrowsToItsLimitThenQueuesThenRejects() throws Exception {
        ElasticExecutor executor = new ElasticExecutor("elastic");
        CompletableFuture<Void> released = new CompletableFuture<>();
        CountDownLatch started = new CountDownLatch(ElasticExecutor.THREADS_MAX);
        CountDownLatch queued = new CountDownLatch(ElasticExecutor.WAITING_MAX);
        try {
            for (int i = 0; i < ElasticExecutor.THREADS_MAX; i++) {
                executor.execute(() -> {
                    started.countDown();
                    released.join();
                });
            }
            assertThat(started.await(60, TimeUnit.SECONDS)).isTrue();
            for (int i = 0; i < ElasticExecutor.WAITING_MAX; i++) {
                executor.execute(queued::countDown);
            }
            assertThatThrownBy(() -> executor.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
        } finally {
            released.complete(null);
            executor.release();
        }
        assertThat(queued.await(60, TimeUnit.SECONDS)).isTrue();
    }

    /** On 16 threads the last task would wait for over half a second, so the result does not depend on the machine's speed. */
    @Test
    void elasticExecutorGrowsForABacklogOfTasksThatBlockBriefly() throws Exception {
        ElasticExecutor executor = new ElasticExecutor("elastic");
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        CountDownLatch finished = new CountDownLatch(10_000);
        for (int i = 0; i < 10_000; i++) {
            executor.execute(() -> {
                threads.add(Thread.currentThread());
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
                finished.countDown();
            });
        }
        assertThat(finished.await(60, TimeUnit.SECONDS)).isTrue();
        executor.release();
        assertThat(threads).hasSizeGreaterThan(16);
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
