// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.function.LongSupplier;

/**
 * Estimates how long a connection's bytes have waited in the kernel, which the kernel does not report.
 *
 * <p>A read that fills its buffer may have left bytes behind, and those keep waiting. Their wait ends when a poll finds
 * nothing, or after {@link #MARK_BYTES} to twice that many bytes were read. This handler must be first in the pipeline,
 * because after TLS a buffer no longer shows whether the read was full. Confined to the connection's event loop.
 */
public final class Backlog extends ChannelInboundHandlerAdapter {
    /**
     * Half of the send buffer that Linux allows. A byte is assumed to have been sent after the bytes that are one to
     * two times this far ahead of it were read. Otherwise a caller that merely keeps its connection full would appear
     * to wait ever longer.
     */
    static final int MARK_BYTES = 2 << 20;

    /** A loop that sleeps for more than 1/SPARE_PART of its time has spare capacity. */
    private static final int SPARE_PART = 10;

    private final LoopTimes loop;
    private final LongSupplier nanoTicker;

    private long sinceNanos;
    private boolean moreUnread;

    /** The loop round in which the connection was last read or resumed. */
    private long round;

    private long markNanos;
    private int bytesSinceMark;
    private long pausedNanos;
    private long idleBeforePauseNanos;

    public Backlog(LoopTimes loop, LongSupplier nanoTicker) {
        this.loop = loop;
        this.nanoTicker = nanoTicker;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        received(bytes.readableBytes(), !bytes.isWritable());
        context.fireChannelRead(message);
    }

    /** @param filled whether the read filled its buffer */
    void received(int bytes, boolean filled) {
        long nowNanos = nanoTicker.getAsLong();
        if (!moreUnread || wasFoundEmpty(nowNanos)) {
            sinceNanos = loop.unreadSince(nowNanos);
            mark(nowNanos);
        } else if (bytesSinceMark >= MARK_BYTES) {
            sinceNanos = markNanos;
            mark(nowNanos);
        }
        bytesSinceMark += bytes;
        moreUnread = filled;
        round = loop.round();
    }

    /**
     * A call may be exactly as long as the buffer. If more bytes had been waiting, the next poll would have found them
     * at once.
     */
    private boolean wasFoundEmpty(long nowNanos) {
        return loop.round() - round > 1 || (loop.round() != round && loop.hasSlept(nowNanos));
    }

    private void mark(long nowNanos) {
        markNanos = nowNanos;
        bytesSinceMark = 0;
    }

    /**
     * Records that reading was paused or resumed. If the loop had spare capacity during the pause, the peer was slow,
     * and the wait restarts. Otherwise it continues, because long responses pause a connection on every read and would
     * hide an overload.
     */
    public void readingChanged(boolean reads) {
        long nowNanos = nanoTicker.getAsLong();
        long idleNanos = loop.idleNanosUntil(nowNanos);
        if (reads) {
            moreUnread &= idleNanos - idleBeforePauseNanos <= (nowNanos - pausedNanos) / SPARE_PART;
            round = loop.round();
        } else {
            moreUnread &= loop.round() - round <= 1;
            pausedNanos = nowNanos;
            idleBeforePauseNanos = idleNanos;
        }
    }

    /** Returns the earliest time at which the bytes last read may have arrived. */
    public long sinceNanos() {
        return sinceNanos;
    }
}
