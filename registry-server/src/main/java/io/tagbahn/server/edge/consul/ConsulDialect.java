// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.model.ErrorCause;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Origin;
import io.tagbahn.server.edge.Operation;
import io.tagbahn.server.edge.http.Dialect;
import io.tagbahn.server.edge.http.HttpCall;
import io.tagbahn.server.edge.http.HttpReply;
import io.tagbahn.server.edge.http.Route;
import io.tagbahn.server.edge.http.WebRequest;
import io.tagbahn.server.edge.http.WebResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Consul's conventions: where the token is, errors as plain text, and 500 for whatever a retry may cure. */
final class ConsulDialect implements Dialect {

    private static final Dialect INSTANCE = new ConsulDialect();
    private static final Set<String> ANY_PARAMETER = Set.of("*");

    static final String TEXT = "text/plain; charset=utf-8";

    /** The response to a request for another datacenter. */
    static final HttpReply NO_PATH = text(500, "No path to datacenter");

    private ConsulDialect() {}

    @Override
    public Origin.Api api() {
        return Origin.Api.CONSUL;
    }

    /** Creates a route below {@code /v1/}. Like Consul's, it ignores parameters that Consul does not define. */
    static Route route(String method, String path, Operation operation, Route.Handler handler) {
        return new Route(method, "/v1/" + path, ANY_PARAMETER, operation, handler, INSTANCE);
    }

    static HttpReply text(int status, String message) {
        return HttpReply.of(() -> text(status, message, Map.of()));
    }

    private static WebResponse text(int status, String message, Map<String, String> headers) {
        return new WebResponse(status, TEXT, StandardCharsets.UTF_8.encode(message), headers);
    }

    /** Reads a flag as Consul does: it is set if it has no value, or a true one in Go's spelling. */
    static boolean flag(HttpCall call, String name) {
        String value = call.request().parameter(name).orElse("false");
        return switch (value) {
            case "", "1", "t", "T", "true", "TRUE", "True" -> true;
            case "0", "f", "F", "false", "FALSE", "False" -> false;
            default -> throw new InvalidArgument(name, "must be true or false, got '" + value + "'");
        };
    }

    /** Returns true if the request has a parameter, whatever its value. */
    static boolean has(HttpCall call, String name) {
        return call.request().parameters().containsKey(name);
    }

    /** Returns a parameter's first value, or an empty string. */
    static String parameter(HttpCall call, String name) {
        return call.request().parameter(name).orElse("");
    }

    @Override
    public Optional<String> token(Map<String, String> headers, Map<String, List<String>> parameters) {
        // Spring sends empty tokens.
        String token = parameters.getOrDefault("token", List.of("")).get(0);
        return Optional.of(token.isEmpty() ? headers.getOrDefault("x-consul-token", "") : token)
                .filter(text -> !text.isEmpty());
    }

    @Override
    public WebRequest scoped(WebRequest request, Route route, List<String> pathVariables) {
        return Dialect.super.scoped(Tenancy.withNativeNamespace(request), route, pathVariables);
    }

    @Override
    public Operation operation(Route route, Map<String, List<String>> parameters) {
        String index = parameters.getOrDefault("index", List.of("")).get(0);
        String hash = parameters.getOrDefault("hash", List.of("")).get(0);
        boolean blocks = route.method().equals("GET") && (!hash.isEmpty() || !(index.isEmpty() || index.equals("0")));
        return blocks ? Operation.WATCH : route.operation();
    }

    @Override
    public WebResponse error(WebResponse problem, String message, Set<ErrorCause> causes) {
        return switch (problem.status()) {
            case 401, 403 -> text(403, "Permission denied: " + message, Map.of());
            case 409, 503, 504 -> text(500, message, problem.headers());
            default -> text(problem.status(), message, problem.headers());
        };
    }
}
