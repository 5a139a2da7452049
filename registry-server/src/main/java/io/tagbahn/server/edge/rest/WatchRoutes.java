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
        boolean semantic = !call.parameters("concept").isEmpty()
                || !call.parameters("statement").isEmpty();
        if (tags.isEmpty() != semantic) {
            throw new InvalidArgument("tag", "give either tags, or one concept or statement");
        }
        if (semantic) {
            MatchQuery query = SemanticRoutes.query(call);
            Optional<Locality> near = call.near();
            return reply(
                    call,
                    (token, wait, context) -> watches.watchSemantic(query, near, token, wait, context)
                            .exceptionallyCompose(SemanticRoutes::atConcept),
                    query.explain());
        }
        for (String name : SemanticRoutes.QUERY) {
            if (!call.parameters(name).isEmpty()) {
                throw new InvalidArgument(name, "does not apply to a tag watch");
            }
        }
        return reply(call, (token, wait, context) -> watches.watchTags(tags, token, wait, context), false);
    }

    private interface Poll {
        CompletionStage<WatchService.Update> next(Optional<String> token, Optional<Duration> wait, CallContext context);
    }

    private static CompletionStage<HttpReply> reply(HttpCall call, Poll poll, boolean explained) {
        if (call.wantsEvents()) {
            CallContext streamContext = streamContext(call);
            return stream(
                    call,
                    (token, wait) -> poll.next(token, Optional.of(wait), streamContext)
                            .thenApply(update -> new Events.Event(
                                    update.token(),
                                    isChange(update)
                                            ? Optional.of(new Events.Data(
                                                    new EventKey(update, explained),
                                                    json -> write(json, update, explained)))
                                            : Optional.empty())));
        }
        return poll.next(call.token(), call.millis("waitMillis"), call.context())
                .thenApply(update -> HttpReply.json(json -> write(json, update, explained)));
    }

    /** The cache key of an event: everything that determines its JSON. */
    private record EventKey(WatchService.Update update, boolean explained) {}

    private static boolean isChange(WatchService.Update update) {
        return update.tags().isPresent() || update.semantic().isPresent();
    }

    private static void write(JsonGenerator json, WatchService.Update update, boolean explained) throws IOException {
        json.writeStartObject();
        json.writeStringField("token", update.token());
        json.writeBooleanField("changed", isChange(update));
        if (update.tags().isPresent()) {
            JsonViews.byTag(json, update.tags().get().peers());
            JsonViews.degraded(json, update.tags().get());
        }
        if (update.semantic().isPresent()) {
            JsonViews.matches(json, update.semantic().get(), explained);
        }
        json.writeEndObject();
    }

    /** Returns the context of a stream's polls. It drops the request's deadline, which does not limit the stream. */
    private static CallContext streamContext(HttpCall call) {
        return CallContext.NONE.withToken(call.context().token());
    }

    /** The grouping key of a stream: everything except the token that determines its next event. */
    private record StreamKey(String path, Map<String, List<String>> parameters, CallContext context) {}

    private static CompletionStage<HttpReply> stream(HttpCall call, Events.Source source) {
        Map<String, List<String>> parameters = new HashMap<>(call.request().parameters());
        parameters.remove("token"); // only the starting position
        StreamKey key = new StreamKey(call.request().path(), parameters, streamContext(call));
        return CompletableFuture.completedFuture(new HttpReply.Stream(new Events(key, source)));
    }

    // ------------------------------------------------------------ catalog

    private CompletionStage<HttpReply> catalog(HttpCall call) {
        OptionalInt limit = call.integer("limit");
        if (call.wantsEvents()) {
            CallContext streamContext = streamContext(call);
            return stream(
                    call,
                    (token, wait) -> watches.catalog(token, limit, Optional.of(wait), streamContext)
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
