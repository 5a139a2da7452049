// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.matching;

import io.tagbahn.model.Degree;
import io.tagbahn.model.Diagnostic;
import io.tagbahn.model.Diagnostics;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Match;
import io.tagbahn.model.MatchMode;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagPattern;
import io.tagbahn.model.Term;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.internal.axioms.PlainNames;
import io.tagbahn.semantics.internal.closure.Concepts;
import io.tagbahn.semantics.internal.closure.Score;
import io.tagbahn.semantics.internal.closure.Segment;
import io.tagbahn.semantics.internal.closure.TagFacts;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.closure.WorkLimit;
import io.tagbahn.semantics.internal.description.DescriptionText;
import io.tagbahn.semantics.internal.description.Facts;
import io.tagbahn.semantics.internal.description.OwnedIri;
import io.tagbahn.semantics.internal.selection.Providers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** One query's run over the segments of a {@link TagIndex} and the plain names of its closure. */
final class IndexSearch {

    /** Maximum tags listed per mode in a near-miss diagnostic. */
    private static final int NEAR_MISSES_MAX = 3;

    // The cost of larger operations, in steps of a WorkLimit.
    private static final int STEPS_PER_MATCH = 16;
    private static final int STEPS_PER_AXIOM = 128;
    private static final int STEPS_PER_SUGGESTION = 4_096;

    private static final Comparator<Scored> BEST_FIRST = Comparator.comparing(Scored::match, Match.BEST_FIRST);

    private final TermClosure closure;
    private final List<Segment> segments;
    private final Predicate<String> isRegistered;
    private final WorkLimit work;

    /**
     * A match that is not explained yet.
     *
     * @param indexed the tag itself, or the term that stands for a plain name
     * @param isService whether it is a plain name that stands for a service only
     */
    private record Scored(Match match, TagPattern pattern, String indexed, boolean otherWay, boolean isService) {
        static Scored of(String tag, TagPattern pattern, String indexed, long score, boolean isService) {
            Match match = new Match(tag, Score.degree(score), Score.steps(score), List.of());
            return new Scored(match, pattern, indexed, Score.isOtherWay(score), isService);
        }
    }

    IndexSearch(TermClosure closure, List<Segment> segments, Predicate<String> isRegistered, WorkLimit work) {
        this.closure = closure;
        this.segments = segments;
        this.isRegistered = isRegistered;
        this.work = work;
    }

    /** @param limit replaces the query's own */
    MatchResult match(MatchQuery query, int limit, Predicate<String> isInUse) {
        List<TagPattern> patterns = closure.concepts().resolve(query.pattern());
        Diagnostics diagnostics = diagnostics(query.pattern(), patterns.get(0));
        List<Scored> best = bestFirst(query, patterns, limit);
        Predicate<Scored> counts = each -> isInUse.test(each.match().tag());
        List<String> nearMisses = best.stream().noneMatch(counts) ? nearMisses(query, patterns, counts) : List.of();
        return result(query, best, diagnostics.plus(nearMisses), nearMisses);
    }

    MatchResult matchAll(MatchQuery query) {
        List<TagPattern> patterns = closure.concepts().resolve(query.pattern());
        return result(query, bestFirst(query, patterns, Integer.MAX_VALUE), List.of(), List.of());
    }

    /**
     * @param inGroups the positions of the providers that select only some hosts of their tags. A later provider may
     *     select the same tags again.
     */
    MatchResult select(List<String> providers, Set<Integer> inGroups, int tagsMax) {
        List<Match> matches = new ArrayList<>();
        Set<String> taken = new HashSet<>();
        Set<String> serviceNames = new HashSet<>();
        for (int i = 0; i < providers.size() && matches.size() < tagsMax; i++) {
            for (Scored each : selectedBy(providers.get(i))) {
                String tag = each.match().tag();
                if (inGroups.contains(i) ? !taken.contains(tag) : taken.add(tag)) {
                    matches.add(new Match(tag, Degree.EXACT, i + 1, List.of()));
                    if (each.isService()) {
                        serviceNames.add(tag);
                    }
                }
            }
        }
        matches.sort(Match.BEST_FIRST);
        return new MatchResult(matches, List.of(), List.of(), serviceNames);
    }

    List<String> diagnose(Providers providers, boolean hasTags, Predicate<String> isTag) {
        List<Diagnostic> diagnostics =
                new ArrayList<>(Diagnostics.from(providers.diagnostics()).entries());
        providers.unknownTerms().forEach((term, warning) -> {
            if (!isTag.test(term)) {
                diagnostics.add(Diagnostic.unknown(term, warning));
            }
        });
        if (!hasTags && !providers.iris().isEmpty()) {
            String first = providers.iris().getFirst();
            String shown = DescriptionText.withOriginalNames("<" + first + ">");
            diagnostics.add(Diagnostic.hint(
                    isDescribed(first)
                            ? shown
                                    + " matches only if the statements of several versions or copies are combined, "
                                    + "so none of its hosts does"
                            : "no host offers any value of ?provider, such as " + shown));
        }
        return withReasonerHints(diagnostics);
    }

    private boolean isDescribed(String provider) {
        return Concepts.iri(provider)
                .map(name ->
                        new TagPattern.Shape(Optional.empty(), Optional.of(Facts.SPECIALIZATION_OF), Optional.of(name)))
                .filter(link -> hasMatch(MatchQuery.of(link)))
                .isPresent();
    }

    private List<Scored> selectedBy(String provider) {
        try {
            TagPattern term = new TagPattern.Concept(new Iri(provider));
            return bestFirst(MatchQuery.of(term), List.of(term), Integer.MAX_VALUE);
        } catch (InvalidArgument e) {
            return List.of(); // a rule or the query has made an IRI that no tag can have
        }
    }

    private MatchResult result(MatchQuery query, List<Scored> best, List<String> diagnostics, List<String> nearMisses) {
        List<Match> matches = new ArrayList<>(best.size());
        Set<String> serviceNames = new HashSet<>();
        for (Scored each : best) {
            matches.add(query.explain() ? explain(each) : each.match());
            if (each.isService()) {
                serviceNames.add(each.match().tag());
            }
        }
        return new MatchResult(matches, diagnostics, nearMisses, serviceNames);
    }

    boolean hasMatch(MatchQuery query) {
        List<TagPattern> patterns = closure.concepts().resolveOrNothing(query.pattern());
        return !patterns.isEmpty() && !bestFirst(query, patterns, 1).isEmpty();
    }

    private Diagnostics diagnostics(TagPattern written, TagPattern resolved) {
        List<Diagnostic> diagnostics = new ArrayList<>();
        if (written instanceof TagPattern.Concept concept && !closure.knows(concept.concept())) {
            List<Iri> candidates = closure.concepts().candidates(concept.spelling());
            if (candidates.size() > 1) {
                diagnostics.add(Diagnostic.hint(closure.concepts().ambiguity(concept.spelling(), candidates)));
            }
        }
        if (resolved instanceof TagPattern.Concept concept) {
            warnAbout(concept.concept(), diagnostics);
        } else if (resolved instanceof TagPattern.Shape shape) {
            shape.subject().ifPresent(term -> warnAbout(term, diagnostics));
            shape.predicate().ifPresent(term -> warnAbout(term, diagnostics));
            shape.object().ifPresent(term -> warnAbout(term, diagnostics));
            shape.predicate()
                    .filter(term -> closure.derivation().concludedPredicates().contains(term.value()))
                    .ifPresent(term -> diagnostics.add(Diagnostic.hint("a rule concludes statements with " + term
                            + ", but a pattern matches only registered tags; let a rule conclude a type, as in"
                            + " (?provider rdf:type :concept), and ask for that concept, or select with SPARQL")));
        }
        return withReasonerHints(diagnostics);
    }

    private Diagnostics withReasonerHints(List<Diagnostic> diagnostics) {
        return Diagnostics.ofEntries(diagnostics)
                .plus(closure.derivation().diagnostics())
                .plus(closure.facts().map(TagFacts::incomplete).orElse(List.of()));
    }

    private void warnAbout(Term term, List<Diagnostic> diagnostics) {
        if (term instanceof Iri iri && !closure.knows(iri) && !OwnedIri.isOwned(iri)) {
            work.spend(STEPS_PER_SUGGESTION);
            Diagnostic warning = Diagnostic.hint(closure.unknown(iri));
            if (!diagnostics.contains(warning)) {
                diagnostics.add(warning);
            }
        } else if (term instanceof Iri iri) {
            closure.concepts()
                    .deprecation(iri)
                    .map(text -> Diagnostic.doubtful(iri.value(), text))
                    .filter(warning -> !diagnostics.contains(warning))
                    .ifPresent(diagnostics::add);
        }
    }

    /** Describes what a query without matches would find in other modes. */
    private List<String> nearMisses(MatchQuery query, List<TagPattern> patterns, Predicate<Scored> counts) {
        List<String> found = new ArrayList<>();
        for (MatchMode other : MatchMode.values()) {
            if (other == query.mode() || (other == MatchMode.ANY && !found.isEmpty())) {
                continue;
            }
            List<Scored> near = bestFirst(query.inMode(other), patterns, NEAR_MISSES_MAX);
            if (!near.stream().allMatch(counts)) {
                near = bestFirst(query.inMode(other), patterns, Integer.MAX_VALUE).stream()
                        .filter(counts)
                        .limit(NEAR_MISSES_MAX)
                        .toList();
            }
            if (!near.isEmpty()) {
                found.add("nothing matches in mode " + query.mode() + "; mode " + other + " would match "
                        + near.stream()
                                .map(Scored::match)
                                .map(match ->
                                        match.tag() + " (" + match.degree() + " at distance " + match.distance() + ")")
                                .collect(Collectors.joining(", ")));
            }
        }
        return found;
    }

    private List<Scored> bestFirst(MatchQuery query, List<TagPattern> patterns, int limit) {
        List<Scored> all = new ArrayList<>();
        int sortedRuns = 0;
        for (TagPattern pattern : patterns) {
            MatchQuery resolved = query.withPattern(pattern);
            for (Segment segment : segments) {
                long[] scores = segment.match(resolved, limit, work);
                work.spend((long) STEPS_PER_MATCH * scores.length);
                for (long score : scores) {
                    String tag = segment.tag(Score.tag(score));
                    all.add(Scored.of(tag, pattern, tag, score, false));
                }
                sortedRuns += scores.length > 0 ? 1 : 0;
            }
        }
        Map<String, Scored> names = nameMatches(query.withPattern(patterns.get(0)));
        if (!names.isEmpty()) {
            // A name with a colon is also an IRI. If it has matched as one, it stands for more than the service.
            all.forEach(indexed -> names.computeIfPresent(
                    indexed.match().tag(),
                    (tag, name) -> new Scored(name.match(), name.pattern(), name.indexed(), name.otherWay(), false)));
            all.addAll(names.values());
        }
        if (sortedRuns > 1 || !names.isEmpty()) {
            all.sort(BEST_FIRST);
        }
        if (patterns.size() > 1 || !names.isEmpty()) {
            Set<String> seen = new HashSet<>();
            all.removeIf(each -> !seen.add(each.match().tag()));
        }
        return all.size() <= limit ? all : all.subList(0, limit);
    }

    /**
     * Returns one match per registered name. If a name matches both as a plain tag and as a service, the tag wins,
     * because it selects the service's instances too.
     */
    private Map<String, Scored> nameMatches(MatchQuery query) {
        Segment terms = closure.plainNameTerms();
        if (terms.slotsUsed() == 0) {
            return new HashMap<>(0);
        }
        long[] scores = terms.match(query, Integer.MAX_VALUE, work);
        work.spend((long) STEPS_PER_MATCH * scores.length);
        Map<String, Scored> byName = new LinkedHashMap<>();
        for (long score : scores) {
            String term = terms.tag(Score.tag(score));
            String name = PlainNames.name(term);
            boolean isService = PlainNames.isService(term);
            Scored known = byName.get(name);
            if (known == null ? isRegistered.test(name) : known.isService() && !isService) {
                byName.put(name, Scored.of(name, query.pattern(), term, score, isService));
            }
        }
        return byName;
    }

    private Match explain(Scored scored) {
        Match match = scored.match();
        work.spend(STEPS_PER_AXIOM * (1L + match.distance()));
        List<String> axioms = Explanation.of(
                closure, scored.pattern(), Tag.parse(scored.indexed()), match.degree(), scored.otherWay());
        return new Match(match.tag(), match.degree(), match.distance(), axioms);
    }
}
