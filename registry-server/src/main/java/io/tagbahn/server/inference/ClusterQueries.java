// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.Match;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.Selector;
import io.tagbahn.model.Where;
import io.tagbahn.semantics.Closure;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.read.LookupResult;
import io.tagbahn.server.store.InstanceView;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Answers the queries that combine several lookups: those over several terms, and filtered ones. Thread-safe. */
public final class ClusterQueries {

    /** How often a query starts over because the ontologies changed while it ran. */
    private static final int RESTARTS_MAX = 3;

    private final Cluster cluster;
    private final ClusterInference inference;

    public ClusterQueries(Cluster cluster, ClusterInference inference) {
        this.cluster = cluster;
        this.inference = inference;
    }

    /**
     * Finds the instances that match a query, best first.
     *
     * @return fails with {@link NotReady} if missing data could hide every match or let an excluded instance pass
     * @throws io.tagbahn.model.InvalidArgument if a short name is ambiguous
     */
    public CompletionStage<QueryLookupResult> query(InstanceQuery query, Visibility visibility, long deadlineNanos) {
        return query(query, visibility, RESTARTS_MAX, deadlineNanos);
    }

    private CompletionStage<QueryLookupResult> query(
            InstanceQuery query, Visibility visibility, int restartsLeft, long deadlineNanos) {
        Closure closure = inference.closure();
        Supplier<TermReads> reads =
                () -> new TermReads(cluster, inference, visibility, closure.version(), deadlineNanos);
        return new QueryLookup(QueryPlan.of(query, closure), inference.engine(), reads, deadlineNanos)
                .find()
                .thenCompose(result -> {
                    if (result.isPresent()) {
                        return CompletableFuture.completedFuture(result.get());
                    }
                    if (restartsLeft == 0) {
                        throw new NotReady("the ontologies kept changing during the query; retry", Optional.empty());
                    }
                    return query(query, visibility, restartsLeft - 1, deadlineNanos);
                });
    }

    /** Like {@link ClusterInference#match}, for the visible and selected instances only. The limit counts only those. */
    public CompletionStage<SemanticLookupResult> match(
            MatchQuery query, Selector selector, Visibility visibility, long deadlineNanos) {
        if (!selector.isNone()) {
            return matchAndFilter(query, selector, visibility, deadlineNanos);
        }
        CompletionStage<SemanticLookupResult> best = inference.match(query, deadlineNanos);
        if (!visibility.isLimited()) {
            return best;
        }
        return best.thenCompose(found -> {
            SemanticLookupResult visible = visibility.visible(found);
            boolean hiddenTookPlaces =
                    found.found().size() == query.limit() && visible.found().size() < query.limit();
            return hiddenTookPlaces
                    ? matchAndFilter(query, selector, visibility, deadlineNanos)
                    : CompletableFuture.completedFuture(visible);
        });
    }

    private CompletionStage<SemanticLookupResult> matchAndFilter(
            MatchQuery query, Selector selector, Visibility visibility, long deadlineNanos) {
        MatchQuery unexplained = new MatchQuery(query.pattern(), query.mode(), query.subjects(), false, query.limit());
        CompletionStage<LookupResult> tagged = cluster.find(selector.entries(), deadlineNanos);
        return inference
                .matchAll(unexplained, deadlineNanos)
                .thenApply(visibility::visible)
                .thenCompose(all -> tagged.thenCompose(required -> inference
                        .engine()
                        .submit(deadlineNanos, () -> selected(query, all, selector.where(), required))));
    }

    private SemanticLookupResult selected(
            MatchQuery query, SemanticLookupResult all, Where where, LookupResult required) {
        List<Set<InstanceId>> tagged = required.peers().stream()
                .map(peers -> peers.stream().map(peer -> peer.instance().id()).collect(Collectors.toSet()))
                .toList();
        Predicate<InstanceView> isSelected = peer -> where.accepts(peer.instance())
                && tagged.stream().allMatch(ids -> ids.contains(peer.instance().id()));
        List<SemanticLookupResult.Found> found = all.found().stream()
                .map(each -> new SemanticLookupResult.Found(
                        each.match(), each.peers().stream().filter(isSelected).toList()))
                .filter(each -> !each.peers().isEmpty())
                .limit(query.limit())
                .toList();
        if (query.explain()) {
            found = explained(query, found);
        }
        inference.engine().checkSize(found);
        Set<String> by = new HashSet<>(all.by());
        by.addAll(required.by());
        return new SemanticLookupResult(
                found,
                all.ontologyVersion(),
                all.degradedReason().worst(required.degradedReason()),
                all.diagnostics(),
                by);
    }

    private List<SemanticLookupResult.Found> explained(MatchQuery query, List<SemanticLookupResult.Found> found) {
        Explainer explainer = new Explainer(
                inference.closure(),
                found.stream().map(each -> each.match().tag()).collect(Collectors.toSet()));
        return found.stream()
                .map(each -> {
                    Match match = each.match();
                    List<String> axioms = explainer.explain(query, match.tag());
                    return new SemanticLookupResult.Found(
                            new Match(match.tag(), match.degree(), match.distance(), axioms), each.peers());
                })
                .toList();
    }
}
