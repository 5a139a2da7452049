// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Locality;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A routed request, with typed access to its parameters. Accessors throw {@link InvalidArgument} for invalid values.
 *
 * @param pathVariables the values of the route's path variables, in order
 * @param caller the caller's address, which a trusted proxy may have supplied; empty if that proxy named no host
 */
public record HttpCall(WebRequest request, List<String> pathVariables, Optional<InetSocketAddress> caller) {

    static final String EVENTS = "text/event-stream";

    public CallContext context() {
        return request.context();
    }

    /** Returns the first path variable. */
    public String pathVariable() {
        return pathVariables.get(0);
    }

    public Optional<String> parameter(String name) {
        return parameter(request, name);
    }

    static Optional<String> parameter(WebRequest request, String name) {
        List<String> values = request.parameters().getOrDefault(name, List.of());
        if (values.size() > 1) {
            throw new InvalidArgument(name, "must be given only once, got " + values.size() + " values");
        }
        return values.isEmpty() ? Optional.empty() : Optional.of(values.get(0));
    }

    /** Returns a parameter for which an empty value, as from an unset variable, means absent. */
    public Optional<String> nonEmpty(String name) {
        return parameter(name).filter(text -> !text.isEmpty());
    }

    public List<String> parameters(String name) {
        return request.parameters().getOrDefault(name, List.of());
    }

    public String required(String name) {
        return parameter(name).orElseThrow(() -> new InvalidArgument(name, "missing"));
    }

    public boolean flag(String name) {
        return flag(request, name);
    }

    static boolean flag(WebRequest request, String name) {
        Optional<String> value = parameter(request, name);
        if (value.isEmpty()) {
            return false;
        }
        return switch (value.get()) {
            case "true", "" -> true;
            case "false" -> false;
            default -> throw new InvalidArgument(name, "must be true or false, got '" + value.get() + "'");
        };
    }

    public OptionalInt integer(String name) {
        Optional<String> text = parameter(name);
        if (text.isEmpty()) {
            return OptionalInt.empty();
        }
        long number = number(name, text.get());
        if (number != (int) number) {
            throw new InvalidArgument(name, "must fit in a 32-bit integer, got " + number);
        }
        return OptionalInt.of((int) number);
    }

    /** Returns a non-negative integer parameter, or 0 if it is absent. */
    public long number(String name) {
        return parameter(name).map(text -> number(name, text)).orElse(0L);
    }

    public Optional<Duration> millis(String name) {
        return parameter(name).map(text -> Duration.ofMillis(number(name, text)));
    }

    public static long number(String name, String text) {
        boolean digits = !text.isEmpty() && text.length() <= 19 && text.chars().allMatch(c -> c >= '0' && c <= '9');
        try {
            if (digits) {
                return Long.parseLong(text);
            }
        } catch (NumberFormatException e) {
            throw new InvalidArgument(name, "must fit in a 64-bit integer, got '" + text + "'");
        }
        throw new InvalidArgument(name, "must be a non-negative integer, got '" + text + "'");
    }

    /** Parses the {@code near} parameter: {@code region=R,zone=Z,node=N}, where each part is optional. */
    public Optional<Locality> near() {
        return nonEmpty("near").map(text -> {
            Optional<String> node = Optional.empty();
            Optional<String> zone = Optional.empty();
            Optional<String> region = Optional.empty();
            for (String part : text.split(",", -1)) {
                int equals = part.indexOf('=');
                String value = part.substring(equals + 1);
                switch (equals < 0 ? "" : part.substring(0, equals)) {
                    case "node" -> node = Optional.of(value);
                    case "zone" -> zone = Optional.of(value);
                    case "region" -> region = Optional.of(value);
                    default ->
                        throw new InvalidArgument(
                                "near", "each part must be one of node=N, zone=Z, region=R, got '" + part + "'");
                }
            }
            try {
                return new Locality(node, zone, region);
            } catch (InvalidArgument e) {
                throw e.within("near");
            }
        });
    }

    /** Returns true if the client prefers server-sent events to JSON. */
    public boolean wantsEvents() {
        return prefersEvents(request.header("accept").orElse(""));
    }

    /** The first listed wins a tie: generated clients list every type of a route, and expect JSON. */
    static boolean prefersEvents(String accept) {
        Accepted best = new Accepted(Json.TYPE, 0);
        for (Accepted each : Accepted.parse(accept)) {
            if ((each.name().equals(EVENTS) || each.name().equals(Json.TYPE)) && each.quality() > best.quality()) {
                best = each;
            }
        }
        return best.name().equals(EVENTS);
    }

    /**
     * Returns the Location header for a resource that a POST to this path has created. Behind a proxy the reference is
     * relative, because the path prefix is unknown, and avoids encoded slashes, which proxies decode.
     */
    public Map<String, String> location(String id) {
        String path = request.path();
        String encoded = PercentEncoding.encoded(id);
        if (!Headers.showProxy(request.headers())) {
            return Map.of("location", path + "/" + encoded);
        }
        String collection = path.substring(path.lastIndexOf('/') + 1);
        return Map.of("location", collection + "/" + (id.contains("/") ? Route.IN_QUERY + "?id=" : "") + encoded);
    }

    /** Returns the resume token: the Last-Event-ID header, which browsers send on reconnect, or else the parameter. */
    public Optional<String> token() {
        return request.header("last-event-id").or(() -> parameter("token")).filter(text -> !text.isEmpty());
    }

    /** Returns the body's media type in lower case, without parameters. Empty if there is no Content-Type header. */
    public String contentType() {
        String type = request.header("content-type").orElse("");
        int end = type.indexOf(';');
        return (end < 0 ? type : type.substring(0, end)).strip().toLowerCase(Locale.ROOT);
    }

    /** @throws UnsupportedBody if the body is not JSON or is compressed */
    public void requireJson() {
        if (!contentType().equals(Json.TYPE)) {
            throw new UnsupportedBody(
                    "content-type",
                    "send the header 'Content-Type: " + Json.TYPE + "'; the request has "
                            + (contentType().isEmpty() ? "none" : "'" + contentType() + "'"));
        }
        Optional<String> encoding = request.header("content-encoding")
                .filter(text -> !text.isEmpty() && !text.strip().equalsIgnoreCase("identity"));
        if (encoding.isPresent()) {
            throw new UnsupportedBody(
                    "content-encoding",
                    "send JSON uncompressed; the request has the encoding '" + encoding.get() + "'");
        }
    }

    /** Thrown if the route does not accept the body's media type or encoding. */
    static final class UnsupportedBody extends RuntimeException {

        private final String header;

        UnsupportedBody(String header, String message) {
            super(message, null, false, false);
            this.header = header;
        }

        Problems.Problem problem() {
            return Problems.badType(header, String.valueOf(getMessage()));
        }
    }

    /** Returns true if the client accepts the given content encoding. */
    public boolean accepts(String encoding) {
        return Accepted.lists(request.header("accept-encoding").orElse(""), encoding);
    }
}
