// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Limits concurrent calls with a fixed number of slots and a bounded FIFO queue. */
final class Bulkhead {

    private final int slots;
    private final int waitingMax;

    @GuardedBy("this")
    private int free;

    @GuardedBy("this")
    private final Deque<CompletableFuture<Void>> waiting = new ArrayDeque<>();

    Bulkhead(int slots, int waitingMax) {
        this.slots = slots;
        this.free = slots;
        this.waitingMax = waitingMax;
    }

    /** Returns a future that completes when a slot is granted, or empty if the queue is full. */
    synchronized Optional<CompletableFuture<Void>> enter() {
        if (free > 0) {
            free--;
            return Optional.of(CompletableFuture.completedFuture(null));
        }
        if (waiting.size() >= waitingMax) {
            return Optional.empty();
        }
        CompletableFuture<Void> slot = new CompletableFuture<>();
        waiting.add(slot);
        return Optional.of(slot);
    }

    /** Returns whether calls have reached the last quarter of the slots. */
    synchronized boolean isCrowded() {
        return slots - free > shareAfter(0);
    }

    /** Returns how many slots a provider with a backup may use: three quarters of those that the better providers have not taken. */
    int shareAfter(int taken) {
        int left = slots - taken;
        return left - left / 4;
    }

    /** Stops waiting. Returns false if the slot was already granted; it must then be released. */
    @SuppressWarnings("ReferenceEquality") // compares identities
    synchronized boolean abandon(CompletableFuture<Void> slot) {
        return waiting.removeIf(each -> each == slot);
    }

    /** Releases a slot, handing it to the next waiter if there is one. */
    void leave() {
        CompletableFuture<Void> next;
        synchronized (this) {
            next = waiting.poll();
            if (next == null) {
                free++;
            }
        }
        if (next != null) {
            next.complete(null);
        }
    }

    /** Admits all waiters regardless of the limit. Used on close, so that they fail promptly. */
    void admitAll() {
        List<CompletableFuture<Void>> all;
        synchronized (this) {
            all = List.copyOf(waiting);
            waiting.clear();
            free -= all.size();
        }
        all.forEach(slot -> slot.complete(null));
    }
}
