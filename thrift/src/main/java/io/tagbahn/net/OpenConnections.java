// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.ScheduledFuture;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections of a listening socket and what a server keeps for each: so many at most, looked at now and then, drained and
 * closed within a bound at the end.
 *
 * @param <C> what is kept for a connection
 */
// Channels report what fails through their handlers: the futures that their methods answer say nothing new.
@SuppressWarnings("FutureReturnValueIgnored")
public final class OpenConnections<C> {

    /** What a server does with its connections; on their loops. */
    public interface Server<C> {

        /** Lets it finish what is under way, and close. */
        void drain(C connection);

        /** Closes it where it takes too long. */
        void checkTime(C connection, long nowNanos);

        /** One has come. */
        void accepted();

        /** One has come that is more than may be open, and is closed. */
        void refused(Channel channel);

        /** None could be accepted, as without file descriptors. */
        void failed(Throwable cause);
    }

    /** How long closing takes beyond the time for calls in flight. */
    public static final Duration CLOSE_BOUND = Duration.ofSeconds(2);

    private static final long ACCEPT_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final Logger log = LoggerFactory.getLogger(OpenConnections.class);

    private final Map<Channel, C> open = new ConcurrentHashMap<>();
    private final AtomicBoolean closing = new AtomicBoolean();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final AtomicInteger count;
    private final int openMax;
    private final LongSupplier ticker;
    private final Server<C> server;

    /** @param count of those that are open, for others to read */
    public OpenConnections(AtomicInteger count, int openMax, LongSupplier ticker, Server<C> server) {
        this.count = count;
        this.openMax = openMax;
        this.ticker = ticker;
        this.server = server;
    }

    /** The handler of the listening socket. */
    public ChannelHandler gate() {
        return new AcceptGate();
    }

    /** Keeps a connection until it closes. */
    public void add(Channel channel, C connection) {
        open.put(channel, connection);
        channel.closeFuture().addListener(ended -> open.remove(channel));
    }

    /** To be called once a connection is set up: one that comes while the server closes is closed. */
    public void ready(Channel channel) {
        if (closing.get()) {
            channel.close();
        }
    }

    /** Looks at all connections from now on, so often. */
    public ScheduledFuture<?> lookEvery(long nanos, Channel acceptor) {
        return acceptor.eventLoop().scheduleWithFixedDelay(this::checkTimes, nanos, nanos, TimeUnit.NANOSECONDS);
    }

    private void checkTimes() {
        long nowNanos = ticker.getAsLong();
        for (Map.Entry<Channel, C> entry : open.entrySet()) {
            entry.getKey().eventLoop().execute(() -> server.checkTime(entry.getValue(), nowNanos));
        }
    }

    /**
     * Stops accepting, lets calls in flight finish within the bound, closes; where another thread does so, waits for it. Not
     * to be called on a loop.
     */
    public void close(Channel acceptor, Duration drain) {
        if (!closing.compareAndSet(false, true)) {
            awaitClosed(drain.plus(CLOSE_BOUND));
            return;
        }
        try {
            acceptor.close().awaitUninterruptibly(CLOSE_BOUND.toMillis());
            open.forEach((channel, connection) -> channel.eventLoop().execute(() -> server.drain(connection)));
            if (!awaitConnections(drain)) {
                log.info("closing {} connections with calls in flight", open.size());
                open.keySet().forEach(Channel::close);
                awaitConnections(CLOSE_BOUND);
            }
        } finally {
            closed.countDown();
        }
    }

    private void awaitClosed(Duration bound) {
        try {
            if (!closed.await(bound.toNanos(), TimeUnit.NANOSECONDS)) {
                log.warn("server did not close within {}", bound);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean awaitConnections(Duration bound) {
        long endNanos = ticker.getAsLong() + bound.toNanos();
        for (Channel channel : open.keySet()) {
            long leftNanos = endNanos - ticker.getAsLong();
            if (leftNanos <= 0 || !channel.closeFuture().awaitUninterruptibly(leftNanos, TimeUnit.NANOSECONDS)) {
                return false;
            }
        }
        return true;
    }

    /** Closes connections above the limit before anything is set up for them. */
    private final class AcceptGate extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            Channel channel = (Channel) message;
            if (count.incrementAndGet() > openMax) {
                count.decrementAndGet();
                server.refused(channel);
                channel.unsafe().closeForcibly();
                return;
            }
            channel.closeFuture().addListener(ended -> count.decrementAndGet());
            server.accepted();
            context.fireChannelRead(message);
        }

        /** Waits before the next attempt. */
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            server.failed(cause);
            Channel accepting = context.channel();
            accepting.config().setAutoRead(false);
            accepting
                    .eventLoop()
                    .schedule(() -> accepting.config().setAutoRead(true), ACCEPT_PAUSE_NANOS, TimeUnit.NANOSECONDS);
        }
    }
}
