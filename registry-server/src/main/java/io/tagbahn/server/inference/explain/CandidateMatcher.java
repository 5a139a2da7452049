// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference.explain;

import io.tagbahn.model.Degree;
import io.tagbahn.model.Match;
import io.tagbahn.model.MatchMode;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.matching.MatchResult;
import io.tagbahn.semantics.internal.matching.Reasons;
import io.tagbahn.semantics.internal.matching.TagIndex;
import io.tagbahn.server.inference.Explainer;
import io.tagbahn.server.inference.ResolvedTerm;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Matches terms against a set of candidates. It uses an index of their own tags, because the registry's index has only the
 * instances that are up. Not thread-safe.
 */
final class CandidateMatcher {

    /** @param query the query that the tag matched; empty if the term is the tag itself */
    private record Evidence(Match match, Optional<MatchQuery> query) {}

    private record Matches(MatchResult result, Map<String, Match> byTag) {}

    private final TermClosure closure;
    private final TagIndex index;
    private final Map<MatchQuery, Matches> matches = new HashMap<>();
    private final Map<ResolvedTerm, List<ResolvedTerm.Ancestor>> ancestors = new HashMap<>();

    CandidateMatcher(TermClosure closure, Collection<Candidate> candidates) {
        this.closure = closure;
        this.index = TagIndex.of(
                closure,
                candidates.stream()
                        .flatMap(candidate -> candidate.entries().stream())
                        .distinct()
                        .map(Tag::parse)
                        .toList());
    }

    boolean meets(Candidate candidate, ResolvedTerm term) {
        return evidence(candidate, term).isPresent();
    }

    /** Returns how a candidate meets a term: by which tag, and along which path through the ontologies. */
    Optional<Fact> path(Candidate candidate, ResolvedTerm term, String verb) {
        return evidence(candidate, term).map(evidence -> {
            String tag = evidence.match().tag();
            String means = tag.equals(candidate.service()) ? "its name" : "its tag " + ExplanationText.quoted(tag);
            return new Fact(verb + " " + name(term, closure) + " by " + means, () -> axioms(evidence));
        });
    }

    private String axioms(Evidence evidence) {
        String tag = evidence.match().tag();
        List<String> lines = evidence.query()
                .map(query -> new Explainer(closure, Set.of(tag)).explain(query, tag))
                .map(axioms -> Reasons.of(axioms, UnaryOperator.identity()))
                .orElse(List.of());
        return lines.isEmpty() ? "" : ": " + String.join("; ", lines);
    }

    /** Says how close a candidate comes to a term that it does not meet. */
    String nearMiss(Candidate candidate, ResolvedTerm term) {
        Optional<Evidence> inAnyMode =
                best(candidate, term.queries().stream().map(query -> query.inMode(MatchMode.ANY)));
        if (inAnyMode.isPresent()) {
            Match match = inAnyMode.get().match();
            String relation = switch (match.degree()) {
                case GENERALISES -> "is broader, and matches in the mode 'cover'";
                case SPECIALISES -> "is narrower, and matches in the mode 'specialise'";
                case EXACT, OVERLAP -> "overlaps, and matches in the mode 'any'";
            };
            return ExplanationText.quoted(match.tag()) + " " + relation;
        }
        for (ResolvedTerm.Ancestor ancestor : ancestors.computeIfAbsent(term, each -> each.ancestors(closure))) {
            if (best(candidate, Stream.of(ancestor.query())).isPresent()) {
                return "it is only under the broader concept "
                        + ExplanationText.quoted(closure.concepts().nameOf(ancestor.concept()));
            }
        }
        return term.concept().filter(closure::knows).isPresent()
                ? "no ontology puts its name or any of its tags under that concept"
                : "it has no such name or tag";
    }

    private Optional<Evidence> evidence(Candidate candidate, ResolvedTerm term) {
        return term.entry()
                .filter(candidate.entries()::contains)
                .map(entry -> new Evidence(new Match(entry, Degree.EXACT, 0, List.of()), Optional.empty()))
                .or(() -> best(candidate, term.queries().stream()));
    }

    private Optional<Evidence> best(Candidate candidate, Stream<MatchQuery> queries) {
        return queries.flatMap(query -> {
                    Matches found = matches.computeIfAbsent(query, this::match);
                    return candidate.entries().stream()
                            .flatMap(entry -> Stream.ofNullable(found.byTag().get(entry)))
                            .filter(match -> found.result().admits(match, candidate.instance()))
                            .map(match -> new Evidence(match, Optional.of(query)));
                })
                .min(Comparator.comparing(Evidence::match, Match.BEST_FIRST));
    }

    private Matches match(MatchQuery query) {
        MatchResult result = index.match(query.limitedTo(MatchQuery.LIMIT_MAX));
        return new Matches(
                result,
                result.matches().stream()
                        .collect(Collectors.toMap(Match::tag, match -> match, (first, later) -> first)));
    }

    /** Returns a term in quotes. A concept that was given by its IRI gets its shortest name. */
    static String name(ResolvedTerm term, TermClosure closure) {
        return ExplanationText.quoted(term.concept()
                .filter(concept -> term.entry().isEmpty() && closure.knows(concept))
                .map(closure.concepts()::nameOf)
                .orElse(term.text()));
    }
}
