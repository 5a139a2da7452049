// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.sparql;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.server.edge.http.WebRequest;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * A query request of the SPARQL 1.1 Protocol.
 *
 * @param defaultGraphs the graphs whose union is the default graph; empty if the request names none
 * @param namedGraphs the named graphs; empty if the request names none
 * @param accept the Accept header
 * @param context names the namespace. A query describes that one alone, so it never falls back
 */
record SparqlRequest(
        String query, List<String> defaultGraphs, List<String> namedGraphs, String accept, CallContext context) {

    /** Maximum parameters in a form body, far more than a SPARQL request needs. */
    private static final int PARAMETERS_MAX = 1_000;

    private static final int OTHER_PARAMETERS_BYTES_MAX = 1 << 20;

    private static final String FORM = "application/x-www-form-urlencoded";
    private static final String QUERY = "application/sparql-query";
    private static final String UPDATE = "application/sparql-update";

    /** Signals an unsupported HTTP method or content type, with the status to respond with. */
    static final class Unsupported extends Exception {
        private static final long serialVersionUID = 1;
        private final int status;

        Unsupported(int status, String message) {
            super(message, null, false, false);
            this.status = status;
        }

        int status() {
            return status;
        }
    }

    /**
     * Parses an HTTP request.
     *
     * @param queryBytesMax maximum size of the query text
     * @throws InvalidArgument with field {@code query}
     */
    static SparqlRequest of(WebRequest request, int queryBytesMax) throws Unsupported {
        // A form spells a byte with up to three characters, and has some other parameters.
        if (request.body().remaining() > 3L * queryBytesMax + OTHER_PARAMETERS_BYTES_MAX) {
            throw tooLong(queryBytesMax);
        }
        Map<String, List<String>> parameters = withoutEmptyValues(parameters(request));
        if (parameters.containsKey("update")) {
            throw new InvalidArgument(
                    "update", "SPARQL is read-only; use the registration and ontology APIs to make changes");
        }
        List<String> queries = parameters.getOrDefault("query", List.of());
        if (queries.size() != 1) {
            throw new InvalidArgument(
                    "query", queries.isEmpty() ? "missing" : "must be given once, got " + queries.size() + " values");
        }
        String query = queries.get(0);
        if (query.length() > queryBytesMax
                || StandardCharsets.UTF_8.encode(query).remaining() > queryBytesMax) {
            throw tooLong(queryBytesMax);
        }
        return new SparqlRequest(
                query,
                List.copyOf(parameters.getOrDefault("default-graph-uri", List.of())),
                List.copyOf(parameters.getOrDefault("named-graph-uri", List.of())),
                request.header("accept").filter(accept -> !accept.isEmpty()).orElse("*/*"),
                scoped(request.context(), parameters.getOrDefault("ns", List.of()))
                        .withFallback(false));
    }

    /** Applies the field {@code ns} of a form. */
    private static CallContext scoped(CallContext context, List<String> names) {
        CallContext scoped = context;
        for (String name : names) {
            if (scoped.namespace().filter(known -> !known.name().equals(name)).isPresent()) {
                throw new InvalidArgument("ns", "the request names several namespaces; name only one");
            }
            scoped = scoped.withNamespace(new Namespace(name));
        }
        return scoped;
    }

    private static InvalidArgument tooLong(int queryBytesMax) {
        return new InvalidArgument("query", "must be at most " + queryBytesMax + " bytes of UTF-8");
    }

    /** Forms send every field, filled in or not. */
    private static Map<String, List<String>> withoutEmptyValues(Map<String, List<String>> parameters) {
        Map<String, List<String>> filled = new LinkedHashMap<>();
        parameters.forEach((name, values) -> filled.put(
                name, values.stream().filter(value -> !value.isBlank()).toList()));
        filled.values().removeIf(List::isEmpty);
        return filled;
    }

    private static Map<String, List<String>> parameters(WebRequest request) throws Unsupported {
        if (request.method().equals("GET") || request.method().equals("HEAD")) {
            return request.parameters();
        }
        if (!request.method().equals("POST")) {
            throw new Unsupported(405, "method not allowed; use GET or POST");
        }
        String type = request.header("content-type").orElse("");
        int end = type.indexOf(';');
        String bare = (end < 0 ? type : type.substring(0, end)).strip().toLowerCase(Locale.ROOT);
        Map<String, List<String>> all = new LinkedHashMap<>(request.parameters());
        switch (bare) {
            case QUERY -> all.put("query", List.of(text(request.body())));
            case FORM -> {
                Map<String, List<String>> form = form(text(request.body()));
                form.forEach((name, values) -> all.merge(name, values, (one, other) -> {
                    List<String> both = new ArrayList<>(one);
                    both.addAll(other);
                    return both;
                }));
            }
            case UPDATE -> throw new InvalidArgument("update", "SPARQL is read-only");
            default ->
                throw new Unsupported(
                        415,
                        "send the header 'Content-Type: " + QUERY + "' or 'Content-Type: " + FORM
                                + "'; the request has " + (bare.isEmpty() ? "none" : "'" + bare + "'"));
        }
        return all;
    }

    private static String text(ByteBuffer body) {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(body.duplicate()).toString();
        } catch (CharacterCodingException e) {
            throw new InvalidArgument("query", "is not valid UTF-8");
        }
    }

    private static Map<String, List<String>> form(String body) {
        Map<String, List<String>> parameters = new LinkedHashMap<>();
        String[] pairs = body.split("&", PARAMETERS_MAX + 1);
        if (pairs.length > PARAMETERS_MAX) {
            throw new InvalidArgument("query", "form has more than " + PARAMETERS_MAX + " parameters");
        }
        for (String pair : pairs) {
            int equals = pair.indexOf('=');
            String name = decoded(equals < 0 ? pair : pair.substring(0, equals));
            String value = equals < 0 ? "" : decoded(pair.substring(equals + 1));
            parameters.computeIfAbsent(name, _ -> new ArrayList<>(1)).add(value);
        }
        return parameters;
    }

    private static String decoded(String text) {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new InvalidArgument(
                    "query", "contains a percent sign that is not followed by two hexadecimal digits");
        }
    }
}
