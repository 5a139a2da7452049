// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.repair;

import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.text.Causes;
import io.tagbahn.text.Plural;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules anti-entropy rounds: periodically with jitter, and several in quick succession after a partition heals,
 * because each side may have writes that the other missed. Thread-safe.
 */
public final class AntiEntropySchedule {

    /**
     * Rounds after a partition heals. Every home rank compares, and what one round brings to a home, the next sends on
     * to the owners.
     */
    private static final int ROUNDS_AFTER_HEAL = 2 * (ClusterView.HOMES - 1);

    private static final Duration SOON = Duration.ofMillis(300);

    private static final Logger log = LoggerFactory.getLogger(AntiEntropySchedule.class);

    private final AntiEntropy antiEntropy;
    private final Duration interval;
    private final Scheduler timer;
    private final RandomGenerator random;
    private final LongAdder done = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final LongAdder copies = new LongAdder();
    private Scheduler.Scheduled next = () -> {};
    private boolean running;
    private int quickRoundsLeft;
    private boolean closed;

    /**
     * @param random jitters the interval by a factor of 0.5 to 1.5, so that nodes started together do not repair
     *     together
     */
    public AntiEntropySchedule(AntiEntropy antiEntropy, Duration interval, Scheduler timer, RandomGenerator random) {
        this.antiEntropy = antiEntropy;
        this.interval = interval;
        this.timer = timer;
        this.random = random;
    }

    public synchronized void start() {
        next = timer.after(untilNext(), this::round);
    }

    /**
     * Starts the quick rounds. Call only once the ring has settled; earlier, copies for the old rings would look like
     * surplus.
     */
    public synchronized void partitionHealed() {
        quickRoundsLeft = ROUNDS_AFTER_HEAL;
        if (!running && !closed) {
            next.cancel();
            next = timer.after(untilNext(), this::round);
        }
    }

    private Duration untilNext() {
        long nanos = quickRoundsLeft > 0 ? SOON.toNanos() : interval.toNanos();
        return Duration.ofNanos(nanos / 2 + random.nextLong(nanos));
    }

    private void round() {
        synchronized (this) {
            if (closed) {
                return;
            }
            running = true;
            quickRoundsLeft = Math.max(0, quickRoundsLeft - 1);
        }
        antiEntropy.round().whenComplete((count, error) -> {
            if (error == null) {
                done.increment();
                copies.add(count);
                if (count > 0) {
                    log.info("anti-entropy repaired {}", Plural.of(count, "copy", "copies"));
                }
            } else {
                failed.increment();
            }
            synchronized (this) {
                running = false;
                if (closed) {
                    return;
                }
                next = timer.after(untilNext(), this::round);
            }
            if (error != null) {
                log.warn("an anti-entropy round ended early: {}", Causes.describe(error));
            }
        });
    }

    public synchronized void close() {
        closed = true;
        next.cancel();
    }

    /** Returns the total of completed rounds. */
    public long done() {
        return done.sum();
    }

    /** Returns the total of rounds that ended early. */
    public long failed() {
        return failed.sum();
    }

    /** Returns the total of copies sent, removed or moved. */
    public long copies() {
        return copies.sum();
    }
}
