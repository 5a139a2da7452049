// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.rest;

import io.tagbahn.server.edge.http.Json;
import io.tagbahn.server.edge.http.Route;
import io.tagbahn.server.service.Services;
import io.tagbahn.server.service.lookup.SelectionService;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** The REST API, its OpenAPI document and the static files of the console. */
public final class RestApi {

    static final String OPENAPI = "/v1/openapi.json";

    private RestApi() {}

    /** @param isLive decides the liveness probe */
    public static List<Route> routes(Services services, SelectionService selections, BooleanSupplier isLive) {
        List<Route> routes = new ArrayList<>();
        routes.addAll(new NodeRoutes(services.registry(), isLive).routes());
        routes.addAll(new NameRoutes(services.discovery()).routes());
        routes.addAll(new SummaryRoutes(services.registrations()).routes());
        routes.addAll(new OverrideRoutes(services.registrations()).routes());
        routes.addAll(new CallerRoutes(services.callers()).routes());
        routes.addAll(new PlanRoutes(services.guard()).routes());
        routes.addAll(new InstanceRoutes(services).routes());
        routes.addAll(new DescriptionRoutes(services.descriptions(), services.registrations()).routes());
        routes.addAll(new SemanticRoutes(services.queries(), services.explanations(), services.ontologies()).routes());
        routes.addAll(new QueryRoutes(services.explanations()).routes());
        routes.add(new SelectRoute(selections).route());
        routes.addAll(new WatchRoutes(services.watches()).routes());
        routes.addAll(new PrometheusSdRoutes(services).routes());
        routes.addAll(new NamespaceRoutes(services.namespaces()).routes());
        routes.addAll(new TokenRoutes(services.access()).routes());
        routes.add(StaticFiles.fixed(OPENAPI, Json.TYPE, document(), Map.of("access-control-allow-origin", "*")));
        routes.addAll(StaticFiles.onClassPath().routes());
        return routes;
    }

    /** Returns the OpenAPI 3.1 document. */
    static ByteBuffer document() {
        return ByteBuffer.wrap(StaticFiles.resource("openapi.json")
                        .orElseThrow(() -> new IllegalStateException("openapi.json is missing from the class path")))
                .asReadOnlyBuffer();
    }
}
