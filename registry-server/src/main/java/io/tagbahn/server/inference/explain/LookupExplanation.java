// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference.explain;

import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.MatchMode;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Selector;
import io.tagbahn.model.ServiceName;
import io.tagbahn.semantics.Lookup;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.server.inference.ClusterInference;
import io.tagbahn.server.inference.Hit;
import io.tagbahn.server.inference.InferenceEngine;
import io.tagbahn.server.inference.ResolvedTerm;
import io.tagbahn.server.inference.TermReads;
import io.tagbahn.server.inference.Visibility;
import io.tagbahn.server.store.InstanceView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Collects what the explanation of one lookup rests on. It reads the available instances from the index; its user adds
 * the others. Run one step at a time.
 */
public final class LookupExplanation {

    /** The most available instances of one namespace that are examined. */
    static final int CANDIDATES_MAX = 10_000;

    private static final String INCOMPLETE =
            "this explanation may be incomplete, because not all instances could be examined";

    private record Key(Namespace namespace, InstanceId id) {

        static Key of(Candidate candidate) {
            return new Key(candidate.namespace(), candidate.instance().id());
        }
    }

    private final ClusterInference inference;
    private final InferenceEngine engine;
    private final TermClosure closure;
    private final List<Condition> conditions;
    private final Optional<ServiceName> service;
    private final Outcome outcome;
    private final long deadlineNanos;

    private final Map<Key, Candidate> candidates = new HashMap<>();
    private final List<String> broader = new ArrayList<>();
    private final Set<String> remarks = new LinkedHashSet<>();

    /**
     * What is to be explained.
     *
     * @param selector the filters that the lookup does not contain itself
     * @param service the service to explain; empty to explain the result as a whole
     */
    public record Question(Lookup lookup, Selector selector, Optional<ServiceName> service) {}

    /** Starts the explanation of a lookup's outcome. */
    public static CompletionStage<LookupExplanation> start(
            ClusterInference inference, Question question, Outcome outcome, long deadlineNanos) {
        InferenceEngine engine = inference.engine();
        return engine.submit(
                deadlineNanos, () -> new LookupExplanation(inference, engine, question, outcome, deadlineNanos));
    }

    private LookupExplanation(
            ClusterInference inference,
            InferenceEngine engine,
            Question question,
            Outcome outcome,
            long deadlineNanos) {
        this.inference = inference;
        this.engine = engine;
        this.closure = engine.closure();
        this.conditions = Condition.of(question.lookup(), question.selector(), closure);
        this.service = question.service();
        this.outcome = outcome;
        this.deadlineNanos = deadlineNanos;
    }

    /** Returns the only service whose instances the explanation can name, if there is one. */
    public Optional<ServiceName> onlyService() {
        return service.isEmpty() && conditions.get(0) instanceof Condition.Named named
                ? Optional.of(named.service())
                : service;
    }

    /** Adds a registration, which replaces what the index says about its instance. */
    public void addRegistered(Candidate candidate) {
        candidates.put(Key.of(candidate), candidate);
    }

    /** Returns the lost instances that the explanation would name, unless they have registered again in a form that it has not read. */
    public CompletionStage<List<Candidate>> blamed(List<Candidate> lost) {
        return engine.submit(() -> {
            CandidateMatcher matcher = new CandidateMatcher(closure, lost);
            return lost.stream()
                    .filter(each -> !candidates.containsKey(Key.of(each)))
                    .filter(each -> service.map(each.instance().serviceName()::equals)
                            .orElseGet(() -> conditions.get(0).accepts(each, matcher)))
                    .toList();
        });
    }

    /** Adds a lost instance, unless it has registered again. */
    public void addLost(Candidate candidate) {
        candidates.putIfAbsent(Key.of(candidate), candidate);
    }

    /** Adds a sentence about the explanation itself to its end. */
    public void remark(String sentence) {
        remarks.add(sentence);
    }

    public void markIncomplete() {
        remark(INCOMPLETE);
    }

    /** Reads a namespace's available instances of the service in question, or else those that meet the first condition. */
    public CompletionStage<Void> readAvailable(Visibility visibility) {
        TermReads reads = inference.termReads(closure, visibility, deadlineNanos);
        List<ResolvedTerm> selecting = service.map(name -> List.of(ResolvedTerm.exactly(name)))
                .orElse(conditions.get(0).terms());
        List<ResolvedTerm> others = conditions.stream()
                .skip(service.isPresent() ? 0 : 1)
                .flatMap(condition -> condition.terms().stream())
                .toList();
        return reads.read(selecting)
                .thenCompose(selected -> Hit.count(selected) == 0
                        ? CompletableFuture.completedFuture(List.<Candidate>of())
                        : reads.read(others).thenCompose(more -> engine.submit(() -> joined(selected, more))))
                .thenAccept(found -> {
                    found.forEach(this::addRegistered);
                    if (reads.degradedReason() == DegradedReason.INCOMPLETE || reads.isOutdated()) {
                        markIncomplete();
                    }
                });
    }

    private List<Candidate> joined(List<Hit> selected, List<Hit> more) {
        Map<InstanceId, Candidate> byId = new HashMap<>();
        for (Hit hit : selected) {
            for (InstanceView peer : hit.peers()) {
                if (byId.size() < CANDIDATES_MAX) {
                    byId.computeIfAbsent(
                            peer.instance().id(), id -> new Candidate(peer.instance(), new ArrayList<>(), List.of()));
                } else if (!byId.containsKey(peer.instance().id())) {
                    markIncomplete();
                }
            }
        }
        for (List<Hit> hits : List.of(selected, more)) {
            for (Hit hit : hits) {
                for (InstanceView peer : hit.peers()) {
                    Candidate candidate = byId.get(peer.instance().id());
                    if (candidate != null) {
                        candidate.entries().add(hit.match().tag());
                    }
                }
            }
        }
        return List.copyOf(byId.values());
    }

    /** For each required concept that has no available instance, finds the nearest broader concept that has some. */
    public CompletionStage<Void> readBroader(Visibility visibility) {
        TermReads reads = inference.termReads(closure, visibility, deadlineNanos);
        CompletionStage<Void> done = CompletableFuture.completedFuture(null);
        for (Condition condition : conditions) {
            if (condition instanceof Condition.Required required && isWidenable(required)) {
                done = done.thenCompose(earlier -> reads.read(required.terms()))
                        .thenCompose(hits -> Hit.count(hits) == 0
                                ? widen(required.terms().get(0), reads, visibility.namespace())
                                : CompletableFuture.completedFuture(null));
            }
        }
        return done;
    }

    private static boolean isWidenable(Condition.Required required) {
        ResolvedTerm first = required.terms().get(0);
        return first.concept().isPresent()
                && first.queries().stream().allMatch(query -> query.mode() == MatchMode.SPECIALISE);
    }

    private CompletionStage<Void> widen(ResolvedTerm term, TermReads reads, Namespace namespace) {
        return engine.submit(() -> term.ancestors(closure))
                .thenCompose(ancestors -> widen(term, ancestors, reads, namespace));
    }

    private CompletionStage<Void> widen(
            ResolvedTerm term, List<ResolvedTerm.Ancestor> ancestors, TermReads reads, Namespace namespace) {
        if (ancestors.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        ResolvedTerm.Ancestor nearest = ancestors.get(0);
        return reads.readUnder(term, List.of(nearest)).thenCompose(hits -> {
            if (Hit.count(hits) == 0) {
                return widen(term, ancestors.subList(1, ancestors.size()), reads, namespace);
            }
            return engine.submit(() -> ExplanationText.names(services(hits)))
                    .thenAccept(names -> broader.add("nothing under " + CandidateMatcher.name(term, closure)
                            + " is available, but the broader concept "
                            + ExplanationText.quoted(closure.concepts().nameOf(nearest.concept())) + " has " + names
                            + (namespace.isDefault() ? "" : " in the namespace " + ExplanationText.quoted(namespace))));
        });
    }

    private static List<String> services(List<Hit> hits) {
        return hits.stream()
                .flatMap(hit -> hit.peers().stream())
                .map(peer -> peer.instance().serviceName().value())
                .toList();
    }

    /**
     * Returns the explanation.
     *
     * @param searched the namespaces of the lookup in the order in which it tries them
     */
    public CompletionStage<List<String>> conclude(List<Namespace> searched) {
        return engine.submit(() -> {
            List<Candidate> examined = candidates.values().stream()
                    .filter(candidate -> service.isEmpty()
                            || service.get().equals(candidate.instance().serviceName()))
                    .toList();
            Diagnosis diagnosis = new Diagnosis(closure, conditions, outcome, searched, examined);
            ExplanationText sentences = service.map(diagnosis::ofService).orElseGet(() -> diagnosis.ofResult(broader));
            return sentences.endWith(List.copyOf(remarks));
        });
    }
}
