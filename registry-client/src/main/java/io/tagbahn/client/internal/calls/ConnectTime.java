// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

/** How long one host takes to accept a connection, including its handshake. Thread-safe. */
final class ConnectTime {
    /** Assumed until a host has connected. A call with the default timeout can then get past a host that drops packets. */
    private static final double ASSUMED_NANOS = 350e6;

    private static final double MARGIN = 1.25;

    /** A backup gets no calls, so nothing else would show that it has recovered. */
    private static final double FAILURE_MEMORY_NANOS = 10e9;

    /** Negative while it is unknown. It falls only gradually, because a pooled connection takes no time. */
    private volatile double usualNanos = -1;

    /** The longest wait that has ended without a connection since the last one. */
    private volatile long failedNanos;

    private volatile long failedAtNanos;

    synchronized void connected(long tookNanos) {
        usualNanos = Math.max((double) tookNanos, (3 * usualNanos + tookNanos) / 4);
        failedNanos = 0;
    }

    synchronized void failed(long tookNanos, long nowNanos) {
        failedNanos = Math.max(failedRecently(nowNanos), tookNanos);
        failedAtNanos = nowNanos;
    }

    private long failedRecently(long nowNanos) {
        return nowNanos - failedAtNanos < FAILURE_MEMORY_NANOS ? failedNanos : 0;
    }

    /** Returns whether an attempt that is still connecting to this host should move to another with the time that is left. */
    boolean yieldsTo(ConnectTime other, boolean isOtherReachable, long timeoutNanos, long leftNanos, long nowNanos) {
        if (MARGIN * other.failedRecently(nowNanos) > leftNanos) {
            return false;
        } else if (MARGIN * failedRecently(nowNanos) >= timeoutNanos) {
            return true; // the whole timeout was not enough
        } else if (!isOtherReachable) {
            return usualNanos >= 0 && MARGIN * usualNanos <= leftNanos; // the call can still return
        }
        double known = other.usualNanos >= 0 ? other.usualNanos : usualNanos;
        return MARGIN * (known >= 0 ? known : ASSUMED_NANOS) <= leftNanos;
    }
}
