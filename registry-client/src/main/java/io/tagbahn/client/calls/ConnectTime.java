// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

/** How long one host takes to accept a connection, including its handshake. Thread-safe. */
final class ConnectTime {
    /** Assumed until a host has connected. A call with the default timeout can then get past a host that drops packets. */
    private static final double ASSUMED_NANOS = 350e6;

    private static final double MARGIN = 1.25;

    /** Negative while it is unknown. It falls only gradually, because a pooled connection takes no time. */
    private volatile double usualNanos = -1;

    /** The longest wait that has ended without a connection since the last one. */
    private volatile long failedNanos;

    synchronized void connected(long tookNanos) {
        usualNanos = Math.max((double) tookNanos, (3 * usualNanos + tookNanos) / 4);
        failedNanos = 0;
    }

    synchronized void failed(long tookNanos) {
        failedNanos = Math.max(failedNanos, tookNanos);
    }

    /** @param similar stands in for this host if that has never connected */
    boolean fitsIn(long leftNanos, ConnectTime similar) {
        double known = usualNanos >= 0 ? usualNanos : similar.usualNanos;
        return MARGIN * Math.max((double) failedNanos, known >= 0 ? known : ASSUMED_NANOS) <= leftNanos;
    }

    /** Returns whether about this much time was not enough for an earlier attempt. */
    boolean hasExceeded(long timeoutNanos) {
        return MARGIN * failedNanos >= timeoutNanos;
    }
}
