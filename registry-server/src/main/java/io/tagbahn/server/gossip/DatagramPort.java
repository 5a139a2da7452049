// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.gossip;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.util.NetUtil;
import io.tagbahn.model.Host;
import io.tagbahn.model.HostPort;
import io.tagbahn.server.swim.CodecLimits;
import io.tagbahn.text.Causes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The UDP socket for gossip, bound to one event loop. */
// Datagrams are best effort, and the channel reports failures to its handlers.
@SuppressWarnings("FutureReturnValueIgnored")
final class DatagramPort {

    private static final Logger log = LoggerFactory.getLogger(DatagramPort.class);

    private final Channel channel;

    private DatagramPort(Channel channel) {
        this.channel = channel;
    }

    /**
     * Binds the socket.
     *
     * @param received called with each datagram, on the event loop
     * @throws UncheckedIOException if the port cannot be bound
     */
    static DatagramPort open(EventLoop loop, InetSocketAddress bind, BiConsumer<HostPort, byte[]> received) {
        ChannelFuture bound = new Bootstrap()
                .group(loop)
                .channel(NioDatagramChannel.class)
                .option(ChannelOption.SO_RCVBUF, MembershipConfig.RECEIVE_BUFFER_BYTES)
                .option(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new FixedRecvByteBufAllocator(CodecLimits.PACKET_BYTES_MAX + 1))
                .option(
                        ChannelOption.WRITE_BUFFER_WATER_MARK,
                        new WriteBufferWaterMark(
                                MembershipConfig.OUTBOUND_BYTES_MAX / 2, MembershipConfig.OUTBOUND_BYTES_MAX))
                .handler(new Inbound(received))
                .bind(bind)
                .awaitUninterruptibly();
        Throwable failure = bound.cause();
        if (failure != null) {
            throw new UncheckedIOException(
                    "cannot bind " + NetUtil.toSocketAddressString(bind) + " (UDP): " + Causes.reason(failure),
                    new IOException(failure));
        }
        return new DatagramPort(bound.channel());
    }

    /** Queues a datagram for the next {@link #flush}. Drops it and returns false if the outbound buffer is full. */
    boolean send(InetSocketAddress to, byte[] bytes) {
        if (!channel.isWritable()) {
            return false;
        }
        channel.write(new DatagramPacket(Unpooled.wrappedBuffer(bytes), to), channel.voidPromise());
        return true;
    }

    void flush() {
        channel.flush();
    }

    void close() {
        channel.close();
    }

    private static final class Inbound extends SimpleChannelInboundHandler<DatagramPacket> {

        private final BiConsumer<HostPort, byte[]> received;

        Inbound(BiConsumer<HostPort, byte[]> received) {
            this.received = received;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, DatagramPacket packet) {
            InetSocketAddress sender = packet.sender();
            if (sender.getPort() != 0) {
                HostPort from = new HostPort(Host.ofAddress(sender.getAddress().getAddress()), sender.getPort());
                received.accept(from, ByteBufUtil.getBytes(packet.content()));
            }
        }

        /** Errors such as ICMP port unreachable are only logged; detecting failures is left to the probes. */
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            log.debug("gossip socket error: {}", cause.toString());
        }
    }
}
