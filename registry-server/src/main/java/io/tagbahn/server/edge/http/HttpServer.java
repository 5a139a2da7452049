// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.ScheduledFuture;
import io.tagbahn.model.CallContext;
import io.tagbahn.net.Addresses;
import io.tagbahn.net.EventLoops;
import io.tagbahn.net.HandshakeQueue.Peer;
import io.tagbahn.net.OpenConnections;
import io.tagbahn.net.TlsProvider;
import io.tagbahn.net.UnsentResponses;
import io.tagbahn.server.edge.AdmissionController;
import io.tagbahn.server.edge.CallMeters;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** An HTTP/1.1 server on Netty that dispatches requests to a {@link Router}. */
// Channel failures are reported to the handlers, so the returned futures add nothing.
@SuppressWarnings("FutureReturnValueIgnored")
public final class HttpServer implements AutoCloseable {

    private static final int READ_BYTES_MAX = 1 << 14;
    private static final int WRITE_BYTES_HIGH = 1 << 18;
    private static final long SWEEP_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(10);
    /** The interval at which unused events are evicted from the cache. */
    private static final long EVENT_SWEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long SWEEP_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

    private final HttpShared shared;
    private final OpenConnections<HttpConnection> connections;
    private final Channel acceptor;
    private final ScheduledFuture<?> sweep;
    private final ScheduledFuture<?> eventSweep;

    private HttpServer(InetSocketAddress bind, HttpShared shared) {
        this.shared = shared;
        this.connections = new OpenConnections<>(
                shared.counters.connections, shared.limits.connectionsMax(), shared.ticker, new Connections());
        ServerBootstrap bootstrap = connections
                .bootstrap(shared.loops)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                // One read per turn, so that a client that keeps sending cannot starve others on its loop.
                .childOption(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new AdaptiveRecvByteBufAllocator(512, 2_048, READ_BYTES_MAX).maxMessagesPerRead(1))
                .childOption(
                        ChannelOption.WRITE_BUFFER_WATER_MARK,
                        new WriteBufferWaterMark(WRITE_BYTES_HIGH / 2, WRITE_BYTES_HIGH))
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
        long shortestNanos = Math.min(
                shared.limits.headTimeout().toNanos(),
                Math.min(
                        shared.limits.stalledTimeout().toNanos(),
                        shared.limits.idleTimeout().toNanos()));
        long sweepNanos = Math.max(SWEEP_NANOS_MIN, Math.min(SWEEP_NANOS_MAX, shortestNanos / 4));
        sweep = connections.checkTimeoutsEvery(sweepNanos, acceptor);
        eventSweep = acceptor.eventLoop()
                .scheduleWithFixedDelay(
                        shared.events::sweep, EVENT_SWEEP_NANOS, EVENT_SWEEP_NANOS, TimeUnit.NANOSECONDS);
    }

    /**
     * Binds the port and starts serving.
     *
     * @param bind port 0 picks a free port
     * @param authenticator throws a {@code RegistryException} if the caller is not authenticated; called before a large
     *     request body is read
     * @param isTrustedProxy accepts the addresses whose {@code X-Forwarded-For} header names the caller
     * @param tls creates the engine of each new connection, so that reloaded certificates take effect; empty for
     *     plaintext
     * @throws UncheckedIOException if the address cannot be bound
     */
    public static HttpServer start(
            EventLoops loops,
            InetSocketAddress bind,
            Router router,
            Consumer<CallContext> authenticator,
            Predicate<InetAddress> isTrustedProxy,
            AdmissionController admission,
            UnsentResponses unsent,
            CallMeters meters,
            HttpLimits limits,
            InstantSource clock,
            Optional<TlsProvider> tls) {
        boolean isLocal = bind.getAddress() != null && bind.getAddress().isLoopbackAddress();
        return new HttpServer(
                bind,
                new HttpShared(
                        isLocal,
                        router,
                        authenticator,
                        isTrustedProxy,
                        admission,
                        unsent,
                        meters,
                        limits,
                        loops,
                        clock,
                        tls));
    }

    /** Returns the bound address. */
    public InetSocketAddress address() {
        return (InetSocketAddress) acceptor.localAddress();
    }

    public HttpStats stats() {
        return shared.counters.snapshot();
    }

    public int streamsOpen() {
        return shared.counters.streams.get();
    }

    private void open(Channel channel) {
        HttpConnection connection = new HttpConnection(shared, channel);
        connections.add(channel, connection);
        shared.tls.ifPresent(engines -> {
            SslHandler handler = new SslHandler(engines.newEngine());
            handler.setHandshakeTimeoutMillis(shared.limits.headTimeout().toMillis());
            channel.pipeline()
                    .addLast("gate", shared.loops.newHandshakeGate(channel.eventLoop(), Peer.CLIENT))
                    .addLast("tls", handler);
        });
        channel.pipeline()
                .addLast("decoder", connection.decoder())
                .addLast("encoder", new HttpResponseEncoder())
                .addLast("http", connection);
        connections.ready(channel);
    }

    @Override
    public void close() {
        close(OpenConnections.CLOSE_BOUND);
    }

    /**
     * Stops accepting, ends event streams, waits up to {@code drain} for requests in flight, and closes. Must not be
     * called on an event loop.
     */
    public void close(Duration drain) {
        connections.close(acceptor, drain);
        sweep.cancel(false);
        eventSweep.cancel(false);
        shared.events.close();
    }

    private final class Connections implements OpenConnections.Server<HttpConnection> {
        @Override
        public void drain(HttpConnection connection) {
            connection.drain();
        }

        @Override
        public void checkTime(HttpConnection connection, long nowNanos) {
            connection.checkTime(nowNanos);
        }

        @Override
        public void accepted() {
            shared.counters.accepted.increment();
        }

        @Override
        public void refused(Channel channel) {
            shared.counters.closed("connection-limit");
        }

        @Override
        public void failed(Throwable cause) {
            shared.logFailure("accepting a connection", cause);
        }
    }
}
