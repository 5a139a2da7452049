// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.Availability;
import io.tagbahn.model.Diagnostic;
import io.tagbahn.model.Diagnostics;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Match;
import io.tagbahn.model.Selector;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.internal.closure.ConceptHistory.LastMeaning;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.server.cluster.read.LookupResult;
import io.tagbahn.server.inference.PatternLookupResult.Found;
import io.tagbahn.server.store.InstanceView;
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
import java.util.stream.Collectors;

/** One lookup of a concept or pattern, whose result lists tags. Its steps are those of a {@link MultiTermLookup}, and one runs at a time. */
final class PatternLookup {

    private final MatchQuery query;
    private final Selector selector;
    private final ClusterInference.Reads cluster;
    private final InferenceEngine engine;
    private final TermClosure closure;
    private final RecordCheck records;

    /** The pattern, and then each tag that the selector requires. */
    private final List<ResolvedTerm> terms = new ArrayList<>(1);

    /** The hits of each term. */
    private final List<List<Hit>> hits = new ArrayList<>(1);

    /** Whether the owners' matches are already the result: filtered, in order, explained and within the limit. */
    private boolean isRanked;

    /** @param last the pattern's last meaning, if a watch keeps it */
    PatternLookup(
            MatchQuery query,
            Selector selector,
            Optional<LastMeaning> last,
            ClusterInference.Reads cluster,
            InferenceEngine engine) {
        this.query = last.filter(kept -> !kept.isRemoved())
                .map(kept -> query.withPattern(kept.patterns().get(0)))
                .orElse(query);
        this.selector = selector;
        this.cluster = cluster;
        this.engine = engine;
        this.closure = engine.closure();
        this.records = cluster.recordCheck(closure);
        plan(last.filter(LastMeaning::isRemoved));
    }

    private void plan(Optional<LastMeaning> removed) {
        MatchQuery unexplained = new MatchQuery(query.pattern(), query.mode(), query.subjects(), false, query.limit());
        terms.add(
                removed.isPresent()
                        ? ResolvedTerm.kept(
                                        "pattern", query.pattern().spelling(), removed.get(), unexplained::withPattern)
                                .withoutEntry()
                        : ResolvedTerm.matching(unexplained));
        selector.entries().forEach(entry -> terms.add(ResolvedTerm.exactly(entry)));
    }

    CompletionStage<PatternLookupResult> find() {
        return read().thenCompose(this::verify).thenApply(this::rank);
    }

    /** Fills in the hits. Returns the pattern's matches, with the marks and the nodes of all reads. */
    private CompletionStage<PatternLookupResult> read() {
        if (!selector.isNone() || isRemoved()) {
            return readAll();
        }
        // The owners can apply the limit, unless matches that the caller may not see or cannot call use it up.
        return cluster.match(query, false).thenCompose(stored -> {
            PatternLookupResult visible = cluster.visibility.visible(stored);
            boolean isFull = visible.found().size() == query.limit();
            boolean isConfirmed =
                    visible.found().stream().anyMatch(each -> availability(each) == Availability.CONFIRMED);
            if (stored.found().size() < query.limit() || (isFull && isConfirmed)) {
                return acceptRanked(visible);
            }
            // A concept that is too broad to read whole keeps its first matches, because they are better than an error.
            return readAll()
                    .exceptionallyCompose(error -> isFull && Futures.cause(error) instanceof InvalidArgument
                            ? acceptRanked(visible)
                            : CompletableFuture.failedFuture(error));
        });
    }

    private CompletionStage<PatternLookupResult> acceptRanked(PatternLookupResult visible) {
        isRanked = true;
        return CompletableFuture.completedFuture(addHits(visible));
    }

    private CompletionStage<PatternLookupResult> readAll() {
        CompletionStage<PatternLookupResult> matched = isRemoved()
                ? readRemoved()
                : cluster.matchAll(terms.get(0).queries().get(0));
        return matched.thenApply(this::addHits).thenCombine(cluster.find(selector.entries()), this::addRequiredTags);
    }

    private static Availability availability(Found found) {
        return Availability.ofBest(found.peers().stream().map(InstanceView::instance));
    }

    private boolean isRemoved() {
        return terms.get(0).kept().isPresent();
    }

    /** Matches the terms that were under a removed concept. Several of them may match the same tag. */
    private CompletionStage<PatternLookupResult> readRemoved() {
        TermReads reads = cluster.termReads(closure);
        return reads.read(List.of(terms.get(0))).thenApply(all -> {
            Set<String> seen = new HashSet<>();
            List<Found> best = all.stream()
                    .sorted(Hit.BEST_FIRST.thenComparingInt(hit -> -hit.peers().size()))
                    .filter(hit -> seen.add(hit.match().tag()))
                    .map(hit -> new Found(hit.match(), hit.peers()))
                    .toList();
            return new PatternLookupResult(
                    best, closure.version(), reads.degradedReason(), List.of(), reads.nodes(), reads.retagged());
        });
    }

    private PatternLookupResult addHits(PatternLookupResult matched) {
        List<Hit> ofPattern = new ArrayList<>(matched.found().size());
        matched.found()
                .forEach(
                        each -> ofPattern.add(new Hit(each.match(), each.peers(), Optional.empty(), Optional.empty())));
        hits.add(ofPattern);
        return matched;
    }

    private PatternLookupResult addRequiredTags(PatternLookupResult matched, LookupResult tagged) {
        hits.addAll(Hit.ofEach(selector.entries(), tagged));
        Set<String> nodes = new HashSet<>(matched.nodes());
        nodes.addAll(tagged.nodes());
        return new PatternLookupResult(
                matched.found(),
                matched.ontologyVersion(),
                matched.degradedReason().worst(tagged.degradedReason()),
                matched.diagnostics(),
                nodes,
                matched.retagged());
    }

    /** Replaces the hits of each instance in doubt with those of its record. */
    private CompletionStage<PatternLookupResult> verify(PatternLookupResult matched) {
        return records.findMissed(matched.retagged(), matched.nodes(), List.of(terms.get(0)), Hit.peers(hits.get(0)))
                .thenCompose(missed -> missed.isEmpty() ? checkRequiredTags(matched) : addMissed(missed, matched));
    }

    private CompletionStage<PatternLookupResult> addMissed(List<InstanceId> missed, PatternLookupResult matched) {
        isRanked = false;
        return records.correct(missed, hits, reads -> reads.readEach(terms)).thenCompose(used -> verify(matched));
    }

    /** Continues on a matching thread if there is work left, because the hits may be too many for an event loop. */
    private CompletionStage<PatternLookupResult> checkRequiredTags(PatternLookupResult matched) {
        return isRanked
                ? CompletableFuture.completedFuture(matched)
                : engine.submit(cluster.deadlineNanos, () -> records.checkIntersection(terms, hits))
                        .thenCompose(Function.identity())
                        .thenApply(done -> matched);
    }

    private PatternLookupResult rank(PatternLookupResult matched) {
        List<Found> found = isRanked ? matched.found() : best();
        // Near misses explain an empty result, which a record may have filled.
        List<String> diagnostics = matched.found().isEmpty() && !found.isEmpty()
                ? Diagnostics.from(matched.diagnostics()).termWarnings()
                : matched.diagnostics();
        PatternLookupResult result = new PatternLookupResult(
                found,
                matched.ontologyVersion(),
                matched.degradedReason().worst(records.degradedReason()),
                diagnostics,
                matched.nodes());
        return query.limitDiagnostic(found.size())
                .map(Diagnostic::hint)
                .map(result::withDiagnostic)
                .orElse(result);
    }

    /** Returns the best tags that have an instance which the selector accepts. */
    private List<Found> best() {
        List<Set<InstanceId>> tagged = hits.stream().skip(1).map(Hit::ids).toList();
        Predicate<InstanceView> isSelected = peer -> selector.where().accepts(peer.instance())
                && tagged.stream().allMatch(ids -> ids.contains(peer.instance().id()));
        // A record check adds further hits for a tag.
        Map<String, Found> byTag = new LinkedHashMap<>();
        hits.get(0).sort(Hit.BEST_FIRST);
        for (Hit hit : hits.get(0)) {
            List<InstanceView> selected = hit.filtered(isSelected).peers();
            if (!selected.isEmpty()) {
                byTag.computeIfAbsent(hit.match().tag(), tag -> new Found(hit.match(), new ArrayList<>()))
                        .peers()
                        .addAll(selected);
            }
        }
        List<Found> found = Availability.limit(byTag.values(), query.limit(), PatternLookup::availability);
        // No axiom explains the matches of a removed concept any longer.
        List<Found> explained = query.explain() && !isRemoved() ? explain(found) : found;
        engine.checkSize(explained);
        return explained;
    }

    private List<Found> explain(List<Found> found) {
        Explainer explainer = new Explainer(
                engine.closure(), found.stream().map(each -> each.match().tag()).collect(Collectors.toSet()));
        List<Found> explained = new ArrayList<>(found.size());
        for (Found each : found) {
            Match match = each.match();
            List<String> axioms = explainer.explain(query, match.tag());
            explained.add(new Found(new Match(match.tag(), match.degree(), match.distance(), axioms), each.peers()));
        }
        return explained;
    }
}
