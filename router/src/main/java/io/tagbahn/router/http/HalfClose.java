// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.router.LoopScheduler;
import io.vertx.core.http.HttpServerResponse;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers the complete requests of an HTTP/1.1 client that has closed its sending side (RFC 9112, section 9.6).
 *
 * <p>A client that has left looks the same until a write fails. It is told apart by time: a half-close follows the
 * request directly, whereas a client that gives up has waited first. Confined to the channel's event loop.
 */
final class HalfClose extends ChannelDuplexHandler {

    /** How soon a half-close follows the last request. */
    private static final Duration DELAY_MAX = Duration.ofSeconds(1);

    private final ConnectionGuard guard;
    private final Duration stallTimeout;
    private final LongSupplier nanos;
    private Scheduler.Scheduled silenceCheck = () -> {};
    /** The response that is being awaited or written, if any. */
    private @Nullable HttpServerResponse response;

    private long readingSinceNanos;
    /** How long the client was silent before the last read, which may have found the end of the input. */
    private long lastWaitNanos;

    private long received;
    private long answered;
    private boolean inputClosed;

    HalfClose(ConnectionGuard guard, Duration stallTimeout, LongSupplier nanos) {
        this.guard = guard;
        this.stallTimeout = stallTimeout;
        this.nanos = nanos;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        context.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        silenceCheck.cancel();
    }

    /** Runs after every read, and when backpressure ends, so that a pause does not count as the client's delay. */
    @Override
    public void read(ChannelHandlerContext context) {
        readingSinceNanos = nanos.getAsLong();
        context.read();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        lastWaitNanos = nanos.getAsLong() - readingSinceNanos;
        context.fireChannelReadComplete();
    }

    /** Netty reports a reset as an error and then as the end of the input. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        context.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, false);
        context.fireExceptionCaught(cause);
    }

    /** Records that the last byte of a request has arrived. With pipelining, earlier ones may be unanswered. */
    void requestReceived() {
        received++;
    }

    void awaiting(HttpServerResponse next) {
        response = next;
    }

    /** Records that a response has been written to the socket. */
    void responseSent(HttpServerResponse sent) {
        answered++;
        response = sent.equals(response) ? null : response;
        if (inputClosed && answered >= received) {
            guard.closeWhenFlushed();
        }
    }

    /** Records that the connection has become a tunnel, which ends when either side closes. */
    void upgraded() {
        answered = Long.MAX_VALUE;
        if (inputClosed) {
            guard.closeWhenFlushed();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (!(event instanceof ChannelInputShutdownEvent)) {
            context.fireUserEventTriggered(event);
        } else if (answered >= received || lastWaitNanos > DELAY_MAX.toNanos()) {
            guard.clientClosed();
        } else {
            inputClosed = true;
            // A client that has seen the start of its response has more likely left.
            closeWhenSilent(context, bytesWritten() < 0 ? stallTimeout : DELAY_MAX);
        }
    }

    /** Ends a response that has started and then stays silent, such as an event stream, because no write would fail. */
    private void closeWhenSilent(ChannelHandlerContext context, Duration patience) {
        long answeredBefore = answered;
        long bytesBefore = bytesWritten();
        boolean wasWritable = context.channel().isWritable();
        silenceCheck = new LoopScheduler(context.executor()).after(patience, () -> {
            boolean silent = bytesBefore >= 0 && bytesWritten() == bytesBefore && answered == answeredBefore;
            if (silent && wasWritable && context.channel().isWritable()) {
                guard.abort();
            } else {
                closeWhenSilent(context, patience);
            }
        });
    }

    /** Returns the length so far of a response that has started and not ended, and otherwise -1. */
    private long bytesWritten() {
        return response != null && response.headWritten() && !response.ended() ? response.bytesWritten() : -1;
    }
}
