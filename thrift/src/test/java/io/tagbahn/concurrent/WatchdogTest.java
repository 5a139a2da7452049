// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Watches a real thread, with a clock that moves only when the watchdog observes. */
final class WatchdogTest {

    private long nowNanos;
    private final List<String> events = new ArrayList<>();
    private final Watchdog watchdog = new Watchdog(Duration.ofSeconds(1), () -> nowNanos);
    private final ThreadScheduler worker = new ThreadScheduler("worker", ThreadScheduler.OnClose.DISCARD);
    private final Semaphore permits = new Semaphore(0);

    @BeforeEach
    void watch() {
        watchdog.watch(worker.progress());
        watchdog.addListener(new Watchdog.Listener() {
            @Override
            public void stalled(String thread) {
                events.add(thread + " stalled");
            }

            @Override
            public void recovered(String thread) {
                events.add(thread + " recovered");
            }
        });
    }

    @AfterEach
    void close() {
        permits.release(1_000);
        worker.close();
    }

    private void observe(int times) {
        for (int i = 0; i < times; i++) {
            nowNanos += ThreadStallDetector.INTERVAL.toNanos();
            watchdog.observe();
        }
    }

    @Test
    void blockedThreadIsReportedOnceAndThenFailsLiveness() {
        worker.execute(permits::acquireUninterruptibly);
        await().until(permits::hasQueuedThreads);

        observe(20);
        assertThat(events).containsExactly("worker stalled");
        assertThat(watchdog.stalledCount()).isOne();
        assertThat(watchdog.isLive()).isTrue();
        observe(300);
        assertThat(watchdog.isLive()).isFalse();

        permits.release();
        CompletableFuture.runAsync(() -> {}, worker).join();
        observe(1);
        assertThat(events).containsExactly("worker stalled", "worker recovered");
        assertThat(watchdog.stalledCount()).isZero();
        assertThat(watchdog.isLive()).isTrue();
    }

    @Test
    void threadThatBlocksBeforeTheFirstObservationIsReportedAsSoon() {
        ExecutorService early = Executors.newSingleThreadExecutor();
        watchdog.watch("early", early);
        early.execute(permits::acquireUninterruptibly);
        await().until(permits::hasQueuedThreads);

        observe(20);
        early.shutdown();

        assertThat(events).contains("early stalled");
    }

    @Test
    void threadThatWasStoppedOnPurposeIsNotStalled() {
        worker.progress().end();
        worker.close();

        observe(300);

        assertThat(events).isEmpty();
    }

    @Test
    void threadWithALongQueueIsNotStalled() {
        Semaphore begun = new Semaphore(0);
        for (int i = 0; i < 500; i++) {
            worker.execute(() -> {
                begun.release();
                permits.acquireUninterruptibly();
            });
        }
        for (int i = 0; i < 500; i++) {
            begun.acquireUninterruptibly();
            observe(5);
            permits.release();
        }

        assertThat(events).isEmpty();
    }
}
