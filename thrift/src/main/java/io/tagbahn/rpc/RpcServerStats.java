// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import java.util.Map;

/**
 * A snapshot of a Thrift server's counters. Totals count from the server's start.
 *
 * @param connectionsOpen connections currently open
 * @param connectionsAccepted total connections accepted, excluding those over the limit
 * @param callsInFlight calls currently in progress
 * @param calls total calls
 * @param protocolErrors calls that failed with PROTOCOL_ERROR
 * @param unknownMethods calls to unknown methods
 * @param handlerFailures calls that failed with INTERNAL_ERROR
 * @param repliesTooLong responses that exceeded the frame limit
 * @param bytesIn total bytes read
 * @param bytesOut total bytes written
 * @param closes closed connections, by reason
 */
public record RpcServerStats(
        int connectionsOpen,
        long connectionsAccepted,
        int callsInFlight,
        long calls,
        long protocolErrors,
        long unknownMethods,
        long handlerFailures,
        long repliesTooLong,
        long bytesIn,
        long bytesOut,
        Map<CloseReason, Long> closes) {

    public RpcServerStats {
        closes = Map.copyOf(closes);
    }

    /** Returns the number of connections closed for a reason. */
    public long closes(CloseReason reason) {
        return closes.getOrDefault(reason, 0L);
    }
}
