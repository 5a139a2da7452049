// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The executor adds threads for tasks that block, but not for tasks that need more CPU time. */
@Tag("extended")
class ElasticGrowthTest {

    private static final int TASKS = 200;

    private final ElasticExecutor executor = new ElasticExecutor("elastic");

    @AfterEach
    void release() {
        executor.release();
    }

    @Test
    void backlogOfTasksThatComputeStartsFewThreads() throws InterruptedException {
        CountDownLatch tooManyStarted = new CountDownLatch(33);
        AtomicBoolean isOver = new AtomicBoolean();
        try {
            for (int i = 0; i < TASKS; i++) {
                executor.execute(() -> {
                    tooManyStarted.countDown();
                    while (!isOver.get()) {
                        Thread.onSpinWait();
                    }
                });
            }
            assertThat(tooManyStarted.await(1, TimeUnit.SECONDS)).isFalse();
        } finally {
            isOver.set(true);
        }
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
