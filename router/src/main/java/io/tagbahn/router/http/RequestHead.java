// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.tagbahn.client.internal.calls.HttpRules;
import io.tagbahn.text.Causes;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.HostAndPort;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The validated head of a request.
 *
 * @param authority null only for HTTP/1.0
 * @param length of the body, or {@link #UNKNOWN_LENGTH}
 * @param upgrade whether the client offers to switch to another protocol, such as WebSocket
 */
record RequestHead(
        HttpMethod method,
        @Nullable HostAndPort authority,
        RequestTarget target,
        long length,
        boolean grpc,
        boolean upgrade) {

    static final long UNKNOWN_LENGTH = -1;

    /** The memory of a header and of its copy for the instance, apart from their text. */
    private static final int HEADER_BYTES = 128;

    private static final int ORDINARY_BYTES = 4 << 10;

    /** A tunnel with one of these protocols would carry further requests past the routes. */
    private static final Pattern CARRIES_HTTP = Pattern.compile("(?:h2|http|tls).*");

    /** Keeps a port that Vert.x would omit as the default, because a signature may cover the Host header. */
    private record Authority(String host, int port) implements HostAndPort {
        @Override
        public String toString(boolean secure) {
            return toString();
        }

        @Override
        public String toString() {
            return port < 0 ? host : host + ":" + port;
        }
    }

    /** @throws Refusal if the request is malformed, or an instance could understand it differently than the router */
    static RequestHead of(HttpServerRequest request) {
        requireDecoded(request.decoderResult().cause());
        if (request.method().equals(HttpMethod.CONNECT)) {
            throw new Refusal(501, "CONNECT is not supported");
        }
        RequestTarget target = request.method().equals(HttpMethod.OPTIONS) && "*".equals(request.uri())
                ? RequestTarget.ASTERISK
                : RequestTarget.parse(request.uri());
        HostAndPort host = host(request);
        long length = length(request);
        boolean upgrade = length == 0
                && request.version() == HttpVersion.HTTP_1_1
                && request.method().equals(HttpMethod.GET)
                && offersUpgrade(request);
        HostAndPort authority = target.authority() != null ? target.authority() : host;
        return new RequestHead(
                request.method(),
                authority == null ? null : new Authority(authority.host(), authority.port()),
                target,
                length,
                isGrpc(request),
                upgrade);
    }

    private static void requireDecoded(@Nullable Throwable undecodable) {
        if (undecodable instanceof TooLongHttpLineException) {
            throw new Refusal(414, "the request line exceeds " + HttpListener.REQUEST_LINE_BYTES_MAX + " bytes");
        }
        if (undecodable instanceof TooLongHttpHeaderException) {
            throw new Refusal(431, "the headers exceed " + HttpListener.HEADER_BYTES_MAX + " bytes");
        }
        if (undecodable != null) {
            throw new Refusal(400, "malformed request: " + Causes.reason(undecodable));
        }
    }

    private static boolean offersUpgrade(HttpServerRequest request) {
        if (!request.headers().contains(HttpHeaders.UPGRADE)) {
            return false;
        }
        List<String> protocols =
                ProxyHeaders.elements(String.join(",", request.headers().getAll(HttpHeaders.UPGRADE)));
        return !protocols.isEmpty() && protocols.stream().noneMatch(CARRIES_HTTP.asMatchPredicate());
    }

    /** Estimates by how much a request's head takes more memory than an ordinary one. */
    static long extraBytes(HttpServerRequest request) {
        long bytes = 2L * Objects.requireNonNullElse(request.uri(), "").length();
        for (Map.Entry<String, String> header : request.headers()) {
            bytes += HEADER_BYTES + header.getKey().length() + header.getValue().length();
        }
        return Math.max(0, bytes - ORDINARY_BYTES);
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

    boolean isSafe() {
        return isIdempotent() && !method.equals(HttpMethod.PUT) && !method.equals(HttpMethod.DELETE);
    }

    boolean isIdempotent() {
        return HttpRules.isIdempotent(method.name());
    }
}
