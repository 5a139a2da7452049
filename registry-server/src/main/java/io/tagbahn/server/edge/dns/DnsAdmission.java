// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.Criticality;
import io.tagbahn.model.Overloaded;
import io.tagbahn.net.LoopTimes;
import io.tagbahn.server.edge.AdmissionController;
import io.tagbahn.server.edge.Operation;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Admission control for DNS queries. Every query has the criticality of a lookup and is charged to the quota of its
 * source address, because DNS carries no other identity. Confined to one thread.
 */
final class DnsAdmission {

    private static final Operation OPERATION = Operation.DISCOVER;
    private static final Criticality CRITICALITY = OPERATION.criticality().orElseThrow();

    private final AdmissionController admission;
    private final LoopTimes times;
    private AdmissionController.@Nullable LoopGate gate;

    DnsAdmission(AdmissionController admission, LoopTimes times) {
        this.admission = admission;
        this.times = times;
    }

    /** Creates the gate on the first query, so that it is created on the event loop that owns it. */
    private AdmissionController.LoopGate gate() {
        if (gate == null) {
            gate = admission.newGate(times);
        }
        return gate;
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
        if (gate().reject(OPERATION, nowNanos - sinceNanos, nowNanos).isPresent()) {
            return false;
        }
        try {
            admission.admitted(CallContext.NONE, nowNanos, sender);
            return true;
        } catch (Overloaded overQuota) {
            return false;
        }
    }

    /** Records that an admitted query started to wait for other nodes. */
    void waitStarted() {
        gate().waitStarted(CRITICALITY);
    }

    /** Records that a query finished waiting for other nodes. */
    void waitEnded(long tookNanos) {
        gate().waitEnded(CRITICALITY, tookNanos);
    }
}
