// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.client.calls.BreakerConfig;
import io.tagbahn.client.resilience.SlidingCounts;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * A per-host circuit breaker. When closed it counts failures, when open it rejects calls for a while, and when half
 * open it admits a few probes whose outcomes decide the next state.
 *
 * <p>An admitted call holds a permit and returns it through {@link #succeeded}, {@link #failed} or {@link #released}. A
 * probe slot that is not returned is reassigned after {@code probeTimeout}, and permits from before the last state
 * change are ignored. The breaker therefore never gets stuck half open, whatever callers do.
 */
final class CircuitBreaker {

    /** The breaker's state. */
    enum State {
        CLOSED,
        OPEN,
        HALF_OPEN
    }

    /** Notified of state changes while the breaker's lock is held. */
    interface Listener {
        void changed(State from, State to);
    }

    /** Returned instead of a permit if the call is not allowed. */
    static final long REFUSED = -1;

    /** The permit of a call that bypasses the breaker. Its outcome is ignored. */
    static final long BYPASS = -2;

    /** If no other host is left, probing starts after {@code openFor} divided by this. */
    private static final int EARLY_PART = 10;

    private static final int CALLS = 0;
    private static final int FAILURES = 1;
    private static final int SLOT_BITS = 5;

    private final BreakerConfig config;
    private final LongSupplier nanos;
    private final Listener listener;
    private final long openForNanos;
    private final long probeTimeoutNanos;

    private volatile State state = State.CLOSED;
    private volatile long openedAtNanos;
    /** Counts state changes. Incremented under the lock, before the state is written. */
    private final AtomicLong epoch = new AtomicLong();

    /** While half open: whether a probe slot is free, and when the next occupied slot times out. */
    private volatile boolean slotFree;

    private volatile long nextLapseNanos;

    @GuardedBy("this")
    private final long[] grantedAtNanos;

    @GuardedBy("this")
    private final boolean[] granted;

    @GuardedBy("this")
    private SlidingCounts counts;

    @GuardedBy("this")
    private int failuresInRow;

    @GuardedBy("this")
    private int probesSucceeded;

    /** Whether {@code probesSucceeded} is positive. */
    private volatile boolean isRecovering;

    CircuitBreaker(BreakerConfig config, LongSupplier nanos, Listener listener) {
        this.config = config;
        this.nanos = nanos;
        this.listener = listener;
        this.openForNanos = config.openFor().toNanos();
        this.probeTimeoutNanos = config.probeTimeout().toNanos();
        this.grantedAtNanos = new long[config.probes()];
        this.granted = new boolean[config.probes()];
        this.counts = new SlidingCounts(2, config.window(), nanos.getAsLong());
    }

    State state() {
        return state;
    }

    /** Returns whether the breaker is half open, and a probe has succeeded. */
    boolean isRecovering() {
        return isRecovering;
    }

    static boolean isProbe(long permit) {
        return permit > 0 && slotOf(permit) >= 0;
    }

    private static int slotOf(long permit) {
        return (int) (permit & ((1 << SLOT_BITS) - 1)) - 1;
    }

    /** Returns whether a call would probably be admitted. Lock-free; acquires nothing. */
    boolean admits(long nowNanos) {
        return switch (state) {
            case CLOSED -> true;
            case OPEN -> nowNanos - openedAtNanos >= openForNanos;
            case HALF_OPEN -> slotFree || nowNanos - nextLapseNanos >= 0;
        };
    }

    /** Returns a permit, or {@link #REFUSED}. */
    long acquire() {
        long epochNow = epoch.get(); // read before the state: a change in between voids the permit
        if (state == State.CLOSED) {
            return epochNow << SLOT_BITS;
        }
        return acquire(openForNanos);
    }

    /** Acquires a permit for a call that no other host can take. An open breaker starts probing early. */
    long acquireEarly() {
        return acquire(openForNanos / EARLY_PART);
    }

    /** Acquires a permit without waiting for an open breaker. The number of probes is limited as usual. */
    long acquireAtOnce() {
        return acquire(0);
    }

    /** @param openNanos minimum time to stay open */
    private synchronized long acquire(long openNanos) {
        long now = nanos.getAsLong();
        if (state == State.OPEN && now - openedAtNanos >= openNanos) {
            transitionTo(State.HALF_OPEN);
        }
        return switch (state) {
            case CLOSED -> permit(0);
            case OPEN -> REFUSED;
            case HALF_OPEN -> probe(now);
        };
    }

    /** Allows a single probe until one has succeeded, so that a dead host delays only one call. */
    @GuardedBy("this")
    private int probesAtOnce() {
        return Math.min(granted.length, probesSucceeded + 1);
    }

    @GuardedBy("this")
    private long probe(long now) {
        for (int slot = 0; slot < probesAtOnce(); slot++) {
            if (!granted[slot] || now - grantedAtNanos[slot] >= probeTimeoutNanos) {
                granted[slot] = true;
                grantedAtNanos[slot] = now;
                updateSlots();
                return permit(slot + 1);
            }
        }
        return REFUSED;
    }

    /** Records that the host responded. */
    synchronized void succeeded(long permit) {
        if (isVoid(permit)) {
            return;
        }
        if (state == State.HALF_OPEN) {
            probesSucceeded++;
            isRecovering = true;
            free(permit);
            if (probesSucceeded >= config.probes()) {
                transitionTo(State.CLOSED);
            }
            return;
        }
        failuresInRow = 0;
        counts.add(CALLS, nanos.getAsLong());
    }

    /** Records that the host failed. */
    void failed(long permit) {
        failed(permit, 0);
    }

    /**
     * Records that the host failed.
     *
     * @param diverted calls diverted from the host that would have failed too
     */
    synchronized void failed(long permit, int diverted) {
        if (isVoid(permit)) {
            return;
        }
        if (state == State.HALF_OPEN) {
            transitionTo(State.OPEN);
            return;
        }
        long now = nanos.getAsLong();
        counts.add(CALLS, now);
        counts.add(FAILURES, now);
        failuresInRow += 1 + diverted;
        long calls = counts.sum(CALLS, now);
        if (failuresInRow >= config.failuresInRow()
                || (calls >= config.callsMin() && counts.sum(FAILURES, now) >= calls * config.failureShare())) {
            transitionTo(State.OPEN);
        }
    }

    /** Returns a permit without an outcome, because the call was cancelled, rejected or not sent. */
    synchronized void released(long permit) {
        if (!isVoid(permit) && state == State.HALF_OPEN) {
            free(permit);
        }
    }

    @GuardedBy("this")
    private void transitionTo(State next) {
        State before = state;
        epoch.incrementAndGet();
        failuresInRow = 0;
        probesSucceeded = 0;
        isRecovering = false;
        Arrays.fill(granted, false);
        long now = nanos.getAsLong();
        counts = new SlidingCounts(2, config.window(), now);
        updateSlots();
        openedAtNanos = now;
        state = next;
        listener.changed(before, next);
    }

    @GuardedBy("this")
    private void updateSlots() {
        boolean free = false;
        long lapse = Long.MAX_VALUE;
        long now = nanos.getAsLong();
        for (int slot = 0; slot < probesAtOnce(); slot++) {
            free |= !granted[slot];
            lapse = Math.min(lapse, grantedAtNanos[slot] + probeTimeoutNanos - now);
        }
        nextLapseNanos = now + lapse;
        slotFree = free;
    }

    /** Frees a probe slot. If the slot had timed out and been reassigned, this admits at most one extra probe. */
    @GuardedBy("this")
    private void free(long permit) {
        int slot = slotOf(permit);
        if (slot >= 0) {
            granted[slot] = false;
            updateSlots();
        }
    }

    private long permit(int slot) {
        return epoch.get() << SLOT_BITS | slot;
    }

    private boolean isVoid(long permit) {
        return permit >> SLOT_BITS != epoch.get() || state == State.OPEN;
    }
}
