// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.tchannel;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.Host;
import io.tagbahn.model.HostPort;
import io.tagbahn.net.Addresses;
import io.tagbahn.net.EventLoops;
import io.tagbahn.net.RateLimitedLog;
import io.tagbahn.router.LoopScheduler;
import io.tagbahn.router.tchannel.codec.Frame;
import io.tagbahn.router.tchannel.codec.FrameDecoder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All connections of the TChannel port: accepts and dials them, detects stalls, and limits the memory that they hold
 * together. Confined to the event loop.
 *
 * <p>Calls go to an instance only over a connection that the router dialled. On an accepted connection, the other
 * side's address is just a claim, and trusting it would let any client take over another's calls.
 */
final class Connections {

    private static final Logger log = LoggerFactory.getLogger(Connections.class);
    private static final int FLUSH_AFTER_WRITES = 64;
    private static final int SWEEPS_PER_TIMEOUT = 5;

    private final TChannelConfig config;
    private final EventLoops loops;
    private final EventLoop loop;
    private final Scheduler timer;
    private final BiFunction<Connection, Frame.CallRequest, IncomingCall> calls;
    private final Consumer<String> onDisconnect;
    private final RateLimitedLog closeLog;
    private final Set<Connection> open = new HashSet<>();
    private final Map<HostPort, Connection> dialled = new HashMap<>();
    private int listenPort;
    private long bufferedBytes;
    private boolean draining;

    /** @param onDisconnect receives the address that the other side of a closed connection had */
    Connections(
            TChannelConfig config,
            EventLoops loops,
            BiFunction<Connection, Frame.CallRequest, IncomingCall> calls,
            Consumer<String> onDisconnect) {
        this.config = config;
        this.loops = loops;
        this.loop = loops.group().next();
        this.timer = new LoopScheduler(loop);
        this.calls = calls;
        this.onDisconnect = onDisconnect;
        this.closeLog = new RateLimitedLog(log, Duration.ofSeconds(10), loops.nanoTicker());
    }

    /** Binds the port. May be called from any thread. */
    ChannelFuture listen() {
        loop.execute(this::sweep);
        return new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        accept(channel);
                    }
                })
                .bind(config.address())
                .addListener((ChannelFutureListener) bound -> {
                    if (bound.isSuccess()) {
                        listenPort = ((InetSocketAddress) bound.channel().localAddress()).getPort();
                    }
                });
    }

    private void accept(Channel channel) {
        Connection connection = add(channel, null, new CompletableFuture<>());
        if (!config.admits(connection.source())) {
            connection.abort(connection.source().getHostAddress() + " is outside the networks of --tchannel-allow");
        } else if (open.size() - dialled.size() > limits().connectionsMax()) {
            connection.abort("the router has its maximum of " + limits().connectionsMax() + " connections");
        }
    }

    /** Returns the connection to an instance once its handshake is complete, and dials it if necessary. */
    CompletionStage<Connection> connect(HostPort address) {
        Connection known = dialled.get(address);
        if (known != null) {
            return known.ready();
        }
        if (dialled.size() >= limits().connectionsMax()) {
            return CompletableFuture.failedFuture(
                    new IOException("the router is connected to " + dialled.size() + " instances, its maximum"));
        }
        CompletableFuture<Connection> ready = new CompletableFuture<>();
        new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .resolver(loops.hostLookup())
                .option(ChannelOption.SO_KEEPALIVE, true)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        dialled.put(address, add(channel, address, ready));
                    }
                })
                .connect(address.host()
                        .address()
                        .map(ip -> new InetSocketAddress(ip, address.port()))
                        .orElseGet(() -> InetSocketAddress.createUnresolved(
                                address.host().toString(), address.port())))
                .addListener(connected -> {
                    if (!connected.isSuccess()) {
                        ready.completeExceptionally(connected.cause());
                    }
                });
        return ready;
    }

    private Connection add(Channel channel, @Nullable HostPort instance, CompletableFuture<Connection> ready) {
        FrameDecoder decoder = new FrameDecoder();
        Connection connection = new Connection(this, channel, decoder, instance, ready);
        channel.pipeline().addLast(new FlushConsolidationHandler(FLUSH_AFTER_WRITES, true), decoder, connection);
        open.add(connection);
        // Deferred, so that closing a connection never reenters the call that was writing to it.
        channel.closeFuture().addListener(closed -> loop.execute(() -> remove(connection, instance)));
        return connection;
    }

    private void remove(Connection connection, @Nullable HostPort instance) {
        open.remove(connection);
        if (instance != null) {
            dialled.remove(instance, connection);
        }
        connection.closed();
        if (!draining && connection.isIdentified()) {
            onDisconnect.accept(connection.hostPort());
        }
    }

    private void sweep() {
        List.copyOf(open).forEach(Connection::closeIfStalled);
        timer.after(limits().stallTimeout().dividedBy(SWEEPS_PER_TIMEOUT), this::sweep);
    }

    /** Records a change in the buffered bytes. Over the limit, closes the connection that holds the most. */
    void buffered(long deltaBytes) {
        bufferedBytes += deltaBytes;
        if (deltaBytes > 0 && bufferedBytes > limits().totalBytesMax()) {
            Collections.max(open, Comparator.comparingLong(Connection::bufferedBytes))
                    .abort("the router's buffers are full, and this connection holds the most");
        }
    }

    /** Tells all callers to use another router, and declines their further calls. */
    void drain() {
        draining = true;
        List.copyOf(open).forEach(Connection::announceDrain);
    }

    boolean isDraining() {
        return draining;
    }

    boolean isIdle() {
        return open.stream().allMatch(Connection::isIdle);
    }

    /** Returns the address to announce on a connection. Node rejects a host name and the wildcard address. */
    String ownHostPort(Channel channel) {
        InetAddress listening = config.address().getAddress();
        InetAddress ip =
                listening.isAnyLocalAddress() ? ((InetSocketAddress) channel.localAddress()).getAddress() : listening;
        return new HostPort(Host.ofAddress(ip.getAddress()), listenPort).toString();
    }

    IncomingCall newCall(Connection caller, Frame.CallRequest request) {
        return calls.apply(caller, request);
    }

    void logClose(Channel channel, String reason) {
        // The reason may quote the other side's bytes.
        closeLog.warn("closing the TChannel connection with " + Addresses.format(channel.remoteAddress()) + ": "
                + reason.replaceAll("\\p{Cc}", "?"));
    }

    TChannelConfig config() {
        return config;
    }

    TChannelConfig.Limits limits() {
        return config.limits();
    }

    /** Returns the event loop, which drops tasks once the listener is closed. */
    Scheduler loop() {
        return timer;
    }

    long nowNanos() {
        return loops.nanoTicker().getAsLong();
    }
}
