// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.DatagramPacket;
import io.netty.handler.flush.FlushConsolidationHandler;
import java.net.InetSocketAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves DNS over UDP, with one response datagram per query. */
// A failed send is equivalent to packet loss: the client retries.
@SuppressWarnings("FutureReturnValueIgnored")
final class UdpPort extends ChannelInitializer<DatagramChannel> {

    private static final Logger log = LoggerFactory.getLogger(UdpPort.class);

    /** Queries that have arrived together are read in one turn of the event loop, and answered together. */
    static final int BATCH_MAX = 32;

    private final Responder responder;
    private final DnsCounts counts;

    UdpPort(Responder responder, DnsCounts counts) {
        this.responder = responder;
        this.counts = counts;
    }

    @Override
    protected void initChannel(DatagramChannel channel) {
        channel.pipeline()
                .addLast("flushes", new FlushConsolidationHandler(BATCH_MAX))
                .addLast("answers", new QueryHandler());
    }

    private final class QueryHandler extends SimpleChannelInboundHandler<DatagramPacket> {

        private final QueryReader reader = new QueryReader();

        @Override
        protected void channelRead0(ChannelHandlerContext context, DatagramPacket packet) {
            InetSocketAddress from = packet.sender();
            // A response cannot be sent to port 0.
            if (!Query.isQuery(packet.content()) || from.getPort() == 0) {
                counts.dropped.increment();
                return;
            }
            counts.queriesUdp.increment();
            Query query = reader.read(context, packet);
            responder.respond(
                    query,
                    responder.sender(from),
                    responder.udpBytesMax(query),
                    response -> send(context, response, from));
        }

        private void send(ChannelHandlerContext context, byte[] response, InetSocketAddress to) {
            if (context.channel().isWritable()) {
                ByteBuf bytes = context.alloc().ioBuffer(response.length).writeBytes(response);
                context.writeAndFlush(new DatagramPacket(bytes, to));
            } else {
                counts.dropped.increment();
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            log.debug("dropped a DNS datagram: {}", cause.toString());
        }
    }
}
