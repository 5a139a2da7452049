// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.limits;

import io.tagbahn.model.Namespace;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * A limit on a node's capacity that namespaces share. One namespace may use all of it. So that it cannot lock the others out,
 * a reserve of a further tenth goes to those that have grown least. Thread-safe.
 *
 * <p>A namespace's growth is what it has taken beyond nine tenths of the limit. It may use the reserve as long as its growth
 * is no more than what is left of the reserve. The namespace that has filled the node therefore gets nothing, and any other
 * gets half of the rest.
 */
public final class SharedLimit {

    private static final int RESERVE_DIVISOR = 10;

    private static final class Growth {
        private long amount;

        /** The part of the amount that is from before the last call of {@link SharedLimit#age}. */
        private long old;
    }

    private final LongSupplier max;
    private final Map<Namespace, Growth> grown = new HashMap<>();
    private volatile long total;
    private boolean hasRefused;

    /** The part of the total beyond the limit that this node has taken over from others. */
    private long inherited;

    public SharedLimit(long max) {
        this(() -> max);
    }

    /** @param max must not take a lock */
    public SharedLimit(LongSupplier max) {
        this.max = max;
    }

    /** Returns true if the namespace may take this much more. */
    public synchronized boolean allows(Namespace namespace, long amount) {
        if (total + amount <= max.getAsLong()) {
            return true;
        }
        Growth growth = grown.get(namespace);
        boolean isAllowed = (growth == null ? 0 : growth.amount) + amount <= reserveLeft();
        hasRefused |= !isAllowed;
        return isAllowed;
    }

    /** Returns how much of the reserve is unused. */
    public synchronized long reserveLeft() {
        long limit = max.getAsLong();
        return Math.max(0, limit / RESERVE_DIVISOR - Math.max(0, total - limit - inherited));
    }

    /** Records that a namespace has taken an amount, or has given it back if it is negative. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // synchronized
    public synchronized void add(Namespace namespace, long amount) {
        total += amount;
        long limit = max.getAsLong();
        inherited = Math.min(inherited, Math.max(0, total - limit));
        long excess = total - (limit - limit / RESERVE_DIVISOR);
        if (excess > 0) {
            Growth growth = grown.computeIfAbsent(namespace, first -> new Growth());
            growth.amount += Math.min(amount, excess);
            growth.old = Math.min(growth.old, growth.amount);
            if (growth.amount <= 0) {
                grown.remove(namespace);
            }
        } else if (!grown.isEmpty()) {
            grown.clear();
        }
    }

    /** Records an amount that this node takes over from another. It is nobody's growth, and leaves the reserve as it is. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // synchronized
    public synchronized void inherit(long amount) {
        total += amount;
        inherited += Math.max(0, Math.min(amount, total - max.getAsLong()));
    }

    /** Forgets the growth from before the previous call, unless the limit has been reached. Waiting gains a runaway nothing. */
    public synchronized void age() {
        if (!hasRefused && total < max.getAsLong()) {
            for (Growth growth : grown.values()) {
                growth.amount -= growth.old;
                growth.old = growth.amount;
            }
            grown.values().removeIf(growth -> growth.amount == 0);
        }
        hasRefused = false;
    }

    /** Returns the namespaces that have grown too much to use the reserve, starting with the one that has grown most. */
    public synchronized List<Namespace> refused() {
        long left = reserveLeft();
        return grown.entrySet().stream()
                .filter(each -> each.getValue().amount >= left)
                .sorted(Comparator.comparingLong(each -> -each.getValue().amount))
                .map(Map.Entry::getKey)
                .toList();
    }

    public long total() {
        return total;
    }
}
