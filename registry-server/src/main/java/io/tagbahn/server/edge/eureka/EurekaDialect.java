// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.eureka;

import io.tagbahn.model.ErrorCause;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Origin;
import io.tagbahn.server.edge.Operation;
import io.tagbahn.server.edge.http.Dialect;
import io.tagbahn.server.edge.http.HttpCall;
import io.tagbahn.server.edge.http.Route;
import io.tagbahn.server.edge.http.WebRequest;
import io.tagbahn.server.edge.http.WebResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Eureka's conventions: its paths, the token in Basic credentials, and errors as plain text. */
final class EurekaDialect implements Dialect {

    private static final Dialect INSTANCE = new EurekaDialect();
    private static final String IN_NAMESPACE = "/ns/{namespace}";
    private static final String BASIC = "basic ";

    private EurekaDialect() {}

    @Override
    public Origin.Api api() {
        return Origin.Api.EUREKA;
    }

    /** Creates a route for {@link #atEveryPath}. Like Eureka's, it ignores unknown parameters. */
    static Route route(String method, String path, Operation operation, Route.Handler handler) {
        return new Route(method, path, Set.of("*"), operation, handler, INSTANCE);
    }

    /** Serves a route below both of Eureka's base paths, with and without a namespace and a trailing slash. */
    static Stream<Route> atEveryPath(Route route) {
        Route.Handler belowNamespace = call -> route.handler()
                .run(new HttpCall(
                        call.request(),
                        call.pathVariables().subList(1, call.pathVariables().size()),
                        call.caller()));
        return Stream.of("/eureka/", "/eureka/v2/")
                .map(base -> base + route.template())
                .flatMap(path -> Stream.of(path, path + "/"))
                .flatMap(path -> Stream.of(
                        route(route.method(), path, route.operation(), route.handler()),
                        route(route.method(), IN_NAMESPACE + path, route.operation(), belowNamespace)));
    }

    static WebResponse empty(int status) {
        return new WebResponse(status, "", ByteBuffer.allocate(0), Map.of());
    }

    /** Clients turn the credentials of their service URL into this header. The token is the password, or else the user. */
    @Override
    public Optional<String> token(Map<String, String> headers, Map<String, List<String>> parameters) {
        String authorization = headers.getOrDefault("authorization", "");
        if (headers.containsKey("tagbahn-token") || !authorization.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
            return Optional.empty();
        }
        try {
            byte[] decoded = Base64.getDecoder()
                    .decode(authorization.substring(BASIC.length()).strip());
            String[] parts = new String(decoded, StandardCharsets.UTF_8).split(":", 2);
            return Optional.of(parts.length == 2 && !parts[1].isEmpty() ? parts[1] : parts[0])
                    .filter(token -> !token.isEmpty());
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    @Override
    public WebRequest scoped(WebRequest request, Route route, List<String> pathVariables) {
        // The parameters of that route are the metadata itself, whatever their names.
        Map<String, List<String>> choice =
                new HashMap<>(meteredPath(route).endsWith("/metadata") ? Map.of() : request.parameters());
        if (route.template().startsWith(IN_NAMESPACE)) {
            List<String> inPath = List.of(new Namespace(pathVariables.get(0)).name());
            if (!choice.computeIfAbsent("ns", absent -> inPath).equals(inPath)) {
                throw new InvalidArgument("ns", "differs from the namespace in the path; leave it out");
            }
        }
        WebRequest scoped = Dialect.super.scoped(request.with(choice, request.context()), route, pathVariables);
        return request.with(request.parameters(), scoped.context());
    }

    @Override
    public String meteredPath(Route route) {
        return route.template().replace(IN_NAMESPACE, "").replace("/v2/", "/").replaceFirst("/$", "");
    }

    @Override
    public WebResponse error(WebResponse problem, String message, Set<ErrorCause> causes) {
        if (problem.status() == 404 && !causes.contains(ErrorCause.UNKNOWN_NAMESPACE)) {
            // Netflix's client reads the body of a heartbeat's 404 as an instance, fails, and never registers again.
            // Only an unknown namespace is explained, because registering cannot cure that.
            return empty(404);
        }
        Map<String, String> headers = new HashMap<>(problem.headers());
        headers.replace("www-authenticate", "Basic realm=\"tagbahn\"");
        return new WebResponse(
                problem.status(), "text/plain; charset=utf-8", StandardCharsets.UTF_8.encode(message), headers);
    }
}
