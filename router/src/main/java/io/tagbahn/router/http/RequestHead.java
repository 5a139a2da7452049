// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.HostAndPort;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The validated head of a request.
 *
 * @param authority null only for HTTP/1.0
 * @param length of the body, or {@link #UNKNOWN_LENGTH}
 */
record RequestHead(
        HttpMethod method,
        @Nullable HostAndPort authority,
        RequestTarget target,
        long length,
        boolean grpc,
        boolean webSocket) {

    static final long UNKNOWN_LENGTH = -1;

    private static final Set<HttpMethod> IDEMPOTENT = Set.of(
            HttpMethod.GET, HttpMethod.HEAD, HttpMethod.OPTIONS, HttpMethod.TRACE, HttpMethod.PUT, HttpMethod.DELETE);

    /** @throws Refusal if an instance could understand the request differently than the router */
    static RequestHead of(HttpServerRequest request) {
        if (request.method().equals(HttpMethod.CONNECT)) {
            throw new Refusal(501, "CONNECT is not supported");
        }
        RequestTarget target = RequestTarget.parse(request.uri());
        HostAndPort host = host(request);
        long length = length(request);
        boolean webSocket = length == 0
                && request.version() == HttpVersion.HTTP_1_1
                && request.method().equals(HttpMethod.GET)
                && request.headers().contains(HttpHeaders.UPGRADE, HttpHeaders.WEBSOCKET, true);
        return new RequestHead(
                request.method(),
                target.authority() != null ? target.authority() : host,
                target,
                length,
                isGrpc(request),
                webSocket);
    }

    static boolean isGrpc(HttpServerRequest request) {
        String type = request.version() == HttpVersion.HTTP_2 ? request.getHeader(HttpHeaders.CONTENT_TYPE) : null;
        return type != null && type.startsWith("application/grpc") && !type.startsWith("application/grpc-web");
    }

    private static @Nullable HostAndPort host(HttpServerRequest request) {
        List<String> hosts = request.headers().getAll(HttpHeaders.HOST);
        if (hosts.isEmpty() && request.version() == HttpVersion.HTTP_1_0) {
            return null;
        }
        HostAndPort host = request.version() == HttpVersion.HTTP_2
                ? request.authority()
                : hosts.size() == 1 ? RequestTarget.authority(hosts.get(0)) : null;
        if (host == null) {
            throw new Refusal(400, "the request needs exactly one valid Host header");
        }
        return host;
    }

    private static long length(HttpServerRequest request) {
        String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
        if (request.headers().contains(HttpHeaders.TRANSFER_ENCODING)) {
            List<String> codings = request.headers().getAll(HttpHeaders.TRANSFER_ENCODING);
            if (length != null
                    || request.version() != HttpVersion.HTTP_1_1
                    || codings.size() != 1
                    || !codings.get(0).equalsIgnoreCase("chunked")) {
                throw new Refusal(400, "Transfer-Encoding must be chunked, over HTTP/1.1, without Content-Length");
            }
            return UNKNOWN_LENGTH;
        }
        if (length == null) {
            return request.version() == HttpVersion.HTTP_2 ? UNKNOWN_LENGTH : 0;
        }
        long parsed = ProxyHeaders.length(length);
        if (parsed < 0) {
            throw new Refusal(400, "Content-Length must be a number");
        }
        return parsed;
    }

    /** Returns the host name without a port or a final dot, or an empty string. */
    String host() {
        String host = authority == null ? "" : authority.host();
        return host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
    }

    boolean isIdempotent() {
        return IDEMPOTENT.contains(method);
    }
}
