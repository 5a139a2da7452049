// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.rest;

import io.tagbahn.model.CallContext;
import io.tagbahn.server.edge.http.Json;
import io.tagbahn.server.edge.http.Route;
import io.tagbahn.server.edge.http.Router;
import io.tagbahn.server.edge.http.WebResource;
import io.tagbahn.server.service.RequestGuard;
import io.tagbahn.server.service.Services;
import io.tagbahn.server.trace.Span;
import io.tagbahn.server.trace.Tracing;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** What the HTTP port serves: the registry's resources, and those of other parts of the node. */
public final class RestApi {

    static final String OPENAPI = "/v1/openapi.json";

    private final Router routes;
    private final RequestGuard guard;

    private RestApi(Router routes, RequestGuard guard) {
        this.routes = routes;
        this.guard = guard;
    }

    /**
     * All of it.
     *
     * @param resources of other parts of the node
     * @param tracing where requests are parts of traces
     */
    public static RestApi of(Services services, List<WebResource> resources, Optional<Tracing> tracing) {
        List<Route> routes = new ArrayList<>();
        routes.addAll(new NodeRoutes(services.registry()).routes());
        routes.addAll(new NameRoutes(services.discovery()).routes());
        routes.addAll(new InstanceRoutes(services).routes());
        routes.addAll(new SemanticRoutes(services.semantic(), services.ontologies()).routes());
        routes.addAll(new WatchRoutes(services.watches()).routes());
        routes.addAll(new PrometheusSdRoutes(services.discovery(), services.registrations()).routes());
        routes.addAll(new TokenRoutes(services.access()).routes());
        routes.add(StaticFiles.fixed(OPENAPI, Json.TYPE, document(), Map.of("access-control-allow-origin", "*")));
        routes.addAll(StaticFiles.onClassPath().routes());
        UnaryOperator<Route> served =
                route -> tracing.map(spans -> traced(route, spans)).orElse(route);
        return new RestApi(new Router(routes, resources, served), services.guard());
    }

    private static Route traced(Route route, Tracing tracing) {
        return new Route(route.method(), route.template(), route.parameters(), route.kind(), call -> {
            Span span = tracing.answering(
                    route.method() + " " + route.template(),
                    call.request().context().traceParent());
            if (span == null) {
                return route.operation().run(call);
            }
            try {
                return Span.within(span, () -> route.operation().run(call))
                        .whenComplete((reply, error) -> span.end(error));
            } catch (RuntimeException e) {
                span.end(e);
                throw e;
            }
        });
    }

    /** The description of it all, as OpenAPI 3.1 has it. */
    static ByteBuffer document() {
        return ByteBuffer.wrap(StaticFiles.resource("openapi.json")
                        .orElseThrow(() -> new IllegalStateException("no openapi.json")))
                .asReadOnlyBuffer();
    }

    /** @throws io.tagbahn.model.RegistryException where a caller may do nothing at all */
    public void checkKnown(CallContext context) {
        guard.authenticate(context);
    }

    public Router routes() {
        return routes;
    }
}
