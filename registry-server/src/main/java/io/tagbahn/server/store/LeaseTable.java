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
    private final Set<StoredInstance> lapsed = new LinkedHashSet<>();
    private final SelfPreservation preservation;
    private volatile boolean expiryPaused;

    LeaseTable(SelfPreservationConfig config) {
        this.preservation = new SelfPreservation(config);
    }

    /** Returns whether self-preservation has paused expiry. Thread-safe. */
    boolean isExpiryPaused() {
        return expiryPaused;
    }

    int size() {
        return leases.size() + lapsed.size();
    }

    void add(StoredInstance instance, long expiresNanos) {
        leases.add(instance, expiresNanos);
    }

    void renew(StoredInstance instance, long expiresNanos, long nowNanos) {
        if (lapsed.remove(instance)) {
            leases.add(instance, expiresNanos);
            preservation.renewed(nowNanos);
        } else {
            leases.renew(instance, expiresNanos);
        }
    }

    void remove(StoredInstance instance) {
        if (!lapsed.remove(instance)) {
            leases.remove(instance);
        }
    }

    /**
     * Returns the instances to expire now. Their leases stay in the table until they are {@linkplain #remove removed}.
     */
    List<StoredInstance> due(int max, long nowNanos) {
        int ended = 0;
        for (int polled = 0; polled < max; polled++) {
            Optional<StoredInstance> next = leases.poll(nowNanos);
            if (next.isEmpty()) {
                break;
            }
            lapsed.add(next.get());
            if (!next.get().isEnding()) {
                ended++; // leases in their grace period were counted when it began
            }
        }
        boolean paused = preservation.shouldPause(ended, leases.size() + lapsed.size(), nowNanos);
        expiryPaused = paused;
        if (paused) {
            return List.of();
        }
        List<StoredInstance> due = new ArrayList<>(Math.min(max, lapsed.size()));
        for (Iterator<StoredInstance> all = lapsed.iterator(); all.hasNext() && due.size() < max; ) {
            due.add(all.next());
        }
        return due;
    }
}
