// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import io.netty.channel.Channel;
import java.time.Duration;

/** Watches whether the other side takes what it is sent: at least a little in each span of time. */
final class StallClock {

    /** A reader that takes less in a second is no reader. */
    private static final long BYTES_PER_SECOND_MIN = 1_024;

    /** The same rate, as the time that a byte may take. */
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

    /** Whether the other side has taken too little for too long. */
    boolean isStalled(Channel channel, long nowNanos) {
        if (channel.isWritable()) {
            waiting = false;
            return false;
        }
        long left = channel.bytesBeforeWritable();
        if (waiting && nowNanos - sinceNanos < spanNanos) {
            return false;
        }
        boolean stalled = waiting && bytesLeft - left < bytesMin;
        waiting = true;
        sinceNanos = nowNanos;
        bytesLeft = left;
        return stalled;
    }
}
