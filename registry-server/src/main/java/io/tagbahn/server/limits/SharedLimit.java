// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.limits;

import io.tagbahn.model.Namespace;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A limit on a node's capacity that namespaces share. One namespace may use all of it. So that it cannot lock the others out,
 * every namespace but the largest may then go on into a reserve of a further tenth. Thread-safe.
 */
public final class SharedLimit {

    private static final int RESERVE_DIVISOR = 10;

    private final long max;
    private final Map<Namespace, Long> used = new HashMap<>();
    private volatile long total;

    public SharedLimit(long max) {
        this.max = max;
    }

    /** Returns true if the namespace may take this much more. */
    public boolean allows(Namespace namespace, long amount) {
        return allowsWithin(max, namespace, amount);
    }

    /** Like {@link #allows}, under another limit. */
    public synchronized boolean allowsWithin(long max, Namespace namespace, long amount) {
        if (total + amount <= max) {
            return true;
        }
        long own = used.getOrDefault(namespace, 0L) + amount;
        return total + amount <= max + max / RESERVE_DIVISOR
                && used.values().stream().anyMatch(other -> other > own);
    }

    /** Records that a namespace has taken an amount, or has given it back if it is negative. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // synchronized
    public synchronized void add(Namespace namespace, long amount) {
        total += amount;
        used.compute(namespace, (same, before) -> {
            long after = (before == null ? 0 : before) + amount;
            return after == 0 ? null : after;
        });
    }

    /** Returns the one namespace that may take nothing once the limit is reached, or empty if the reserve is used up too. */
    public synchronized Optional<Namespace> soleRefused() {
        return total >= max + max / RESERVE_DIVISOR
                ? Optional.empty()
                : used.entrySet().stream().max(Map.Entry.comparingByValue()).map(Map.Entry::getKey);
    }

    public long total() {
        return total;
    }
}
