// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.tagbahn.model.Instance;
import io.tagbahn.router.RouterConfig;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.net.ClientSSLOptions;
import io.vertx.core.net.SocketAddress;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The connections of one event loop to instances. This is the only place that dials, and it takes the address only from
 * an {@link Instance}.
 */
final class Upstreams {

    static final int CHUNK_BYTES_MAX = 16 << 10;
    /** So large that only stream windows limit the flow, and a stalled stream cannot block the others. */
    static final int CONNECTION_WINDOW_BYTES = 1 << 30;

    private static final int CONNECT_TIMEOUT_MILLIS = 2_000;
    /** Below the 2 s after which gunicorn closes an idle connection without notice, so that no request races its close. */
    private static final int KEEP_ALIVE_SECONDS = 1;
    /** Applies if the instance announces a longer time. */
    private static final int KEEP_ALIVE_SECONDS_MAX = 4;
    /** How late the pool may be in closing an idle connection. */
    private static final int POOL_SWEEP_MILLIS = 250;

    private static final Pattern KEEP_ALIVE_TIMEOUT = Pattern.compile("timeout=([0-9]{1,9})");

    private static final int HTTP2_CONNECTIONS_MAX = 64;
    /** Keeps a burst of cancellations below the 1,000 at which Node.js closes a connection. */
    private static final int HTTP2_STREAMS_MAX = 512;

    private static final int RESPONSE_HEADER_BYTES_MAX = 64 << 10;
    private static final Set<String> HTTP2 = Set.of("h2", "h2c", "http2", "grpc");

    private final HttpClientAgent http1;
    private final HttpClientAgent http2;
    private final HostAddresses addresses;
    /** For each HTTP/2 endpoint, the request that is waiting for a connection, if any. */
    private final Map<Endpoint, Future<HttpClientRequest>> connecting = new HashMap<>();

    private record Endpoint(SocketAddress server, String host, boolean tls) {}

    Upstreams(Vertx vertx, HttpClientOptions options, LongSupplier nanos) {
        this.addresses = new HostAddresses(((VertxInternal) vertx).nameResolver()::resolveAll, nanos);
        this.http1 = client(vertx, options);
        this.http2 = client(
                vertx,
                new HttpClientOptions(options)
                        .setProtocolVersion(HttpVersion.HTTP_2)
                        .setHttp2ClearTextUpgrade(false)
                        .setUseAlpn(true));
    }

    private static HttpClientAgent client(Vertx vertx, HttpClientOptions options) {
        return vertx.httpClientBuilder()
                .with(options)
                .with(new PoolOptions()
                        .setHttp1MaxSize(RouterConfig.CONCURRENCY_MAX)
                        .setCleanerPeriod(POOL_SWEEP_MILLIS)
                        .setHttp2MaxSize(HTTP2_CONNECTIONS_MAX)
                        .setMaxWaitQueueSize(RouterConfig.CONCURRENCY_MAX))
                .withConnectHandler(Pipelines::prepare)
                .build();
    }

    static HttpClientOptions options(ProxyTls.Loaded tls) {
        HttpClientOptions options = new HttpClientOptions()
                .setConnectTimeout(CONNECT_TIMEOUT_MILLIS)
                .setKeepAliveTimeout(KEEP_ALIVE_SECONDS)
                .setTcpKeepAlive(true)
                .setMaxChunkSize(CHUNK_BYTES_MAX)
                .setMaxHeaderSize(RESPONSE_HEADER_BYTES_MAX)
                .setInitialSettings(
                        new Http2Settings().setPushEnabled(false).setMaxHeaderListSize(RESPONSE_HEADER_BYTES_MAX))
                .setHttp2MultiplexingLimit(HTTP2_STREAMS_MAX)
                .setHttp2ConnectionWindowSize(CONNECTION_WINDOW_BYTES)
                .setVerifyHost(true);
        tls.upstreamTrust().ifPresent(options::setTrustOptions);
        tls.upstream().ifPresent(identity -> options.setKeyCertOptions(identity.options()));
        return options;
    }

    /** Applies other certificates to new connections. */
    Future<?> updateTls(ClientSSLOptions options) {
        return Future.all(
                http1.updateSSLOptions(options, true),
                http2.updateSSLOptions(options.copy().setUseAlpn(true), true));
    }

    /** Rewrites a response's {@code Keep-Alive}, because the pool would keep the connection for all the announced time. */
    static void shortenKeepAlive(MultiMap headers) {
        String announced = headers.get(HttpHeaders.KEEP_ALIVE);
        if (announced != null) {
            Matcher timeout = KEEP_ALIVE_TIMEOUT.matcher(announced);
            int seconds = timeout.find() ? Integer.parseInt(timeout.group(1)) - 1 : KEEP_ALIVE_SECONDS;
            headers.set(HttpHeaders.KEEP_ALIVE, "timeout=" + Math.max(1, Math.min(seconds, KEEP_ALIVE_SECONDS_MAX)));
            // The pool has no time below a second. Other connection options must stay, because they name hop-by-hop
            // headers.
            if (seconds < 1
                    && headers.getAll(HttpHeaders.CONNECTION).stream().allMatch("keep-alive"::equalsIgnoreCase)) {
                headers.set(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
            }
        }
    }

    /** Returns whether the request needs another HTTP version than the one that the instance is registered with. */
    static boolean isUnannounced(Instance instance, RequestHead head) {
        boolean http2 = HTTP2.contains(protocol(instance));
        return head.grpc() ? !http2 && !instance.namedPorts().containsKey("grpc") : head.upgrade() && http2;
    }

    static boolean speaksHttp(Instance instance) {
        return !protocol(instance).equals("tchannel") || instance.namedPorts().containsKey("http");
    }

    private static String protocol(Instance instance) {
        return instance.metadata().getOrDefault("protocol", "").toLowerCase(Locale.ROOT);
    }

    /**
     * Opens a request.
     *
     * @param dedicated whether to use a new connection outside the pool, which the caller must close
     */
    Future<HttpClientRequest> open(Instance instance, RequestHead head, boolean dedicated) {
        String host = instance.host().toString();
        Optional<InetAddress> address = instance.host().address().isPresent() ? Optional.empty() : addresses.next(host);
        return address.isEmpty()
                ? open(instance, host, head, dedicated)
                : open(instance, address.get().getHostAddress(), head, dedicated)
                        .onFailure(error -> addresses.failed(host, address.get()));
    }

    /** @param server the address to dial; a certificate must match the instance's host all the same */
    private Future<HttpClientRequest> open(Instance instance, String server, RequestHead head, boolean dedicated) {
        String protocol = protocol(instance);
        String host = instance.host().toString();
        int port = instance.namedPorts().getOrDefault(head.grpc() ? "grpc" : "http", instance.port());
        RequestOptions options = new RequestOptions()
                .setServer(SocketAddress.inetSocketAddress(port, server))
                .setHost(host)
                .setPort(port)
                .setSsl(protocol.equals("https")
                        || instance.namedPorts().getOrDefault("secure", 0) == port
                        || Boolean.parseBoolean(instance.metadata().get("secure")))
                .setMethod(head.method());
        boolean multiplexed = head.grpc() || (HTTP2.contains(protocol) && !head.upgrade());
        if (!dedicated) {
            return multiplexed ? openStream(options) : http1.request(options);
        }
        return (multiplexed ? http2 : http1)
                .connect(options)
                .andThen(connected -> {
                    if (connected.succeeded()) {
                        Pipelines.prepare(connected.result());
                    }
                })
                .compose(connection -> connection.request(options).onFailure(error -> connection.close()));
    }

    /**
     * Opens a stream on a pooled connection. Until the first connection is ready, the pool would open one for every
     * request. They would all reach a server's maximum age together, and a repeated call could be refused again.
     */
    private Future<HttpClientRequest> openStream(RequestOptions options) {
        Endpoint endpoint = new Endpoint((SocketAddress) options.getServer(), options.getHost(), options.isSsl());
        Future<HttpClientRequest> first = connecting.get(endpoint);
        if (first != null) {
            return first.compose(connected -> http2.request(options));
        }
        Future<HttpClientRequest> opened = http2.request(options);
        if (!opened.isComplete()) {
            connecting.put(endpoint, opened);
            opened.onComplete(done -> connecting.remove(endpoint));
        }
        return opened;
    }
}
