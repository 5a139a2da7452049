// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.Criticality;
import io.tagbahn.model.Overloaded;
import io.tagbahn.net.LoopTimes;
import io.tagbahn.server.edge.AdmissionController;
import io.tagbahn.server.edge.Operation;
import java.net.SocketAddress;
import java.util.Optional;

/**
 * Admission control for DNS queries. Every query has the criticality of a lookup and is charged to the quota of its
 * source address, because DNS carries no other identity. Confined to one thread.
 */
final class DnsAdmission {

    private static final Criticality KIND = Operation.DISCOVER.criticality().orElseThrow();

    private final AdmissionController front;
    private final LoopTimes times;
    private boolean isKnown;
    private Optional<AdmissionController.LoopGate> door = Optional.empty();

    DnsAdmission(AdmissionController front, LoopTimes times) {
        this.front = front;
        this.times = times;
    }

    /** Creates the gate on the first query, so that it is created on the event loop that owns it. */
    private Optional<AdmissionController.LoopGate> door() {
        if (!isKnown) {
            isKnown = true;
            door = front.newGate(times);
        }
        return door;
    }

    /** Returns the earliest time at which a query that was just read may have arrived. */
    long unreadSince(long nowNanos) {
        return times.unreadSince(nowNanos);
    }

    /**
     * Returns whether to serve a query.
     *
     * @param sinceNanos earliest possible arrival time of the query, on the same clock as {@code nowNanos}
     */
    boolean admits(SocketAddress sender, long sinceNanos, long nowNanos) {
        if (door().flatMap(loop -> loop.reject(KIND, nowNanos - sinceNanos, nowNanos))
                .isPresent()) {
            return false;
        }
        try {
            front.admitted(CallContext.NONE, nowNanos, sender);
            return true;
        } catch (Overloaded overQuota) {
            return false;
        }
    }

    /** Records that an admitted query started to wait for other nodes. */
    void waits() {
        door().ifPresent(loop -> loop.waitStarted(KIND));
    }

    /** Records that a query finished waiting for other nodes. */
    void answered(long tookNanos) {
        door().ifPresent(loop -> loop.waitEnded(KIND, tookNanos));
    }
}
