// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.lookup;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.Locality;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.QueryResult;
import io.tagbahn.model.RankedInstance;
import io.tagbahn.model.Selector;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.internal.closure.Concepts;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.server.access.Permission;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.callers.RecordedQuery;
import io.tagbahn.server.cluster.read.ReadGap;
import io.tagbahn.server.inference.PatternLookupResult;
import io.tagbahn.server.protocol.IsolationMarking;
import io.tagbahn.server.service.gateway.Lookups;
import io.tagbahn.server.service.gateway.RequestGuard;
import io.tagbahn.server.store.InstanceView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Runs semantic queries and queries over several terms. */
public final class QueryService {

    private final RequestGuard guard;
    private final IsolationMarking marking;

    public QueryService(RequestGuard guard) {
        this(guard, IsolationMarking.MARKED);
    }

    private QueryService(RequestGuard guard, IsolationMarking marking) {
        this.guard = guard;
        this.marking = marking;
    }

    /** Returns a view in which the results of queries are marked in this way. */
    public QueryService with(IsolationMarking newMarking) {
        return new QueryService(guard, newMarking);
    }

    /** Returns the live instances that match a query, best first. */
    public CompletionStage<QueryResult> query(InstanceQuery query, CallContext context) {
        return guard.read(
                context,
                Permissions.readQuery(query),
                (deadlineNanos, gateway) -> gateway.lookUp(
                        new RecordedQuery.Compound(query),
                        lookups -> lookups.with(marking).query(query, deadlineNanos),
                        found -> found.instances().stream().map(RankedInstance::instance)));
    }

    /**
     * Returns the tags that match a query, with their live instances that the selector accepts.
     *
     * @param near sorts instances by distance from this locality
     * @return fails with {@link io.tagbahn.model.InvalidArgument} if the concept's name is unknown or ambiguous
     */
    public CompletionStage<SemanticDiscoverResult> matches(
            MatchQuery query, Selector selector, Optional<Locality> near, CallContext context) {
        return matches(
                new RecordedQuery.Semantic(query, selector), query, near, QueryService::requireConclusive, context);
    }

    /**
     * Like {@link #matches}, but does not refuse a result that is both empty and incomplete. The caller joins it into a
     * larger result, which it must then mark as incomplete.
     */
    public CompletionStage<SemanticDiscoverResult> matchesToJoin(MatchQuery query, CallContext context) {
        return matches(new RecordedQuery.Semantic(query, Selector.NONE), query, Optional.empty(), found -> {}, context);
    }

    private static void requireConclusive(PatternLookupResult result) {
        ReadGap.refuseIfEmpty(
                result, result.found().stream().allMatch(match -> match.peers().isEmpty()), result.diagnostics());
    }

    /**
     * Like {@link #matches}, for the concept that a DNS label stands for.
     *
     * @return fails with {@link NotFound} unless exactly one concept has that name
     */
    public CompletionStage<SemanticDiscoverResult> matchesOfLabel(String label, CallContext context) {
        RecordedQuery.DnsLabel recorded = new RecordedQuery.DnsLabel(label);
        return guard.read(
                        context,
                        Permissions.READ_ONTOLOGIES,
                        deadlineNanos -> CompletableFuture.completedFuture(resolve(recorded)))
                .thenCompose(resolved -> resolved.map(query ->
                                matches(recorded, query, Optional.empty(), QueryService::requireConclusive, context))
                        // The caller may have got instances until the ontologies changed, so it is still recorded.
                        .orElseGet(() -> guard.read(
                                context,
                                Permissions.READ,
                                (deadlineNanos, gateway) -> gateway.lookUp(
                                        recorded,
                                        lookups -> CompletableFuture.failedFuture(
                                                new NotFound("no single concept is named " + label)),
                                        QueryService::instances))));
    }

    private CompletionStage<SemanticDiscoverResult> matches(
            RecordedQuery recorded,
            MatchQuery query,
            Optional<Locality> near,
            Consumer<PatternLookupResult> check,
            CallContext context) {
        Permission permission = Permissions.readPattern(query.pattern())
                .and(Permissions.selectByTags(recorded.selector().entries()));
        return guard.read(
                context,
                permission,
                (deadlineNanos, gateway) -> gateway.lookUp(
                        recorded,
                        lookups -> match(query, recorded.selector(), near, check, lookups, deadlineNanos),
                        QueryService::instances));
    }

    private static Stream<Instance> instances(SemanticDiscoverResult result) {
        return result.found().stream().flatMap(match -> match.peers().stream()).map(InstanceView::instance);
    }

    private CompletionStage<SemanticDiscoverResult> match(
            MatchQuery query,
            Selector selector,
            Optional<Locality> near,
            Consumer<PatternLookupResult> check,
            Lookups lookups,
            long deadlineNanos) {
        guard.checkResolves(query.pattern());
        Consumer<PatternLookupResult> checkPrefix = found -> {
            if (found.found().isEmpty()) {
                // An ambiguous prefix is an error only now, because a tag may have that very spelling.
                guard.resolveNames(
                        closure -> closure.concepts().find(query.pattern().spelling()));
            }
        };
        return lookups.with(marking)
                .match(query, selector, checkPrefix.andThen(check), deadlineNanos)
                .thenApply(found -> sortByDistance(found, near));
    }

    /**
     * Resolves a DNS label to a query. Before it reports a label as unknown, it requires current ontologies, because
     * outdated ones may lack the concept.
     */
    private Optional<MatchQuery> resolve(RecordedQuery.DnsLabel label) {
        return guard.resolveNames(closure -> label.resolve(closure.concepts()))
                .or(() -> label.resolve(guard.closure().concepts()));
    }

    /** Returns the concepts of this node's ontologies, which may lack a change. */
    public CompletionStage<Concepts> concepts(CallContext context) {
        return guard.read(
                context,
                Permissions.READ_ONTOLOGIES,
                deadlineNanos -> CompletableFuture.completedFuture(guard.resolveNames(TermClosure::concepts)));
    }

    /** Returns this node's current closure, for a reader of a copy of all registrations. Its token must allow that. */
    public CompletionStage<TermClosure> closure(CallContext context) {
        return guard.read(context, Permissions.READ_COPY, (deadlineNanos, gateway) -> {
            gateway.readsCopy();
            return CompletableFuture.completedFuture(guard.closure());
        });
    }

    /** Sorts each match's instances by distance. */
    static SemanticDiscoverResult sortByDistance(PatternLookupResult found, Optional<Locality> near) {
        List<SemanticDiscoverResult.Found> matches =
                new ArrayList<>(found.found().size());
        for (PatternLookupResult.Found each : found.found()) {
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
