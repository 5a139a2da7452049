// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.concurrent.Watchdog;
import io.tagbahn.net.Addresses;
import io.tagbahn.net.EventLoops;
import io.tagbahn.net.LoopLoad;
import io.tagbahn.net.TlsProvider;
import io.tagbahn.net.UnsentResponses;
import io.tagbahn.server.edge.AdmissionController;
import io.tagbahn.server.edge.CallMeters;
import io.tagbahn.server.edge.http.HttpLimits;
import io.tagbahn.server.edge.http.HttpServer;
import io.tagbahn.server.edge.http.HttpStats;
import io.tagbahn.server.edge.http.Route;
import io.tagbahn.server.edge.http.Router;
import io.tagbahn.server.edge.http.TracedRoutes;
import io.tagbahn.server.edge.http.WebResource;
import io.tagbahn.server.edge.rest.RestApi;
import io.tagbahn.server.node.config.BindFailure;
import io.tagbahn.server.node.config.HttpSettings;
import io.tagbahn.server.service.Services;
import io.tagbahn.server.service.gateway.RequestGuard;
import io.tagbahn.server.service.lookup.SelectionService;
import io.tagbahn.server.trace.Tracing;
import io.tagbahn.server.watch.NodeLoad;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The node's HTTP port. It has its own event loops, so HTTP and Thrift traffic cannot delay each other. */
final class HttpPort implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(HttpPort.class);

    private final EventLoops loops;
    private final HttpServer server;
    private final Duration drain;

    private HttpPort(EventLoops loops, HttpServer server, Duration drain) {
        this.loops = loops;
        this.server = server;
        this.drain = drain;
    }

    /** Starts measuring the load on this port, together with that on the Thrift port. */
    NodeLoad loadWith(LoopLoad rpc) {
        LoopLoad http = loops.load();
        return new NodeLoad(() -> rpc.isBusy() || http.isBusy(), server::streamsOpen);
    }

    /**
     * Opens the port.
     *
     * @param connectionsMax the connection limit, after applying the open file limit
     * @param resources mounted in addition to the routes
     * @return empty if HTTP is off, or if no address is configured and the default port is in use
     * @throws UncheckedIOException if the configured address cannot be bound
     */
    static Optional<HttpPort> open(
            NodeConfig config,
            int connectionsMax,
            Services services,
            SelectionService selections,
            CompatApis compat,
            List<WebResource> resources,
            AdmissionController admission,
            UnsentResponses unsent,
            CallMeters meters,
            Optional<? extends TlsProvider> tls,
            Optional<Tracing> tracing,
            Watchdog watchdog,
            Node.Sources sources) {
        HttpConfig http = config.http();
        if (http.listen().isEmpty()) {
            return Optional.empty();
        }
        ListenAddress listen = http.listen().get();
        Router router = new Router(routes(services, selections, compat, watchdog), resources, route -> {
            Route held = heldAfterPauses(route, services.guard());
            return tracing.map(tracer -> TracedRoutes.of(held, tracer)).orElse(held);
        });
        HttpLimits limits = http.limits().withConnectionsMax(connectionsMax).withMoreHosts(compat.hosts());
        EventLoops loops =
                EventLoops.start("http", http.loops(Runtime.getRuntime().availableProcessors()), sources.ticker());
        try {
            HttpServer server = BindFailure.naming(
                    HttpSettings.LISTEN,
                    () -> HttpServer.start(
                            loops,
                            listen.socketAddress(),
                            router,
                            services.guard()::authenticate,
                            config.compat()::isTrustedProxy,
                            admission,
                            unsent,
                            meters,
                            limits,
                            sources.clock(),
                            tls.map(TlsProvider.class::cast)));
            loops.progress().forEach(watchdog::watch);
            log.info("serving HTTP on {}", Addresses.format(server.address()));
            return Optional.of(new HttpPort(loops, server, config.drain()));
        } catch (UncheckedIOException e) {
            loops.close();
            if (http.asked()) {
                throw e;
            }
            log.warn(
                    "HTTP is disabled: cannot bind {}, which may be in use by another node. Set "
                            + "http.listen=HOST:PORT to choose another port, or http.listen=off",
                    listen);
            return Optional.empty();
        }
    }

    /** Some handlers look at the token before they call a service, and would fail while the node catches up. */
    private static Route heldAfterPauses(Route route, RequestGuard guard) {
        return route.handledBy(call -> call.context().token().isPresent()
                ? guard.afterHold(call.context(), () -> route.handler().run(call))
                : route.handler().run(call));
    }

    /** The routes of all HTTP APIs, one line per API. */
    private static List<Route> routes(
            Services services, SelectionService selections, CompatApis compat, Watchdog watchdog) {
        List<Route> routes = new ArrayList<>();
        routes.addAll(RestApi.routes(services, selections, watchdog::isLive));
        routes.addAll(compat.routes());
        return routes;
    }

    InetSocketAddress address() {
        return server.address();
    }

    void onHandshakeWait(LongConsumer waitedNanos) {
        loops.onHandshakeWait(waitedNanos);
    }

    HttpStats stats() {
        return server.stats();
    }

    @Override
    public void close() {
        server.close(drain);
        loops.close();
    }
}
