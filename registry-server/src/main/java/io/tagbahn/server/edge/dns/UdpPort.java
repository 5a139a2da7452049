// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.DatagramPacket;
import io.netty.handler.codec.MessageToMessageDecoder;
import io.netty.handler.codec.dns.DatagramDnsResponse;
import io.netty.handler.codec.dns.DatagramDnsResponseEncoder;
import io.netty.handler.flush.FlushConsolidationHandler;
import java.net.InetSocketAddress;
import java.util.List;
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
                .addLast("reader", new Reader())
                .addLast("writer", new DatagramDnsResponseEncoder(new RecordWriter()))
                .addLast("answers", new QueryHandler());
    }

    private record Datagram(Query query, InetSocketAddress from) {}

    private final class Reader extends MessageToMessageDecoder<DatagramPacket> {

        private final QueryReader reader = new QueryReader();

        Reader() {
            super(DatagramPacket.class);
        }

        @Override
        protected void decode(ChannelHandlerContext context, DatagramPacket packet, List<Object> out) {
            ByteBuf in = packet.content();
            // A response cannot be sent to port 0.
            if (Query.isQuery(in) && packet.sender().getPort() != 0) {
                out.add(new Datagram(reader.read(context, packet), packet.sender()));
            } else {
                counts.dropped.increment();
            }
        }
    }

    private final class QueryHandler extends SimpleChannelInboundHandler<Datagram> {

        @Override
        protected void channelRead0(ChannelHandlerContext context, Datagram datagram) {
            counts.queriesUdp.increment();
            Query query = datagram.query();
            responder.respond(
                    query,
                    responder.sender(datagram.from()),
                    responder.udpBytesMax(query),
                    () -> new DatagramDnsResponse(
                            (InetSocketAddress) context.channel().localAddress(),
                            datagram.from(),
                            query.id(),
                            query.opCode()),
                    response -> {
                        if (context.channel().isWritable()) {
                            context.writeAndFlush(response);
                        } else {
                            counts.dropped.increment();
                            response.release();
                        }
                    });
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            log.debug("dropped a DNS datagram: {}", cause.toString());
        }
    }
}
