// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.netty.util.AsciiString;
import io.tagbahn.client.ProviderRow;
import io.tagbahn.model.Instance;
import io.tagbahn.router.routes.Route;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Rewrites headers between the two sides of the proxy (RFC 9110, section 7.6). */
final class ProxyHeaders {

    static final CharSequence SERVICE = AsciiString.cached("tagbahn-service");
    static final CharSequence CONCEPT = AsciiString.cached("tagbahn-concept");
    static final CharSequence INSTANCE = AsciiString.cached("Tagbahn-Instance");
    static final CharSequence VALUES = AsciiString.cached("Tagbahn-Values");
    static final CharSequence ROW = AsciiString.cached(ProviderRow.HEADER);
    static final CharSequence TRACE_PARENT = AsciiString.cached("traceparent");
    static final CharSequence GRPC_STATUS = AsciiString.cached("grpc-status");

    static final CharSequence TRAILER = AsciiString.cached("trailer");
    static final CharSequence TE = AsciiString.cached("te");

    private static final CharSequence CALLER = AsciiString.cached("tagbahn-caller");
    private static final CharSequence TRACE_STATE = AsciiString.cached("tracestate");
    private static final CharSequence MAX_FORWARDS = AsciiString.cached("max-forwards");
    private static final CharSequence VIA = AsciiString.cached("Via");
    private static final CharSequence FORWARDED_FOR = AsciiString.cached("X-Forwarded-For");
    private static final CharSequence FORWARDED_HOST = AsciiString.cached("X-Forwarded-Host");
    private static final CharSequence FORWARDED_PROTO = AsciiString.cached("X-Forwarded-Proto");
    private static final CharSequence FORWARDED_PREFIX = AsciiString.cached("X-Forwarded-Prefix");

    private static final List<AsciiString> HOP_BY_HOP = names(
            "connection",
            "keep-alive",
            "proxy-connection",
            "proxy-authenticate",
            "proxy-authorization",
            "te",
            "transfer-encoding",
            "upgrade",
            "http2-settings");
    /** Meant for the router. A service that copies them to its own calls would call itself, or pass on a forged row. */
    private static final List<AsciiString> CONSUMED =
            names("host", "tagbahn-service", "tagbahn-concept", "tagbahn-values", "tagbahn-row", "tagbahn_row");
    /** Claims about the client or its request, which only a trusted proxy may make. CGI reads an underscore as a dash. */
    private static final Pattern FORWARDING = Pattern.compile(
            "(?i)x-forwarded(?:-.*)?|forwarded(?:-for)?|x-real-ip|(?:x-|true-|x-cluster-)?client-ip|x-(?:url-)?scheme"
                            .replace("-", "[-_]")
                    + "|front[-_]end[-_]https|x[-_](?:original|rewrite)[-_]url");

    /** W3C Trace Context, section 3.2. Later versions may append fields. */
    private static final Pattern VALID_TRACE_PARENT = Pattern.compile(
            "(?!ff|00.{54})[0-9a-f]{2}-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}(?:-.*)?");

    private static final List<AsciiString> LOCATIONS = names("location", "content-location");

    /** The rest has no leading slashes, with which a path would name another host. */
    private static final Pattern HTTP_URL = Pattern.compile(
            "(?i)http(?<secure>s)?://(?<host>\\[[^]]*]|[^/:?#]*)(?::(?<port>\\d{1,5}))?(?![^/?#])[/\\\\\\s]*+(?<rest>.*)");

    private static final int CALLER_CHARS_MAX = 64;

    /** Whether the clients are outsiders, who must not learn any internal address. */
    final boolean isIngress;

    private final boolean trustForwarded;
    private final String pseudonym =
            "tagbahn-" + Long.toHexString(ThreadLocalRandom.current().nextLong()) + "-";

    ProxyHeaders(boolean trustForwarded, boolean isIngress) {
        this.isIngress = isIngress;
        this.trustForwarded = trustForwarded;
    }

    private static List<AsciiString> names(String... names) {
        return Arrays.stream(names).map(AsciiString::cached).toList();
    }

    /** Returns the client's address: that of the connection, or the one that a trusted proxy reports. */
    String caller(HttpServerRequest request, String peer) {
        String chain = trustForwarded ? joined(request.headers(), FORWARDED_FOR, ", ") : null;
        String last =
                chain == null ? "" : chain.substring(chain.lastIndexOf(',') + 1).strip();
        return last.isEmpty() || last.length() > CALLER_CHARS_MAX ? peer : last;
    }

    /** Returns the name that the client claims, decoded as UTF-8. */
    static @Nullable String callerName(HttpServerRequest request) {
        String name = request.getHeader(CALLER);
        return name == null ? null : new String(name.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }

    /**
     * Turns the request's headers, in place, into those that instances get.
     *
     * @throws Refusal if this router has already sent the request to the same target, or may not forward it
     */
    void forward(HttpServerRequest request, RequestHead head, Route route, String peer) {
        MultiMap headers = request.headers();
        // The target is part of the name, because a service may pass Via on to its own calls through this router.
        String hop = pseudonym + Integer.toHexString(route.destination().hashCode());
        String via = joined(headers, VIA, ", ");
        if (via != null && (via + ",").contains(hop + ",")) {
            throw new Refusal(508, "the request has looped: an instance of the target points back at the router");
        }
        if (head.method().equals(HttpMethod.OPTIONS) || head.method().equals(HttpMethod.TRACE)) {
            countHop(headers, head.method());
        }
        String te = joined(headers, TE, ",");
        String upgrade = head.upgrade() ? joined(headers, HttpHeaders.UPGRADE, ", ") : null;
        String cookies = request.version() == HttpVersion.HTTP_2 ? joined(headers, HttpHeaders.COOKIE, "; ") : null;
        removeHopByHop(headers);
        remove(headers, CONSUMED);
        if (cookies != null) {
            headers.set(HttpHeaders.COOKIE, cookies); // HTTP/1.1 allows only one
        }
        if (te != null && elements(te).contains("trailers")) {
            headers.set(TE, "trailers");
        }
        if (upgrade != null) {
            headers.set(HttpHeaders.CONNECTION, HttpHeaders.UPGRADE).set(HttpHeaders.UPGRADE, upgrade);
        }
        String received = request.version() == HttpVersion.HTTP_2
                ? "2 "
                : request.version() == HttpVersion.HTTP_1_1 ? "1.1 " : "1.0 ";
        headers.set(VIA, via == null ? received + hop : via + ", " + received + hop);
        describeClient(request, head, route, peer);
    }

    /** Applies {@code Max-Forwards} (RFC 9110, section 7.6.2). */
    private static void countHop(MultiMap headers, HttpMethod method) {
        long forwards = length(headers.get(MAX_FORWARDS));
        if (forwards == 0) {
            throw new Refusal(
                    method.equals(HttpMethod.OPTIONS) ? 204 : 501, "Max-Forwards is 0, and the router has no TRACE");
        }
        if (forwards > 0) {
            headers.set(MAX_FORWARDS, Long.toString(forwards - 1));
        }
    }

    /**
     * Passes the trace on. A {@code tracestate} belongs to its {@code traceparent}, and is removed if that is invalid or
     * the router starts a new trace.
     *
     * @param own the {@code traceparent} of the router's span, if it records one
     */
    static void propagateTrace(MultiMap headers, @Nullable String own) {
        if (headers.contains(TRACE_STATE)) {
            List<String> parents = headers.getAll(TRACE_PARENT);
            boolean orphaned = parents.isEmpty()
                    ? own != null
                    : parents.size() > 1
                            || !VALID_TRACE_PARENT.matcher(parents.get(0)).matches();
            if (orphaned) {
                headers.remove(TRACE_STATE);
            }
        }
        if (own != null) {
            headers.set(TRACE_PARENT, own);
        }
    }

    private void describeClient(HttpServerRequest request, RequestHead head, Route route, String peer) {
        MultiMap headers = request.headers();
        if (!trustForwarded) {
            removeForwarding(headers);
        }
        String chain = joined(headers, FORWARDED_FOR, ", ");
        headers.set(FORWARDED_FOR, chain == null ? peer : chain + ", " + peer);
        if (!headers.contains(FORWARDED_PROTO)) {
            headers.add(FORWARDED_PROTO, request.isSSL() ? "https" : "http");
        }
        if (head.authority() != null && !headers.contains(FORWARDED_HOST)) {
            headers.add(FORWARDED_HOST, head.authority().toString());
        }
        if (route.stripPrefix() && !route.prefix().isEmpty()) {
            headers.set(
                    FORWARDED_PREFIX, Objects.requireNonNullElse(headers.get(FORWARDED_PREFIX), "") + route.prefix());
        }
    }

    private static void removeForwarding(MultiMap headers) {
        List<String> claims = null;
        for (Map.Entry<String, String> header : headers) {
            if (isForwarding(header.getKey())) {
                claims = claims == null ? new ArrayList<>() : claims;
                claims.add(header.getKey());
            }
        }
        if (claims != null) {
            claims.forEach(headers::remove);
        }
    }

    private static boolean isForwarding(String name) {
        // The first two letters rule out the common headers without the cost of the pattern.
        boolean candidate = name.length() > 7
                && switch (name.charAt(0) | 0x20) {
                    case 'x', 'f' -> true;
                    case 'c' -> (name.charAt(1) | 0x20) == 'l';
                    case 't' -> (name.charAt(2) | 0x20) == 'u';
                    default -> false;
                };
        return candidate && FORWARDING.matcher(name).matches();
    }

    /** Returns whether a trailer may pass. Some servers merge trailers into the headers (RFC 9110, section 6.5.1). */
    static boolean isAllowedInTrailers(String name) {
        AsciiString lowerCase = AsciiString.of(name).toLowerCase();
        return !HOP_BY_HOP.contains(lowerCase)
                && !CONSUMED.contains(lowerCase)
                && !lowerCase.contentEquals(HttpHeaders.CONTENT_LENGTH)
                && !lowerCase.contentEquals(TRAILER)
                && !isForwarding(name);
    }

    /** Returns the transfer codings that remain on the body of a response once it is no longer chunked. */
    static List<String> transferCodings(HttpClientResponse response) {
        String codings = joined(response.headers(), HttpHeaders.TRANSFER_ENCODING, ",");
        return codings == null || codings.equals("chunked")
                ? List.of()
                : elements(codings).stream()
                        .filter(coding -> !coding.equals("chunked") && !coding.equals("identity"))
                        .toList();
    }

    /** Splits a comma-separated list of tokens, and returns them in lower case. */
    static List<String> elements(String list) {
        if (list.indexOf(',') < 0) {
            return list.isBlank() ? List.of() : List.of(list.strip().toLowerCase(Locale.ROOT));
        }
        return Arrays.stream(list.split(",", -1))
                .map(element -> element.strip().toLowerCase(Locale.ROOT))
                .filter(element -> !element.isEmpty())
                .toList();
    }

    /** Copies the status and the end-to-end headers of an instance's response. */
    void reverse(HttpClientResponse from, HttpServerRequest request, Instance instance, Route route) {
        HttpServerResponse to = request.response();
        to.setStatusCode(from.statusCode());
        if (from.version() != HttpVersion.HTTP_2 && !from.statusMessage().equals(to.getStatusMessage())) {
            to.setStatusMessage(from.statusMessage());
        }
        removeHopByHop(to.headers().addAll(from.headers()).remove(ROW));
        // 426 must name the protocols (RFC 9110, section 15.5.22). Only HTTP/1.1 can upgrade.
        String protocols = from.statusCode() == 426 ? joined(from.headers(), HttpHeaders.UPGRADE, ", ") : null;
        if (protocols != null && request.version() == HttpVersion.HTTP_1_1) {
            to.headers().set(HttpHeaders.CONNECTION, HttpHeaders.UPGRADE).set(HttpHeaders.UPGRADE, protocols);
        }
        DateHeader.addIfAbsent(to);
        if (isIngress) {
            to.headers().remove(INSTANCE); // the instance may have copied it from a call of its own
            LOCATIONS.forEach(name -> hideOwnAddress(to.headers(), name, instance, route));
        } else {
            to.headers().set(INSTANCE, printable(instance.id().value()));
        }
    }

    /** Turns a URL at the instance's own address into a path of the route, as nginx's {@code proxy_redirect} does. */
    static void hideOwnAddress(MultiMap headers, CharSequence name, Instance instance, Route route) {
        String value = headers.get(name);
        Matcher url = value == null ? null : HTTP_URL.matcher(value);
        if (url == null || !url.matches()) {
            return;
        }
        int usual = url.group("secure") == null ? 80 : 443;
        int port = url.group("port") == null ? usual : Integer.parseInt(url.group("port"));
        String host = url.group("host").replace("[", "").replace("]", "");
        if (host.equalsIgnoreCase(instance.host().toString())
                && (port == instance.port() || instance.namedPorts().containsValue(port))) {
            String path = (route.stripPrefix() ? route.prefix() : "") + "/" + url.group("rest");
            // A name without a port may be a public site, such as a payment provider's. The route cannot lead to all of
            // its paths.
            boolean mayBePublic =
                    url.group("port") == null && instance.host().address().isEmpty();
            if (!mayBePublic || route.matchesPath(path.split("[?#]", 2)[0])) {
                headers.set(name, path);
            }
        }
    }

    static void removeHopByHop(MultiMap headers) {
        String options = joined(headers, HttpHeaders.CONNECTION, ",");
        if (options != null && !options.equalsIgnoreCase("keep-alive")) {
            for (String option : options.split(",", -1)) {
                // Without its length, a body would be read as the next message.
                if (!option.strip().equalsIgnoreCase("content-length")) {
                    headers.remove(option.strip());
                }
            }
        }
        remove(headers, HOP_BY_HOP);
    }

    private static void remove(MultiMap headers, List<AsciiString> names) {
        for (int i = 0; i < names.size(); i++) {
            headers.remove(names.get(i));
        }
    }

    private static @Nullable String joined(MultiMap headers, CharSequence name, String separator) {
        if (!headers.contains(name)) {
            return null;
        }
        List<String> values = headers.getAll(name);
        return values.size() == 1 ? values.get(0) : String.join(separator, values);
    }

    /** Parses a Content-Length, or returns a negative number if it is absent or malformed. */
    static long length(@Nullable String header) {
        try {
            return header == null || header.startsWith("+") ? -1 : Long.parseLong(header);
        } catch (NumberFormatException e) {
            return -1;
        }
    }

    /** Percent-encodes the characters that a header value must not have. */
    static String printable(String text) {
        int plain = 0;
        while (plain < text.length() && isPrintable(text.charAt(plain))) {
            plain++;
        }
        if (plain == text.length()) {
            return text;
        }
        StringBuilder encoded = new StringBuilder();
        for (byte each : text.getBytes(StandardCharsets.UTF_8)) {
            encoded.append(isPrintable(each) ? Character.toString(each) : String.format("%%%02X", each));
        }
        return encoded.toString();
    }

    private static boolean isPrintable(int character) {
        return character >= ' ' && character < 0x7f;
    }
}
