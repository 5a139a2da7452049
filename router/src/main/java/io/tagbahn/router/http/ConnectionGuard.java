// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.util.AttributeKey;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.router.ClientMemory;
import io.tagbahn.router.LoopScheduler;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Closes client connections that are slow to send a request head, or stay idle. It is the first handler of the channel,
 * because Vert.x reports a connection only after its first request, and its idle timeout restarts with every byte.
 * Confined to the channel's event loop.
 */
final class ConnectionGuard extends ChannelInboundHandlerAdapter {

    private static final AttributeKey<ConnectionGuard> KEY = AttributeKey.valueOf(ConnectionGuard.class, "guard");
    /** Unsent responses of a client that pipelines requests and does not read. */
    private static final int BACKLOG_BYTES_MAX = 1 << 20;
    /** Enough for Vert.x to choose the HTTP version, and less than any request. */
    private static final int SNIFFED_BYTES = 8;
    /** The name of Vert.x's handler for {@code Upgrade: h2c}. */
    private static final String UPGRADE_HANDLER = "h2c";

    private static final int CHECKS_PER_TIMEOUT = 5;

    /** The stream limit already bounds the rate of streams that live longer than this. */
    private static final Duration RAPID_RESET_AGE = Duration.ofMillis(100);

    private static final int RAPID_RESETS_MAX = 10_000;
    private static final Duration RAPID_RESET_WINDOW = Duration.ofSeconds(10);

    final HalfClose halfClose;
    final HeadMemory heads;

    private final ClientLimits limits;
    private final LongSupplier nanos;
    private @Nullable ChannelHandlerContext context;
    private Scheduler.Scheduled check = () -> {};
    private String peer = "";
    private int requests;
    /** Applies while no request is in flight. */
    private long deadlineNanos;

    private boolean awaitingHead = true;
    private boolean multiplexed;
    private boolean condemned;
    private boolean sniffing = true;
    private int sniffed;
    private int rapidResets;
    private long rapidResetsSinceNanos;

    ConnectionGuard(ClientLimits limits, ClientMemory memory, LongSupplier nanos) {
        this.heads = new HeadMemory(memory);
        this.limits = limits;
        this.nanos = nanos;
        this.halfClose = new HalfClose(this, limits.stallTimeout(), nanos);
    }

    static ConnectionGuard of(HttpServerRequest request) {
        return Pipelines.context(request.connection()).channel().attr(KEY).get();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
        added.channel().attr(KEY).set(this);
        if (added.channel().remoteAddress() instanceof InetSocketAddress address) {
            peer = io.netty.util.NetUtil.toAddressString(address.getAddress());
        }
        deadlineNanos = nanos.getAsLong() + limits.headerTimeout().toNanos();
        checkLater(added);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext removed) {
        check.cancel();
        heads.close();
    }

    private void checkLater(ChannelHandlerContext own) {
        check = new LoopScheduler(own.executor()).after(limits.headerTimeout().dividedBy(CHECKS_PER_TIMEOUT), () -> {
            if (requests == 0 && nanos.getAsLong() - deadlineNanos >= 0) {
                var _ = own.channel().close(); // lets HTTP/2 and TLS say goodbye
                abort();
            } else {
                checkLater(own);
            }
        });
    }

    @Override
    public void channelRead(ChannelHandlerContext own, Object message) {
        if (requests == 0 && !awaitingHead && !multiplexed) {
            awaitingHead = true;
            deadlineNanos = nanos.getAsLong() + limits.headerTimeout().toNanos();
        }
        if (requests == 0
                && !multiplexed
                && message instanceof ByteBuf bytes
                && !heads.receive(bytes.readableBytes())) {
            bytes.release();
            abort();
            return;
        }
        if (sniffing && message instanceof ByteBuf bytes) {
            sniff(own, bytes);
        }
        own.fireChannelRead(message);
    }

    /** Lets Vert.x set up its HTTP/1.1 handlers, and then adds one before the first request reaches them. */
    private void sniff(ChannelHandlerContext own, ByteBuf bytes) {
        int count = Math.min(bytes.readableBytes(), SNIFFED_BYTES - sniffed);
        own.fireChannelRead(bytes.readRetainedSlice(count));
        sniffed += count;
        sniffing = sniffed < SNIFFED_BYTES;
        if (!sniffing && own.pipeline().get(UPGRADE_HANDLER) != null) {
            own.pipeline().addBefore(UPGRADE_HANDLER, null, new UpgradeFilter());
        }
    }

    /**
     * Declines {@code Upgrade: h2c} for a request with a body, which Vert.x would read without backpressure, and for an
     * incomplete offer, which it would refuse.
     */
    private static final class UpgradeFilter extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext own, Object message) {
            if (message instanceof HttpRequest request) {
                var headers = request.headers();
                if (headers.contains(HttpHeaderNames.TRANSFER_ENCODING)
                        || !headers.get(HttpHeaderNames.CONTENT_LENGTH, "0").equals("0")
                        || (headers.contains(HttpHeaderNames.UPGRADE, "h2c", true)
                                && !headers.contains("http2-settings"))
                        || request.decoderResult().isFailure()) {
                    headers.remove(HttpHeaderNames.UPGRADE);
                }
                own.pipeline().remove(this);
            }
            own.fireChannelRead(message);
        }
    }

    /** Returns the client's IP address. */
    String peer() {
        return peer;
    }

    /** Records the start of a request. Returns false, and closes the connection, if the request must be ignored. */
    boolean begin(HttpServerRequest request) {
        multiplexed = request.version() == HttpVersion.HTTP_2;
        if (condemned) {
            request.connection().close();
            return false;
        }
        if (!multiplexed && Objects.requireNonNull(context).channel().bytesBeforeWritable() > BACKLOG_BYTES_MAX) {
            abort();
            return false;
        }
        if (!multiplexed) {
            halfClose.awaiting(request.response());
        }
        requests++;
        return true;
    }

    void end() {
        requests--;
        if (!condemned) {
            heads.endHead(); // otherwise the connection holds the head until it has closed
        }
        awaitingHead = false;
        deadlineNanos = nanos.getAsLong() + limits.idleTimeout().toNanos();
    }

    /**
     * Records that the client has reset a stream before its response started. Opening and resetting streams evades the
     * stream limit (the rapid reset attack, CVE-2023-44487), so a connection that does it too often is closed.
     */
    void streamReset(HttpServerRequest request, long openedNanos) {
        long now = nanos.getAsLong();
        if (now - openedNanos > RAPID_RESET_AGE.toNanos() || condemned) {
            return;
        }
        if (rapidResets == 0 || now - rapidResetsSinceNanos > RAPID_RESET_WINDOW.toNanos()) {
            rapidResets = 0;
            rapidResetsSinceNanos = now;
        }
        if (++rapidResets > RAPID_RESETS_MAX) {
            condemn();
            ChannelHandlerContext http2 = Pipelines.context(request.connection());
            ((Http2ConnectionHandler) http2.handler())
                    .onError(http2, false, new Http2Exception(Http2Error.ENHANCE_YOUR_CALM, "too many rapid resets"));
        }
    }

    /** Ignores all further requests, because the start of the next one is in doubt. */
    void condemn() {
        condemned = true;
    }

    /** Sets whether closing the socket, for whatever reason, sends a TCP reset instead of a normal end. */
    void resetOnClose(boolean reset) {
        Channel channel = Objects.requireNonNull(context).channel();
        if (channel.isActive()) {
            channel.config().setOption(ChannelOption.SO_LINGER, reset ? 0 : -1);
        }
    }

    /** Closes the connection of a client that has ended its input, and is owed no further response. */
    void clientClosed() {
        if (requests == 0 && !multiplexed) {
            closeWhenFlushed();
        } else {
            abort();
        }
    }

    /** Closes the socket once everything that was written has been sent. */
    void closeWhenFlushed() {
        var _ = Objects.requireNonNull(context)
                .channel()
                .writeAndFlush(Unpooled.EMPTY_BUFFER)
                .addListener(flushed -> abort());
    }

    /** Closes the socket without waiting for unsent data. */
    void abort() {
        condemn();
        var _ = Objects.requireNonNull(context).close();
    }
}
