// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.history;

import java.time.Duration;

/** A time in which leases from checkpoints may be unconfirmed. Without a call of {@link #ended}, it never ends. */
public final class Restoration {

    private final History history;
    private final long startNanos;
    private volatile long endNanos = Interval.NEVER;

    Restoration(History history) {
        this.history = history;
        this.startNanos = history.nowNanos();
    }

    /** Records that all nodes are back, so that every restored lease is renewed or expires within this time. */
    public void ended(Duration lease) {
        endNanos = history.nowNanos() + lease.toNanos();
    }

    Interval interval() {
        return new Interval(startNanos, endNanos);
    }
}
