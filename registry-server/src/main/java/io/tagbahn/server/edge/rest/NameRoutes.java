// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.rest;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.NamesPage;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.internal.description.DescriptionText;
import io.tagbahn.semantics.internal.description.OwnedIri;
import io.tagbahn.server.edge.Operation;
import io.tagbahn.server.edge.http.HttpCall;
import io.tagbahn.server.edge.http.HttpReply;
import io.tagbahn.server.edge.http.Route;
import io.tagbahn.server.service.lookup.DiscoveryService;
import io.tagbahn.server.service.lookup.NamesQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The routes that list service names and entries. */
final class NameRoutes {

    private static final Set<String> PAGED = Set.of("prefix", "limit", "cursor");

    /** The maximum number of entry pages scanned for one page of service names. */
    private static final int SCANS_MAX = 20;

    private static final int NAMES_DEFAULT = 1_000;

    private final DiscoveryService discovery;

    NameRoutes(DiscoveryService discovery) {
        this.discovery = discovery;
    }

    List<Route> routes() {
        return List.of(
                new Route("GET", "/v1/entries", PAGED, Operation.SERVICE_NAMES, this::entries),
                new Route("GET", "/v1/services", PAGED, Operation.SERVICE_NAMES, this::services));
    }

    private CompletionStage<HttpReply> entries(HttpCall call) {
        NamesQuery query =
                new NamesQuery(call.parameter("prefix").orElse(""), call.integer("limit"), call.parameter("cursor"));
        return discovery
                .serviceNames(query, call.context())
                .thenApply(page -> page("entries", page, description(query.prefix(), page)));
    }

    /** Returns a page as Turtle, if its prefix selects the tags of one description. */
    private static Optional<String> description(String prefix, NamesPage page) {
        boolean isProvider = OwnedIri.subjectOf(prefix + ">")
                .filter(subject -> prefix.equals("<" + subject.description()))
                .isPresent();
        return isProvider && page.names().size() <= Description.STATEMENTS_MAX
                ? DescriptionText.turtle(page.names(), Map.of())
                : Optional.empty();
    }

    private CompletionStage<HttpReply> services(HttpCall call) {
        int limit = call.integer("limit").orElse(NAMES_DEFAULT);
        if (limit < 1 || limit > 100_000) {
            throw new InvalidArgument("limit", "must be between 1 and 100000, got " + limit);
        }
        return names(
                        call.parameter("prefix").orElse(""),
                        limit,
                        call.parameter("cursor"),
                        SCANS_MAX,
                        new NamesPage(List.of(), Optional.empty(), false),
                        call.context())
                .thenApply(page -> page("services", page, Optional.empty()));
    }

    /**
     * Scans entries until it has enough service names. Consumes each page completely, so that its cursor stays valid.
     */
    private CompletionStage<NamesPage> names(
            String prefix, int limit, Optional<String> cursor, int scansLeft, NamesPage soFar, CallContext context) {
        int wanted = limit - soFar.names().size();
        return discovery
                .serviceNames(new NamesQuery(prefix, OptionalInt.of(wanted), cursor), context)
                .thenCompose(page -> {
                    List<String> names = new ArrayList<>(soFar.names());
                    for (String entry : page.names()) {
                        if (isName(entry)) {
                            names.add(entry);
                        }
                    }
                    NamesPage both = new NamesPage(
                            names, page.nextCursor(), soFar.degradedReason().worst(page.degradedReason()));
                    return names.size() >= limit || page.nextCursor().isEmpty() || scansLeft == 1
                            ? CompletableFuture.completedFuture(both)
                            : names(prefix, limit, page.nextCursor(), scansLeft - 1, both, context);
                });
    }

    private static boolean isName(String entry) {
        try {
            return Tag.parse(entry) instanceof ServiceName;
        } catch (InvalidArgument e) {
            return false; // only an entry from a newer node can fail to parse
        }
    }

    private static HttpReply page(String name, NamesPage page, Optional<String> description) {
        return HttpReply.json(json -> {
            json.writeStartObject();
            JsonViews.texts(json, name, page.names());
            JsonViews.optional(json, "description", description);
            JsonViews.optional(json, "nextCursor", page.nextCursor());
            JsonViews.degraded(json, page);
            json.writeEndObject();
        });
    }
}
