// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.codec.MessageToMessageDecoder;
import io.tagbahn.net.Addresses;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves DNS over TCP, with pipelining (RFC 7766).
 *
 * <p>A connection is closed if it neither delivers a complete query nor reads a response within the idle timeout.
 */
// Channel failures reach the handlers, so the returned futures can be ignored.
@SuppressWarnings("FutureReturnValueIgnored")
final class TcpPort extends ChannelInitializer<SocketChannel> {

    private static final Logger log = LoggerFactory.getLogger(TcpPort.class);

    /** Maximum pending queries per connection. Reading pauses at this limit. */
    private static final int WAITING_MAX = 64;

    private static final int LENGTH_BYTES = 2;

    private final Responder responder;
    private final DnsCounts counts;
    private final int connectionsMax;
    private final long idleNanos;
    private final LongSupplier ticker;
    private final Set<Connection> connections = new HashSet<>();

    TcpPort(Responder responder, DnsCounts counts, int connectionsMax, long idleNanos, LongSupplier ticker) {
        this.responder = responder;
        this.counts = counts;
        this.connectionsMax = connectionsMax;
        this.idleNanos = idleNanos;
        this.ticker = ticker;
    }

    @Override
    protected void initChannel(SocketChannel channel) {
        if (connections.size() >= connectionsMax) {
            counts.connectionsRefused.increment();
            channel.close();
            return;
        }
        channel.config().setAllowHalfClosure(true);
        Connection connection = new Connection(channel);
        connections.add(connection);
        counts.connectionsOpen.incrementAndGet();
        channel.closeFuture().addListener(ended -> {
            connections.remove(connection);
            counts.connectionsOpen.decrementAndGet();
        });
        channel.pipeline()
                .addLast(
                        "lengths",
                        new LengthFieldBasedFrameDecoder(
                                LENGTH_BYTES + DnsTerms.UDP_BYTES_LIMIT, 0, LENGTH_BYTES, 0, LENGTH_BYTES))
                .addLast("reader", new Reader())
                .addLast("answers", connection);
    }

    /** Closes connections that made no progress within the idle timeout. */
    void closeIdle() {
        long nowNanos = ticker.getAsLong();
        for (Connection connection : Set.copyOf(connections)) {
            if (nowNanos - connection.progressNanos > idleNanos) {
                counts.connectionsTimedOut.increment();
                connection.channel.close();
            }
        }
    }

    private static final class Reader extends MessageToMessageDecoder<ByteBuf> {

        private final QueryReader reader = new QueryReader();

        Reader() {
            super(ByteBuf.class);
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf message, List<Object> out) {
            if (!Query.isQuery(message)) {
                throw new CorruptedFrameException("message is not a DNS query");
            }
            SocketChannel channel = (SocketChannel) context.channel();
            DatagramPacket packet = new DatagramPacket(message, channel.localAddress(), channel.remoteAddress());
            out.add(reader.read(context, packet));
        }
    }

    /** A query that was read but not yet dispatched. */
    private record QueuedQuery(Query query, RelatedQueries.Sender sender) {}

    private final class Connection extends SimpleChannelInboundHandler<Query> {

        private final Channel channel;
        private long progressNanos = ticker.getAsLong();
        /** Queries that wait for pending ones to finish. Bounded by the number that fits in one read. */
        private final Deque<QueuedQuery> queued = new ArrayDeque<>();

        private int waiting;
        private boolean dispatching;
        /** True once the client has closed its side. It may still be waiting for responses. */
        private boolean inputClosed;

        Connection(Channel channel) {
            this.channel = channel;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, Query query) {
            counts.queriesTcp.increment();
            progressNanos = ticker.getAsLong();
            queued.add(new QueuedQuery(query, responder.sender(channel.remoteAddress())));
            dispatch(context);
        }

        /** Dispatches queued queries up to the pending limit, and keeps reading only if there is capacity left. */
        private void dispatch(ChannelHandlerContext context) {
            if (dispatching) {
                return; // re-entered by a synchronous response
            }
            dispatching = true;
            while (hasCapacity() && !queued.isEmpty()) {
                QueuedQuery next = queued.remove();
                waiting++;
                responder.respond(
                        next.query(), next.sender(), Responder.tcpBytesMax(), response -> send(context, response));
            }
            dispatching = false;
            channel.config().setAutoRead(hasCapacity());
            if (inputClosed && waiting == 0 && queued.isEmpty()) {
                context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof ChannelInputShutdownEvent) {
                inputClosed = true;
                dispatch(context);
            }
        }

        private boolean hasCapacity() {
            return waiting < WAITING_MAX && channel.isWritable();
        }

        private void send(ChannelHandlerContext context, byte[] response) {
            waiting--;
            ByteBuf framed = context.alloc().ioBuffer(LENGTH_BYTES + response.length);
            context.writeAndFlush(framed.writeShort(response.length).writeBytes(response))
                    .addListener(written -> progressNanos = ticker.getAsLong());
            dispatch(context);
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            dispatch(context);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            log.debug(
                    "closing DNS connection from {}: {}", Addresses.format(channel.remoteAddress()), cause.toString());
            context.close();
        }
    }
}
