// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.thesis;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.tagbahn.net.EventLoops;
import java.net.InetAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Exchanges a given number of bytes over one Netty connection without any protocol: the echo's cost without Thrift. Not
 * thread-safe.
 */
// A failed write shows up as a timeout of the exchange.
@SuppressWarnings("FutureReturnValueIgnored")
final class RawExchange implements AutoCloseable {

    private static final int WARM_UP_EXCHANGES = 2_000;
    private static final int TIMEOUT_SECONDS = 20;

    private final EventLoops loops;
    private final Side server = new Side();
    private final Side client = new Side();
    private final Channel connection;

    RawExchange(LongSupplier ticker) {
        loops = EventLoops.start("raw", 2, ticker);
        Channel acceptor = new ServerBootstrap()
                .group(loops.group().next())
                .channel(NioServerSocketChannel.class)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childHandler(server)
                .bind(InetAddress.getLoopbackAddress(), 0)
                .syncUninterruptibly()
                .channel();
        connection = new Bootstrap()
                .group(loops.group().next())
                .channel(NioSocketChannel.class)
                .option(ChannelOption.TCP_NODELAY, true)
                .handler(client)
                .connect(acceptor.localAddress())
                .syncUninterruptibly()
                .channel();
        for (int i = 1; i <= WARM_UP_EXCHANGES; i++) {
            exchange(10 * i, 10 * i);
        }
    }

    /** Blocks until the response has arrived. Both sizes must be at least one byte. */
    void exchange(int requestBytes, int responseBytes) {
        server.expect(requestBytes).thenAccept(channel -> send(channel, responseBytes));
        CompletableFuture<Channel> answered = client.expect(responseBytes);
        connection.eventLoop().execute(() -> send(connection, requestBytes));
        answered.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    }

    private static void send(Channel channel, int bytes) {
        channel.writeAndFlush(channel.alloc().directBuffer(bytes).writeZero(bytes));
    }

    @Override
    public void close() {
        loops.close();
    }

    /** One end of the connection, which counts the bytes received. */
    private static final class Side extends SimpleChannelInboundHandler<ByteBuf> {

        private CompletableFuture<Channel> received = new CompletableFuture<>();
        private int bytesLeft;

        synchronized CompletableFuture<Channel> expect(int bytes) {
            bytesLeft = bytes;
            received = new CompletableFuture<>();
            return received;
        }

        @Override
        protected synchronized void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
            bytesLeft -= bytes.readableBytes();
            if (bytesLeft == 0) {
                received.complete(context.channel());
            }
        }
    }
}
