// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Match;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.Selector;
import io.tagbahn.model.TagPattern;
import io.tagbahn.model.Where;
import io.tagbahn.semantics.Closure;
import io.tagbahn.semantics.ConceptHistory.LastMeaning;
import io.tagbahn.semantics.Concepts;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.cache.ReadCache;
import io.tagbahn.server.cache.ReadMode;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.read.LookupResult;
import io.tagbahn.server.cluster.replica.PeerLookup;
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

/** Answers semantic queries and queries over several terms across the cluster. Each runs in the namespace of its {@link Visibility}, and returns plain tags and instances. Thread-safe. */
public final class ClusterInference {

    /** How often a query starts over because the ontologies changed while it ran. */
    private static final int RESTARTS_MAX = 3;

    private final InferenceEngine engine;
    private final Cluster cluster;
    private final ReadCache cache;
    private final ReadMode mode;
    private final PeerLookup<InferencePeer> peers;

    /**
     * Creates an instance that does not use the cache; see {@link #in}.
     *
     * @param peers all nodes, this one included
     */
    public ClusterInference(InferenceEngine engine, Cluster cluster, ReadCache cache, PeerLookup<InferencePeer> peers) {
        this(engine, cluster, cache, ReadMode.UNCACHED, peers);
    }

    private ClusterInference(
            InferenceEngine engine, Cluster cluster, ReadCache cache, ReadMode mode, PeerLookup<InferencePeer> peers) {
        this.engine = engine;
        this.cluster = cluster;
        this.peers = peers;
        this.cache = cache;
        this.mode = mode;
    }

    /** Returns the same queries with another use of the cache. */
    public ClusterInference in(ReadMode other) {
        return new ClusterInference(engine, cluster, cache, other, peers);
    }

    public InferenceEngine engine() {
        return engine;
    }

    /** Returns the compiled closure of the ontologies that are active on this node. */
    public Closure closure() {
        return engine.closure();
    }

    /**
     * Finds the instances that match a query, best first.
     *
     * @return fails with {@link NotReady} if missing data could hide every match or let an excluded instance pass
     * @throws io.tagbahn.model.InvalidArgument if a short name is ambiguous
     */
    public CompletionStage<QueryLookupResult> query(InstanceQuery query, Visibility visibility, long deadlineNanos) {
        return query(query, MeaningSince.NOW, visibility, deadlineNanos);
    }

    /** Like {@link #query(InstanceQuery, Visibility, long)}, for a watch, whose terms outlive their concepts. */
    public CompletionStage<QueryLookupResult> query(
            InstanceQuery query, MeaningSince since, Visibility visibility, long deadlineNanos) {
        // Stale terms differ in age, so an instance could appear without the tag that excludes it.
        ClusterInference reads = mode == ReadMode.STALE && !query.not().isEmpty() ? in(ReadMode.CONFIRMED) : this;
        return reads.query(query, since, visibility, RESTARTS_MAX, deadlineNanos);
    }

    private CompletionStage<QueryLookupResult> query(
            InstanceQuery query, MeaningSince since, Visibility visibility, int restartsLeft, long deadlineNanos) {
        Closure closure = closure();
        Supplier<TermReads> reads = () -> new TermReads(this, visibility, closure.version(), deadlineNanos);
        return new QueryLookup(QueryPlan.of(query, closure, since), engine, reads, deadlineNanos)
                .find()
                .thenCompose(result -> {
                    if (result.isPresent()) {
                        return CompletableFuture.completedFuture(result.get());
                    }
                    if (restartsLeft == 0) {
                        throw new NotReady("the ontologies kept changing during the query; retry", Optional.empty());
                    }
                    return query(query, since, visibility, restartsLeft - 1, deadlineNanos);
                });
    }

    /**
     * Finds the tags that match a query, and their visible and selected instances. The limit counts only tags that have
     * such instances. An unknown short name matches nothing.
     *
     * @return fails with {@link InvalidArgument} if a short name is ambiguous
     */
    public CompletionStage<SemanticLookupResult> match(
            MatchQuery query, Selector selector, Visibility visibility, long deadlineNanos) {
        return matchUpToLimit(query, selector, visibility, deadlineNanos)
                .thenApply(result -> query.limitDiagnostic(result.found().size())
                        .map(result::withDiagnostic)
                        .orElse(result));
    }

    private CompletionStage<SemanticLookupResult> matchUpToLimit(
            MatchQuery query, Selector selector, Visibility visibility, long deadlineNanos) {
        if (!selector.isNone()) {
            return matchAndFilter(query, selector, visibility, deadlineNanos);
        }
        // Without a selector, the nodes can apply the limit, unless hidden matches use it up.
        return lookUp(visibility.namespace(), query, false, deadlineNanos).thenCompose(found -> {
            SemanticLookupResult visible = visibility.visible(found);
            boolean hiddenTookPlaces =
                    found.found().size() == query.limit() && visible.found().size() < query.limit();
            return hiddenTookPlaces
                    ? matchAndFilter(query, selector, visibility, deadlineNanos)
                    : CompletableFuture.completedFuture(visible);
        });
    }

    /** Like {@link #match(MatchQuery, Selector, Visibility, long)}, for a watch, whose pattern outlives its concept. */
    public CompletionStage<SemanticLookupResult> match(
            MatchQuery query, Selector selector, MeaningSince since, Visibility visibility, long deadlineNanos) {
        Closure closure = closure();
        Optional<LastMeaning> last = since.kept(query.pattern().spelling(), closure);
        CompletionStage<SemanticLookupResult> matched = last.filter(LastMeaning::isRemoved)
                .map(removed -> matchRemoved(query, removed, selector, visibility, deadlineNanos))
                .orElseGet(() -> match(
                        last.map(kept -> query.withPattern(kept.patterns().get(0)))
                                .orElse(query),
                        selector,
                        visibility,
                        deadlineNanos));
        return matched.thenCompose(found -> {
            if (!closure().version().equals(closure.version())) {
                return match(query, selector, since, visibility, deadlineNanos); // the concept may just have gone
            }
            return CompletableFuture.completedFuture(last.map(LastMeaning::warning)
                    .or(() -> meaningless(query.pattern(), found, closure))
                    .map(found::withDiagnostic)
                    .orElse(found));
        });
    }

    private static Optional<String> meaningless(TagPattern pattern, SemanticLookupResult found, Closure closure) {
        return found.found().isEmpty()
                        && !found.mayBeIncomplete()
                        && pattern instanceof TagPattern.Concept concept
                        && !closure.knows(concept.concept())
                        && closure.concepts().candidates(pattern.spelling()).isEmpty()
                ? Optional.of(closure.concepts().meaningless(pattern.spelling()))
                : Optional.empty();
    }

    /** Matches the terms that were under a removed concept. No axiom explains these matches any longer. */
    private CompletionStage<SemanticLookupResult> matchRemoved(
            MatchQuery query, LastMeaning last, Selector selector, Visibility visibility, long deadlineNanos) {
        MatchQuery unexplained = new MatchQuery(query.pattern(), query.mode(), query.subjects(), false, query.limit());
        ResolvedTerm term = ResolvedTerm.kept("pattern", query.pattern().spelling(), last, unexplained::withPattern);
        String version = closure().version();
        TermReads reads = new TermReads(this, visibility, version, deadlineNanos);
        CompletionStage<LookupResult> tagged = find(visibility.namespace(), selector.entries(), deadlineNanos);
        return reads.read(List.of(term.withoutEntry()))
                .thenCompose(hits -> tagged.thenCompose(required -> engine.submit(deadlineNanos, () -> {
                    Set<String> seen = new HashSet<>();
                    List<SemanticLookupResult.Found> found = hits.stream()
                            .sorted(Hit.BEST_FIRST.thenComparing(
                                    hit -> -hit.peers().size()))
                            .filter(hit -> seen.add(hit.match().tag()))
                            .map(hit -> new SemanticLookupResult.Found(hit.match(), hit.peers()))
                            .toList();
                    var all = new SemanticLookupResult(found, version, reads.degradedReason(), List.of(), reads.by());
                    return selected(unexplained, all, selector.where(), required);
                })));
    }

    private CompletionStage<SemanticLookupResult> matchAndFilter(
            MatchQuery query, Selector selector, Visibility visibility, long deadlineNanos) {
        MatchQuery unexplained = new MatchQuery(query.pattern(), query.mode(), query.subjects(), false, query.limit());
        CompletionStage<LookupResult> tagged = find(visibility.namespace(), selector.entries(), deadlineNanos);
        return matchAll(unexplained, visibility, deadlineNanos)
                .thenCompose(all -> tagged.thenCompose(required ->
                        engine.submit(deadlineNanos, () -> selected(query, all, selector.where(), required))));
    }

    private SemanticLookupResult selected(
            MatchQuery query, SemanticLookupResult all, Where where, LookupResult required) {
        List<Set<InstanceId>> tagged = required.peers().stream()
                .map(peers ->
                        peers.stream().map(peer -> peer.plain().instance().id()).collect(Collectors.toSet()))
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
        engine.checkSize(found);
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
                closure(), found.stream().map(each -> each.match().tag()).collect(Collectors.toSet()));
        return found.stream()
                .map(each -> {
                    Match match = each.match();
                    List<String> axioms = explainer.explain(query, match.tag());
                    return new SemanticLookupResult.Found(
                            new Match(match.tag(), match.degree(), match.distance(), axioms), each.peers());
                })
                .toList();
    }

    /**
     * Finds all visible matches, whatever the query's limit, for a caller that joins or filters the matches.
     *
     * @return fails with {@link InvalidArgument} if another node has more matches than fit into a message
     */
    CompletionStage<SemanticLookupResult> matchAll(MatchQuery query, Visibility visibility, long deadlineNanos) {
        return lookUp(visibility.namespace(), query.limitedTo(MatchQuery.LIMIT_MAX), true, deadlineNanos)
                .thenApply(visibility::visible)
                .exceptionallyCompose(error -> CompletableFuture.failedFuture(
                        Futures.cause(error) instanceof InvalidArgument invalid
                                        && invalid.field().equals("limit")
                                ? tooBroad(query.pattern())
                                : error));
    }

    /** Looks up plain entries without inference. */
    CompletionStage<LookupResult> find(Namespace namespace, List<String> entries, long deadlineNanos) {
        return cache.find(namespace, entries, mode, deadlineNanos);
    }

    private InvalidArgument tooBroad(TagPattern pattern) {
        return new InvalidArgument(
                "pattern",
                pattern.spelling() + " matches too much to combine or filter: over " + MatchQuery.LIMIT_MAX
                        + " tags or " + engine.responseBytesMax() + " bytes on another node; use a narrower term");
    }

    private CompletionStage<SemanticLookupResult> lookUp(
            Namespace namespace, MatchQuery query, boolean exhaustive, long deadlineNanos) {
        TagPattern pattern = query.pattern();
        if (pattern instanceof TagPattern.Name || pattern instanceof TagPattern.NamedShape) {
            // Other nodes get the IRIs, which every release understands.
            Closure closure = closure();
            Concepts concepts = closure.concepts();
            TagPattern resolved;
            try {
                resolved = concepts.resolve(pattern).get(0);
            } catch (InvalidArgument e) {
                boolean isAmbiguous = concepts.candidates(pattern.spelling()).size() > 1;
                return isAmbiguous
                        ? CompletableFuture.failedFuture(e)
                        : CompletableFuture.completedFuture(new SemanticLookupResult(
                                List.of(), closure.version(), DegradedReason.NONE, List.of(e.reason()), Set.of()));
            }
            return lookUp(namespace, query.withPattern(resolved), exhaustive, deadlineNanos);
        }
        MatchRead read = new MatchRead(namespace, query, exhaustive);
        MatchLoader loader =
                new MatchLoader(() -> new SemanticLookup(read, engine, cluster.context(), peers, deadlineNanos));
        return cache.read(read, mode, deadlineNanos, loader).thenApply(SemanticLookup.Gathered::merged);
    }
}
