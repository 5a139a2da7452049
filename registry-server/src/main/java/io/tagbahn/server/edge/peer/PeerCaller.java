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
 * Builds and verifies the header that identifies the sender of every call between nodes.
 *
 * @param cluster the cluster name
 * @param node this node's id
 */
record PeerCaller(String cluster, String node) {

    static final int VERSION = ProtocolVersion.CURRENT;

    private static final long NANOS_PER_MILLI = 1_000_000;

    /** @param span of the call; null if it is not traced */
    Caller toWire(long ring, long deadlineNanos, long nowNanos, @Nullable Span span) {
        Caller caller =
                new Caller(cluster, node, ring, VERSION, Math.max(0, (deadlineNanos - nowNanos) / NANOS_PER_MILLI));
        if (span != null) {
            caller.setTraceParent(span.traceParent());
        }
        return caller;
    }

    /**
     * @throws Unauthorized if the caller has another cluster name or protocol version, or its id differs from its
     *     certificate
     */
    void check(Caller caller, RpcCall call) {
        if (!caller.getCluster().equals(cluster)) {
            throw new Unauthorized("this node belongs to another cluster; check cluster.name");
        }
        Optional<String> proved = call.peerName();
        if (proved.isPresent()
                && !proved.get().equals(CertifiedName.ANY)
                && !proved.get().equals(caller.getNode())) {
            throw new Unauthorized("node " + caller.getNode() + " called with the certificate of " + proved.get());
        }
        if (caller.getForm() != VERSION) {
            throw VersionCheck.mismatch(caller.getForm());
        }
    }

    /** Returns the caller's deadline on the local clock, at most one minute from now. */
    static long deadlineNanos(Caller caller, LongSupplier ticker) {
        long millis = Math.max(0, Math.min(60_000, caller.getDeadlineMillis()));
        return ticker.getAsLong() + millis * NANOS_PER_MILLI;
    }
}
