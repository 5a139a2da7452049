// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import io.tagbahn.model.InstanceCounts;
import io.tagbahn.model.Iri;
import io.tagbahn.model.ServiceSummary;
import io.tagbahn.model.ServicesPage;
import io.tagbahn.model.ServicesQuery;
import io.tagbahn.server.edge.Operation;
import io.tagbahn.server.edge.http.HttpCall;
import io.tagbahn.server.edge.http.HttpReply;
import io.tagbahn.server.edge.http.Route;
import io.tagbahn.server.service.lookup.RegistrationsService;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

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
                Set.of("search", "sort", "limit", "cursor", "concepts", "concept"),
                Operation.LIST_SERVICES,
                this::summary));
    }

    private CompletionStage<HttpReply> summary(HttpCall call) {
        ServicesQuery query = new ServicesQuery(
                call.parameter("search").orElse(""),
                call.nonEmpty("sort").orElse(ServicesQuery.ALL.sort()),
                call.integer("limit"),
                call.nonEmpty("cursor"));
        Optional<String> concept = call.nonEmpty("concept");
        if (!call.flag("concepts") && concept.isEmpty()) {
            return registrations
                    .services(query, call.context())
                    .thenApply(page -> reply(page, service -> Optional.empty()));
        }
        return registrations
                .servicesWithConcepts(query, concept, call.context())
                .thenApply(found -> reply(found.page(), found.concepts().andThen(Optional::of)));
    }

    private static HttpReply reply(ServicesPage page, Function<ServiceSummary, Optional<Map<String, Iri>>> concepts) {
        return HttpReply.json(json -> {
            json.writeStartObject();
            JsonViews.list(
                    json,
                    "services",
                    page.services(),
                    (same, service) -> service(json, service, concepts.apply(service)));
            json.writeNumberField("total", page.total());
            counts(json, page.counts());
            JsonViews.optional(json, "nextCursor", page.nextCursor());
            JsonViews.degraded(json, page);
            json.writeEndObject();
        });
    }

    private static void concept(JsonGenerator json, Map.Entry<String, Iri> concept) throws IOException {
        json.writeStartObject();
        json.writeStringField("iri", concept.getValue().value());
        json.writeStringField("name", concept.getKey());
        json.writeEndObject();
    }

    private static void service(JsonGenerator json, ServiceSummary service, Optional<Map<String, Iri>> concepts)
            throws IOException {
        json.writeStartObject();
        json.writeStringField("name", service.name());
        json.writeStringField("health", service.health().name());
        counts(json, service.counts());
        if (concepts.isPresent()) {
            JsonViews.list(json, "concepts", List.copyOf(concepts.get().entrySet()), SummaryRoutes::concept);
        }
        if (service.lost().isPresent()) {
            json.writeObjectFieldStart("lost");
            json.writeStringField("at", service.lost().get().at().toString());
            json.writeStringField("cause", service.lost().get().cause());
            json.writeEndObject();
        }
        json.writeEndObject();
    }

    private static void counts(JsonGenerator json, InstanceCounts counts) throws IOException {
        json.writeObjectFieldStart("counts");
        json.writeNumberField("instances", counts.total());
        json.writeNumberField("up", counts.up());
        json.writeNumberField("failing", counts.failing());
        json.writeNumberField("draining", counts.draining());
        json.writeNumberField("outOfService", counts.outOfService());
        if (counts.zeroWeight() > 0) {
            json.writeNumberField("zeroWeight", counts.zeroWeight());
        }
        json.writeEndObject();
    }
}
