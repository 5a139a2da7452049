// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Scope;
import io.tagbahn.model.TokenInfo;
import io.tagbahn.model.TokenLimits;
import io.tagbahn.model.TokenRequest;
import io.tagbahn.server.edge.Operation;
import io.tagbahn.server.edge.http.HttpCall;
import io.tagbahn.server.edge.http.HttpReply;
import io.tagbahn.server.edge.http.Json;
import io.tagbahn.server.edge.http.Route;
import io.tagbahn.server.service.AccessService;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** The routes that create, list and revoke tokens. */
final class TokenRoutes {

    private static final String TOKENS = "/v1/tokens";
    private static final int ENTRIES_MAX = 1_000;

    private final AccessService access;

    TokenRoutes(AccessService access) {
        this.access = access;
    }

    List<Route> routes() {
        return List.of(
                new Route("GET", TOKENS, Set.of(), Operation.LIST_TOKENS, this::list),
                new Route("POST", TOKENS, Set.of(), Operation.CREATE_TOKEN, this::create),
                new Route("DELETE", TOKENS + "/{id}", Set.of(), Operation.REVOKE_TOKEN, this::revoke));
    }

    private CompletionStage<HttpReply> list(HttpCall call) {
        return access.list(call.context())
                .thenApply(all -> HttpReply.json(json -> {
                    json.writeStartObject();
                    JsonViews.list(json, "tokens", all, TokenRoutes::info);
                    json.writeEndObject();
                }));
    }

    private CompletionStage<HttpReply> create(HttpCall call) {
        call.requireJson();
        return access.create(request(call.request().body()), call.context())
                .thenApply(created -> HttpReply.of(() -> Json.response(
                        201,
                        json -> {
                            json.writeStartObject();
                            json.writeStringField("token", created.token());
                            json.writeFieldName("info");
                            info(json, created.info());
                            JsonViews.texts(json, "warnings", created.warnings());
                            json.writeEndObject();
                        },
                        call.location(created.info().id()))));
    }

    private CompletionStage<HttpReply> revoke(HttpCall call) {
        return access.revoke(call.pathVariable(), call.context())
                .thenApply(missing -> HttpReply.json(json -> {
                    json.writeStartObject();
                    JsonViews.texts(json, "notToldYet", missing);
                    json.writeEndObject();
                }));
    }

    private static void info(JsonGenerator json, TokenInfo info) throws IOException {
        json.writeStartObject();
        json.writeStringField("id", info.id());
        JsonViews.list(json, "scopes", info.scopes(), (out, scope) -> out.writeString(scope.toString()));
        json.writeObjectFieldStart("limits");
        JsonViews.texts(json, "names", info.limits().names());
        JsonViews.texts(json, "namePrefixes", info.limits().namePrefixes());
        JsonViews.texts(json, "tagPrefixes", info.limits().tagPrefixes());
        JsonViews.list(json, "concepts", info.limits().concepts(), (out, concept) -> out.writeString(concept.value()));
        json.writeEndObject();
        json.writeNumberField("createdMillis", info.created().toEpochMilli());
        json.writeStringField("createdBy", info.createdBy());
        if (info.expires().isPresent()) {
            json.writeNumberField("expiresMillis", info.expires().get().toEpochMilli());
        }
        if (info.revoked().isPresent()) {
            json.writeNumberField("revokedMillis", info.revoked().get().toEpochMilli());
        }
        JsonViews.optional(json, "note", info.note());
        json.writeEndObject();
    }

    /** The fields of a token request, collected during parsing. */
    private static final class RequestFields {
        private final Set<Scope> scopes = EnumSet.noneOf(Scope.class);
        private List<String> names = List.of();
        private List<String> namePrefixes = List.of();
        private List<String> tagPrefixes = List.of();
        private List<Iri> concepts = List.of();
        private Optional<Duration> ttl = Optional.empty();
        private Optional<String> note = Optional.empty();
    }

    private static TokenRequest request(ByteBuffer body) {
        RequestFields fields = JsonReader.read(body, json -> {
            RequestFields read = new RequestFields();
            json.object(Map.of(
                    "scopes", () -> read.scopes.addAll(json.list(ENTRIES_MAX, () -> scope(json))),
                    "limits",
                            () -> json.object(Map.of(
                                    "names", () -> read.names = json.list(ENTRIES_MAX, json::text),
                                    "namePrefixes", () -> read.namePrefixes = json.list(ENTRIES_MAX, json::text),
                                    "tagPrefixes", () -> read.tagPrefixes = json.list(ENTRIES_MAX, json::text),
                                    "concepts", () -> read.concepts = json.list(ENTRIES_MAX, () -> concept(json)))),
                    "ttlMillis", () -> read.ttl = Optional.of(Duration.ofMillis(json.number())),
                    "note", () -> read.note = Optional.of(json.text())));
            return read;
        });
        return new TokenRequest(
                fields.scopes,
                new TokenLimits(fields.names, fields.namePrefixes, fields.tagPrefixes, fields.concepts),
                fields.ttl,
                fields.note);
    }

    private static Scope scope(JsonReader json) throws IOException {
        String text = json.text();
        try {
            return Scope.valueOf(text.toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            throw new InvalidArgument(
                    json.path(), "must be one of read, register, operate, ontology, got '" + text + "'");
        }
    }

    private static Iri concept(JsonReader json) throws IOException {
        try {
            return new Iri(json.text());
        } catch (InvalidArgument e) {
            throw e.at(json.path());
        }
    }
}
