// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.lookup;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.Locality;
import io.tagbahn.model.QueryResult;
import io.tagbahn.model.Selector;
import io.tagbahn.semantics.Closure;
import io.tagbahn.semantics.Concepts;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.access.Permission;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.inference.SemanticLookupResult;
import io.tagbahn.server.service.gateway.RequestGuard;
import io.tagbahn.server.store.InstanceView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Runs semantic queries and queries over several terms. */
public final class QueryService {

    private final RequestGuard guard;

    public QueryService(RequestGuard guard) {
        this.guard = guard;
    }

    /** Returns the live instances that match a query, best first. */
    public CompletionStage<QueryResult> query(InstanceQuery query, CallContext context) {
        return guard.read(
                context,
                Permissions.readQuery(query),
                (deadlineNanos, gateway) -> gateway.lookups().query(query, deadlineNanos));
    }

    /**
     * Returns the tags that match a query, with their live instances that the selector accepts.
     *
     * @param near sorts instances by distance from this locality
     * @return fails with {@link io.tagbahn.model.InvalidArgument} if the concept's name is unknown or ambiguous
     */
    public CompletionStage<SemanticDiscoverResult> matches(
            MatchQuery query, Selector selector, Optional<Locality> near, CallContext context) {
        Permission permission =
                Permissions.readPattern(query.pattern()).and(Permissions.selectByTags(selector.entries()));
        return guard.read(context, permission, (deadlineNanos, gateway) -> {
            Concepts concepts = guard.closure().concepts();
            concepts.resolveBriefly(query.pattern());
            return gateway.lookups().match(query, selector, deadlineNanos).thenApply(found -> {
                if (found.found().isEmpty()) {
                    // An ambiguous prefix is an error only now, because a tag may have that very spelling.
                    concepts.find(query.pattern().spelling());
                }
                return ordered(found, near);
            });
        });
    }

    /** Returns the concepts of this node's current ontologies. */
    public CompletionStage<Concepts> concepts(CallContext context) {
        return guard.read(
                context,
                Permissions.READ_ONTOLOGIES,
                deadlineNanos ->
                        CompletableFuture.completedFuture(guard.closure().concepts()));
    }

    /** Returns this node's current closure. Requires a token that may read all entries. */
    public CompletionStage<Closure> closure(CallContext context) {
        return guard.read(
                context,
                Permissions.readAll("a copy of the registry"),
                deadlineNanos -> CompletableFuture.completedFuture(guard.closure()));
    }

    /** Sorts each match's instances by distance. */
    static SemanticDiscoverResult ordered(SemanticLookupResult found, Optional<Locality> near) {
        List<SemanticDiscoverResult.Found> matches =
                new ArrayList<>(found.found().size());
        for (SemanticLookupResult.Found each : found.found()) {
            List<InstanceView> peers = each.peers();
            if (peers.isEmpty()) {
                continue;
            }
            if (near.isPresent() && peers.size() > 1) {
                peers = new ArrayList<>(peers);
                peers.sort(Comparator.comparingInt(
                        peer -> near.get().distanceTo(peer.instance().locality())));
            }
            matches.add(new SemanticDiscoverResult.Found(each.match(), peers));
        }
        return new SemanticDiscoverResult(
                matches, found.ontologyVersion(), found.degradedReason(), found.diagnostics());
    }
}
