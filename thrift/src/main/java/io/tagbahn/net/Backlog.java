// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.function.LongSupplier;

/**
 * Since when the bytes of one connection may have waited to be read, which the kernel doesn't say.
 *
 * <p>A read that fills its buffer may have left bytes behind, and their wait goes on. It stands first in the pipeline:
 * behind TLS no buffer tells that any more. Belongs to the loop of the connection.
 */
public final class Backlog extends ChannelInboundHandlerAdapter {
    /**
     * Half of what Linux lets a sender queue. Bytes count as sent after those that are one to two times as far ahead were
     * read: otherwise a caller that merely keeps its connection full would seem to wait ever longer.
     */
    static final int MARK_BYTES = 2 << 20;

    /** A loop that sleeps for more than this part of its time has some to spare. */
    private static final int SPARE_PART = 10;

    private final LoopTimes loop;
    private final LongSupplier nanoTicker;

    private long sinceNanos;
    private boolean moreUnread;

    /** Of the loop, in which the connection was last read or resumed. */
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

    /** @param filled whether they are as many as could be read at once */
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

    /** A call may be just as long as the buffer. Had more been there, the very next poll would have found it at once. */
    private boolean wasFoundEmpty(long nowNanos) {
        return loop.round() - round > 1 || (loop.round() != round && loop.hasSlept(nowNanos));
    }

    private void mark(long nowNanos) {
        markNanos = nowNanos;
        bytesSinceMark = 0;
    }

    /**
     * Where the loop had time to spare during a pause, bytes were left for their sender's own reasons. Otherwise their
     * wait goes on: long answers pause a connection with every read, and would hide any overload.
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

    /** Since when what was read last may have waited. */
    public long sinceNanos() {
        return sinceNanos;
    }
}
