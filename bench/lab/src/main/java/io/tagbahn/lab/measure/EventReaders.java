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

/** Server-sent event clients, one connection each, that keep only the token of the latest event. */
// Channel failures reach the handlers, so the returned futures can be ignored.
@SuppressWarnings("FutureReturnValueIgnored")
final class EventReaders implements AutoCloseable {

    /** Maximum number of concurrent connection attempts. */
    private static final int OPENING_MAX = 64;

    /** A cold node sheds some of these requests. */
    private static final Pattern REFUSAL = Pattern.compile("(?s)HTTP/1.1 (429|503|200.*\r\n\r\nretry: )");

    private static final byte LINE_END = '\n';

    private final List<Reader> readers = new ArrayList<>();
    private final LongAdder events = new LongAdder();

    private EventReaders() {}

    /** Opens streams, assigning the tags round-robin. Does not wait for their first events. */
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

    /** The total number of events received. */
    long events() {
        return events.sum();
    }

    /** The number of readers of a tag whose latest event does not have this token. */
    long behind(String tag, String token) {
        return readers.stream()
                .filter(reader -> reader.tag.equals(tag) && !reader.token.equals(token))
                .count();
    }

    /** The number of readers that have not received an event. */
    long waiting() {
        return readers.stream().filter(reader -> reader.token.isEmpty()).count();
    }

    /** The number of readers whose connection has closed. */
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
        /** Whether the current line is an event's {@code id:} field. */
        private boolean isId;

        @SuppressWarnings("NullAway.Init") // set right after connect(), before first use
        private Channel channel;

        private volatile String token = "";

        Reader(String tag) {
            this.tag = tag;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            sendRequest(context);
        }

        private void sendRequest(ChannelHandlerContext context) {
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
                context.executor().schedule(() -> sendRequest(context), 1, TimeUnit.SECONDS);
            }
            while (bytes.isReadable()) {
                if (!isBegun) {
                    isBegun = true;
                    // No header or chunk size starts with this letter.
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
