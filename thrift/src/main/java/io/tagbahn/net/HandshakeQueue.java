// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Starts one incoming TLS handshake per iteration of an event loop. Confined to that loop.
 *
 * <p>A handshake takes milliseconds of CPU. If the loop worked through a burst of them, its open connections would time out and
 * reconnect, and so keep the burst going. Other nodes go before clients. Among each, the newest connection goes first, because the
 * peer of the oldest is about to give up. A closed connection leaves the queue, so the servers' connection limits also bound its length.
 */
public final class HandshakeQueue {

    /** Who connects to a port, in ascending order of priority. */
    public enum Peer {
        CLIENT,
        MEMBER
    }

    /** The content type of the TLS record that holds a ClientHello. */
    private static final byte HANDSHAKE_RECORD = 22;

    private static final int RECORD_LENGTH_OFFSET = 3;
    private static final int RECORD_HEADER_BYTES = 5;

    /** The most that a waiting connection buffers, which is the size of a TLS record. */
    private static final int WAITING_BYTES_MAX = 16_384;

    private final EventLoop loop;
    private final LongSupplier nanoTicker;
    private final LongConsumer waits;
    private final NavigableMap<Gate, ChannelHandlerContext> waiting =
            new TreeMap<>(Comparator.comparing((Gate gate) -> gate.peer).thenComparingLong(gate -> gate.position));

    /** When each waiting ClientHello was read, oldest first. */
    private final Map<Gate, Long> arrivalNanos = new LinkedHashMap<>();

    private long connections;
    private boolean scheduled;

    /** @param waits receives the age of the oldest ClientHello in nanoseconds, whenever a connection leaves the queue */
    public HandshakeQueue(EventLoop loop, LongSupplier nanoTicker, LongConsumer waits) {
        this.loop = loop;
        this.nanoTicker = nanoTicker;
        this.waits = waits;
    }

    /** Returns a handler that makes an accepted connection's handshake wait for its turn. Add it before the TLS handler. */
    public ChannelHandler newGate(Peer peer) {
        return new Gate(peer);
    }

    private void scheduleNext() {
        if (!scheduled && !waiting.isEmpty()) {
            scheduled = true;
            // Unlike a plain task, a scheduled one lets the loop poll its sockets between two handshakes.
            var _ = loop.schedule(this::startNext, 0, TimeUnit.NANOSECONDS);
        }
    }

    private void startNext() {
        Map.Entry<Gate, ChannelHandlerContext> next = waiting.pollLastEntry();
        scheduled = false;
        scheduleNext();
        if (next != null && next.getValue().channel().isActive()) {
            next.getValue().pipeline().remove(next.getKey());
        }
    }

    private static boolean hasWholeRecord(ByteBuf bytes) {
        int contentBytes = bytes.readableBytes() - RECORD_HEADER_BYTES;
        return contentBytes >= 0 && contentBytes >= bytes.getUnsignedShort(bytes.readerIndex() + RECORD_LENGTH_OFFSET);
    }

    /** Holds a connection's first bytes. Removing the handler passes them on. */
    private final class Gate extends ByteToMessageDecoder {
        private final long position = connections++;
        private final Peer peer;

        Gate(Peer peer) {
            this.peer = peer;
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> unused) {
            if (bytes.getByte(bytes.readerIndex()) != HANDSHAKE_RECORD || bytes.readableBytes() > WAITING_BYTES_MAX) {
                context.pipeline().remove(this); // This is no ordinary ClientHello, so the TLS handler judges it now.
            } else if (hasWholeRecord(bytes)) {
                waiting.put(this, context);
                arrivalNanos.putIfAbsent(this, nanoTicker.getAsLong());
                scheduleNext();
            }
        }

        @Override
        protected void handlerRemoved0(ChannelHandlerContext context) {
            waiting.remove(this);
            if (arrivalNanos.containsKey(this)) {
                long oldestNanos = arrivalNanos.values().iterator().next();
                arrivalNanos.remove(this);
                waits.accept(nanoTicker.getAsLong() - oldestNanos);
            }
        }
    }
}
