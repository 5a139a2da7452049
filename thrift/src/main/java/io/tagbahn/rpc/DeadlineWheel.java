// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A hashed timing wheel for call deadlines, with constant-time insertion and removal. Confined to one thread; the
 * caller supplies the time.
 */
final class DeadlineWheel {

    static final long TICK_NANOS = 4_000_000;
    private static final int SLOTS = 512;
    private static final int SLOTS_AHEAD_MAX = 64;

    private final @Nullable PendingCall<?>[] slots = new PendingCall<?>[SLOTS];
    private long tick;
    private int size;

    DeadlineWheel(long nowNanos) {
        tick = Math.floorDiv(nowNanos, TICK_NANOS);
    }

    /** Skips time during which the wheel was empty. */
    void skipTo(long nowNanos) {
        tick = Math.max(tick, Math.floorDiv(nowNanos, TICK_NANOS));
    }

    int size() {
        return size;
    }

    /** Returns when to advance next: at the next slot that has a call, and at the latest in about a quarter of a second. */
    long nextNanos() {
        long next = tick + 1;
        while (next < tick + SLOTS_AHEAD_MAX && slots[(int) Math.floorMod(next, (long) SLOTS)] == null) {
            next++;
        }
        return next * TICK_NANOS;
    }

    void add(PendingCall<?> call) {
        // An overdue call goes into the next slot to be visited.
        long due = Math.max(Math.floorDiv(call.deadlineNanos, TICK_NANOS) + 1, tick + 1);
        int slot = (int) Math.floorMod(due, (long) SLOTS);
        PendingCall<?> head = slots[slot];
        call.slot = slot;
        call.before = null;
        call.after = head;
        if (head != null) {
            head.before = call;
        }
        slots[slot] = call;
        size++;
    }

    void remove(PendingCall<?> call) {
        if (call.slot < 0) {
            return;
        }
        PendingCall<?> before = call.before;
        PendingCall<?> after = call.after;
        if (before == null) {
            slots[call.slot] = after;
        } else {
            before.after = after;
        }
        if (after != null) {
            after.before = before;
        }
        call.slot = -1;
        call.before = null;
        call.after = null;
        size--;
    }

    /** Removes the calls whose deadline has passed and hands them to the consumer. */
    void advance(long nowNanos, Consumer<PendingCall<?>> expired) {
        long now = Math.floorDiv(nowNanos, TICK_NANOS);
        // After a long pause, visit each slot only once.
        tick = Math.max(tick, now - SLOTS);
        while (tick < now) {
            tick++;
            PendingCall<?> call = slots[(int) Math.floorMod(tick, (long) SLOTS)];
            while (call != null) {
                PendingCall<?> after = call.after;
                if (call.deadlineNanos - nowNanos <= 0) {
                    remove(call);
                    expired.accept(call);
                }
                call = after;
            }
        }
    }
}
