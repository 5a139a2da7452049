// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.micrometer.core.instrument.Gauge;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.router.Dispatcher;
import io.tagbahn.router.Listener;
import io.tagbahn.router.Protocol;
import io.tagbahn.router.routes.RoutesFile;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpServerOptions;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The HTTP proxy: HTTP/1.1, HTTP/2, gRPC and WebSocket on one port. */
public final class HttpListener implements Listener {

    static final Protocol HTTP = new Protocol("http", Upstreams::speaksHttp);

    static final int REQUEST_LINE_BYTES_MAX = 8 << 10;
    static final int HEADER_BYTES_MAX = 32 << 10;

    private static final int STREAMS_MAX = 2_048;
    /** Netty counts ordinary cancellations too, so its limit only backs up that of {@link ConnectionGuard}. */
    private static final int RESETS_PER_SECOND_MAX = 50_000;

    private final String name;
    private final HttpRuntime runtime;
    private final Optional<RoutesFile> routesFile;
    private final TlsReloader tlsReloader;
    private final List<ProxyLoop> loops = new CopyOnWriteArrayList<>();
    private final InetSocketAddress address;

    private HttpListener(Dispatcher dispatcher, HttpConfig config) {
        this.name = config.name();
        this.tlsReloader = new TlsReloader(config.tls());
        HttpServerOptions server = serverOptions(config, tlsReloader);
        HttpClientOptions client = Upstreams.options(tlsReloader.current());
        ProxyHeaders headers = new ProxyHeaders(config.trustForwarded(), config.isIngress());
        RouteTable routes = new RouteTable(dispatcher, config);
        routes.replace(List.of());
        this.routesFile = config.routes().map(file -> RoutesFile.watch(file, dispatcher, routes));
        this.runtime = new HttpRuntime(
                config.threads(), config.limits(), dispatcher.memory(), server.isSsl(), dispatcher.nanos());
        Supplier<ProxyLoop> newLoop = () -> {
            ProxyLoop loop = new ProxyLoop(dispatcher, routes, headers, config.limits(), server, client);
            loops.add(loop);
            return loop;
        };
        try {
            runtime.awaitBound(
                    runtime.vertx().deployVerticle(newLoop, new DeploymentOptions().setInstances(config.threads())),
                    config.address(),
                    name);
        } catch (UncheckedIOException e) {
            routesFile.ifPresent(RoutesFile::close);
            throw e;
        }
        this.address = new InetSocketAddress(
                config.address().getAddress(), loops.get(0).port());
        Gauge.builder("tagbahn.router.connections", runtime, HttpRuntime::connections)
                .description("Open connections of HTTP clients")
                .tag("listener", name)
                .register(dispatcher.meters());
        tlsReloader.registerMetrics(dispatcher.meters(), name);
        tlsReloader.start(this::updateUpstreamTls);
        for (int i = 0; i < loops.size(); i++) {
            dispatcher.watchdog().watch(name + "-" + (i + 1), loops.get(i));
        }
    }

    @Override
    public void reload() {
        tlsReloader.reload();
        routesFile.ifPresent(RoutesFile::reload);
    }

    private void updateUpstreamTls(ProxyTls.Loaded tls) {
        if (tls.upstream().isEmpty() && tls.upstreamTrust().isEmpty()) {
            return; // Connections to instances use no file, and so have no TLS options.
        }
        HttpClientOptions client = Upstreams.options(tls);
        loops.forEach(loop -> loop.updateUpstreamTls(client));
    }

    /** Returns a factory that throws {@link InvalidArgument} if the routes file or a TLS file is invalid. */
    public static Listener.Factory factory(HttpConfig config) {
        return dispatcher -> new HttpListener(dispatcher, config);
    }

    static HttpServerOptions serverOptions(HttpConfig config, TlsReloader tls) {
        HttpServerOptions options = new HttpServerOptions()
                .setHost(config.address().getAddress().getHostAddress())
                .setPort(config.address().getPort())
                .setTcpKeepAlive(true)
                .setMaxInitialLineLength(REQUEST_LINE_BYTES_MAX)
                .setMaxHeaderSize(HEADER_BYTES_MAX)
                .setMaxChunkSize(Upstreams.CHUNK_BYTES_MAX)
                .setInitialSettings(
                        new Http2Settings().setMaxConcurrentStreams(STREAMS_MAX).setMaxHeaderListSize(HEADER_BYTES_MAX))
                .setHttp2ConnectionWindowSize(Upstreams.CONNECTION_WINDOW_BYTES)
                .setHttp2RstFloodMaxRstFramePerWindow(RESETS_PER_SECOND_MAX)
                .setHttp2RstFloodWindowDuration(1)
                .setHttp2RstFloodWindowDurationTimeUnit(TimeUnit.SECONDS)
                // The instance negotiates WebSocket extensions.
                .setPerFrameWebSocketCompressionSupported(false)
                .setPerMessageWebSocketCompressionSupported(false);
        // Vert.x insists on a key in its options, although the engines bring their own.
        tls.current()
                .listener()
                .ifPresent(identity -> options.setSsl(true)
                        .setUseAlpn(true)
                        .setKeyCertOptions(identity.options())
                        .setSslEngineOptions(new ListenerEngines(
                                () -> tls.current().listenerContext().orElseThrow())));
        return options;
    }

    @Override
    public String protocol() {
        return name;
    }

    @Override
    public InetSocketAddress address() {
        return address;
    }

    @Override
    public CompletionStage<?> drain(Duration limit) {
        return Future.join(loops.stream().map(loop -> loop.drain(limit)).toList())
                .toCompletionStage();
    }

    @Override
    public void close() {
        tlsReloader.close();
        routesFile.ifPresent(RoutesFile::close);
        runtime.close();
    }
}
