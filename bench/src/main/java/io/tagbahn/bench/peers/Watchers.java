// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.peers;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.tagbahn.bench.harness.HttpConnection;
import io.tagbahn.net.EventLoops;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/** Clients that follow one service over HTTP, each on its own connection. One thread serves them all, and parses no JSON. */
final class Watchers implements AutoCloseable {

    /** Watchers connect in batches, so that their first results do not overload the registry. */
    private static final int BATCH = 50;

    private static final int CONNECT_SECONDS = 60;

    /** The end of one part of a response is searched again with the next, because an id may span both. */
    private static final int OVERLAP_CHARS = 32;

    private final EventLoops loops = EventLoops.start("watchers", 1, System::nanoTime);
    private final AtomicLong bytes = new AtomicLong();
    private volatile Optional<Rollout> rollout = Optional.empty();
    private int size;

    /** Connects watchers to the ports in turn, and waits until each has a first response. */
    void connect(List<Integer> ports, RegistryApi.Feed feed, int count) throws IOException, InterruptedException {
        while (size < count) {
            List<CompletableFuture<?>> batch = new ArrayList<>();
            for (; size < count && batch.size() < BATCH; size++) {
                Watcher watcher = new Watcher(size, feed);
                watcher.connect(ports.get(size % ports.size()));
                batch.add(watcher.started);
            }
            try {
                CompletableFuture.allOf(batch.toArray(CompletableFuture[]::new)).get(CONNECT_SECONDS, TimeUnit.SECONDS);
            } catch (ExecutionException | TimeoutException e) {
                throw new IOException("cannot start " + count + " watchers: " + e, e);
            }
        }
    }

    /** Reports everything that arrives from now on to a rollout. */
    void follow(Rollout next) {
        rollout = Optional.of(next);
    }

    int size() {
        return size;
    }

    /** Returns the bytes that all watchers have received, including HTTP's headers and framing. */
    long bytes() {
        return bytes.get();
    }

    @Override
    public void close() {
        loops.close();
    }

    private final class ByteCounter extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            bytes.addAndGet(((ByteBuf) message).readableBytes());
            context.fireChannelRead(message);
        }
    }

    /** A watcher that fails stops, so each later rollout counts it as an error. */
    private final class Watcher extends SimpleChannelInboundHandler<HttpObject> {
        private final int number;
        private final RegistryApi.Feed feed;
        private final CompletableFuture<Boolean> started = new CompletableFuture<>();
        private HttpConnection.Request request;
        private String overlap = "";

        Watcher(int number, RegistryApi.Feed feed) {
            this.number = number;
            this.feed = feed;
            this.request = feed.first();
        }

        void connect(int port) {
            new Bootstrap()
                    .group(loops.group())
                    .channel(NioSocketChannel.class)
                    .handler(new ChannelInitializer<>() {
                        @Override
                        protected void initChannel(Channel channel) {
                            channel.pipeline().addLast(new ByteCounter(), new HttpClientCodec(), Watcher.this);
                        }
                    })
                    .connect(InetAddress.getLoopbackAddress(), port)
                    .addListener(connected -> {
                        if (!connected.isSuccess()) {
                            started.completeExceptionally(connected.cause());
                        }
                    });
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            send(context);
        }

        private void send(ChannelHandlerContext context) {
            FullHttpRequest message = new DefaultFullHttpRequest(
                    HttpVersion.HTTP_1_1,
                    HttpMethod.valueOf(request.method()),
                    request.path(),
                    Unpooled.copiedBuffer(request.body(), StandardCharsets.UTF_8));
            message.headers()
                    .set(HttpHeaderNames.HOST, "127.0.0.1")
                    .set(HttpHeaderNames.ACCEPT, "text/event-stream")
                    .setInt(HttpHeaderNames.CONTENT_LENGTH, message.content().readableBytes());
            context.writeAndFlush(message).addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpObject message) throws IOException {
            if (message instanceof HttpResponse head) {
                if (!head.status().equals(HttpResponseStatus.OK)) {
                    throw new IOException(request.path() + " returned " + head.status());
                }
                request = feed.next().apply(head.headers()::get);
            }
            if (message instanceof HttpContent content) {
                String text = overlap + content.content().toString(StandardCharsets.ISO_8859_1);
                overlap = text.substring(Math.max(0, text.length() - OVERLAP_CHARS));
                rollout.ifPresent(current -> current.received(number, text, System.nanoTime()));
                started.complete(true);
            }
            if (message instanceof LastHttpContent) {
                send(context);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            started.completeExceptionally(cause);
            context.close().addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
        }
    }
}
