// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.tagbahn.net.Addresses;
import io.tagbahn.net.HandshakeQueue;
import io.tagbahn.router.ClientMemory;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.dns.AddressResolverOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.impl.transports.NioTransport;
import io.vertx.core.impl.transports.TransportInternal;
import io.vertx.core.net.TcpConfig;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The Vert.x instance of one listener. Every connection that it accepts has a {@link ConnectionGuard}. */
final class HttpRuntime implements AutoCloseable {

    /** Docker's DNS allows ten minutes of caching, although a replaced container has a new address. */
    private static final int DNS_CACHE_SECONDS_MAX = 5;

    private static final Duration CLOSE_BOUND = Duration.ofSeconds(5);
    private static final Logger log = LoggerFactory.getLogger(HttpRuntime.class);

    private final Vertx vertx;
    private final ClientMemory memory;
    private final AtomicInteger connections = new AtomicInteger();
    private final Map<EventLoop, HandshakeQueue> handshakes = new ConcurrentHashMap<>();

    HttpRuntime(int threads, ClientLimits limits, ClientMemory memory, boolean usesTls, LongSupplier nanos) {
        this.memory = memory;
        NioTransport guarded = new NioTransport() {
            @Override
            public void configure(TcpConfig config, boolean domainSocket, ServerBootstrap bootstrap) {
                super.configure(config, domainSocket, bootstrap);
                bootstrap.handler(new Acceptor(limits, usesTls, nanos));
            }
        };
        this.vertx = Vertx.builder()
                .with(new VertxOptions()
                        .setEventLoopPoolSize(threads)
                        .setUseDaemonThread(true)
                        .setDisableTCCL(true)
                        .setAddressResolverOptions(
                                new AddressResolverOptions().setCacheMaxTimeToLive(DNS_CACHE_SECONDS_MAX))
                        .setFileSystemOptions(new FileSystemOptions()
                                .setClassPathResolvingEnabled(false)
                                .setFileCachingEnabled(false)))
                .withTransport(new TransportInternal("nio", true, null, guarded))
                .build();
    }

    private final class Acceptor extends ChannelInboundHandlerAdapter {
        private final ClientLimits limits;
        private final boolean usesTls;
        private final LongSupplier nanos;

        Acceptor(ClientLimits limits, boolean usesTls, LongSupplier nanos) {
            this.limits = limits;
            this.usesTls = usesTls;
            this.nanos = nanos;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            Channel accepted = (Channel) message;
            if (connections.get() >= limits.connectionsMax()) {
                accepted.unsafe().closeForcibly(); // it has no event loop yet
                return;
            }
            connections.incrementAndGet();
            var _ = accepted.closeFuture().addListener(closed -> connections.decrementAndGet());
            ConnectionGuard guard = new ConnectionGuard(limits, memory, nanos);
            accepted.pipeline().addFirst(guard, guard.halfClose);
            if (usesTls) {
                accepted.pipeline().addLast(new GateInitializer());
            }
            context.fireChannelRead(accepted);
        }

        /** Queues the connection's handshake, once the connection has an event loop. */
        private final class GateInitializer extends ChannelInitializer<Channel> {
            @Override
            protected void initChannel(Channel channel) {
                HandshakeQueue queue = handshakes.computeIfAbsent(
                        channel.eventLoop(), loop -> new HandshakeQueue(loop, nanos, waitedNanos -> {}));
                channel.pipeline().addLast(queue.newGate(HandshakeQueue.Peer.CLIENT));
            }
        }
    }

    Vertx vertx() {
        return vertx;
    }

    int connections() {
        return connections.get();
    }

    /** Waits until a server listens. Closes the runtime if it cannot. */
    void awaitBound(Future<?> listening, InetSocketAddress address, String protocol) {
        Throwable failure = listening
                .toCompletionStage()
                .handle((bound, error) -> error)
                .toCompletableFuture()
                .join();
        if (failure != null) {
            close();
            throw Addresses.cannotBind(address, protocol, failure);
        }
    }

    @Override
    public void close() {
        try {
            vertx.close().await(CLOSE_BOUND.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            log.warn("event loops did not stop within {} ms", CLOSE_BOUND.toMillis());
        }
    }
}
