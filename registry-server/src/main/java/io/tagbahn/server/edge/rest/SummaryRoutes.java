// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import io.tagbahn.model.InstanceCounts;
import io.tagbahn.model.ServiceSummary;
import io.tagbahn.model.ServicesQuery;
import io.tagbahn.server.edge.Operation;
import io.tagbahn.server.edge.http.HttpCall;
import io.tagbahn.server.edge.http.HttpReply;
import io.tagbahn.server.edge.http.Route;
import io.tagbahn.server.service.lookup.RegistrationsService;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** The route that lists services with their numbers of instances by health. */
final class SummaryRoutes {

    private final RegistrationsService registrations;

    SummaryRoutes(RegistrationsService registrations) {
        this.registrations = registrations;
    }

    List<Route> routes() {
        return List.of(new Route(
                "GET",
                "/v1/summary",
                Set.of("search", "sort", "limit", "cursor"),
                Operation.LIST_SERVICES,
                this::summary));
    }

    private CompletionStage<HttpReply> summary(HttpCall call) {
        ServicesQuery query = new ServicesQuery(
                call.parameter("search").orElse(""),
                call.nonEmpty("sort").orElse(ServicesQuery.ALL.sort()),
                call.integer("limit"),
                call.nonEmpty("cursor"));
        return registrations
                .services(query, call.context())
                .thenApply(page -> HttpReply.json(json -> {
                    json.writeStartObject();
                    JsonViews.list(json, "services", page.services(), SummaryRoutes::service);
                    json.writeNumberField("total", page.total());
                    counts(json, page.counts());
                    JsonViews.optional(json, "nextCursor", page.nextCursor());
                    JsonViews.degraded(json, page);
                    json.writeEndObject();
                }));
    }

    private static void service(JsonGenerator json, ServiceSummary service) throws IOException {
        json.writeStartObject();
        json.writeStringField("name", service.name());
        json.writeStringField("health", service.health().name());
        counts(json, service.counts());
        json.writeEndObject();
    }

    private static void counts(JsonGenerator json, InstanceCounts counts) throws IOException {
        json.writeObjectFieldStart("counts");
        json.writeNumberField("instances", counts.total());
        json.writeNumberField("up", counts.up());
        json.writeNumberField("failing", counts.failing());
        json.writeNumberField("draining", counts.draining());
        json.writeNumberField("outOfService", counts.outOfService());
        json.writeEndObject();
    }
}
