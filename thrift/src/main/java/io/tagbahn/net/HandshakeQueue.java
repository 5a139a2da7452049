// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Starts one incoming TLS handshake per iteration of an event loop. Confined to that loop.
 *
 * <p>A handshake takes milliseconds of CPU. If the loop worked through a burst of them, its open connections would time out and
 * reconnect, and so keep the burst going. The newest connection goes first, because the client of the oldest is about to give up. A
 * closed connection leaves the queue, so the servers' connection limits also bound its length.
 */
final class HandshakeQueue {

    /** The content type of the TLS record that holds a ClientHello. */
    private static final byte HANDSHAKE_RECORD = 22;

    /** The most that a waiting connection buffers, which is the size of a TLS record. */
    private static final int WAITING_BYTES_MAX = 16_384;

    private final EventLoop loop;
    private final NavigableMap<Long, ChannelHandlerContext> waiting = new TreeMap<>();
    private long connections;
    private boolean scheduled;

    HandshakeQueue(EventLoop loop) {
        this.loop = loop;
    }

    ChannelHandler newGate() {
        return new Gate();
    }

    private void scheduleNext() {
        if (!scheduled && !waiting.isEmpty()) {
            scheduled = true;
            // Unlike a plain task, a scheduled one lets the loop poll its sockets between two handshakes.
            var unused = loop.schedule(this::startNext, 0, TimeUnit.NANOSECONDS);
        }
    }

    private void startNext() {
        Map.Entry<Long, ChannelHandlerContext> newest = waiting.pollLastEntry();
        scheduled = false;
        scheduleNext();
        if (newest != null && newest.getValue().channel().isActive()) {
            newest.getValue().pipeline().remove(newest.getValue().handler());
        }
    }

    /** Holds a connection's first bytes. Removing the handler passes them on. */
    private final class Gate extends ByteToMessageDecoder {
        private final long position = connections++;

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> unused) {
            if (bytes.getByte(bytes.readerIndex()) != HANDSHAKE_RECORD || bytes.readableBytes() > WAITING_BYTES_MAX) {
                context.pipeline().remove(this); // This is no ordinary ClientHello, so the TLS handler judges it now.
            } else {
                waiting.put(position, context);
                scheduleNext();
            }
        }

        @Override
        protected void handlerRemoved0(ChannelHandlerContext context) {
            waiting.remove(position);
        }
    }
}
