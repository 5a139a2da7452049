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
import io.tagbahn.server.cluster.read.ReadGap;
import io.tagbahn.server.cluster.replica.PeerLookup;
import io.tagbahn.server.ontology.cluster.OntologyReplicator;
import io.tagbahn.server.store.InstanceView;
import io.tagbahn.server.trace.Span;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Answers semantic queries and queries over several terms across the cluster. Each runs in the namespace of its {@link Visibility}, and returns plain tags and instances. Thread-safe. */
public final class ClusterInference {

    /** How often a query starts over because the ontologies changed while it ran. */
    private static final int RESTARTS_MAX = 3;

    private final InferenceEngine engine;
    private final OntologyReplicator ontologies;
    private final Cluster cluster;
    private final ReadCache cache;
    private final ReadMode mode;
    private final PeerLookup<InferencePeer> peers;
    private final MismatchCache mismatches;

    /**
     * Creates an instance that does not use the cache; see {@link #in}.
     *
     * @param peers all nodes, this one included
     */
    public ClusterInference(
            InferenceEngine engine,
            OntologyReplicator ontologies,
            Cluster cluster,
            ReadCache cache,
            PeerLookup<InferencePeer> peers) {
        this(engine, ontologies, cluster, cache, ReadMode.UNCACHED, peers, new MismatchCache());
    }

    private ClusterInference(
            InferenceEngine engine,
            OntologyReplicator ontologies,
            Cluster cluster,
            ReadCache cache,
            ReadMode mode,
            PeerLookup<InferencePeer> peers,
            MismatchCache mismatches) {
        this.mismatches = mismatches;
        this.engine = engine;
        this.ontologies = ontologies;
        this.cluster = cluster;
        this.peers = peers;
        this.cache = cache;
        this.mode = mode;
    }

    /** Returns the same queries with another use of the cache. */
    public ClusterInference in(ReadMode other) {
        return new ClusterInference(engine, ontologies, cluster, cache, other, peers, mismatches);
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
     * @return fails with {@link NotReady} if missing data could let an excluded instance pass
     * @throws io.tagbahn.model.InvalidArgument if a short name is ambiguous
     */
    public CompletionStage<QueryLookupResult> query(InstanceQuery query, Visibility visibility, long deadlineNanos) {
        return query(query, MeaningSince.NOW, visibility, deadlineNanos);
    }

    /** Like {@link #query(InstanceQuery, Visibility, long)}, for a watch, whose terms outlive their concepts. */
    public CompletionStage<QueryLookupResult> query(
            InstanceQuery query, MeaningSince since, Visibility visibility, long deadlineNanos) {
        // An exclusion takes effect as soon as its tag is acknowledged, even for a caller that accepts stale reads.
        ClusterInference reads = mode == ReadMode.STALE && !query.not().isEmpty() ? in(ReadMode.CONFIRMED) : this;
        return afterCatchUp(deadlineNanos, () -> reads.query(query, since, visibility, RESTARTS_MAX, deadlineNanos));
    }

    /** @throws NotReady if the query has {@code not} terms, and outdated ontologies could let an excluded instance pass */
    public void checkMayExclude(InstanceQuery query) {
        if (!query.not().isEmpty()) {
            ontologies.checkCaughtUp();
        }
    }

    /** Waits for half of the deadline at most, and only if the ontologies are about to catch up. */
    private <T> CompletionStage<T> afterCatchUp(long deadlineNanos, Supplier<CompletionStage<T>> lookup) {
        if (!ontologies.isAboutToCatchUp()) {
            return lookup.get();
        }
        Duration patience = Duration.ofNanos((deadlineNanos - cluster.context().nowNanos()) / 2);
        return Span.carried(ontologies.awaitCaughtUp(patience)).thenCompose(released -> lookup.get());
    }

    private CompletionStage<QueryLookupResult> query(
            InstanceQuery query, MeaningSince since, Visibility visibility, int restartsLeft, long deadlineNanos) {
        checkMayExclude(query);
        boolean isBehind = !ontologies.isCaughtUp(); // before the closure is read, which may then only be newer
        Closure closure = closure();
        Supplier<TermReads> reads = () -> termReads(closure, visibility, deadlineNanos);
        QueryPlan plan = QueryPlan.of(query, closure, since);
        RecordCheck records = recordCheck(closure, visibility, deadlineNanos);
        QueryLookup lookup = new QueryLookup(plan, engine, reads, records, deadlineNanos);
        if (isBehind) {
            lookup.markBehind(ontologies.unreadableAdvice().orElse(SemanticLookup.MIXED));
        }
        return lookup.find().thenCompose(result -> {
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
        return afterCatchUp(deadlineNanos, () -> matchUpToLimit(query, selector, visibility, deadlineNanos))
                .thenApply(result -> query.limitDiagnostic(result.found().size())
                        .map(result::withDiagnostic)
                        .orElse(result));
    }

    private CompletionStage<SemanticLookupResult> matchUpToLimit(
            MatchQuery query, Selector selector, Visibility visibility, long deadlineNanos) {
        if (!selector.isNone()) {
            return matchAndFilter(query, selector, visibility, deadlineNanos);
        }
        RecordCheck records = recordCheck(closure(), visibility, deadlineNanos);
        // Without a selector, the nodes can apply the limit, unless hidden matches use it up.
        return lookUp(visibility.namespace(), query, false, deadlineNanos).thenCompose(found -> {
            SemanticLookupResult visible = visibility.visible(found);
            boolean hiddenTookPlaces =
                    found.found().size() == query.limit() && visible.found().size() < query.limit();
            if (!hiddenTookPlaces && !mayHaveMissed(query, found, records)) {
                return CompletableFuture.completedFuture(visible);
            }
            // Only the first lookup explains an empty result.
            return matchAndFilter(query, selector, visibility, deadlineNanos)
                    .thenApply(all -> all.found().isEmpty()
                                    && !all.degraded()
                                    && found.found().isEmpty()
                            ? visible
                            : all);
        });
    }

    /** Returns true if the result lacks an instance whose change of tags overlapped the lookup. */
    private static boolean mayHaveMissed(MatchQuery query, SemanticLookupResult stored, RecordCheck records) {
        if (stored.retagged().isEmpty()) {
            return false;
        }
        List<InstanceId> retagged =
                records.overlapping(stored.retagged(), stored.by(), List.of(ResolvedTerm.matching(unexplained(query))));
        return !retagged.isEmpty()
                && !records.missed(retagged, stored.found().stream().flatMap(each -> each.peers().stream()))
                        .isEmpty();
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
            if (last.isPresent() || !isMeaningless(query.pattern(), found, closure)) {
                return CompletableFuture.completedFuture(last.map(LastMeaning::warning)
                        .map(found::withDiagnostic)
                        .orElse(found));
            }
            return engine.submit(
                    deadlineNanos,
                    () -> found.withDiagnostic(
                            closure.concepts().meaningless(query.pattern().spelling())));
        });
    }

    private static boolean isMeaningless(TagPattern pattern, SemanticLookupResult found, Closure closure) {
        return found.found().isEmpty()
                && !found.mayBeIncomplete()
                && pattern instanceof TagPattern.Concept concept
                && !closure.knows(concept.concept())
                && closure.concepts().candidates(pattern.spelling()).isEmpty();
    }

    /** Matches the terms that were under a removed concept. No axiom explains these matches any longer. */
    private CompletionStage<SemanticLookupResult> matchRemoved(
            MatchQuery query, LastMeaning last, Selector selector, Visibility visibility, long deadlineNanos) {
        MatchQuery unexplained = unexplained(query);
        ResolvedTerm term = ResolvedTerm.kept("pattern", query.pattern().spelling(), last, unexplained::withPattern);
        Closure closure = closure();
        TermReads reads = termReads(closure, visibility, deadlineNanos);
        Supplier<CompletionStage<Matched>> matched =
                () -> reads.read(List.of(term.withoutEntry())).thenApply(hits -> {
                    Set<String> seen = new HashSet<>();
                    List<Hit> best = hits.stream()
                            .sorted(Hit.BEST_FIRST.thenComparing(
                                    hit -> -hit.peers().size()))
                            .filter(hit -> seen.add(hit.match().tag()))
                            .toList();
                    return new Matched(
                            best,
                            new SemanticLookupResult(
                                    List.of(),
                                    closure.version(),
                                    reads.degradedReason(),
                                    List.of(),
                                    reads.by(),
                                    reads.retagged()));
                });
        return select(unexplained, term.withoutEntry(), matched, selector, visibility, deadlineNanos);
    }

    private CompletionStage<SemanticLookupResult> matchAndFilter(
            MatchQuery query, Selector selector, Visibility visibility, long deadlineNanos) {
        MatchQuery unexplained = unexplained(query);
        Supplier<CompletionStage<Matched>> matched = () -> matchAll(unexplained, visibility, deadlineNanos)
                .thenApply(all -> new Matched(
                        all.found().stream()
                                .map(each -> new Hit(each.match(), each.peers(), Optional.empty(), Optional.empty()))
                                .toList(),
                        all));
        return select(query, ResolvedTerm.matching(unexplained), matched, selector, visibility, deadlineNanos);
    }

    private static MatchQuery unexplained(MatchQuery query) {
        return new MatchQuery(query.pattern(), query.mode(), query.subjects(), false, query.limit());
    }

    /** The hits of a pattern, best first, and the lookup whose marks and diagnostics apply to them. */
    private record Matched(List<Hit> hits, SemanticLookupResult lookup) {}

    /** Keeps the matched instances that the selector accepts. */
    private CompletionStage<SemanticLookupResult> select(
            MatchQuery query,
            ResolvedTerm term,
            Supplier<CompletionStage<Matched>> read,
            Selector selector,
            Visibility visibility,
            long deadlineNanos) {
        RecordCheck records = recordCheck(closure(), visibility, deadlineNanos);
        List<ResolvedTerm> terms = new ArrayList<>(List.of(term));
        selector.entries().forEach(entry -> terms.add(ResolvedTerm.exactly(entry)));
        CompletionStage<Matched> matched = read.get();
        CompletionStage<LookupResult> tagged = find(visibility.namespace(), selector.entries(), deadlineNanos);
        return matched.thenCompose(all -> tagged.thenCompose(required -> {
            List<List<Hit>> hits = new ArrayList<>();
            hits.add(new ArrayList<>(all.hits()));
            Set<String> by = new HashSet<>(all.lookup().by());
            by.addAll(required.by());
            return engine.submit(deadlineNanos, () -> {
                        hits.addAll(hits(selector.entries(), required));
                        List<InstanceId> retagged = records.overlapping(
                                all.lookup().retagged(), all.lookup().by(), List.of(term));
                        return records.addMissed(retagged, terms, hits)
                                .thenCompose(done -> records.checkIntersection(terms, hits))
                                .thenApply(done -> selected(query, hits, selector.where()));
                    })
                    .thenCompose(Function.identity())
                    .thenApply(found -> new SemanticLookupResult(
                            found,
                            all.lookup().ontologyVersion(),
                            all.lookup()
                                    .degradedReason()
                                    .worst(required.degradedReason())
                                    .worst(records.degradedReason()),
                            all.lookup().diagnostics(),
                            by));
        }));
    }

    private static List<List<Hit>> hits(List<String> entries, LookupResult found) {
        List<List<Hit>> hits = new ArrayList<>();
        for (String entry : entries) {
            List<InstanceView> peers = found.peers().get(hits.size()).stream()
                    .map(InstanceView::plain)
                    .toList();
            hits.add(new ArrayList<>(List.of(Hit.exact(entry, peers))));
        }
        return hits;
    }

    /** @param hits those of the pattern, and then those of each required tag */
    private List<SemanticLookupResult.Found> selected(MatchQuery query, List<List<Hit>> hits, Where where) {
        List<Set<InstanceId>> tagged = hits.stream()
                .skip(1)
                .map(ofTag -> Hit.peers(ofTag).map(peer -> peer.instance().id()).collect(Collectors.toSet()))
                .toList();
        Predicate<InstanceView> isSelected = peer -> where.accepts(peer.instance())
                && tagged.stream().allMatch(ids -> ids.contains(peer.instance().id()));
        // A record check adds further hits for a tag.
        Map<String, SemanticLookupResult.Found> byTag = new LinkedHashMap<>();
        hits.get(0).stream()
                .sorted(Hit.BEST_FIRST)
                .forEach(hit -> hit.peers().stream()
                        .filter(isSelected)
                        .forEach(peer -> byTag.computeIfAbsent(
                                        hit.match().tag(),
                                        tag -> new SemanticLookupResult.Found(hit.match(), new ArrayList<>()))
                                .peers()
                                .add(peer)));
        List<SemanticLookupResult.Found> found =
                byTag.values().stream().limit(query.limit()).toList();
        if (query.explain()) {
            found = explained(query, found);
        }
        engine.checkSize(found);
        return found;
    }

    /**
     * Looks up entries for a caller that keeps only the instances with all of them. An instance is under every entry only if
     * one version of its record has them all.
     */
    public CompletionStage<LookupResult> findTogether(List<String> entries, Visibility visibility, long deadlineNanos) {
        RecordCheck records = recordCheck(closure(), visibility, deadlineNanos);
        return find(visibility.namespace(), entries, deadlineNanos).thenCompose(stored -> {
            List<List<Hit>> hits = hits(entries, visibility.visible(entries, stored));
            return records.checkIntersection(
                            entries.stream().map(ResolvedTerm::exactly).toList(), hits)
                    .thenApply(done -> new LookupResult(
                            hits.stream()
                                    .map(ofEntry -> Hit.peers(ofEntry).toList())
                                    .toList(),
                            records.isIncomplete() ? Optional.of(ReadGap.NO_RESPONSE) : stored.gap(),
                            stored.expiryPaused(),
                            stored.answered(),
                            stored.by()));
        });
    }

    private RecordCheck recordCheck(Closure closure, Visibility visibility, long deadlineNanos) {
        return new RecordCheck(cluster.context(), engine, closure, visibility, mismatches, deadlineNanos);
    }

    /** Returns reads of terms from the cluster. */
    public TermReads termReads(Closure closure, Visibility visibility, long deadlineNanos) {
        TermSource source = new TermSource() {
            @Override
            public CompletionStage<LookupResult> find(String entry) {
                return ClusterInference.this.find(visibility.namespace(), List.of(entry), deadlineNanos);
            }

            @Override
            public CompletionStage<SemanticLookupResult> matchAll(MatchQuery query) {
                return ClusterInference.this.matchAll(query, visibility, deadlineNanos);
            }
        };
        return new TermReads(source, visibility, closure.version());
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
        boolean isBehind = !ontologies.isCaughtUp();
        if (isBehind) {
            ontologies.checkHasVersion();
        }
        TagPattern pattern = query.pattern();
        if (pattern instanceof TagPattern.Name || pattern instanceof TagPattern.NamedShape) {
            // Other nodes get the IRIs, which every release understands.
            Closure closure = closure();
            Concepts concepts = closure.concepts();
            TagPattern resolved;
            try {
                resolved = concepts.resolveBriefly(pattern).get(0);
            } catch (InvalidArgument e) {
                boolean isAmbiguous = concepts.candidates(pattern.spelling()).size() > 1;
                return isAmbiguous
                        ? CompletableFuture.failedFuture(e)
                        : engine.withSuggestions(e)
                                .thenApply(unknown -> new SemanticLookupResult(
                                        List.of(),
                                        closure.version(),
                                        isBehind ? DegradedReason.INCOMPLETE : DegradedReason.NONE,
                                        List.of(unknown.reason()),
                                        Set.of()));
            }
            return read(new MatchRead(namespace, query.withPattern(resolved), exhaustive), isBehind, deadlineNanos);
        }
        return read(new MatchRead(namespace, query, exhaustive), isBehind, deadlineNanos);
    }

    private CompletionStage<SemanticLookupResult> read(MatchRead read, boolean isBehind, long deadlineNanos) {
        Supplier<SemanticLookup> lookup =
                () -> new SemanticLookup(read, engine, ontologies::isCurrent, cluster.context(), peers, deadlineNanos);
        CompletionStage<SemanticLookup.Gathered> gathered = isBehind
                ? lookup.get().findWithAnyVersion()
                : cache.read(read, mode, deadlineNanos, new MatchLoader(lookup));
        return gathered.thenApply(SemanticLookup.Gathered::merged);
    }
}
