// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.CatalogPage;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Locality;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.edge.Operation;
import io.tagbahn.server.edge.http.Events;
import io.tagbahn.server.edge.http.HttpCall;
import io.tagbahn.server.edge.http.HttpReply;
import io.tagbahn.server.edge.http.Route;
import io.tagbahn.server.service.WatchService;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The routes for watches and the catalog, as a long poll or as server-sent events. */
final class WatchRoutes {

    private final WatchService watches;

    WatchRoutes(WatchService watches) {
        this.watches = watches;
    }

    List<Route> routes() {
        Set<String> watched = new TreeSet<>(SemanticRoutes.QUERY);
        watched.addAll(Set.of("tag", "token", "waitMillis"));
        return List.of(
                new Route("GET", "/v1/watch", watched, Operation.WATCH, this::watch),
                new Route(
                        "GET",
                        "/v1/catalog",
                        Set.of("token", "limit", "waitMillis"),
                        Operation.CATALOG,
                        this::catalog));
    }

    // ------------------------------------------------------------ watches

    private CompletionStage<HttpReply> watch(HttpCall call) {
        List<String> tags = call.parameters("tag");
        boolean byMeaning = !call.parameters("concept").isEmpty()
                || !call.parameters("statement").isEmpty();
        if (tags.isEmpty() != byMeaning) {
            throw new InvalidArgument("tag", "give either tags, or one concept or statement");
        }
        if (byMeaning) {
            MatchQuery query = SemanticRoutes.query(call);
            Optional<Locality> near = call.near();
            return told(
                    call,
                    (token, wait, context) -> watches.watchMeaning(query, near, token, wait, context),
                    query.explain());
        }
        for (String name : SemanticRoutes.QUERY) {
            if (!call.parameters(name).isEmpty()) {
                throw new InvalidArgument(name, "does not apply to a tag watch");
            }
        }
        return told(call, (token, wait, context) -> watches.watchTags(tags, token, wait, context), false);
    }

    private interface Question {
        CompletionStage<WatchService.Told> ask(Optional<String> token, Optional<Duration> wait, CallContext context);
    }

    private static CompletionStage<HttpReply> told(HttpCall call, Question question, boolean explained) {
        if (call.wantsEvents()) {
            CallContext lasting = lasting(call);
            return stream(
                    call,
                    (token, wait) -> question.ask(token, Optional.of(wait), lasting)
                            .thenApply(told -> new Events.Event(
                                    told.token(),
                                    isChange(told)
                                            ? Optional.of(new Events.Data(
                                                    new Written(told, explained), json -> write(json, told, explained)))
                                            : Optional.empty())));
        }
        return question.ask(call.token(), call.millis("waitMillis"), call.context())
                .thenApply(told -> HttpReply.json(json -> write(json, told, explained)));
    }

    /** The cache key of an event: everything that determines its JSON. */
    private record Written(WatchService.Told told, boolean explained) {}

    private static boolean isChange(WatchService.Told told) {
        return told.tags().isPresent() || told.meant().isPresent();
    }

    private static void write(JsonGenerator json, WatchService.Told told, boolean explained) throws IOException {
        json.writeStartObject();
        json.writeStringField("token", told.token());
        json.writeBooleanField("changed", isChange(told));
        if (told.tags().isPresent()) {
            JsonViews.byTag(json, told.tags().get().peers());
            json.writeBooleanField("degraded", told.tags().get().degraded());
        }
        if (told.meant().isPresent()) {
            JsonViews.matches(json, told.meant().get(), explained);
        }
        json.writeEndObject();
    }

    /** Returns the context of a stream's polls. It drops the request's deadline, which does not limit the stream. */
    private static CallContext lasting(HttpCall call) {
        return CallContext.NONE.withToken(call.context().token());
    }

    /** The grouping key of a stream: everything except the token that determines its next event. */
    private record Asked(String path, Map<String, List<String>> parameters, CallContext context) {}

    private static CompletionStage<HttpReply> stream(HttpCall call, Events.Source source) {
        Map<String, List<String>> parameters = new HashMap<>(call.request().parameters());
        parameters.remove("token"); // only the starting position
        Asked asked = new Asked(call.request().path(), parameters, lasting(call));
        return CompletableFuture.completedFuture(new HttpReply.Stream(new Events(asked, source)));
    }

    // ------------------------------------------------------------ catalog

    private CompletionStage<HttpReply> catalog(HttpCall call) {
        OptionalInt limit = call.integer("limit");
        if (call.wantsEvents()) {
            CallContext lasting = lasting(call);
            return stream(
                    call,
                    (token, wait) -> watches.catalog(token, limit, Optional.of(wait), lasting)
                            .thenApply(page -> new Events.Event(
                                    page.token(),
                                    page.added().isEmpty() && page.removed().isEmpty() && !page.reset()
                                            ? Optional.empty()
                                            : Optional.of(new Events.Data(page, json -> write(json, page))))));
        }
        return watches.catalog(call.token(), limit, call.millis("waitMillis"), call.context())
                .thenApply(page -> HttpReply.json(json -> write(json, page)));
    }

    private static void write(JsonGenerator json, CatalogPage page) throws IOException {
        json.writeStartObject();
        JsonViews.texts(json, "added", page.added());
        JsonViews.texts(json, "removed", page.removed());
        json.writeStringField("token", page.token());
        json.writeBooleanField("more", page.more());
        json.writeBooleanField("reset", page.reset());
        json.writeEndObject();
    }
}
