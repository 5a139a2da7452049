// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import org.apache.thrift.TSerializable;
import org.jspecify.annotations.Nullable;

/**
 * A call that the server has started, linked to later calls with the same sequence id.
 *
 * <p>Confined to the connection's event loop, except that another thread may set the result.
 */
final class CallInFlight {

    final String method;
    final int sequenceId;
    final boolean oneway;

    long begunNanos;
    /** The size of the request, if it counts in the {@link RequestMemory}. */
    int reservedBytes;

    /** True if the handler did not complete immediately. */
    boolean waits;

    /** The response, once available. Set before the call is handed back to the event loop. */
    @Nullable
    TSerializable reply;

    /** The size of the response, if it has found no room. */
    int responseBytes;

    /** The next call with the same sequence id, whose response must follow this one's. */
    @Nullable
    CallInFlight next;

    /** The last call with the same sequence id. Maintained only on the first. */
    CallInFlight last;

    CallInFlight(String method, int sequenceId, boolean oneway) {
        this.method = method;
        this.sequenceId = sequenceId;
        this.oneway = oneway;
        last = this;
    }
}
