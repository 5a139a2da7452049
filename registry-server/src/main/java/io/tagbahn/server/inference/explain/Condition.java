// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference.explain;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.Selector;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Where;
import io.tagbahn.semantics.Lookup;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.server.inference.MeaningSince;
import io.tagbahn.server.inference.QueryPlan;
import io.tagbahn.server.inference.ResolvedTerm;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** One thing that a lookup demands of an instance. */
sealed interface Condition {

    /** Returns the terms whose instances must be read to test the condition. */
    List<ResolvedTerm> terms();

    boolean accepts(Candidate candidate, CandidateMatcher matcher);

    /** Returns how the candidate meets or fails the condition, or empty if that goes without saying. */
    Optional<Fact> fact(Candidate candidate, CandidateMatcher matcher);

    /** Names the condition as the subject of a sentence. */
    String label();

    /** Describes the instances that meet the condition, in words that follow "no instance". */
    default String subject() {
        return "that meets " + label();
    }

    /** Names a rejected candidate in a list. */
    default String rejected(Candidate candidate) {
        return ExplanationText.quoted(candidate.service());
    }

    /** Returns the conditions of a lookup in the order in which they are tested. The first selects the candidates. */
    static List<Condition> of(Lookup lookup, Selector selector, TermClosure closure) {
        List<Condition> conditions = new ArrayList<>();
        switch (lookup) {
            case Lookup.ByName byName -> conditions.add(new Named(byName.service()));
            case Lookup.ByTags byTags ->
                conditions.add(Required.of(
                        byTags.tags().stream().map(ResolvedTerm::exactly).toList(), closure));
            case Lookup.ByPattern byPattern ->
                conditions.add(Required.of(List.of(ResolvedTerm.of(byPattern.query(), closure)), closure));
            case Lookup.ByQuery byQuery -> addQuery(byQuery.query(), closure, conditions);
        }
        selector.tags().forEach(tag -> conditions.add(Required.of(List.of(ResolvedTerm.exactly(tag)), closure)));
        addFilters(selector.where(), closure, conditions);
        return conditions;
    }

    private static void addQuery(InstanceQuery query, TermClosure closure, List<Condition> conditions) {
        QueryPlan plan = QueryPlan.of(query, closure, MeaningSince.NOW);
        for (QueryPlan.Clause clause : plan.clauses()) {
            conditions.add(Required.of(plan.terms().subList(clause.from(), clause.to()), closure));
        }
        plan.excluded().forEach(term -> conditions.add(new Excluded(term, CandidateMatcher.name(term, closure))));
        addFilters(query.where(), closure, conditions);
    }

    private static void addFilters(Where where, TermClosure closure, List<Condition> conditions) {
        where.tag().ifPresent(tag -> conditions.add(Required.of(List.of(ResolvedTerm.exactly(tag)), closure)));
        where.conditions().forEach((key, value) -> {
            if (!key.equals("tag")) {
                conditions.add(new Filter(key, value));
            }
        });
    }

    /** The instance belongs to a service. */
    record Named(ServiceName service) implements Condition {

        @Override
        public List<ResolvedTerm> terms() {
            return List.of(ResolvedTerm.exactly(service));
        }

        @Override
        public boolean accepts(Candidate candidate, CandidateMatcher matcher) {
            return candidate.instance().serviceName().equals(service);
        }

        @Override
        public Optional<Fact> fact(Candidate candidate, CandidateMatcher matcher) {
            return accepts(candidate, matcher)
                    ? Optional.empty()
                    : Optional.of(Fact.of("does not belong to " + label()));
        }

        @Override
        public String label() {
            return "the service " + ExplanationText.quoted(service);
        }

        @Override
        public String subject() {
            return "of " + ExplanationText.quoted(service);
        }
    }

    /**
     * The instance meets at least one of the terms.
     *
     * @param names the terms as the explanation shows them
     */
    record Required(List<ResolvedTerm> terms, String names) implements Condition {

        static Required of(List<ResolvedTerm> terms, TermClosure closure) {
            return new Required(
                    terms,
                    ExplanationText.listed(
                            terms.stream()
                                    .map(term -> CandidateMatcher.name(term, closure))
                                    .toList(),
                            "or"));
        }

        @Override
        public boolean accepts(Candidate candidate, CandidateMatcher matcher) {
            return terms.stream().anyMatch(term -> matcher.meets(candidate, term));
        }

        @Override
        public Optional<Fact> fact(Candidate candidate, CandidateMatcher matcher) {
            return terms.stream()
                    .flatMap(term -> matcher.path(candidate, term, "matches").stream())
                    .findFirst()
                    .or(() -> Optional.of(new Fact(
                            "does not match " + names,
                            () -> terms.size() == 1 ? ": " + matcher.nearMiss(candidate, terms.get(0)) : "")));
        }

        @Override
        public String label() {
            return "the required term " + names;
        }

        @Override
        public String subject() {
            return "that matches " + names;
        }
    }

    /** The instance does not meet the term. */
    record Excluded(ResolvedTerm term, String name) implements Condition {

        @Override
        public List<ResolvedTerm> terms() {
            return List.of(term);
        }

        @Override
        public boolean accepts(Candidate candidate, CandidateMatcher matcher) {
            return !matcher.meets(candidate, term);
        }

        @Override
        public Optional<Fact> fact(Candidate candidate, CandidateMatcher matcher) {
            return matcher.path(candidate, term, "matches the excluded term");
        }

        @Override
        public String label() {
            return "the excluded term " + name;
        }
    }

    /** The instance has a value for one key of a {@link Where}. */
    record Filter(String key, String value) implements Condition {

        @Override
        public List<ResolvedTerm> terms() {
            return List.of();
        }

        @Override
        public boolean accepts(Candidate candidate, CandidateMatcher matcher) {
            return actual(candidate.instance()).equals(Optional.of(value));
        }

        @Override
        public Optional<Fact> fact(Candidate candidate, CandidateMatcher matcher) {
            return accepts(candidate, matcher)
                    ? Optional.empty()
                    : Optional.of(Fact.of("fails " + label() + ": it has " + shownValue(candidate)));
        }

        @Override
        public String label() {
            return "the filter " + ExplanationText.abbreviated(key + "=" + value);
        }

        @Override
        public String rejected(Candidate candidate) {
            return ExplanationText.quoted(candidate.service()) + " (" + shownValue(candidate) + ")";
        }

        private String shownValue(Candidate candidate) {
            return ExplanationText.abbreviated(actual(candidate.instance())
                    .map(actual -> key + "=" + actual)
                    .orElse("no " + key));
        }

        private Optional<String> actual(Instance instance) {
            return switch (key) {
                case "zone" -> instance.locality().zone();
                case "region" -> instance.locality().region();
                case "node" -> instance.locality().node();
                case "service" -> Optional.of(instance.serviceName().value());
                default -> Optional.ofNullable(instance.metadata().get(key.substring(Where.METADATA.length())));
            };
        }
    }
}
