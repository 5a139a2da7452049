// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.lab.measure;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.tagbahn.net.EventLoops;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Pattern;

/** Readers of streams of events over HTTP, a connection each, that keep of an event no more than its token. */
// Channels report what fails through their handlers: the futures that their methods answer say nothing new.
@SuppressWarnings("FutureReturnValueIgnored")
final class EventReaders implements AutoCloseable {

    /** Connections that are opened at a time. */
    private static final int OPENING_MAX = 64;

    /** What a node that has just started says to some of so many. */
    private static final Pattern REFUSAL = Pattern.compile("HTTP/1.1 (429|503)");

    private static final byte LINE_END = '\n';

    private final List<Reader> readers = new ArrayList<>();
    private final LongAdder events = new LongAdder();

    private EventReaders() {}

    /** Opens so many that watch the tags in turn; the first event of each may be still to come. */
    static EventReaders open(EventLoops loops, InetSocketAddress http, List<String> tags, int count) {
        EventReaders all = new EventReaders();
        List<ChannelFuture> opening = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Reader reader = all.new Reader(tags.get(i % tags.size()));
            ChannelFuture connected = new Bootstrap()
                    .group(loops.group())
                    .channel(NioSocketChannel.class)
                    .option(ChannelOption.TCP_NODELAY, true)
                    .handler(new ChannelInitializer<>() {
                        @Override
                        protected void initChannel(Channel channel) {
                            channel.pipeline().addLast(reader);
                        }
                    })
                    .connect(http);
            reader.channel = connected.channel();
            opening.add(connected);
            all.readers.add(reader);
            if (opening.size() == OPENING_MAX) {
                opening.forEach(ChannelFuture::syncUninterruptibly);
                opening.clear();
            }
        }
        opening.forEach(ChannelFuture::syncUninterruptibly);
        return all;
    }

    /** Events that have come, all readers together. */
    long events() {
        return events.sum();
    }

    /** Readers whose last event is not that of this token, of those that watch this tag. */
    long behind(String tag, String token) {
        return readers.stream()
                .filter(reader -> reader.tag.equals(tag) && !reader.token.equals(token))
                .count();
    }

    /** Readers that have had no event. */
    long waiting() {
        return readers.stream().filter(reader -> reader.token.isEmpty()).count();
    }

    /** Readers whose connections have ended. */
    long ended() {
        return readers.stream().filter(reader -> !reader.channel.isOpen()).count();
    }

    @Override
    public void close() {
        readers.forEach(reader -> reader.channel.close().syncUninterruptibly());
    }

    private final class Reader extends SimpleChannelInboundHandler<ByteBuf> {

        private final String tag;
        private final StringBuilder line = new StringBuilder();
        private boolean isBegun;
        /** Whether the line that is being read names the token of an event. */
        private boolean isId;

        @SuppressWarnings("NullAway.Init") // set before anything else is done with it
        private Channel channel;

        private volatile String token = "";

        Reader(String tag) {
            this.tag = tag;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            ask(context);
        }

        private void ask(ChannelHandlerContext context) {
            String request =
                    "GET /v1/watch?tag=" + tag + " HTTP/1.1\r\nhost: localhost\r\naccept: text/event-stream\r\n\r\n";
            context.writeAndFlush(
                    context.alloc().buffer(request.length()).writeBytes(request.getBytes(StandardCharsets.US_ASCII)));
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
            if (token.isEmpty()
                    && REFUSAL.matcher(bytes.toString(StandardCharsets.US_ASCII))
                            .lookingAt()) {
                context.executor().schedule(() -> ask(context), 1, TimeUnit.SECONDS);
            }
            while (bytes.isReadable()) {
                if (!isBegun) {
                    isBegun = true;
                    // No header and no length of a chunk begins like this.
                    isId = bytes.getByte(bytes.readerIndex()) == 'i';
                    line.setLength(0);
                }
                int end = bytes.bytesBefore(LINE_END);
                int length = end < 0 ? bytes.readableBytes() : end;
                if (isId) {
                    line.append(bytes.toString(bytes.readerIndex(), length, StandardCharsets.US_ASCII));
                }
                bytes.skipBytes(end < 0 ? length : length + 1);
                if (end >= 0) {
                    isBegun = false;
                    if (isId) {
                        token = line.substring("id: ".length());
                        events.increment();
                    }
                }
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close();
        }
    }
}
