// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import io.tagbahn.net.Addresses;
import io.tagbahn.net.LoopTimes;
import io.tagbahn.net.UnsentResponses;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP connection. Handles requests one at a time; pipelined requests wait undecoded.
 *
 * <p>Confined to the channel's event loop, except that outcomes may arrive from other threads.
 */
// Channel failures are reported to the handlers, so the returned futures add nothing.
@SuppressWarnings("FutureReturnValueIgnored")
final class HttpConnection extends ChannelInboundHandlerAdapter {

    /** Up to this many bytes of a rejected body are discarded to keep the connection. Beyond that it is closed. */
    private static final int DISCARDED_BYTES_MAX = 1 << 16;

    private static final int CHUNK_BYTES = 1 << 15;

    /** How long a closing connection stays open, so that the client can read the last response. */
    private static final long LINGER_NANOS = 1_000_000_000L;

    private enum State {
        /** Between requests, or reading a request's headers. */
        HEAD,
        BODY,
        /** The request has been read and is being executed. */
        ANSWERING,
        STREAMING,
        /** The last response is being sent. */
        CLOSING
    }

    private final HttpShared shared;
    private final Channel channel;
    private final RequestDecoder decoder;
    private final RequestBody body;
    private final HeadMemory heads;
    private final StallClock stall;
    private final UnsentResponses.Reader reader;
    private final LoopTimes loopTimes;
    private final FlushBatch flushes;
    private State state = State.HEAD;
    private @Nullable Exchange exchange;
    private @Nullable EventStream stream;
    /** The bytes that have arrived while the current head was incomplete. */
    private long headBytes;

    private int bodyBytes;

    private boolean keepAlive;
    private boolean reading;
    private boolean draining;

    /** True once the client has closed its side. It may still be waiting for responses (RFC 9112, section 9.6). */
    private boolean inputClosed;
    /** True once the first byte of the next request has arrived. */
    private boolean begun;

    private long sinceNanos;
    private long unreadSinceNanos;

    HttpConnection(HttpShared shared, Channel channel) {
        this.shared = shared;
        this.channel = channel;
        this.loopTimes = shared.loops.times(channel.eventLoop());
        this.flushes = shared.flushes(channel.eventLoop());
        this.body = new RequestBody(shared.counters.inboundBytes, shared.limits.inboundBytesMax());
        this.heads = new HeadMemory(shared.counters.headBytes, shared.limits);
        this.stall = new StallClock(shared.limits.stalledTimeout());
        this.reader = shared.unsent.add(channel, () -> shared.counters.closed("stalled-reader"));
        this.decoder = new RequestDecoder(shared.limits.headBytesMax(), CHUNK_BYTES, this::arrived);
        this.sinceNanos = shared.ticker.getAsLong();
    }

    RequestDecoder decoder() {
        return decoder;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext at, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake && shared.tls.isPresent()) {
            try {
                if (handshake.isSuccess()) {
                    shared.tls
                            .get()
                            .admit(at.pipeline().get(SslHandler.class).engine().getSession());
                }
            } catch (SSLException refused) {
                state = State.CLOSING; // A request may have arrived together with the end of the handshake.
                close("tls-refused");
            }
        }
        if (event instanceof ChannelInputShutdownEvent) {
            inputClosed = true;
            closeIfInputIsUsedUp();
        }
        at.fireUserEventTriggered(event);
    }

    // ------------------------------------------------------------ reading

    private void arrived(int bytes) {
        long nowNanos = shared.ticker.getAsLong();
        reading = true;
        headBytes += state == State.HEAD ? bytes : 0;
        if (decoder.isPaused()) {
            // A pipelined request: keep these bytes, and stop reading until the current request is done.
            channel.config().setAutoRead(false);
        } else if (state == State.HEAD && !begun) {
            begin(nowNanos);
            unreadSinceNanos = loopTimes.unreadSince(nowNanos);
        }
    }

    private void begin(long nowNanos) {
        begun = true;
        sinceNanos = nowNanos;
        unreadSinceNanos = nowNanos;
    }

    @Override
    public void channelRead(ChannelHandlerContext ignored, Object message) {
        try {
            if (state == State.CLOSING) {
                return;
            }
            if (message instanceof HttpRequest request && state == State.HEAD) {
                head(request);
            }
            if (message instanceof HttpContent content && state == State.BODY) {
                content(content);
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext at) {
        reading = false;
        if (state == State.HEAD && !decoder.isPaused() && !heads.reservePartial(headBytes)) {
            respondAndClose(HeadMemory.exhausted());
        }
        flush();
    }

    private void head(HttpRequest request) {
        shared.counters.requests.increment();
        long nowNanos = shared.ticker.getAsLong();
        if (!begun) {
            begin(nowNanos);
        }
        Exchange started = new Exchange(shared, request, channel.remoteAddress());
        exchange = started;
        keepAlive = HttpUtil.isKeepAlive(request) && !draining;
        if (request.decoderResult().isFailure()) {
            respondAndClose(started.undecodable(request.decoderResult().cause()));
            return;
        }
        headBytes = 0;
        if (!heads.reserve(request, 0)) {
            respondAndClose(HeadMemory.exhausted());
            return;
        }
        started.open(shared.gate(channel.eventLoop()), nowNanos - unreadSinceNanos, nowNanos);
        state = State.BODY;
        sinceNanos = nowNanos;
        bodyBytes = 0;
        long announced = HttpUtil.getContentLength(request, 0L);
        started.expect(announced);
        boolean isLong = announced > DISCARDED_BYTES_MAX;
        Optional<WebResponse> refusal = started.rejection();
        if (refusal.isPresent() && (isLong || HttpUtil.is100ContinueExpected(request))) {
            respondAndClose(refusal.get());
        } else if (HttpUtil.is100ContinueExpected(request)) {
            channel.writeAndFlush(new DefaultFullHttpResponse(
                    HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE, Unpooled.EMPTY_BUFFER));
        }
    }

    private void content(HttpContent content) {
        Exchange current = exchange;
        if (current == null) {
            return;
        }
        if (content.decoderResult().isFailure()) {
            respondAndClose(current.undecodable(content.decoderResult().cause()));
            return;
        }
        int bytes = content.content().readableBytes();
        bodyBytes += bytes;
        current.expect(bodyBytes);
        // Received bytes extend the timeout, but not beyond now: otherwise a large body would buy hours of silence.
        sinceNanos += Math.min(shared.ticker.getAsLong() - sinceNanos, bytes * StallClock.NANOS_PER_BYTE_MAX);
        boolean refused = current.rejection().isPresent();
        if (refused && bodyBytes > DISCARDED_BYTES_MAX) {
            respondAndClose(current.rejection().get());
            return;
        }
        if (!refused && bytes > 0 && !reserve(bytes)) {
            return;
        }
        ByteBuf accepted = refused ? Unpooled.EMPTY_BUFFER : content.content();
        if (content instanceof LastHttpContent) {
            if (bodyBytes > 0 && current.followsChanges() && !heads.reserve(current.request(), bodyBytes)) {
                respondAndClose(HeadMemory.exhausted());
                return;
            }
            decoder.pause();
            state = State.ANSWERING;
            begun = false;
            current.run(body.finish(accepted), this::onOutcome);
        } else if (accepted.isReadable()) {
            body.add(accepted);
        }
    }

    /** Counts received bytes against the limits. Returns false if it has rejected the request. */
    private boolean reserve(int bytes) {
        if (bodyBytes > shared.limits.bodyBytesMax()) {
            respondAndClose(Problems.tooLarge(shared.limits.bodyBytesMax()).response());
            return false;
        }
        if (!body.reserve(bytes)) {
            respondAndClose(Exchange.memoryExhausted().response());
            return false;
        }
        return true;
    }

    // ------------------------------------------------------------ writing

    /** Receives a request's outcome on any thread. */
    private void onOutcome(Exchange of, Exchange.Outcome outcome) {
        if (channel.eventLoop().inEventLoop()) {
            respond(of, outcome);
            return;
        }
        try {
            channel.eventLoop().execute(() -> respond(of, outcome));
        } catch (RejectedExecutionException e) {
            of.disconnected(); // The event loops have stopped, so the connection is closed.
        }
    }

    private void respond(Exchange of, Exchange.Outcome outcome) {
        if (outcome instanceof Exchange.Outcome.Streaming streaming) {
            CompletableFuture<Void> ended = streaming.ended();
            channel.closeFuture()
                    .addListener(closed -> ended.complete(null)); // a stream is the last response of its connection
        }
        if (state != State.ANSWERING || exchange != of) {
            return;
        }
        of.ended();
        if (outcome instanceof Exchange.Outcome.Streaming streaming) {
            stream(of, streaming);
            return;
        }
        WebResponse response = of.withinMemory(of.render(outcome), reader);
        int size = response.body().remaining();
        if (of.isWatch() && !reader.admitsWatch(size)) {
            // It is rendered again then, so that it holds no memory meanwhile.
            reader.awaitRoom(size, () -> respond(of, outcome));
            return;
        }
        body.release();
        if (!keepAlive || draining) {
            keepAlive = false;
            send(of, response).addListener(ChannelFutureListener.CLOSE);
            state = State.CLOSING;
            sinceNanos = shared.ticker.getAsLong();
        } else {
            send(of, response);
            next();
        }
        flush();
    }

    /** Sends a response and stops reading. */
    private void respondAndClose(WebResponse response) {
        Exchange of = exchange;
        body.release();
        keepAlive = false;
        decoder.drop();
        state = State.CLOSING;
        sinceNanos = shared.ticker.getAsLong();
        shared.counters.closed("refused");
        send(of, response).addListener(sent -> {
            // Half-close: a full close with unread request bytes would reset the connection and lose the response.
            if (channel instanceof SocketChannel socket && !shared.isEncrypted()) {
                socket.shutdownOutput();
            }
        });
        channel.flush();
    }

    private ChannelFuture send(@Nullable Exchange of, WebResponse response) {
        ByteBuffer bytes = response.body().duplicate();
        int length = bytes.remaining();
        boolean bodiless = of != null && of.isHead();
        HttpHeaders headers = headers(of, response.contentType(), response.headers());
        if (response.status() != 204 && response.status() != 304) {
            headers.setInt(HttpHeaderNames.CONTENT_LENGTH, length);
        }
        FullHttpResponse http = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1,
                HttpResponseStatus.valueOf(response.status()),
                bodiless ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(bytes),
                headers,
                EmptyHttpHeaders.INSTANCE);
        shared.counters.responded(response.status());
        return reader.write(http, http.content());
    }

    private HttpHeaders headers(@Nullable Exchange of, String contentType, Map<String, String> ofRoute) {
        HttpHeaders headers = ResponseHeaders.of(shared.date(), contentType, ofRoute);
        if (!keepAlive) {
            headers.set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        } else if (of != null && of.isHttp10()) {
            headers.set(HttpHeaderNames.CONNECTION, HttpHeaderValues.KEEP_ALIVE);
        }
        return headers;
    }

    private void stream(Exchange of, Exchange.Outcome.Streaming streaming) {
        body.release();
        // Even the last, empty chunk would be a body, which a response to HEAD must not have.
        boolean chunked = !of.isHttp10() && !of.isHead();
        keepAlive &= chunked;
        HttpResponse head = new DefaultHttpResponse(
                HttpVersion.HTTP_1_1,
                HttpResponseStatus.OK,
                headers(of, EventStream.TYPE, Map.of("x-accel-buffering", "no")));
        if (chunked) {
            head.headers().set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
        }
        shared.counters.responded(200);
        channel.write(head);
        state = State.STREAMING;
        exchange = null; // a stream may last for days, and no longer needs the request
        EventStream started = new EventStream(
                channel,
                streaming.events(),
                shared.events,
                shared.streamGroups(channel.eventLoop()),
                reader,
                new Sink());
        stream = started;
        shared.counters.streams.incrementAndGet();
        if (of.isHead() || draining) {
            started.end();
        } else {
            started.begin(streaming.first());
            closeIfInputIsUsedUp();
        }
        flush();
    }

    /** Writes the event stream to this connection. */
    private final class Sink implements EventStream.Sink {

        @Override
        public void send(ByteBuf bytes, boolean isEvent) {
            if (isEvent) {
                shared.counters.events.increment();
            }
            reader.write(new DefaultHttpContent(bytes), bytes);
            channel.flush();
        }

        @Override
        public void end() {
            endStream();
            state = State.CLOSING;
            sinceNanos = shared.ticker.getAsLong();
            channel.writeAndFlush(new DefaultLastHttpContent()).addListener(ChannelFutureListener.CLOSE);
        }
    }

    private void endStream() {
        if (stream != null) {
            stream.abandon();
            stream = null;
            shared.counters.streams.decrementAndGet();
        }
    }

    /** Starts the next request once the channel is writable. */
    private void next() {
        exchange = null;
        state = State.HEAD;
        sinceNanos = shared.ticker.getAsLong();
        if (!channel.isWritable()) {
            return; // resumed by channelWritabilityChanged
        }
        ChannelHandlerContext decoding = channel.pipeline().context(decoder);
        if (decoding == null) {
            return;
        }
        try {
            decoder.resume(decoding);
        } catch (Exception e) {
            exceptionCaught(decoding, e);
            return;
        }
        if (!decoder.isPaused() && !channel.config().isAutoRead()) {
            channel.config().setAutoRead(true);
        }
        closeIfInputIsUsedUp();
    }

    /** Requests a flush, unless a read is in progress: channelReadComplete does so then. */
    private void flush() {
        if (!reading) {
            flushes.add(channel);
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext at) {
        if (channel.isWritable()) {
            if (state == State.HEAD && decoder.isPaused()) {
                next();
                flush();
            } else if (stream != null) {
                stream.resume();
            }
        }
        at.fireChannelWritabilityChanged();
    }

    // ------------------------------------------------------------ closing

    /** Stops accepting requests, and closes the connection after the current one. */
    void drain() {
        draining = true;
        if (stream != null) {
            stream.end();
        } else if (state == State.HEAD && !begun) {
            channel.flush().close(); // the last response may still wait for its flush
        }
    }

    /** After a half-close, closes the connection once every complete request has been answered. */
    private void closeIfInputIsUsedUp() {
        if (!inputClosed) {
            return;
        }
        if (stream != null) {
            // A client that has gone looks the same, and would hold the stream until a write fails.
            stream.end();
        } else if (state == State.CLOSING || (state != State.ANSWERING && decoder.needsInput())) {
            state = State.CLOSING;
            sinceNanos = shared.ticker.getAsLong();
            channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        }
    }

    /** Returns true for a long poll whose client has probably gone, if connections are running short. */
    private boolean isAbandonedPoll() {
        return inputClosed
                && state == State.ANSWERING
                && exchange != null
                && exchange.followsChanges()
                && shared.counters.connections.get() > shared.limits.connectionsMax() / 2;
    }

    /** Closes the connection if one of its timeouts has expired. */
    void checkTime(long nowNanos) {
        if (state == State.HEAD && !channel.isWritable()) {
            sinceNanos = nowNanos; // the client is still reading the last response, so it is not idle
        }
        boolean isStalled = stall.isStalled(channel, nowNanos);
        long forNanos = nowNanos - sinceNanos;
        if (isStalled) {
            close("stalled-reader");
        } else if (isAbandonedPoll() || (state == State.CLOSING && forNanos > LINGER_NANOS && channel.isWritable())) {
            channel.close();
        } else if (state == State.HEAD
                && begun
                && forNanos > shared.limits.headTimeout().toNanos()) {
            timeOut("request headers were not received within "
                    + shared.limits.headTimeout().toMillis() + " ms");
        } else if (state == State.HEAD
                && !begun
                && forNanos > shared.limits.idleTimeout().toNanos()) {
            close("idle");
        } else if (state == State.BODY
                && forNanos > shared.limits.stalledTimeout().toNanos()) {
            timeOut("request body is arriving too slowly");
        }
    }

    private void timeOut(String why) {
        shared.counters.closed("late-request");
        respondAndClose(Problems.Problem.of(408, "request-timeout", "Request timeout", why)
                .response());
    }

    private void close(String reason) {
        shared.counters.closed(reason);
        channel.flush().close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext at) {
        endStream();
        body.release();
        heads.release();
        if (exchange != null) {
            exchange.disconnected();
        }
        state = State.CLOSING;
        at.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext at, Throwable cause) {
        if (!(cause instanceof IOException) && !shared.isExpected(cause)) {
            shared.logFailure("connection from " + Addresses.format(channel.remoteAddress()), cause);
        }
        close("error");
    }
}
