// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The leases of a node, including expired ones that {@link SelfPreservation} retains. */
final class LeaseTable {

    private final LeaseHeap leases = new LeaseHeap();
    private final Set<StoredInstance> held = new LinkedHashSet<>();
    private final SelfPreservation guard;
    private volatile boolean holding;

    LeaseTable(SelfPreservationConfig terms) {
        this.guard = new SelfPreservation(terms);
    }

    /** Returns whether self-preservation has paused expiry. Thread-safe. */
    boolean isHolding() {
        return holding;
    }

    int size() {
        return leases.size() + held.size();
    }

    void add(StoredInstance instance, long expiresNanos) {
        leases.add(instance, expiresNanos);
    }

    void renew(StoredInstance instance, long expiresNanos, long nowNanos) {
        if (held.remove(instance)) {
            leases.add(instance, expiresNanos);
            guard.renewed(nowNanos);
        } else {
            leases.renew(instance, expiresNanos);
        }
    }

    void remove(StoredInstance instance) {
        if (!held.remove(instance)) {
            leases.remove(instance);
        }
    }

    /**
     * Returns the instances to expire now. Their leases stay in the table until they are {@linkplain #remove removed}.
     */
    List<StoredInstance> due(int most, long nowNanos) {
        int ended = 0;
        for (int polled = 0; polled < most; polled++) {
            Optional<StoredInstance> next = leases.poll(nowNanos);
            if (next.isEmpty()) {
                break;
            }
            held.add(next.get());
            if (!next.get().isEnding()) {
                ended++; // leases in their grace period were counted when it began
            }
        }
        boolean hold = guard.holds(ended, leases.size() + held.size(), nowNanos);
        holding = hold;
        if (hold) {
            return List.of();
        }
        List<StoredInstance> due = new ArrayList<>(Math.min(most, held.size()));
        for (Iterator<StoredInstance> all = held.iterator(); all.hasNext() && due.size() < most; ) {
            due.add(all.next());
        }
        return due;
    }
}
