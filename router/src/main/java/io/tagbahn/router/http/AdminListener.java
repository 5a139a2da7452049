// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.tagbahn.concurrent.Watchdog;
import io.tagbahn.router.ClientMemory;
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
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Serves {@code /health}, {@code /health/live} and {@code /metrics} on a port of their own, so that every path can be routed. */
public final class AdminListener implements Listener {

    private static final String NAME = "admin";
    private static final String STALLED = "stalled";
    private static final int CONNECTIONS_MAX = 256;

    private final Supplier<String> state;
    private final Watchdog watchdog;
    private final Supplier<String> metrics;
    private final HostGuard hostGuard;
    private final HttpRuntime runtime;
    private final InetSocketAddress address;

    /**
     * Starts listening.
     *
     * @param state the body of {@code /health}, whose status is 200 only for {@code ready}
     * @param watchdog decides {@code /health/live}, and overrides the state during a stall
     * @param metrics in Prometheus's text format
     */
    public AdminListener(
            InetSocketAddress bind,
            Set<String> allowedHosts,
            Supplier<String> state,
            Watchdog watchdog,
            Supplier<String> metrics,
            LongSupplier nanos) {
        ClientLimits usual = ClientLimits.DEFAULTS;
        this.state = state;
        this.watchdog = watchdog;
        this.metrics = metrics;
        this.hostGuard = new HostGuard(bind, bind.getAddress().isLoopbackAddress() ? allowedHosts : Set.of());
        this.runtime = new HttpRuntime(
                1,
                new ClientLimits(CONNECTIONS_MAX, usual.headerTimeout(), usual.stallTimeout(), usual.idleTimeout()),
                new ClientMemory(
                        Runtime.getRuntime().maxMemory()), // of its own, so that probes pass while calls are refused
                /* usesTls= */ false,
                nanos);
        HttpServer server = runtime.vertx().createHttpServer().requestHandler(this::respond);
        runtime.awaitBound(server.listen(bind.getPort(), bind.getAddress().getHostAddress()), bind, NAME);
        this.address = new InetSocketAddress(bind.getAddress(), server.actualPort());
    }

    public static Listener.Factory factory(InetSocketAddress address) {
        return factory(address, Set.of());
    }

    /** @param allowedHosts further host names under which a loopback address serves the metrics */
    public static Listener.Factory factory(InetSocketAddress address, Set<String> allowedHosts) {
        return dispatcher -> new AdminListener(
                address,
                allowedHosts,
                () -> dispatcher.state().name().toLowerCase(Locale.ROOT),
                dispatcher.watchdog(),
                dispatcher::scrape,
                dispatcher.nanos());
    }

    private void respond(HttpServerRequest request) {
        ConnectionGuard guard = ConnectionGuard.of(request);
        if (!guard.begin(request)) {
            return;
        }
        HttpServerResponse response = request.response();
        DateHeader.addIfAbsent(response);
        switch (Objects.requireNonNullElse(request.path(), "")) {
            case "/health" -> sendHealth(response, watchdog.stalledCount() == 0 ? state.get() : STALLED, "ready");
            case "/health/live" -> sendHealth(response, watchdog.isLive() ? "live" : STALLED, "live");
            case "/metrics" -> sendMetrics(request);
            default ->
                new Refusal(404, "the admin port serves /health, /health/live and /metrics").send(response, false);
        }
        guard.end();
    }

    private static void sendHealth(HttpServerResponse response, String current, String healthy) {
        response.setStatusCode(current.equals(healthy) ? 200 : 503)
                .putHeader(HttpHeaders.CONTENT_TYPE, "text/plain")
                .end(current + "\n");
    }

    private void sendMetrics(HttpServerRequest request) {
        try {
            hostGuard.check(RequestHead.of(request), request);
            request.response()
                    .putHeader(HttpHeaders.CONTENT_TYPE, "text/plain; version=0.0.4; charset=utf-8")
                    .end(metrics.get());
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
