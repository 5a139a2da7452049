// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.history;

import java.time.Duration;

/** A time in which messages between running nodes are lost. Without a call of {@link #healed}, it never ends. */
public final class Partition {

    private final History history;
    private final long startNanos;
    private volatile long endNanos = Interval.NEVER;

    Partition(History history) {
        this.history = history;
        this.startNanos = history.nowNanos();
    }

    /** @param convergence the time that the cluster may take from now on to repair what the partition caused */
    public void healed(Duration convergence) {
        history.event("partition healed");
        endNanos = history.nowNanos() + convergence.toNanos();
    }

    Interval interval() {
        return new Interval(startNanos, endNanos);
    }
}
