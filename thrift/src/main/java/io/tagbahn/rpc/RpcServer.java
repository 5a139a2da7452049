// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.ScheduledFuture;
import io.tagbahn.net.Backlog;
import io.tagbahn.net.EventLoops;
import io.tagbahn.net.OpenConnections;
import io.tagbahn.net.TlsProvider;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A Thrift server: framed and unframed, binary and compact, whatever each connection begins with.
 *
 * <p>Stock clients work as they are, one call at a time or pipelined. Limits and time-outs are those of
 * {@link RpcLimits}; what happens at each is counted in {@link #stats()}.
 */
// Channels report what fails through their handlers: the futures that their methods answer say nothing new.
@SuppressWarnings("FutureReturnValueIgnored")
public final class RpcServer implements AutoCloseable {

    private static final int BACKLOG = 1024;
    private static final long SWEEP_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long SWEEP_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final ServerShared shared;
    private final OpenConnections<ServerConnection> connections;
    private final Channel acceptor;
    private final ScheduledFuture<?> sweep;

    private RpcServer(EventLoops loops, InetSocketAddress bind, ServerShared shared) {
        this.shared = shared;
        this.connections = new OpenConnections<>(
                shared.counters.connections, shared.limits.connectionsMax(), shared.nanoTicker, new Connections());
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(loops.group())
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.SO_REUSEADDR, true)
                .handler(connections.gate())
                .childOption(ChannelOption.TCP_NODELAY, true)
                // One that sends without end holds the others of its loop up no longer than a buffer takes.
                .childOption(ChannelOption.RECVBUF_ALLOCATOR, new AdaptiveRecvByteBufAllocator().maxMessagesPerRead(1))
                .childOption(
                        ChannelOption.WRITE_BUFFER_WATER_MARK,
                        new WriteBufferWaterMark(
                                shared.limits.outboundBytesMax() / 2, shared.limits.outboundBytesMax()))
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        open(channel);
                    }
                });
        var bound = bootstrap.bind(bind).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new UncheckedIOException(new IOException("cannot bind " + bind, bound.cause()));
        }
        acceptor = bound.channel();
        RpcLimits limits = shared.limits;
        long shortestNanos = Math.min(
                limits.idleTimeout().toNanos(),
                Math.min(
                        limits.firstFrameTimeout().toNanos(),
                        limits.stalledFrameTimeout().toNanos()));
        long sweepNanos = Math.max(SWEEP_NANOS_MIN, Math.min(SWEEP_NANOS_MAX, shortestNanos / 4));
        sweep = connections.lookEvery(sweepNanos, acceptor);
    }

    /**
     * Binds and serves.
     *
     * @param bind port 0 takes a free one
     * @throws UncheckedIOException if the address can't be bound
     */
    public static RpcServer start(EventLoops loops, InetSocketAddress bind, RpcService service, RpcLimits limits) {
        return start(loops, bind, service, limits, AdmissionHook.open());
    }

    /**
     * Binds and serves the calls that a gate lets in.
     *
     * @throws UncheckedIOException if the address can't be bound
     */
    public static RpcServer start(
            EventLoops loops, InetSocketAddress bind, RpcService service, RpcLimits limits, AdmissionHook gate) {
        return start(loops, bind, service, limits, gate, Optional.empty());
    }

    /**
     * Binds and serves the calls that a gate lets in.
     *
     * @param tls of encrypted connections, which are the only ones then; absent where they are plain
     * @throws UncheckedIOException if the address can't be bound
     */
    public static RpcServer start(
            EventLoops loops,
            InetSocketAddress bind,
            RpcService service,
            RpcLimits limits,
            AdmissionHook gate,
            Optional<? extends TlsProvider> tls) {
        return new RpcServer(loops, bind, new ServerShared(service, limits, tls.map(each -> each), gate, loops));
    }

    /**
     * Binds and serves encrypted connections only; a handshake takes as long as a first frame may at most.
     *
     * @throws UncheckedIOException if the address can't be bound
     */
    public static RpcServer start(
            EventLoops loops, InetSocketAddress bind, RpcService service, RpcLimits limits, TlsProvider tls) {
        return new RpcServer(
                loops, bind, new ServerShared(service, limits, Optional.of(tls), AdmissionHook.open(), loops));
    }

    /** The address that is bound. */
    public InetSocketAddress address() {
        return (InetSocketAddress) acceptor.localAddress();
    }

    public RpcServerStats stats() {
        return shared.counters.snapshot(shared.permits.taken());
    }

    private void open(Channel channel) {
        Backlog backlog = new Backlog(shared.loops.times(channel.eventLoop()), shared.nanoTicker);
        ServerConnection connection = new ServerConnection(shared, channel, backlog);
        connections.add(channel, connection);
        channel.pipeline().addLast("backlog", backlog);
        shared.tls.ifPresent(
                tls -> channel.pipeline().addLast("tls", Handshakes.handler(tls, shared.limits.firstFrameTimeout())));
        channel.pipeline().addLast("rpc", connection);
        connections.ready(channel);
    }

    @Override
    public void close() {
        close(OpenConnections.CLOSE_BOUND);
    }

    /** Stops accepting, lets the calls in flight finish within the bound, closes. Not to be called on a loop. */
    public void close(Duration drain) {
        connections.close(acceptor, drain);
        sweep.cancel(false);
    }

    private final class Connections implements OpenConnections.Server<ServerConnection> {
        @Override
        public void drain(ServerConnection connection) {
            connection.drain();
        }

        @Override
        public void checkTime(ServerConnection connection, long nowNanos) {
            connection.checkTime(nowNanos);
        }

        @Override
        public void accepted() {
            shared.counters.accepted.increment();
        }

        @Override
        public void refused(Channel channel) {
            shared.counters.closed(CloseReason.CONNECTION_LIMIT);
            shared.logClose(
                    CloseReason.CONNECTION_LIMIT,
                    channel.remoteAddress(),
                    shared.limits.connectionsMax() + " are open");
        }

        @Override
        public void failed(Throwable cause) {
            shared.logFailure("accepting a connection", cause);
        }
    }
}
