// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.rest;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.server.edge.Operation;
import io.tagbahn.server.edge.http.HttpCall;
import io.tagbahn.server.edge.http.HttpReply;
import io.tagbahn.server.edge.http.Route;
import io.tagbahn.server.service.lookup.SelectionService;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** The route that runs a selector. Its values are in the body, because URLs are logged. */
final class SelectRoute {

    private final SelectionService selections;

    SelectRoute(SelectionService selections) {
        this.selections = selections;
    }

    Route route() {
        return new Route("POST", "/v1/select", Set.of(), Operation.SELECT, this::select);
    }

    private CompletionStage<HttpReply> select(HttpCall call) {
        return selections
                .select(JsonReader.read(call.request().body(), new Body()::read), call.context())
                .thenApply(result -> HttpReply.json(json -> {
                    json.writeStartObject();
                    JsonViews.list(json, "providers", result.providers(), SelectRoute::provider);
                    JsonViews.texts(json, "diagnostics", result.diagnostics());
                    if (!result.explanation().isEmpty()) {
                        JsonViews.texts(json, "explanation", result.explanation());
                    }
                    result.unselected().ifPresent(unselected -> {
                        JsonViews.list(json, "unselected", unselected.first(), SelectRoute::unselected);
                        json.writeNumberProperty("unselectedTotal", unselected.total());
                    });
                    JsonViews.degraded(json, result);
                    json.writeNumberProperty("ageMillis", result.age().toMillis());
                    json.writeEndObject();
                }));
    }

    private static void provider(JsonGenerator json, SelectionService.Provider provider) {
        json.writeStartObject();
        json.writeObjectPropertyStart("row");
        provider.row().forEach(json::writeStringProperty);
        json.writeEndObject();
        json.writeBooleanProperty("backup", provider.isBackup());
        JsonViews.list(json, "instances", provider.instances(), JsonViews::instance);
        json.writeEndObject();
    }

    private static void unselected(JsonGenerator json, SelectionService.Unselected unselected) {
        json.writeStartObject();
        unselected.provider().ifPresent(provider -> json.writeStringProperty("provider", provider));
        json.writeStringProperty("reason", unselected.reason());
        JsonViews.list(json, "instances", unselected.instances(), JsonViews::instance);
        json.writeNumberProperty("total", unselected.total());
        json.writeEndObject();
    }

    private static final class Body {

        private @Nullable String query;
        private Map<String, String> values = Map.of();
        private boolean withTies;
        private Optional<String> why = Optional.empty();
        private boolean explain;

        SelectionService.Request read(JsonReader json) {
            json.object(Map.of(
                    "query", () -> query = json.text(),
                    "values", () -> values = json.map(SelectionService.VALUES_MAX, json::text),
                    "withTies", () -> withTies = json.bool(),
                    "why", () -> why = Optional.of(json.text()),
                    "explain", () -> explain = json.bool()));
            if (query == null) {
                throw new InvalidArgument("query", "missing");
            }
            return new SelectionService.Request(query, values, withTies, why, explain);
        }
    }
}
