// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Diagnostic;
import io.tagbahn.model.Diagnostics;
import io.tagbahn.model.Freshness;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.QueryResult;
import io.tagbahn.model.Rank;
import io.tagbahn.model.RankedInstance;
import io.tagbahn.model.TermMatch;
import io.tagbahn.server.limits.ResponseMemory;
import io.tagbahn.server.store.InstanceView;
import io.tagbahn.server.store.Utf8;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One query over several terms. The tags of an instance are on different nodes, so the coordinator reads each term
 * with the ordinary lookups, and joins the results.
 *
 * <p>The terms are not read at one instant, so a row of the join stands only if one version of the instance's record supports
 * it: all its hits have one fingerprint, and that fingerprint is known to meet no excluded term. The {@link RecordCheck}
 * decides the other rows. For example, a canary that is registering may be under {@code card}, and not yet under {@code canary}.
 */
final class MultiTermLookup {

    /** An upper bound on the encoded size of a row or a match, without its strings and its instance. */
    private static final int FIXED_BYTES = 64;

    /** A join of up to this many instances takes less time than handing it to a matching thread. */
    private static final int BRIEF_JOIN_MAX = 256;

    /** The approximate heap for one instance in the join and in the result. */
    private static final int ROW_BYTES = 200;

    private final ResponseMemory memory = new ResponseMemory();
    private final QueryPlan plan;
    private final InferenceEngine engine;
    private final TermReads reads;
    private final TermReads exclusionReads;
    private final RecordCheck records;

    /** The records that meet no excluded term. Null if the query excludes nothing. */
    private final MismatchCache.@Nullable Mismatches passed;

    private final long deadlineNanos;

    // One stage runs at a time, so these need no lock.
    private final List<List<Hit>> hits = new ArrayList<>();
    private final List<Hit> excluded = new ArrayList<>();
    private final List<String> unmet = new ArrayList<>();
    private @Nullable Relevance relevance;

    private final Substitutes substitutes;

    /** The fingerprints for which a sample record has already been requested. */
    private final Set<Long> sampled = new HashSet<>();

    MultiTermLookup(
            QueryPlan plan,
            InferenceEngine engine,
            Supplier<TermReads> reads,
            RecordCheck records,
            long deadlineNanos) {
        this.plan = plan;
        this.engine = engine;
        this.reads = reads.get();
        this.exclusionReads = reads.get();
        this.substitutes = new Substitutes(plan, this.reads, hits, this::join);
        this.records = records;
        this.passed = plan.excluded().isEmpty() ? null : records.mismatchesOf(plan.excluded());
        this.deadlineNanos = deadlineNanos;
    }

    /** Marks the result as incomplete, because this node may lack an ontology change that would add matches. */
    void markBehind(String cause) {
        reads.markBehind(cause);
    }

    /** Returns the result, or empty if the ontologies changed meanwhile. */
    CompletionStage<Optional<MultiTermLookupResult>> find() {
        return read().thenCompose(done -> join())
                .thenCompose(rows ->
                        QueryJoin.isMiss(plan, rows) ? afterNoMatch(rows) : CompletableFuture.completedFuture(rows))
                .thenCompose(this::rank)
                .whenComplete((result, error) -> memory.close());
    }

    private CompletionStage<Void> read() {
        return reads.readEach(plan.terms()).thenAcceptBoth(exclusionReads.read(plan.excluded()), (found, unwanted) -> {
            found.forEach(ofTerm -> hits.add(new ArrayList<>(ofTerm)));
            excluded.addAll(unwanted);
        });
    }

    private CompletionStage<Optional<MultiTermLookupResult>> rank(List<QueryJoin.Row> rows) {
        if (reads.isOutdated() || exclusionReads.isOutdated()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        Supplier<Optional<MultiTermLookupResult>> work = () -> Optional.of(result(rows));
        return needsSuggestions() ? engine.submit(deadlineNanos, work) : compute(rows.size(), work);
    }

    /** Returns whether the result needs a search for similar names, which takes too long for an event loop. */
    private boolean needsSuggestions() {
        return plan.writtenTerms()
                .anyMatch(term ->
                        isMeaningless(term) && !plan.closure().concepts().hasSuggestionsFor(term.text()));
    }

    private CompletionStage<List<QueryJoin.Row>> join() {
        memory.add(ROW_BYTES * new QueryJoin(plan, hits, excluded, null).rowsMax());
        return joinUntilCertain();
    }

    private CompletionStage<List<QueryJoin.Row>> joinUntilCertain() {
        return compute(size(), () -> verify(rows(plan.clauses()))).thenCompose(Function.identity());
    }

    /** Returns the rows if no instance is in doubt. Otherwise it corrects the hits, and joins them again. */
    private CompletionStage<List<QueryJoin.Row>> verify(List<QueryJoin.Row> rows) {
        List<InstanceId> doubtful = findDoubtful(rows);
        if (!doubtful.isEmpty()) {
            return correct(doubtful);
        }
        // An instance that meets none of the terms may still be a substitute.
        List<ResolvedTerm> wanted = plan.query().substitutes() ? List.of() : plan.terms();
        return records.findMissed(
                        reads.retagged(), reads.nodes(), wanted, rows.stream().map(QueryJoin.Row::view))
                .thenCompose(missed -> {
                    if (records.isIncomplete()) {
                        reads.markIncomplete();
                    }
                    return missed.isEmpty() ? CompletableFuture.completedFuture(rows) : correct(missed);
                });
    }

    /** Returns the instances whose records are needed next. One record usually decides all rows that have its fingerprint. */
    private List<InstanceId> findDoubtful(List<QueryJoin.Row> rows) {
        if (passed == null && plan.terms().size() == 1) {
            return List.of();
        }
        Predicate<InstanceView> isUnchanged = records.unchanged(nodes());
        List<InstanceId> doubtful = new ArrayList<>();
        Set<Long> samples = new HashSet<>();
        for (QueryJoin.Row row : rows) {
            InstanceView view = row.view();
            boolean isCertain = isUnchanged.test(view)
                    || (!row.isMixed() && (passed == null || passed.contains(view.fingerprint())));
            if (!isCertain
                    && (row.isMixed()
                            || !view.hasFingerprint()
                            || sampled.contains(view.fingerprint())
                            || samples.add(view.fingerprint()))) {
                doubtful.add(view.instance().id());
            }
        }
        sampled.addAll(samples);
        return Collections.unmodifiableList(doubtful);
    }

    private CompletionStage<List<QueryJoin.Row>> correct(List<InstanceId> doubtful) {
        List<List<Hit>> all = new ArrayList<>(hits);
        all.add(excluded);
        return records.correct(doubtful, all, this::readAgain)
                .thenAccept(this::rememberPassed)
                .thenCompose(done -> joinUntilCertain());
    }

    /** Remembers the fingerprints of the records that meet no excluded term. */
    private void rememberPassed(List<InstanceView> used) {
        if (passed != null) {
            Set<InstanceId> unwanted = Hit.ids(excluded);
            used.stream()
                    .filter(view -> !unwanted.contains(view.instance().id()))
                    .mapToLong(InstanceView::fingerprint)
                    .forEach(passed::add);
        }
    }

    /** Repeats the reads so far. Returns the hits of each term, and then those of the excluded terms. */
    private CompletionStage<List<List<Hit>>> readAgain(TermReads again) {
        List<CompletionStage<List<Hit>>> found = new ArrayList<>();
        for (ResolvedTerm term : plan.terms()) {
            found.add(TermReads.concatenate(
                    List.of(again.read(List.of(term)), again.readUnder(term, substitutes.widenedTo(found.size())))));
        }
        found.add(again.read(plan.excluded()));
        return TermReads.collectInOrder(found);
    }

    private Set<String> nodes() {
        Set<String> nodes = new HashSet<>(reads.nodes());
        nodes.addAll(exclusionReads.nodes());
        return nodes;
    }

    private List<QueryJoin.Row> rows(List<QueryPlan.Clause> clauses) {
        if (relevance == null && plan.query().rank() == Rank.RELEVANCE) {
            relevance = new Relevance(hits.subList(0, plan.preferTo()));
        }
        return new QueryJoin(plan, hits, excluded, relevance).rows(clauses);
    }

    private long size() {
        return hits.stream().mapToLong(Hit::count).sum() + Hit.count(excluded);
    }

    private <T> CompletionStage<T> compute(long instances, Supplier<T> work) {
        return instances <= BRIEF_JOIN_MAX
                ? CompletableFuture.completedFuture(work.get())
                : engine.submit(deadlineNanos, work);
    }

    // ------------------------------------------------------------ substitutes

    private CompletionStage<List<QueryJoin.Row>> afterNoMatch(List<QueryJoin.Row> rows) {
        if (reads.degradedReason() == DegradedReason.INCOMPLETE) {
            // A substitute must not stand in for a match that is only hidden.
            return CompletableFuture.completedFuture(rows);
        }
        return compute(size(), () -> new QueryJoin(plan, hits, excluded, null).missingClauses())
                .thenCompose(missing -> {
                    missing.forEach(clause -> unmet.add(describe(clause)));
                    if (!plan.query().substitutes()) {
                        return CompletableFuture.completedFuture(rows);
                    }
                    // A deep hierarchy takes too long for an event loop.
                    return engine.submit(deadlineNanos, () -> substitutes.ancestors(missing))
                            .thenCompose(ancestors -> substitutes.find(ancestors, rows));
                });
    }

    private String describe(QueryPlan.Clause clause) {
        String filters = (plan.query().where().conditions().isEmpty() ? "" : " and the 'where' conditions")
                + (plan.excluded().isEmpty() ? "" : " without matching a 'not' term");
        return plan.terms().subList(clause.from(), clause.to()).stream()
                .map(ResolvedTerm::text)
                .collect(Collectors.joining(" or ", "no instance matches ", filters));
    }

    // ------------------------------------------------------------ the result

    private MultiTermLookupResult result(List<QueryJoin.Row> rows) {
        if (exclusionReads.degradedReason() == DegradedReason.INCOMPLETE && !records.isRecovering()) {
            throw exclusionReads.incomplete("cannot tell which instances the not terms exclude");
        }
        int total = rows.size();
        List<QueryJoin.Row> best = QueryJoin.best(rows, plan.query().limit());
        List<List<Reason>> reasons = best.stream().map(this::reasons).toList();
        Map<Reason, TermMatch> matches = matches(reasons);
        List<RankedInstance> instances = new ArrayList<>(best.size());
        long bytes = 0;
        for (int i = 0; i < best.size(); i++) {
            QueryJoin.Row row = best.get(i);
            List<TermMatch> ofRow = reasons.get(i).stream().map(matches::get).toList();
            instances.add(new RankedInstance(row.view().instance(), ofRow, row.preferred(), row.score()));
            bytes += FIXED_BYTES + row.view().encodedBytesMax() + bytes(ofRow);
            if (bytes > engine.responseBytesMax()) {
                throw engine.responseTooLarge();
            }
        }
        List<Diagnostic> warnings = new ArrayList<>();
        plan.writtenTerms().forEach(term -> warning(term).ifPresent(warnings::add));
        Diagnostics hints = reads.diagnostics()
                .plus(exclusionReads.diagnostics())
                .plus(Diagnostics.ofEntries(warnings))
                .distinct()
                .sorted()
                .plus(unmet);
        DegradedReason degraded = reads.degradedReason().worst(exclusionReads.degradedReason());
        return new MultiTermLookupResult(
                new QueryResult(instances, total, plan.closure().version(), hints, degraded, Freshness.NOW),
                nodes(),
                bytes);
    }

    /** Returns the warning for a term that has lost its concept, or that means nothing. */
    private Optional<Diagnostic> warning(ResolvedTerm term) {
        return isMeaningless(term)
                ? Optional.of(Diagnostic.meaningless(
                        term.text(), plan.closure().concepts().meaningless(term.text())))
                : term.kept().map(last -> Diagnostic.doubtful(term.text(), last.warning()));
    }

    private boolean isMeaningless(ResolvedTerm term) {
        return term.isUnknown(plan.closure())
                && reads.degradedReason() != DegradedReason.INCOMPLETE
                && Stream.concat(hits.stream().flatMap(List::stream), excluded.stream())
                        .filter(hit -> !hit.peers().isEmpty())
                        .noneMatch(hit -> hit.match().tag().equals(term.text())
                                || hit.query().filter(term.queries()::contains).isPresent());
    }

    /** A hit of a term. It is compared by identity, because a hit can list very many instances. */
    private record Reason(int term, Hit hit) {
        @Override
        @SuppressWarnings("ReferenceEquality")
        public boolean equals(@Nullable Object other) {
            return other instanceof Reason reason && reason.term == term && reason.hit == hit;
        }

        @Override
        public int hashCode() {
            return 31 * term + hit.match().tag().hashCode();
        }
    }

    private List<Reason> reasons(QueryJoin.Row row) {
        List<Reason> reasons = new ArrayList<>();
        for (int term = 0; term < plan.preferTo(); term++) {
            Hit hit = row.reason(term);
            if (hit != null) {
                reasons.add(new Reason(term, hit));
            }
        }
        return reasons;
    }

    /** Describes each distinct reason once. */
    private Map<Reason, TermMatch> matches(List<List<Reason>> reasons) {
        Set<Reason> distinct = new HashSet<>();
        reasons.forEach(distinct::addAll);
        Predicate<Hit> needsAxioms = hit -> hit.query().isPresent()
                && (plan.query().explain() || hit.ancestor().isPresent());
        Explainer explainer = new Explainer(
                plan.closure(),
                distinct.stream()
                        .map(Reason::hit)
                        .filter(needsAxioms)
                        .map(hit -> hit.match().tag())
                        .collect(Collectors.toSet()));
        Map<Reason, TermMatch> matches = new HashMap<>();
        for (Reason reason : distinct) {
            Hit hit = reason.hit();
            String tag = hit.match().tag();
            List<String> axioms = new ArrayList<>();
            hit.ancestor().ifPresent(ancestor -> axioms.addAll(ancestor.axioms()));
            if (needsAxioms.test(hit)) {
                axioms.addAll(explainer.explain(hit.query().orElseThrow(), tag));
            }
            Optional<String> ancestor =
                    hit.ancestor().map(above -> above.concept().value());
            String term = plan.terms().get(reason.term()).text();
            OptionalDouble share = relevance == null
                    ? OptionalDouble.empty()
                    : OptionalDouble.of(Relevance.rounded(relevance.share(reason.term(), hit)));
            matches.put(reason, new TermMatch(term, tag, hit.degree(), hit.distance(), axioms, ancestor, share));
        }
        return matches;
    }

    private static long bytes(List<TermMatch> matches) {
        long bytes = 0;
        for (TermMatch match : matches) {
            bytes += FIXED_BYTES + Utf8.length(match.term()) + Utf8.length(match.tag());
            bytes += Utf8.length(match.ancestor().orElse(""));
            for (String axiom : match.explanation()) {
                bytes += Long.BYTES + Utf8.length(axiom);
            }
        }
        return bytes;
    }
}
