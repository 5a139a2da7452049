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
 * A request that has found its route.
 *
 * @param names what stands in the path where the route has names, in their order
 */
public record HttpCall(WebRequest request, List<String> names) {

    static final String EVENTS = "text/event-stream";

    public CallContext context() {
        return request.context();
    }

    /** The first name in the path. */
    public String name() {
        return names.get(0);
    }

    public Optional<String> parameter(String name) {
        List<String> values = parameters(name);
        if (values.size() > 1) {
            throw new InvalidArgument(name, "given " + values.size() + " times; once is allowed");
        }
        return values.stream().findFirst();
    }

    public List<String> parameters(String name) {
        return request.parameters().getOrDefault(name, List.of());
    }

    public String needed(String name) {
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
            default -> throw new InvalidArgument(name, "'" + value.get() + "' is neither true nor false");
        };
    }

    public OptionalInt integer(String name) {
        Optional<String> text = parameter(name);
        if (text.isEmpty()) {
            return OptionalInt.empty();
        }
        long number = number(name, text.get());
        if (number != (int) number) {
            throw new InvalidArgument(name, number + " is out of the range of integers");
        }
        return OptionalInt.of((int) number);
    }

    /** 0 where it is absent. */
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
            throw new InvalidArgument(name, "'" + text + "' is too large");
        }
        throw new InvalidArgument(name, "'" + text + "' is no whole number, 0 or more");
    }

    /** The place named by {@code near}: {@code zone=Z,node=N}, each part optional. */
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
                        throw new InvalidArgument("near", "'" + part + "' is none of node=N, zone=Z and region=R");
                }
            }
            try {
                return new Locality(node, zone, region);
            } catch (InvalidArgument e) {
                throw e.within("near");
            }
        });
    }

    /** Whether the caller would rather have events than one answer. */
    public boolean wantsEvents() {
        return request.header("accept")
                .filter(accept -> accept.toLowerCase(Locale.ROOT).contains(EVENTS))
                .isPresent();
    }

    /** Where the reader of a stream goes on: what a browser says when it comes back, or else the parameter. */
    public Optional<String> token() {
        return request.header("last-event-id").or(() -> parameter("token")).filter(text -> !text.isEmpty());
    }

    /** The type of the body, in lower case and without its parameters; empty where none is named. */
    public String contentType() {
        String type = request.header("content-type").orElse("");
        int end = type.indexOf(';');
        return (end < 0 ? type : type.substring(0, end)).strip().toLowerCase(Locale.ROOT);
    }

    /** @throws UnsupportedBody where the body is not in JSON, or packed */
    public void wantJson() {
        if (!contentType().equals(Json.TYPE)) {
            throw new UnsupportedBody(contentType(), Json.TYPE);
        }
        Optional<String> encoding = request.header("content-encoding")
                .filter(text -> !text.isEmpty() && !text.strip().equalsIgnoreCase("identity"));
        if (encoding.isPresent()) {
            throw new UnsupportedBody(encoding.get(), "taken as an encoding here: send the body as it is");
        }
    }

    /** A body of a kind that the route doesn't take. */
    static final class UnsupportedBody extends RuntimeException {

        private final String kind;
        private final String wanted;

        UnsupportedBody(String kind, String wanted) {
            super(kind + " instead of " + wanted, null, false, false);
            this.kind = kind;
            this.wanted = wanted;
        }

        Problems.Problem problem() {
            return Problems.badType(kind, wanted);
        }
    }

    /** Encodings that the answer may have. */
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
