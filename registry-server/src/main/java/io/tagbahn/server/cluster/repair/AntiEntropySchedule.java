// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.repair;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.server.cluster.view.ClusterView;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * When a node repairs: now and then, and a few times in a row once nodes are back that were apart, since each side may
 * hold what the other was never told of.
 */
public final class AntiEntropySchedule {

    /** Homes of each rank compare; what one round has brought home, the next one spreads from there. */
    private static final int AFTER_REUNION = 2 * (ClusterView.HOMES - 1);

    private static final Duration SOON = Duration.ofMillis(300);

    private static final Logger log = LoggerFactory.getLogger(AntiEntropySchedule.class);

    private final AntiEntropy repairer;
    private final Duration interval;
    private final Scheduler timer;
    private final RandomGenerator random;
    private final LongAdder done = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final LongAdder copies = new LongAdder();
    private Scheduler.Scheduled next = () -> {};
    private boolean isUnderWay;
    private int hurried;
    private boolean closed;

    /** @param random for the times: nodes that were started together should not repair together */
    public AntiEntropySchedule(AntiEntropy repairer, Duration interval, Scheduler timer, RandomGenerator random) {
        this.repairer = repairer;
        this.interval = interval;
        this.timer = timer;
        this.random = random;
    }

    public synchronized void start() {
        next = timer.after(untilNext(), this::round);
    }

    /** Nodes that were apart agree again on who owns what. */
    public synchronized void reunited() {
        hurried = AFTER_REUNION;
        if (!isUnderWay && !closed) {
            next.cancel();
            next = timer.after(untilNext(), this::round);
        }
    }

    private Duration untilNext() {
        long nanos = hurried > 0 ? SOON.toNanos() : interval.toNanos();
        return Duration.ofNanos(nanos / 2 + random.nextLong(nanos));
    }

    private void round() {
        synchronized (this) {
            if (closed) {
                return;
            }
            isUnderWay = true;
            hurried = Math.max(0, hurried - 1);
        }
        repairer.round().whenComplete((count, error) -> {
            if (error == null) {
                done.increment();
                copies.add(count);
                if (count > 0) {
                    log.info("repaired {} copies", count);
                }
            } else {
                failed.increment();
            }
            synchronized (this) {
                isUnderWay = false;
                if (closed) {
                    return;
                }
                next = timer.after(untilNext(), this::round);
            }
            if (error != null) {
                log.warn(
                        "a round of repair ended early: {}",
                        Futures.cause(error).toString());
            }
        });
    }

    public synchronized void close() {
        closed = true;
        next.cancel();
    }

    /** Rounds that were finished, in all. */
    public long done() {
        return done.sum();
    }

    /** Rounds that ended early, in all. */
    public long failed() {
        return failed.sum();
    }

    /** Copies that were sent, taken out or moved, in all. */
    public long copies() {
        return copies.sum();
    }
}
