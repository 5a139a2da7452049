// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.net.RateLimitedLog;
import io.tagbahn.router.Dispatcher;
import io.tagbahn.router.LoopScheduler;
import io.tagbahn.text.Causes;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.net.SocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The proxy's server and connection pools on one event loop. A request, its timers and its connection to the instance
 * all stay on that loop.
 */
final class ProxyLoop extends VerticleBase implements Scheduler {

    /** Request bodies that one loop may retain for retries. */
    private static final int REPLAY_BYTES_MAX = 8 << 20;

    /** The threads that all loops of a listener share for long lists. They leave half of the cores to other requests. */
    private static final int WORKERS = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);

    private static final Logger log = LoggerFactory.getLogger(ProxyLoop.class);

    final Dispatcher dispatcher;
    final RouteTable routes;
    final ProxyHeaders headers;
    final ClientLimits limits;
    final RateLimitedLog failures;

    private final HttpServerOptions serverOptions;
    private final HttpClientOptions clientOptions;
    private @Nullable Started started;
    private int replayBytes;

    private record Started(Scheduler scheduler, HttpServer server, Upstreams upstreams, WorkerExecutor workers) {}

    ProxyLoop(
            Dispatcher dispatcher,
            RouteTable routes,
            ProxyHeaders headers,
            ClientLimits limits,
            HttpServerOptions serverOptions,
            HttpClientOptions clientOptions) {
        this.dispatcher = dispatcher;
        this.routes = routes;
        this.headers = headers;
        this.limits = limits;
        this.serverOptions = serverOptions;
        this.clientOptions = clientOptions;
        this.failures = new RateLimitedLog(log, Duration.ofSeconds(10), dispatcher.nanos());
    }

    @Override
    public Future<?> start() {
        HttpServer server = vertx.createHttpServer(serverOptions)
                .requestHandler(this::accept)
                .invalidRequestHandler(this::accept)
                .connectionHandler(Pipelines::prepare)
                .exceptionHandler(ProxyLoop::connectionFailed);
        started = new Started(
                new LoopScheduler(((ContextInternal) context).nettyEventLoop()),
                server,
                new Upstreams(vertx, clientOptions, dispatcher.nanos()),
                vertx.createSharedWorkerExecutor("router-rows", WORKERS));
        // With port 0, each loop would get a port of its own.
        return serverOptions.getPort() == 0
                ? server.listen(SocketAddress.sharedRandomPort(1, serverOptions.getHost()))
                : server.listen();
    }

    static void connectionFailed(Throwable cause) {
        log.debug("a connection failed: {}", Causes.describe(cause));
    }

    private void accept(HttpServerRequest request) {
        ConnectionGuard guard = ConnectionGuard.of(request);
        if (guard.begin(request)) {
            new Exchange(this, guard, request).start();
        }
    }

    @Override
    public Scheduled after(Duration delay, Runnable task) {
        // Vert.x opens connections on the loop of the current context.
        return started().scheduler().after(delay, () -> ((ContextInternal) context).dispatch(task));
    }

    /** Applies the certificates of these options to new connections to instances. */
    void updateUpstreamTls(HttpClientOptions client) {
        upstreams()
                .updateTls(client.getSslOptions())
                .onFailure(error -> log.warn("cannot apply the TLS files: {}", Causes.describe(error)));
    }

    Upstreams upstreams() {
        return started().upstreams();
    }

    /** Returns the executor for work that is too long for the loop. Its queue has at most one task for each admitted call. */
    Executor workers() {
        return task -> started().workers().executeBlocking(Executors.callable(task), /* ordered= */ false);
    }

    /** Reserves memory for a replay buffer, if there is enough left. */
    boolean reserveReplay(int bytes) {
        boolean granted =
                replayBytes + bytes <= REPLAY_BYTES_MAX && dispatcher.memory().admit(bytes);
        replayBytes += granted ? bytes : 0;
        return granted;
    }

    void releaseReplay(int bytes) {
        if (bytes > 0) {
            replayBytes -= bytes;
            dispatcher.memory().release(bytes);
        }
    }

    int port() {
        return started().server().actualPort();
    }

    Future<Void> drain(Duration limit) {
        return started().server().shutdown(limit);
    }

    private Started started() {
        return Objects.requireNonNull(started);
    }
}
