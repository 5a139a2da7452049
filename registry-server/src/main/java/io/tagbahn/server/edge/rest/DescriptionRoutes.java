// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.rest;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.internal.syntax.TurtlePrecheck;
import io.tagbahn.server.edge.Operation;
import io.tagbahn.server.edge.http.HttpCall;
import io.tagbahn.server.edge.http.HttpReply;
import io.tagbahn.server.edge.http.Route;
import io.tagbahn.server.service.lookup.RegistrationsService;
import io.tagbahn.server.service.ontology.DescriptionService;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** The route that converts a description, or the spellings that people type, to tags. */
final class DescriptionRoutes {

    private final DescriptionService descriptions;
    private final SpellingRoute spellings;

    DescriptionRoutes(DescriptionService descriptions, RegistrationsService registrations) {
        this.descriptions = descriptions;
        this.spellings = new SpellingRoute(descriptions, registrations);
    }

    List<Route> routes() {
        return List.of(
                new Route("POST", "/v1/tags", Set.of("provider", SpellingRoute.AS), Operation.TO_TAGS, this::toTags));
    }

    private CompletionStage<HttpReply> toTags(HttpCall call) {
        if (call.parameter(SpellingRoute.AS).isPresent()) {
            return spellings.convert(call);
        }
        return descriptions
                .toTags(
                        call.request().body(),
                        Optional.of(call.contentType()),
                        call.nonEmpty("provider"),
                        call.context())
                .thenApply(DescriptionRoutes::requireWhole)
                .thenApply(converted -> HttpReply.json(json -> {
                    json.writeStartObject();
                    JsonViews.texts(json, "tags", converted.tags());
                    JsonViews.texts(json, "warnings", converted.warnings());
                    json.writeEndObject();
                }));
    }

    private static DescriptionService.Converted requireWhole(DescriptionService.Converted converted) {
        if (converted.warnings().contains(TurtlePrecheck.NO_LINE_BREAKS)) {
            throw new InvalidArgument(
                    "document", TurtlePrecheck.NO_LINE_BREAKS + ". If it is complete, end it with a line break");
        }
        return converted;
    }
}
