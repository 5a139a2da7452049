// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.tchannel;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.tagbahn.net.Addresses;
import io.tagbahn.net.EventLoops;
import io.tagbahn.router.Dispatcher;
import io.tagbahn.router.Listener;
import io.tagbahn.router.tchannel.codec.Frame;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The TChannel port of a router: binds it, and wires connections to the relay and to Hyperbahn's endpoints. */
public final class TChannelListener implements Listener {

    public static final String PROTOCOL = "tchannel";

    private static final Duration DRAIN_POLL = Duration.ofMillis(20);

    private final Dispatcher dispatcher;
    private final EventLoops loops;
    private final Connections connections;
    private final Advertisements advertisements;
    private final HyperbahnEndpoints endpoints;
    private final Channel server;

    private TChannelListener(TChannelConfig config, Dispatcher dispatcher) {
        this.dispatcher = dispatcher;
        this.loops = EventLoops.start("tagbahn-tchannel", 1, dispatcher.nanos());
        this.connections = new Connections(config, loops, this::newCall, this::disconnected);
        this.advertisements = new Advertisements(dispatcher.registry(), connections, config.lease());
        this.endpoints = new HyperbahnEndpoints(dispatcher.registry(), advertisements, config);
        ChannelFuture bound = connections.listen().awaitUninterruptibly();
        if (!bound.isSuccess()) {
            loops.close();
            throw Addresses.cannotBind(config.address(), "TChannel", bound.cause());
        }
        this.server = bound.channel();
        loops.progress().forEach(dispatcher.watchdog()::watch);
    }

    public static Listener.Factory factory(TChannelConfig config) {
        return dispatcher -> new TChannelListener(config, dispatcher);
    }

    private IncomingCall newCall(Connection caller, Frame.CallRequest request) {
        return IncomingCall.destination(request).equals(HyperbahnEndpoints.SERVICE)
                ? new EndpointCall(caller, request, dispatcher, endpoints)
                : new CallRelay(caller, request, dispatcher);
    }

    private void disconnected(String hostPort) {
        advertisements.disconnected(hostPort);
    }

    @Override
    public String protocol() {
        return PROTOCOL;
    }

    @Override
    public InetSocketAddress address() {
        return (InetSocketAddress) server.localAddress();
    }

    @Override
    public CompletionStage<?> drain(Duration limit) {
        CompletableFuture<Void> drained = new CompletableFuture<>();
        connections.loop().execute(() -> {
            Connection.close(server);
            connections.drain();
            awaitIdle(drained);
        });
        return drained;
    }

    private void awaitIdle(CompletableFuture<Void> drained) {
        if (connections.isIdle()) {
            drained.complete(null);
        } else {
            connections.loop().after(DRAIN_POLL, () -> awaitIdle(drained));
        }
    }

    /** Closes all connections. Advertisements stay registered, because the instances can be reached through others. */
    @Override
    public void close() {
        loops.close();
    }
}
