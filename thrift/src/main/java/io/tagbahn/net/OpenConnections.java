// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.net;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.util.concurrent.ScheduledFuture;
import io.tagbahn.text.Plural;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the connections of a listening socket. Limits their number, checks their timeouts periodically, and drains
 * them on close. At the limit, a new connection replaces the oldest {@linkplain #evictable evictable} one.
 *
 * @param <C> the server's state for one connection
 */
// Channel failures reach the handlers, so the returned futures can be ignored.
@SuppressWarnings("FutureReturnValueIgnored")
public final class OpenConnections<C> {

    /** The server's callbacks, which run on event loops. */
    public interface Server<C> {

        /** Finishes the connection's work in flight, then closes it. */
        void drain(C connection);

        /** Closes the connection if one of its timeouts has expired. */
        void checkTime(C connection, long nowNanos);

        /** Called when a connection is accepted. */
        void accepted();

        /** Called before a connection over the limit is closed. */
        void refused(Channel channel);

        /** Called when accepting fails, for example for lack of file descriptors. */
        void failed(Throwable cause);
    }

    /** Time allowed for closing, in addition to the drain time. */
    public static final Duration CLOSE_BOUND = Duration.ofSeconds(2);

    /** Connections that may wait to be accepted, as when a fleet returns after a restart. The kernel may allow fewer. */
    private static final int BACKLOG = 4_096;

    /**
     * Connections accepted in one round of the loop. Netty's default of 16 leaves the others waiting for seconds while a
     * busy loop has long rounds, so that their clients take the server for frozen.
     */
    private static final int ACCEPTS_PER_ROUND_MAX = 512;

    private static final long ACCEPT_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Evicted connections close on their own loops, so the limit may briefly be exceeded by this many. */
    private static final int EVICTING_MAX = 16;

    private static final Logger log = LoggerFactory.getLogger(OpenConnections.class);

    private final Map<Channel, C> open = new ConcurrentHashMap<>();

    /** The eviction task of each evictable connection, oldest first. */
    @GuardedBy("itself")
    private final Map<Channel, Runnable> evictions = new LinkedHashMap<>();

    private final AtomicBoolean closing = new AtomicBoolean();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final AtomicInteger count;
    private final int openMax;
    private final LongSupplier ticker;
    private final Server<C> server;

    /** @param count receives the number of open connections, for metrics */
    public OpenConnections(AtomicInteger count, int openMax, LongSupplier ticker, Server<C> server) {
        this.count = count;
        this.openMax = openMax;
        this.ticker = ticker;
        this.server = server;
    }

    /** Returns a bootstrap for the listening socket, to which the server adds the options and the handler of its connections. */
    public ServerBootstrap bootstrap(EventLoops loops) {
        AcceptHandler accepting = new AcceptHandler();
        ChannelFactory<ListeningChannel> channels = ListeningChannel::new;
        return new ServerBootstrap()
                .group(loops.group())
                .channelFactory(channels)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.RECVBUF_ALLOCATOR, accepting.rounds)
                .handler(accepting);
    }

    /** Tracks a connection until it closes. */
    public void add(Channel channel, C connection) {
        open.put(channel, connection);
        channel.closeFuture().addListener(ended -> open.remove(channel));
    }

    /**
     * Lets a connection be closed to make room for a new one, until {@link #keep} is called.
     *
     * @param eviction closes the connection; runs on its event loop
     */
    public void evictable(Channel channel, Runnable eviction) {
        synchronized (evictions) {
            evictions.put(channel, () -> channel.eventLoop().execute(eviction));
        }
        channel.closeFuture().addListener(ended -> keep(channel));
    }

    /** Exempts a connection from eviction. */
    public void keep(Channel channel) {
        synchronized (evictions) {
            evictions.remove(channel);
        }
    }

    /** Starts closing the oldest evictable connection, and returns false if there is none. */
    private boolean evictOldest() {
        Runnable eviction;
        synchronized (evictions) {
            if (evictions.isEmpty()) {
                return false;
            }
            eviction = evictions.remove(evictions.keySet().iterator().next());
        }
        Objects.requireNonNull(eviction).run();
        return true;
    }

    /** Must be called once a connection is set up. Closes it if the server is closing. */
    public void ready(Channel channel) {
        if (closing.get()) {
            channel.close();
        }
    }

    /** Checks the timeouts of all connections at the given interval. */
    public ScheduledFuture<?> checkTimeoutsEvery(long nanos, Channel acceptor) {
        return acceptor.eventLoop().scheduleWithFixedDelay(this::checkTimes, nanos, nanos, TimeUnit.NANOSECONDS);
    }

    private void checkTimes() {
        long nowNanos = ticker.getAsLong();
        for (Map.Entry<Channel, C> entry : open.entrySet()) {
            entry.getKey().eventLoop().execute(() -> server.checkTime(entry.getValue(), nowNanos));
        }
    }

    /**
     * Stops accepting, waits up to {@code drain} for calls in flight, then closes all connections. If another thread is
     * already closing, waits for it. Must not be called on an event loop.
     *
     * @param acceptor the channel that the {@link #bootstrap} has bound
     */
    public void close(Channel acceptor, Duration drain) {
        if (!closing.compareAndSet(false, true)) {
            awaitClosed(drain.plus(CLOSE_BOUND));
            return;
        }
        try {
            ((ListeningChannel) acceptor).release().awaitUninterruptibly(CLOSE_BOUND.toMillis());
            open.forEach((channel, connection) -> channel.eventLoop().execute(() -> server.drain(connection)));
            if (!awaitConnections(drain)) {
                log.info("closing {} with calls in flight", Plural.of(open.size(), "connection"));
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
    private final class AcceptHandler extends ChannelInboundHandlerAdapter {
        private final ServerChannelRecvByteBufAllocator rounds = new ServerChannelRecvByteBufAllocator();

        AcceptHandler() {
            limitNextRound();
        }

        /** Near the limit, a round accepts only as many connections as can evict others. */
        private void limitNextRound() {
            rounds.maxMessagesPerRead(Math.max(EVICTING_MAX, Math.min(ACCEPTS_PER_ROUND_MAX, openMax - count.get())));
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext context) {
            limitNextRound();
            context.fireChannelReadComplete();
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            Channel channel = (Channel) message;
            int excess = count.incrementAndGet() - openMax;
            if (excess > 0 && (excess > EVICTING_MAX || !evictOldest())) {
                count.decrementAndGet();
                server.refused(channel);
                channel.unsafe().closeForcibly();
                return;
            }
            channel.closeFuture().addListener(ended -> count.decrementAndGet());
            server.accepted();
            context.fireChannelRead(message);
        }

        /** Pauses accepting for a second, so that a lack of file descriptors does not cause a busy loop. */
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
