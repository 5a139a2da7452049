// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.limits;

import io.tagbahn.model.Namespace;
import java.util.HashMap;
import java.util.Map;

/**
 * A limit on a node's capacity that namespaces share. One namespace may use all of it. So that it cannot lock the others out,
 * every namespace but the largest may then go on into a reserve of a further tenth. Thread-safe.
 */
public final class SharedLimit {

    private static final int RESERVE_DIVISOR = 10;

    private final long max;
    private final Map<Namespace, Long> used = new HashMap<>();
    private long total;

    public SharedLimit(long max) {
        this.max = max;
    }

    /** Returns true if the namespace may take this much more. */
    public synchronized boolean allows(Namespace namespace, long amount) {
        if (total + amount <= max) {
            return true;
        }
        long own = used.getOrDefault(namespace, 0L) + amount;
        return total + amount <= max + max / RESERVE_DIVISOR
                && used.values().stream().anyMatch(other -> other > own);
    }

    /** Records that a namespace has taken an amount, or has given it back if it is negative. */
    public synchronized void add(Namespace namespace, long amount) {
        total += amount;
        used.compute(namespace, (same, before) -> {
            long after = (before == null ? 0 : before) + amount;
            return after == 0 ? null : after;
        });
    }

    public synchronized long total() {
        return total;
    }
}
