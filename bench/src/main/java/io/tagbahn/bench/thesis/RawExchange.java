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
 * So many bytes there and so many back, over one connection of Netty between two threads, without any protocol: what is
 * left of the floor without Thrift. For one caller at a time.
 */
// What fails shows as an exchange that doesn't end in time.
@SuppressWarnings("FutureReturnValueIgnored")
final class RawExchange implements AutoCloseable {

    private static final int WARMING = 2_000;
    private static final int PATIENCE_SECONDS = 20;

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
        for (int i = 1; i <= WARMING; i++) {
            exchange(10 * i, 10 * i);
        }
    }

    /** Returns when the answer is there; both are of one byte at least. */
    void exchange(int bytesThere, int bytesBack) {
        server.expect(bytesThere).thenAccept(channel -> send(channel, bytesBack));
        CompletableFuture<Channel> answered = client.expect(bytesBack);
        connection.eventLoop().execute(() -> send(connection, bytesThere));
        answered.orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS).join();
    }

    private static void send(Channel channel, int bytes) {
        channel.writeAndFlush(channel.alloc().directBuffer(bytes).writeZero(bytes));
    }

    @Override
    public void close() {
        loops.close();
    }

    /** One end of the connection, which counts what comes. */
    private static final class Side extends SimpleChannelInboundHandler<ByteBuf> {

        private CompletableFuture<Channel> whole = new CompletableFuture<>();
        private int bytesLeft;

        synchronized CompletableFuture<Channel> expect(int bytes) {
            bytesLeft = bytes;
            whole = new CompletableFuture<>();
            return whole;
        }

        @Override
        protected synchronized void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
            bytesLeft -= bytes.readableBytes();
            if (bytesLeft == 0) {
                whole.complete(context.channel());
            }
        }
    }
}
