// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import org.jspecify.annotations.Nullable;

/**
 * The timeouts of one connection, kept as timestamps that a periodic task checks, so a read never sets a timer.
 *
 * <p>A partly received message makes progress only if at least {@link #PROGRESS_BYTES_MIN} bytes arrive per timeout
 * period. Trickling single bytes does not keep a connection open. A connection that has sent nothing is merely idle,
 * because stock clients connect when their application starts.
 */
final class ConnectionTimeouts {

    static final int PROGRESS_BYTES_MIN = 1 << 14;

    private final long firstFrameTimeoutNanos;
    private final long stalledFrameTimeoutNanos;
    private final long idleTimeoutNanos;

    private boolean hasReceivedMessage;
    private boolean paused;

    private long lastReadNanos;
    private long lastCallEndNanos;
    /** Start of the current progress window, and the bytes received in it. */
    private long windowNanos;

    private long windowBytes;
    private boolean windowOpen;
    private long unwritableNanos;
    private long lastBacklogBytes = -1;
    private long closingNanos;
    private boolean closing;

    ConnectionTimeouts(RpcLimits limits, long nowNanos) {
        firstFrameTimeoutNanos = limits.firstFrameTimeout().toNanos();
        stalledFrameTimeoutNanos = limits.stalledFrameTimeout().toNanos();
        idleTimeoutNanos = limits.idleTimeout().toNanos();
        lastReadNanos = nowNanos;
        lastCallEndNanos = nowNanos;
    }

    void received(int bytes, long nowNanos) {
        lastReadNanos = nowNanos;
        if (!windowOpen) {
            windowOpen = true;
            windowNanos = nowNanos;
            windowBytes = 0;
        }
        windowBytes += bytes;
    }

    void messageTaken() {
        hasReceivedMessage = true;
        windowOpen = false;
    }

    void callEnded(long nowNanos) {
        lastCallEndNanos = nowNanos;
    }

    /** While reading is paused, the sender is not at fault for a lack of progress. */
    void readingChanged(boolean reads, long nowNanos) {
        paused = !reads;
        windowOpen = false;
        if (reads) {
            lastReadNanos = nowNanos;
        }
    }

    void writabilityChanged(boolean writable, long nowNanos) {
        unwritableNanos = nowNanos;
        lastBacklogBytes = writable ? -1 : Long.MAX_VALUE;
    }

    long lastReadNanos() {
        return lastReadNanos;
    }

    /** Returns whether closing has taken longer than the stalled-frame timeout. The first call starts the clock. */
    boolean closingSince(long nowNanos) {
        if (!closing) {
            closing = true;
            closingNanos = nowNanos;
        }
        return nowNanos - closingNanos >= stalledFrameTimeoutNanos;
    }

    /** Returns the timeout that has expired, or null. */
    @Nullable
    CloseReason due(long nowNanos, int callsInFlight, int partialBytes, boolean writable, long backlogBytes) {
        if (!writable) {
            if (backlogBytes != lastBacklogBytes) {
                lastBacklogBytes = backlogBytes;
                unwritableNanos = nowNanos;
            }
            return nowNanos - unwritableNanos >= stalledFrameTimeoutNanos ? CloseReason.STALLED_READER : null;
        }
        if (paused) {
            return null;
        }
        if (partialBytes > 0) {
            return partialDue(nowNanos);
        }
        long idleNanos = Math.min(nowNanos - lastReadNanos, nowNanos - lastCallEndNanos);
        return callsInFlight == 0 && idleNanos >= idleTimeoutNanos ? CloseReason.IDLE : null;
    }

    private @Nullable CloseReason partialDue(long nowNanos) {
        if (!windowOpen) {
            windowOpen = true;
            windowNanos = nowNanos;
            windowBytes = 0;
        }
        long timeoutNanos = hasReceivedMessage ? stalledFrameTimeoutNanos : firstFrameTimeoutNanos;
        if (nowNanos - windowNanos < timeoutNanos) {
            return null;
        }
        if (windowBytes >= PROGRESS_BYTES_MIN) {
            windowNanos = nowNanos;
            windowBytes = 0;
            return null;
        }
        return hasReceivedMessage ? CloseReason.STALLED_FRAME : CloseReason.FIRST_FRAME_TIMEOUT;
    }
}
