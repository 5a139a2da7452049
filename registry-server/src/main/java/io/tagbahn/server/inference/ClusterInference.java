// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Diagnostic;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.Selector;
import io.tagbahn.model.TagPattern;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.internal.closure.ConceptHistory.LastMeaning;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.server.cache.ReadCache;
import io.tagbahn.server.cache.ReadMode;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.read.LookupResult;
import io.tagbahn.server.cluster.read.ReadGap;
import io.tagbahn.server.cluster.replica.PeerLookup;
import io.tagbahn.server.ontology.cluster.OntologyReplicator;
import io.tagbahn.server.trace.Span;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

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

    /** Returns a view that uses the read cache in the given mode. */
    public ClusterInference in(ReadMode other) {
        return new ClusterInference(engine, ontologies, cluster, cache, other, peers, mismatches);
    }

    public InferenceEngine engine() {
        return engine;
    }

    /** Returns the compiled closure of the ontologies that are active on this node. */
    public TermClosure closure() {
        return engine.closure();
    }

    /**
     * Finds the instances that match a query, best first.
     *
     * @return fails with {@link NotReady} if missing data could let an excluded instance pass
     * @throws io.tagbahn.model.InvalidArgument if a short name is ambiguous
     */
    public CompletionStage<MultiTermLookupResult> query(
            InstanceQuery query, Visibility visibility, long deadlineNanos) {
        return query(query, MeaningSince.NOW, visibility, deadlineNanos);
    }

    /**
     * Like {@link #query(InstanceQuery, Visibility, long)}, for a watch, whose terms keep their last meaning if their
     * concepts are removed.
     */
    public CompletionStage<MultiTermLookupResult> query(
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

    /**
     * Runs a lookup. If this node's ontologies are about to catch up, it first waits for them for up to half of the
     * remaining time.
     */
    private <T> CompletionStage<T> afterCatchUp(long deadlineNanos, Supplier<CompletionStage<T>> lookup) {
        if (!ontologies.isAboutToCatchUp()) {
            return lookup.get();
        }
        Duration patience = Duration.ofNanos((deadlineNanos - cluster.context().nowNanos()) / 2);
        return Span.carried(ontologies.awaitCaughtUp(patience)).thenCompose(released -> lookup.get());
    }

    private CompletionStage<MultiTermLookupResult> query(
            InstanceQuery query, MeaningSince since, Visibility visibility, int restartsLeft, long deadlineNanos) {
        checkMayExclude(query);
        boolean isBehind = !ontologies.isCaughtUp(); // before the closure is read, which may then only be newer
        TermClosure closure = closure();
        Reads reads = new Reads(visibility, deadlineNanos);
        QueryPlan plan = QueryPlan.of(query, closure, since);
        MultiTermLookup lookup = new MultiTermLookup(
                plan, engine, () -> reads.termReads(closure), reads.recordCheck(closure), deadlineNanos);
        if (isBehind) {
            lookup.markBehind(ontologies.unreadableAdvice().orElse(MatchFanOut.MIXED));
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
    public CompletionStage<PatternLookupResult> match(
            MatchQuery query, Selector selector, Visibility visibility, long deadlineNanos) {
        return match(query, selector, Optional.empty(), new Reads(visibility, deadlineNanos));
    }

    private CompletionStage<PatternLookupResult> match(
            MatchQuery query, Selector selector, Optional<LastMeaning> last, Reads reads) {
        return afterCatchUp(reads.deadlineNanos, () -> new PatternLookup(query, selector, last, reads, engine).find());
    }

    /**
     * Like {@link #match(MatchQuery, Selector, Visibility, long)}, for a watch, whose pattern keeps its last meaning if
     * its concept is removed.
     */
    public CompletionStage<PatternLookupResult> match(
            MatchQuery query, Selector selector, MeaningSince since, Visibility visibility, long deadlineNanos) {
        TermClosure closure = closure();
        Optional<LastMeaning> last = since.kept(query.pattern().spelling(), closure);
        return match(query, selector, last, new Reads(visibility, deadlineNanos))
                .thenCompose(found -> {
                    if (!closure().version().equals(closure.version())) {
                        return match(
                                query, selector, since, visibility, deadlineNanos); // the concept may just have gone
                    }
                    String term = query.pattern().spelling();
                    if (last.isPresent() || !isMeaningless(query.pattern(), found, closure)) {
                        return CompletableFuture.completedFuture(
                                last.map(kept -> Diagnostic.doubtful(term, kept.warning()))
                                        .map(found::withDiagnostic)
                                        .orElse(found));
                    }
                    return engine.submit(
                            deadlineNanos,
                            () -> found.withDiagnostic(Diagnostic.meaningless(
                                    term, closure.concepts().meaningless(term))));
                });
    }

    private static boolean isMeaningless(TagPattern pattern, PatternLookupResult found, TermClosure closure) {
        return found.found().isEmpty()
                && !found.mayBeIncomplete()
                && pattern instanceof TagPattern.Concept concept
                && !closure.knows(concept.concept())
                && closure.concepts().candidates(pattern.spelling()).isEmpty();
    }

    /**
     * Looks up entries for a caller that keeps only the instances with all of them. An instance is under every entry only if
     * one version of its record has them all.
     */
    public CompletionStage<LookupResult> findTogether(List<String> entries, Visibility visibility, long deadlineNanos) {
        Reads reads = new Reads(visibility, deadlineNanos);
        RecordCheck records = reads.recordCheck(closure());
        List<ResolvedTerm> terms = entries.stream().map(ResolvedTerm::exactly).toList();
        return reads.find(entries).thenCompose(stored -> {
            List<List<Hit>> hits = Hit.ofEach(entries, visibility.visible(entries, stored));
            return records.checkIntersection(terms, hits).thenApply(done -> applyCorrections(stored, hits, records));
        });
    }

    private static LookupResult applyCorrections(LookupResult stored, List<List<Hit>> hits, RecordCheck records) {
        return new LookupResult(
                hits.stream().map(ofEntry -> Hit.peers(ofEntry).toList()).toList(),
                records.isIncomplete() ? Optional.of(ReadGap.NO_RESPONSE) : stored.gap(),
                stored.expiryPaused(),
                stored.answered(),
                stored.nodes());
    }

    /** Returns reads of terms from the cluster. */
    public TermReads termReads(TermClosure closure, Visibility visibility, long deadlineNanos) {
        return new Reads(visibility, deadlineNanos).termReads(closure);
    }

    /** The reads of one request, which go to the cache or to the owners. */
    final class Reads implements TermSource {
        final Visibility visibility;
        final long deadlineNanos;

        private Reads(Visibility visibility, long deadlineNanos) {
            this.visibility = visibility;
            this.deadlineNanos = deadlineNanos;
        }

        RecordCheck recordCheck(TermClosure closure) {
            return new RecordCheck(cluster.context(), engine, closure, visibility, mismatches, deadlineNanos);
        }

        TermReads termReads(TermClosure closure) {
            return new TermReads(this, visibility, closure.version());
        }

        @Override
        public CompletionStage<LookupResult> find(String entry) {
            return find(List.of(entry));
        }

        CompletionStage<LookupResult> find(List<String> entries) {
            return cache.find(visibility.namespace(), entries, mode, deadlineNanos);
        }

        /** Fails with {@link InvalidArgument} if another node has more matches than fit into a message. */
        @Override
        public CompletionStage<PatternLookupResult> matchAll(MatchQuery query) {
            return match(query.limitedTo(MatchQuery.LIMIT_MAX), true)
                    .thenApply(visibility::visible)
                    .exceptionallyCompose(error -> CompletableFuture.failedFuture(
                            Futures.cause(error) instanceof InvalidArgument invalid
                                            && invalid.field().equals("limit")
                                    ? tooBroad(query.pattern())
                                    : error));
        }

        /** Returns the stored matches, including those that the caller may not see. */
        CompletionStage<PatternLookupResult> match(MatchQuery query, boolean exhaustive) {
            boolean isBehind = !ontologies.isCaughtUp();
            if (isBehind) {
                ontologies.checkHasVersion();
            }
            TagPattern pattern = query.pattern();
            if (pattern instanceof TagPattern.Name || pattern instanceof TagPattern.NamedShape) {
                // Other nodes get the IRIs, which every release understands.
                TermClosure closure = closure();
                try {
                    pattern = closure.concepts().resolveBriefly(pattern).get(0);
                } catch (InvalidArgument e) {
                    return answerUnresolved(pattern, e, closure, isBehind);
                }
            }
            MatchRead read = new MatchRead(visibility.namespace(), query.withPattern(pattern), exhaustive);
            Supplier<MatchFanOut> lookup =
                    () -> new MatchFanOut(read, engine, ontologies::isCurrent, cluster.context(), peers, deadlineNanos);
            CompletionStage<MatchFanOut.Gathered> gathered = isBehind
                    ? lookup.get().findWithAnyVersion()
                    : cache.read(read, mode, deadlineNanos, new MatchLoader(lookup));
            return gathered.thenApply(MatchFanOut.Gathered::merged);
        }
    }

    /** An ambiguous short name is an error, and an unknown one matches nothing. */
    private CompletionStage<PatternLookupResult> answerUnresolved(
            TagPattern name, InvalidArgument error, TermClosure closure, boolean isBehind) {
        if (closure.concepts().candidates(name.spelling()).size() > 1) {
            return CompletableFuture.failedFuture(error);
        }
        DegradedReason reason = isBehind ? DegradedReason.INCOMPLETE : DegradedReason.NONE;
        return engine.withSuggestions(error)
                .thenApply(unknown -> new PatternLookupResult(
                        List.of(), closure.version(), reason, List.of(unknown.reason()), Set.of()));
    }

    private InvalidArgument tooBroad(TagPattern pattern) {
        return new InvalidArgument(
                "pattern",
                pattern.spelling() + " matches too much to combine or filter: over " + MatchQuery.LIMIT_MAX
                        + " tags or " + engine.responseBytesMax() + " bytes on another node; use a narrower term");
    }
}
