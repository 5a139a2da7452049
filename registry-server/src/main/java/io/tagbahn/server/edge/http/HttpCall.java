// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Locality;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A routed request, with typed access to its parameters. Accessors throw {@link InvalidArgument} for invalid values.
 *
 * @param pathVariables the values of the route's path variables, in order
 */
public record HttpCall(WebRequest request, List<String> pathVariables) {

    static final String EVENTS = "text/event-stream";

    public CallContext context() {
        return request.context();
    }

    /** Returns the first path variable. */
    public String pathVariable() {
        return pathVariables.get(0);
    }

    public Optional<String> parameter(String name) {
        List<String> values = parameters(name);
        if (values.size() > 1) {
            throw new InvalidArgument(name, "must be given only once, got " + values.size() + " values");
        }
        return values.stream().findFirst();
    }

    public List<String> parameters(String name) {
        return request.parameters().getOrDefault(name, List.of());
    }

    public String required(String name) {
        return parameter(name).orElseThrow(() -> new InvalidArgument(name, "missing"));
    }

    public boolean flag(String name) {
        Optional<String> value = parameter(name);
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
        return parameter("near").map(text -> {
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

    /** Returns true if the client accepts server-sent events. */
    public boolean wantsEvents() {
        return request.header("accept")
                .filter(accept -> accept.toLowerCase(Locale.ROOT).contains(EVENTS))
                .isPresent();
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
            throw new UnsupportedBody(contentType(), Json.TYPE);
        }
        Optional<String> encoding = request.header("content-encoding")
                .filter(text -> !text.isEmpty() && !text.strip().equalsIgnoreCase("identity"));
        if (encoding.isPresent()) {
            throw new UnsupportedBody(encoding.get(), "an uncompressed body");
        }
    }

    /** Thrown if the route does not accept the body's media type or encoding. */
    static final class UnsupportedBody extends RuntimeException {

        private final String kind;
        private final String wanted;

        UnsupportedBody(String kind, String wanted) {
            super("expected " + wanted + ", got " + kind, null, false, false);
            this.kind = kind;
            this.wanted = wanted;
        }

        Problems.Problem problem() {
            return Problems.badType(kind, wanted);
        }
    }

    /** Returns true if the client accepts the given content encoding. */
    public boolean accepts(String encoding) {
        for (String each : request.header("accept-encoding").orElse("").split(",", -1)) {
            List<String> parts = new ArrayList<>(
                    List.of(each.strip().toLowerCase(Locale.ROOT).split(";", -1)));
            boolean never = parts.stream().skip(1).anyMatch(part -> part.strip().matches("q=0(\\.0*)?"));
            if (parts.get(0).strip().equals(encoding) && !never) {
                return true;
            }
        }
        return false;
    }
}
