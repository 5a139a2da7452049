// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import io.netty.channel.Channel;
import io.tagbahn.net.UnsentResponses;
import java.time.Duration;

/** Detects a client that has stopped reading: it must accept a minimum number of bytes in each interval. */
final class StallClock {

    /** A client that reads more slowly counts as stalled. */
    private static final long BYTES_PER_SECOND_MIN = 1_024;

    /** The same rate, as time per byte. */
    static final long NANOS_PER_BYTE_MAX = 1_000_000_000L / BYTES_PER_SECOND_MIN;

    private final long spanNanos;
    private final long bytesMin;
    private boolean waiting;
    private long sinceNanos;
    private long bytesLeft;

    StallClock(Duration span) {
        this.spanNanos = span.toNanos();
        this.bytesMin = Math.max(1, span.toMillis() * BYTES_PER_SECOND_MIN / 1_000);
    }

    /** Returns true if the client accepted too few bytes during the last interval. */
    boolean isStalled(Channel channel, long nowNanos) {
        if (channel.isWritable()) {
            waiting = false;
            return false;
        }
        if (waiting && nowNanos - sinceNanos < spanNanos) {
            return false;
        }
        long left = UnsentResponses.backlogBytes(channel);
        // A backlog that has grown was written after the channel had become writable again.
        boolean stalled = waiting && Math.abs(bytesLeft - left) < bytesMin;
        waiting = true;
        sinceNanos = nowNanos;
        bytesLeft = left;
        return stalled;
    }
}
