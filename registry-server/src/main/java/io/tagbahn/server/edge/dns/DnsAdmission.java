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
 * The front door as queries of DNS meet it: each matters as a lookup does, and is its sender's, by the address, since
 * nothing else is known of who asks. Confined to one thread.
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

    /** Asked for with the first query, on the thread that it belongs to. */
    private Optional<AdmissionController.LoopGate> door() {
        if (!isKnown) {
            isKnown = true;
            door = front.newGate(times);
        }
        return door;
    }

    /** Since when a query may have waited that was found just now. */
    long unreadSince(long nowNanos) {
        return times.unreadSince(nowNanos);
    }

    /**
     * Whether a query is to be answered.
     *
     * @param sinceNanos since when it may have waited, by the same clock as now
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

    /** A query that was admitted waits for other nodes. */
    void waits() {
        door().ifPresent(loop -> loop.waitStarted(KIND));
    }

    /** Such a query has its answer, after so long. */
    void answered(long tookNanos) {
        door().ifPresent(loop -> loop.waitEnded(KIND, tookNanos));
    }
}
