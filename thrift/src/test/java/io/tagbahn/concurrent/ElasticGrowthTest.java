// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The executor adds threads for tasks that block, but not for tasks that need more CPU time. */
class ElasticGrowthTest {

    private static final int TASKS = 200;

    private final ElasticExecutor executor = new ElasticExecutor("elastic");

    @AfterEach
    void release() {
        executor.release();
    }

    @Test
    void backlogOfTasksThatComputeStartsFewThreads() throws InterruptedException {
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        AtomicLong work = new AtomicLong();
        CountDownLatch finished = new CountDownLatch(TASKS);
        for (int i = 0; i < TASKS; i++) {
            executor.execute(() -> {
                threads.add(Thread.currentThread());
                // All tasks end together, so none finishes while the executor decides.
                while (work.incrementAndGet() < 20_000_000) {
                    if (threads.size() > 32) {
                        break;
                    }
                }
                finished.countDown();
            });
        }

        assertThat(finished.await(60, TimeUnit.SECONDS)).isTrue();
        assertThat(threads.size()).isLessThanOrEqualTo(32);
    }

    @Test
    void eachTaskThatWaitsForInputGetsAThread() throws IOException, InterruptedException {
        List<Selector> selectors = new ArrayList<>();
        CountDownLatch started = new CountDownLatch(40);
        try {
            for (int i = 0; i < 40; i++) {
                Selector selector = Selector.open();
                selectors.add(selector);
                executor.execute(() -> {
                    started.countDown();
                    try (selector) {
                        selector.select();
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
            }
            assertThat(started.await(60, TimeUnit.SECONDS)).isTrue();
        } finally {
            selectors.forEach(Selector::wakeup);
        }
    }
}
