// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.tagbahn.router.Dispatcher;
import io.tagbahn.router.Listener;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Serves {@code /health} and {@code /metrics} on a port of their own, so that every path can be routed. */
public final class AdminListener implements Listener {

    private static final String NAME = "admin";
    private static final int CONNECTIONS_MAX = 256;

    private final Dispatcher dispatcher;
    private final HostGuard hostGuard;
    private final HttpRuntime runtime;
    private final InetSocketAddress address;

    private AdminListener(Dispatcher dispatcher, InetSocketAddress bind, Set<String> allowedHosts) {
        ClientLimits usual = ClientLimits.DEFAULTS;
        this.dispatcher = dispatcher;
        this.hostGuard = new HostGuard(bind, bind.getAddress().isLoopbackAddress() ? allowedHosts : Set.of());
        this.runtime = new HttpRuntime(
                1,
                new ClientLimits(CONNECTIONS_MAX, usual.headerTimeout(), usual.stallTimeout(), usual.idleTimeout()),
                dispatcher.nanos());
        HttpServer server = runtime.vertx().createHttpServer().requestHandler(this::respond);
        runtime.awaitBound(server.listen(bind.getPort(), bind.getAddress().getHostAddress()), bind, NAME);
        this.address = new InetSocketAddress(bind.getAddress(), server.actualPort());
    }

    public static Listener.Factory factory(InetSocketAddress address) {
        return factory(address, Set.of());
    }

    /** @param allowedHosts further host names under which a loopback address serves the metrics */
    public static Listener.Factory factory(InetSocketAddress address, Set<String> allowedHosts) {
        return dispatcher -> new AdminListener(dispatcher, address, allowedHosts);
    }

    private void respond(HttpServerRequest request) {
        ConnectionGuard guard = ConnectionGuard.of(request);
        if (!guard.begin(request)) {
            return;
        }
        HttpServerResponse response = request.response();
        Dispatcher.State state = dispatcher.state();
        switch (Objects.requireNonNullElse(request.path(), "")) {
            case "/health" ->
                response.setStatusCode(state == Dispatcher.State.READY ? 200 : 503)
                        .putHeader(HttpHeaders.CONTENT_TYPE, "text/plain")
                        .end(state.name().toLowerCase(Locale.ROOT) + "\n");
            case "/metrics" -> sendMetrics(request);
            default -> new Refusal(404, "the admin port serves /health and /metrics").send(response, false);
        }
        guard.end();
    }

    private void sendMetrics(HttpServerRequest request) {
        try {
            hostGuard.check(RequestHead.of(request), request);
            request.response()
                    .putHeader(HttpHeaders.CONTENT_TYPE, "text/plain; version=0.0.4; charset=utf-8")
                    .end(dispatcher.scrape());
        } catch (Refusal refusal) {
            refusal.send(request.response(), false);
        }
    }

    @Override
    public String protocol() {
        return NAME;
    }

    @Override
    public InetSocketAddress address() {
        return address;
    }

    /** Keeps serving, so that health checks see the drain. */
    @Override
    public CompletionStage<?> drain(Duration limit) {
        return CompletableFuture.completedStage(limit);
    }

    @Override
    public void close() {
        runtime.close();
    }
}
