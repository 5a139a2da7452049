// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.lookup;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.Diagnostics;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.QueryResult;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Selector;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.model.Where;
import io.tagbahn.semantics.Lookup;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.inference.explain.Outcome;
import io.tagbahn.server.service.gateway.RequestGuard;
import io.tagbahn.server.store.InstanceView;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * Says in sentences why the result of a lookup is empty, has substitutes or comes from a fallback, or why one service is in
 * it or is not. The lookup always runs first, so an explanation needs the lookup's permission. Thread-safe.
 */
public final class ExplanationService {

    private final RequestGuard guard;
    private final DiscoveryService discovery;
    private final QueryService queries;

    public ExplanationService(RequestGuard guard, DiscoveryService discovery, QueryService queries) {
        this.guard = guard;
        this.discovery = discovery;
        this.queries = queries;
    }

    /** Runs a lookup, and returns only its explanation. */
    public CompletionStage<List<String>> explain(Lookup lookup, Optional<ServiceName> service, CallContext context) {
        return run(lookup, context)
                .exceptionally(error -> {
                    if (Futures.cause(error) instanceof NoPeersAvailable) {
                        return Outcome.of(List.of());
                    }
                    throw new CompletionException(Futures.cause(error));
                })
                .thenCompose(outcome -> sentences(lookup, Selector.NONE, service, outcome, context));
    }

    private CompletionStage<Outcome> run(Lookup lookup, CallContext context) {
        return switch (lookup) {
            case Lookup.ByName byName ->
                discovery
                        .instancesOf(byName.service().value(), Where.NONE, context)
                        .thenApply(found -> Outcome.of(instances(List.of(found.peers()))));
            case Lookup.ByTags byTags ->
                discovery
                        .tagDiscover(byTags.tags().stream().map(Tag::spelling).toList(), context)
                        .thenApply(found -> Outcome.of(instances(found.peers().values())));
            case Lookup.ByPattern byPattern ->
                queries.matches(byPattern.query(), Selector.NONE, Optional.empty(), context)
                        .thenApply(found -> outcome(byPattern.query(), found));
            default -> queries.query(((Lookup.ByQuery) lookup).query(), context).thenApply(Outcome::of);
        };
    }

    /** Runs a query. Its diagnostics have the explanation if the query asks for one or a service is given. */
    public CompletionStage<QueryResult> query(InstanceQuery query, Optional<ServiceName> service, CallContext context) {
        CompletionStage<QueryResult> found = queries.query(query, context);
        if (!query.explain() && service.isEmpty()) {
            return found;
        }
        return found.thenCompose(result -> attempt(
                        new Lookup.ByQuery(query), Selector.NONE, service, Outcome.of(result), context)
                .thenApply(sentences -> new QueryResult(
                        result.instances(),
                        result.total(),
                        result.ontologyVersion(),
                        Diagnostics.from(result.diagnostics()).plus(sentences),
                        result.degradedReason(),
                        result.freshness())));
    }

    /** Adds the explanation to the diagnostics of a semantic query that the caller has just run. */
    public CompletionStage<SemanticDiscoverResult> explained(
            MatchQuery query,
            Selector selector,
            Optional<ServiceName> service,
            SemanticDiscoverResult result,
            CallContext context) {
        return attempt(new Lookup.ByPattern(query), selector, service, outcome(query, result), context)
                .thenApply(sentences -> new SemanticDiscoverResult(
                        result.found(),
                        result.ontologyVersion(),
                        result.degradedReason(),
                        Diagnostics.from(result.diagnostics()).plus(sentences)));
    }

    /** Explains a lookup by name or by tags that the caller has just run. */
    public CompletionStage<List<String>> explainExact(
            Lookup lookup,
            Selector selector,
            Optional<ServiceName> service,
            Collection<List<InstanceView>> found,
            CallContext context) {
        return attempt(lookup, selector, service, Outcome.of(instances(found)), context);
    }

    /** The lookup has succeeded, so its result stands even if it cannot be explained. */
    private CompletionStage<List<String>> attempt(
            Lookup lookup, Selector selector, Optional<ServiceName> service, Outcome outcome, CallContext context) {
        return sentences(lookup, selector, service, outcome, context).exceptionally(error -> {
            if (Futures.cause(error) instanceof RegistryException failure) {
                return List.of("the result could not be explained: " + failure.getMessage());
            }
            throw new CompletionException(Futures.cause(error));
        });
    }

    private CompletionStage<List<String>> sentences(
            Lookup lookup, Selector selector, Optional<ServiceName> service, Outcome outcome, CallContext context) {
        if (lookup instanceof Lookup.ByTags byTags && byTags.tags().size() > InstanceQuery.TERMS_MAX) {
            return CompletableFuture.completedFuture(
                    List.of("only a lookup of at most " + InstanceQuery.TERMS_MAX + " tags can be explained"));
        }
        // The lookup has used part of the caller's time, and the response must still reach the caller.
        CallContext shortened = context.deadline()
                .map(deadline -> context.withDeadline(deadline.dividedBy(2)))
                .orElse(context);
        return guard.admit(
                shortened,
                Permissions.READ,
                RequestGuard.SCAN_DEADLINE_DEFAULT,
                (deadlineNanos, gateway) ->
                        gateway.explanations().of(lookup, selector, service, outcome, deadlineNanos));
    }

    private static Outcome outcome(MatchQuery query, SemanticDiscoverResult result) {
        List<List<InstanceView>> peers =
                result.found().stream().map(SemanticDiscoverResult.Found::peers).toList();
        return new Outcome(instances(peers), false, peers.size() >= query.limit());
    }

    private static List<Instance> instances(Collection<List<InstanceView>> peers) {
        return peers.stream().flatMap(List::stream).map(InstanceView::instance).toList();
    }
}
