// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.rest;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.MatchMode;
import io.tagbahn.model.OntologyDocument;
import io.tagbahn.model.Selector;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.StaleGeneration;
import io.tagbahn.model.TagPattern;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.edge.Operation;
import io.tagbahn.server.edge.http.HttpCall;
import io.tagbahn.server.edge.http.HttpReply;
import io.tagbahn.server.edge.http.Preconditions;
import io.tagbahn.server.edge.http.Route;
import io.tagbahn.server.edge.http.WebResponse;
import io.tagbahn.server.service.lookup.ExplanationService;
import io.tagbahn.server.service.lookup.QueryService;
import io.tagbahn.server.service.lookup.SemanticDiscoverResult;
import io.tagbahn.server.service.ontology.OntologyPut;
import io.tagbahn.server.service.ontology.OntologyService;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The routes for semantic queries and ontologies. */
final class SemanticRoutes {

    private static final String GZIP = "gzip";
    private static final String FORCE = "force";
    private static final String ONTOLOGIES = "/v1/ontologies";
    private static final String ONTOLOGY = ONTOLOGIES + "/{iri}";

    /** The parameters of a semantic query. */
    static final Set<String> QUERY = Set.of("concept", "statement", "mode", "subjects", "explain", "limit", "near");

    private final QueryService queries;
    private final ExplanationService explanations;
    private final OntologyService ontologies;

    SemanticRoutes(QueryService queries, ExplanationService explanations, OntologyService ontologies) {
        this.queries = queries;
        this.explanations = explanations;
        this.ontologies = ontologies;
    }

    List<Route> routes() {
        return List.of(
                new Route(
                                "GET",
                                "/v1/matches",
                                QueryRoutes.union(QUERY, QueryRoutes.FILTERS, Set.of(ExplainOption.WHY)),
                                Operation.SEMANTIC_DISCOVER,
                                this::matches)
                        .withStaleReads(),
                new ConceptRoute(ontologies).route(),
                new Route("GET", ONTOLOGIES, Set.of(), Operation.LIST_ONTOLOGIES, this::list),
                new Route("GET", ONTOLOGY, Set.of("format"), Operation.GET_ONTOLOGY, this::get),
                new Route("PUT", ONTOLOGY, ChangeParameters.and(FORCE), Operation.PUT_ONTOLOGY, this::put),
                new Route("DELETE", ONTOLOGY, ChangeParameters.and(FORCE), Operation.REMOVE_ONTOLOGY, this::remove));
    }

    /** Builds a semantic query from the request's parameters. */
    static MatchQuery query(HttpCall call) {
        List<String> patterns = new ArrayList<>(call.parameters("concept"));
        patterns.addAll(call.parameters("statement"));
        if (patterns.size() != 1) {
            throw new InvalidArgument(
                    "concept", "exactly one concept or statement is required, got " + patterns.size());
        }
        String field = call.parameters("concept").isEmpty() ? "statement" : "concept";
        try {
            return new MatchQuery(
                    field.equals("concept")
                                    || TagPattern.NamedShape.of(patterns.get(0)).isPresent()
                            ? TagPattern.parseQuery(patterns.get(0))
                            : TagPattern.parse(patterns.get(0)),
                    call.parameter("mode").map(MatchMode::parse).orElse(MatchMode.SPECIALISE),
                    call.flag("subjects"),
                    call.flag("explain"),
                    call.integer("limit").orElse(MatchQuery.LIMIT_DEFAULT));
        } catch (InvalidArgument e) {
            throw e.field().equals("pattern") ? e.at(field) : e;
        }
    }

    /** Reports a name that does not resolve under the parameter that held it. */
    static <T> CompletionStage<T> atConcept(Throwable error) {
        return CompletableFuture.failedFuture(
                Futures.cause(error) instanceof InvalidArgument invalid
                                && invalid.field().equals("pattern")
                        ? invalid.at("concept")
                        : error);
    }

    private CompletionStage<HttpReply> matches(HttpCall call) {
        MatchQuery query = query(call);
        Selector selector = QueryRoutes.selector(call);
        Optional<ServiceName> service = ExplainOption.service(call);
        CompletionStage<SemanticDiscoverResult> matched = queries.matches(query, selector, call.near(), call.context());
        if (ExplainOption.isGiven(call)) {
            matched = matched.thenCompose(
                    found -> explanations.explained(query, selector, service, found, call.context()));
        }
        return matched.exceptionallyCompose(SemanticRoutes::atConcept)
                .thenApply(found -> HttpReply.json(json -> {
                    json.writeStartObject();
                    JsonViews.matches(json, found, query.explain());
                    JoinedParameters.of(call).write(json);
                    json.writeEndObject();
                }));
    }

    private CompletionStage<HttpReply> list(HttpCall call) {
        return ontologies
                .list(call.context())
                .thenApply(all -> HttpReply.json(json -> {
                    json.writeStartObject();
                    JsonViews.list(json, "ontologies", all, JsonViews::ontology);
                    json.writeEndObject();
                }));
    }

    private CompletionStage<HttpReply> get(HttpCall call) {
        boolean gzip = call.accepts(GZIP);
        Preconditions preconditions = Preconditions.of(call.request());
        Optional<String> format = call.parameter("format");
        if (format.isPresent() && !format.get().equals("yaml")) {
            throw new InvalidArgument("format", "must be yaml, or omitted for the stored document");
        }
        return (format.isPresent()
                        ? ontologies.getYaml(iri(call), gzip, call.context())
                        : ontologies.get(iri(call), gzip, call.context()))
                .thenApply(encoded -> HttpReply.of(() -> {
                    OntologyDocument document = encoded.document();
                    String tag = entityTag(
                            document.info().contentHash(),
                            encoded.contentEncoding().isPresent());
                    Map<String, String> headers = new LinkedHashMap<>(Map.of(
                            "etag", tag,
                            "vary", "accept-encoding",
                            "cache-control", "no-cache",
                            // The document is untrusted, so browsers must not run it as a page.
                            "content-security-policy", "sandbox; default-src 'none'"));
                    encoded.contentEncoding().ifPresent(encoding -> headers.put("content-encoding", encoding));
                    return preconditions.read(
                            new WebResponse(200, document.mediaType(), ByteBuffer.wrap(document.document()), headers));
                }));
    }

    private CompletionStage<HttpReply> put(HttpCall call) {
        Optional<String> encoding = call.request()
                .header("content-encoding")
                .map(text -> text.strip().toLowerCase(Locale.ROOT))
                .filter(text -> !text.isEmpty() && !text.equals("identity"));
        OntologyPut put = new OntologyPut(
                iri(call),
                call.request().body(),
                call.contentType(),
                encoding,
                ChangeParameters.of(call),
                call.flag(FORCE));
        return ontologies
                .put(put, condition(call), call.context())
                .exceptionallyCompose(SemanticRoutes::preconditionFailed)
                .thenApply(ReceiptView::reply);
    }

    /** A request that sets no other parameter than {@code force} gets no receipt, because its clients expect the status 204. */
    private CompletionStage<HttpReply> remove(HttpCall call) {
        boolean wantsReceipt = ChangeParameters.NAMES.stream()
                .anyMatch(name -> !call.parameters(name).isEmpty());
        return ontologies
                .remove(iri(call), ChangeParameters.of(call), call.flag(FORCE), condition(call), call.context())
                .exceptionallyCompose(SemanticRoutes::preconditionFailed)
                .thenApply(result ->
                        wantsReceipt || result.receipt().refused() ? ReceiptView.reply(result) : HttpReply.noContent());
    }

    private static String entityTag(String contentHash, boolean gzip) {
        return "\"" + contentHash + (gzip ? "-gz" : "") + "\"";
    }

    /** A write accepts the tag of either encoding, because many clients ask for gzip without saying so to their user. */
    private static OntologyService.Condition condition(HttpCall call) {
        Preconditions preconditions = Preconditions.of(call.request());
        if (preconditions.isEmpty()) {
            return OntologyService.Condition.NONE;
        }
        return contentHash -> preconditions.allowWrite(contentHash
                .map(hash -> List.of(entityTag(hash, false), entityTag(hash, true)))
                .orElse(List.of()));
    }

    private static <T> CompletionStage<T> preconditionFailed(Throwable error) {
        return CompletableFuture.failedFuture(
                Futures.cause(error) instanceof StaleGeneration stale
                        ? new Preconditions.Failed(String.valueOf(stale.getMessage()))
                        : error);
    }

    private static Iri iri(HttpCall call) {
        return new Iri(call.pathVariable());
    }
}
