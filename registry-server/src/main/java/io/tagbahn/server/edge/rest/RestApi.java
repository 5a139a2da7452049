// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.rest;

import io.tagbahn.model.CallContext;
import io.tagbahn.server.edge.http.Json;
import io.tagbahn.server.edge.http.Route;
import io.tagbahn.server.edge.http.Router;
import io.tagbahn.server.edge.http.WebResource;
import io.tagbahn.server.service.AccessService;
import io.tagbahn.server.service.OntologyService;
import io.tagbahn.server.service.RegistrationsService;
import io.tagbahn.server.service.RegistryService;
import io.tagbahn.server.service.SemanticService;
import io.tagbahn.server.service.WatchService;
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
    private final RegistryService registry;

    private RestApi(Router routes, RegistryService registry) {
        this.routes = routes;
        this.registry = registry;
    }

    /**
     * All of it.
     *
     * @param resources of other parts of the node
     * @param tracing where requests are parts of traces
     */
    public static RestApi of(
            RegistryService registry,
            RegistrationsService registrations,
            SemanticService meaning,
            OntologyService ontologies,
            WatchService watches,
            AccessService access,
            List<WebResource> resources,
            Optional<Tracing> tracing) {
        List<Route> routes = new ArrayList<>();
        routes.addAll(new NodeRoutes(registry).routes());
        routes.addAll(new NameRoutes(registry).routes());
        routes.addAll(new InstanceRoutes(registry, registrations).routes());
        routes.addAll(new SemanticRoutes(meaning, ontologies).routes());
        routes.addAll(new WatchRoutes(watches).routes());
        routes.addAll(new PrometheusSdRoutes(registry, registrations).routes());
        routes.addAll(new TokenRoutes(access).routes());
        routes.add(StaticFiles.fixed(OPENAPI, Json.TYPE, document(), Map.of("access-control-allow-origin", "*")));
        routes.addAll(StaticFiles.onClassPath().routes());
        UnaryOperator<Route> served =
                route -> tracing.map(spans -> traced(route, spans)).orElse(route);
        return new RestApi(new Router(routes, resources, served), registry);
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
        registry.checkKnown(context);
    }

    public Router routes() {
        return routes;
    }
}
