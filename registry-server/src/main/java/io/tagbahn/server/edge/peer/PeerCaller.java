// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.peer;

import io.tagbahn.model.Unauthorized;
import io.tagbahn.rpc.RpcCall;
import io.tagbahn.server.protocol.ProtocolVersion;
import io.tagbahn.server.security.CertifiedName;
import io.tagbahn.server.trace.Span;
import io.tagbahn.thrift.peer.Caller;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Who calls: what stands in front of every message between nodes.
 *
 * @param cluster its name
 * @param node the id of this node
 */
record PeerCaller(String cluster, String node) {

    static final int FORM = ProtocolVersion.PRESENT;

    private static final long NANOS_PER_MILLI = 1_000_000;

    /** @param span that the call is made for; null where it isn't recorded */
    Caller toWire(long ring, long deadlineNanos, long nowNanos, @Nullable Span span) {
        Caller caller =
                new Caller(cluster, node, ring, FORM, Math.max(0, (deadlineNanos - nowNanos) / NANOS_PER_MILLI));
        if (span != null) {
            caller.setTraceParent(span.traceParent());
        }
        return caller;
    }

    /** @throws Unauthorized where the caller is of another cluster or version, or says to be another than it has proved */
    void check(Caller caller, RpcCall call) {
        if (!caller.getCluster().equals(cluster)) {
            throw new Unauthorized("this node is of another cluster");
        }
        Optional<String> proved = call.peerName();
        if (proved.isPresent()
                && !proved.get().equals(CertifiedName.ANY)
                && !proved.get().equals(caller.getNode())) {
            throw new Unauthorized("node " + caller.getNode() + " called with the certificate of " + proved.get());
        }
        if (caller.getForm() != FORM) {
            throw VersionCheck.refusal(caller.getForm());
        }
    }

    /** By when the caller wants its answer, a minute from now at most. */
    static long deadlineNanos(Caller caller, LongSupplier ticker) {
        long millis = Math.max(0, Math.min(60_000, caller.getDeadlineMillis()));
        return ticker.getAsLong() + millis * NANOS_PER_MILLI;
    }
}
