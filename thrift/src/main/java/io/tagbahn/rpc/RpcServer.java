// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.util.concurrent.ScheduledFuture;
import io.tagbahn.net.Addresses;
import io.tagbahn.net.Backlog;
import io.tagbahn.net.EventLoops;
import io.tagbahn.net.HandshakeQueue.Peer;
import io.tagbahn.net.OpenConnections;
import io.tagbahn.net.TlsProvider;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A Thrift server that detects, per connection, framed or unframed transport and binary or compact protocol.
 *
 * <p>Stock Thrift clients work unchanged, strict or not, multiplexed or not, with or without pipelining.
 * {@link RpcLimits} sets the limits and timeouts, and {@link #stats()} counts how often they are hit.
 */
// Channel failures reach the handlers, so the returned futures can be ignored.
@SuppressWarnings("FutureReturnValueIgnored")
public final class RpcServer implements AutoCloseable {

    private static final String BEFORE_TLS = "before-tls";
    private static final long SWEEP_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long SWEEP_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final ServerShared shared;
    private final Peer peer;
    private final OpenConnections<ServerConnection> connections;
    private final Channel acceptor;
    private final ScheduledFuture<?> sweep;
    private volatile String httpAdvice = "";

    private RpcServer(EventLoops loops, InetSocketAddress bind, ServerShared shared, Peer peer) {
        this.shared = shared;
        this.peer = peer;
        this.connections = new OpenConnections<>(
                shared.counters.connections, shared.limits.connectionsMax(), shared.nanoTicker, new Connections());
        ServerBootstrap bootstrap = connections
                .bootstrap(loops)
                .childOption(ChannelOption.TCP_NODELAY, true)
                // One read per loop iteration, so that a busy sender cannot starve the loop's other connections.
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
            throw Addresses.cannotBind(bind, "TCP", bound.cause());
        }
        acceptor = bound.channel();
        RpcLimits limits = shared.limits;
        long shortestNanos = Math.min(
                limits.idleTimeout().toNanos(),
                Math.min(
                        limits.firstFrameTimeout().toNanos(),
                        limits.stalledFrameTimeout().toNanos()));
        long sweepNanos = Math.max(SWEEP_NANOS_MIN, Math.min(SWEEP_NANOS_MAX, shortestNanos / 4));
        sweep = connections.checkTimeoutsEvery(sweepNanos, acceptor);
    }

    /**
     * Binds the address and starts serving.
     *
     * @param bind the address; port 0 picks a free port
     * @throws UncheckedIOException if the address cannot be bound
     */
    public static RpcServer start(EventLoops loops, InetSocketAddress bind, RpcService service, RpcLimits limits) {
        return start(loops, bind, service, limits, AdmissionHook.open());
    }

    /**
     * Starts a server with admission control.
     *
     * @throws UncheckedIOException if the address cannot be bound
     */
    public static RpcServer start(
            EventLoops loops, InetSocketAddress bind, RpcService service, RpcLimits limits, AdmissionHook hook) {
        return start(loops, bind, service, limits, hook, Optional.empty());
    }

    /**
     * Starts a server with admission control and optional TLS.
     *
     * @param tls if present, all connections must use TLS
     * @throws UncheckedIOException if the address cannot be bound
     */
    public static RpcServer start(
            EventLoops loops,
            InetSocketAddress bind,
            RpcService service,
            RpcLimits limits,
            AdmissionHook hook,
            Optional<? extends TlsProvider> tls) {
        if (tls.isPresent()) {
            RpcWarmUp.loadTls();
        }
        return new RpcServer(
                loops, bind, new ServerShared(service, limits, tls.map(each -> each), hook, loops), Peer.CLIENT);
    }

    /**
     * Starts a TLS-only server for other nodes. Their handshakes go before those of clients, and must end within the first-frame
     * timeout of connecting.
     *
     * @throws UncheckedIOException if the address cannot be bound
     */
    public static RpcServer start(
            EventLoops loops, InetSocketAddress bind, RpcService service, RpcLimits limits, TlsProvider tls) {
        RpcWarmUp.loadTls();
        return new RpcServer(
                loops,
                bind,
                new ServerShared(service, limits, Optional.of(tls), AdmissionHook.open(), loops),
                Peer.MEMBER);
    }

    /** Returns the bound address. */
    public InetSocketAddress address() {
        return (InetSocketAddress) acceptor.localAddress();
    }

    /** Sets the sentence that tells the sender of an HTTP request where to send it instead. */
    public void adviseHttpClients(String advice) {
        httpAdvice = advice;
    }

    public RpcServerStats stats() {
        return shared.counters.snapshot(shared.permits.taken());
    }

    private void open(Channel channel) {
        Backlog backlog = new Backlog(shared.loops.times(channel.eventLoop()), shared.nanoTicker);
        ServerConnection connection = new ServerConnection(shared, channel, backlog, () -> httpAdvice);
        connections.add(channel, connection);
        channel.pipeline().addLast("backlog", backlog);
        shared.tls.ifPresent(tls -> addTls(channel.pipeline(), connection, tls));
        // After TLS, so that a connection is still silent if it has only shaken hands.
        channel.pipeline().addLast("silent", new FirstRead(bytes -> connections.keep(channel)));
        channel.pipeline().addLast("rpc", connection);
        connections.evictable(
                channel, () -> connection.close(CloseReason.CONNECTION_LIMIT, "evicted because it has sent nothing"));
        connections.ready(channel);
    }

    private void addTls(ChannelPipeline pipeline, ServerConnection connection, TlsProvider tls) {
        Duration timeout = shared.limits.firstFrameTimeout();
        EventLoop loop = pipeline.channel().eventLoop();
        if (peer == Peer.MEMBER) {
            pipeline.addLast("gate", shared.loops.newHandshakeGate(loop, peer));
            pipeline.addLast("tls", Handshakes.handler(tls, timeout));
            return;
        }
        // Stock clients may connect long before their first call, and shake hands only then.
        pipeline.addLast(BEFORE_TLS, new FirstRead(bytes -> {
            if (HttpReferral.isRequest(bytes)) {
                connection.rejectHttp(bytes, CloseReason.NOT_TLS); // It ignores all input from now on.
            } else {
                pipeline.addAfter(BEFORE_TLS, "gate", shared.loops.newHandshakeGate(loop, peer));
                pipeline.addAfter("gate", "tls", Handshakes.handler(tls, timeout));
            }
        }));
    }

    @Override
    public void close() {
        close(OpenConnections.CLOSE_BOUND);
    }

    /**
     * Stops accepting, waits up to {@code drain} for calls in flight, then closes. Must not be called on an event loop.
     */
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
                    shared.limits.connectionsMax() + " connections are open");
        }

        @Override
        public void failed(Throwable cause) {
            shared.logFailure("accepting a connection", cause);
        }
    }
}
