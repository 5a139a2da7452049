// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.leases;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Unreachable;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A client's registrations that have not ended, at most one for each instance. Any thread may add or remove one, but
 * their state is confined to the timer thread.
 */
final class ActiveLeases {

    private final int max;
    private final Map<InstanceId, LeaseState> leases = new ConcurrentHashMap<>();
    private volatile boolean closed;

    ActiveLeases(int max) {
        this.max = max;
    }

    /**
     * Adds a new registration.
     *
     * @throws Unreachable if the client is closed
     * @throws IllegalStateException if the instance already has one, or there are too many
     */
    synchronized void add(LeaseState lease) {
        if (closed) {
            throw new Unreachable("the client is closed");
        }
        if (leases.size() >= max) {
            throw new IllegalStateException(
                    "this client already has " + max + " registrations; close some or raise lease.registrationsMax");
        }
        if (leases.putIfAbsent(lease.id, lease) != null) {
            throw new IllegalStateException(
                    lease.id + " is already registered by this client; update its registration instead");
        }
    }

    /** Removes a registration, unless a later one has taken its id. */
    void remove(LeaseState lease) {
        leases.remove(lease.id, lease);
    }

    @Nullable
    LeaseState get(InstanceId id) {
        return leases.get(id);
    }

    Collection<LeaseState> all() {
        return leases.values();
    }

    int size() {
        return leases.size();
    }

    /** Refuses further registrations. */
    synchronized void close() {
        closed = true;
    }
}
