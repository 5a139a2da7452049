// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health.probe;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2StreamFrame;
import io.netty.handler.ssl.SslContext;
import java.net.InetSocketAddress;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** A standard {@code grpc.health.v1} server: one status per service, and NOT_FOUND for unknown services. */
public final class TestingGrpc implements AutoCloseable {

    private final MultiThreadIoEventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Map<String, Integer> statuses = new ConcurrentHashMap<>(Map.of("", 1));
    private final Channel server;

    public TestingGrpc() {
        this(null);
    }

    /** @param tls the TLS context, or null for plaintext */
    TestingGrpc(@Nullable SslContext tls) {
        this.server = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        if (tls != null) {
                            channel.pipeline().addLast(tls.newHandler(channel.alloc()));
                        }
                        channel.pipeline()
                                .addLast(
                                        Http2FrameCodecBuilder.forServer().build(),
                                        new Http2MultiplexHandler(new ChannelInitializer<>() {
                                            @Override
                                            protected void initChannel(Channel stream) {
                                                stream.pipeline().addLast(new Call());
                                            }
                                        }));
                    }
                })
                .bind("127.0.0.1", 0)
                .syncUninterruptibly()
                .channel();
    }

    public int port() {
        return ((InetSocketAddress) server.localAddress()).getPort();
    }

    /** @param status 1 is SERVING, 2 NOT_SERVING */
    public void set(String service, int status) {
        statuses.put(service, status);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the caller sees the outcome
    private final class Call extends SimpleChannelInboundHandler<Http2StreamFrame> {
        private boolean right;

        @Override
        protected void channelRead0(ChannelHandlerContext context, Http2StreamFrame frame) {
            if (frame instanceof Http2HeadersFrame head) {
                right = "/grpc.health.v1.Health/Check"
                                .contentEquals(head.headers().path())
                        && "POST".contentEquals(head.headers().method())
                        && "application/grpc".contentEquals(head.headers().get("content-type"))
                        && "trailers".contentEquals(head.headers().get("te"));
            } else if (frame instanceof Http2DataFrame data && data.isEndStream()) {
                Integer status = right ? statuses.get(service(data.content())) : null;
                DefaultHttp2Headers head = new DefaultHttp2Headers();
                head.status("200").add("content-type", "application/grpc");
                if (status == null) {
                    head.add("grpc-status", "5");
                    context.writeAndFlush(new DefaultHttp2HeadersFrame(head, true));
                    return;
                }
                context.write(new DefaultHttp2HeadersFrame(head));
                byte[] message =
                        HexFormat.of().parseHex("000000000208" + HexFormat.of().toHexDigits(status.byteValue()));
                context.write(new DefaultHttp2DataFrame(Unpooled.wrappedBuffer(message)));
                DefaultHttp2Headers trailers = new DefaultHttp2Headers();
                trailers.add("grpc-status", "0");
                context.writeAndFlush(new DefaultHttp2HeadersFrame(trailers, true));
            }
        }

        /** Reads the service name from a request shorter than 128 bytes. */
        private static String service(ByteBuf message) {
            message.skipBytes(5);
            if (!message.isReadable()) {
                return "";
            }
            message.skipBytes(1);
            int length = message.readByte();
            return message.readString(length, java.nio.charset.StandardCharsets.US_ASCII);
        }
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 1, java.util.concurrent.TimeUnit.SECONDS).syncUninterruptibly();
    }
}
