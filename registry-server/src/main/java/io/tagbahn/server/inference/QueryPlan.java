// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.MatchMode;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.internal.closure.TermClosure;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A query whose terms are resolved against one set of ontologies.
 *
 * @param terms those of all, any and prefer in that order, followed by the tag that {@code where} requires
 */
public record QueryPlan(
        InstanceQuery query, TermClosure closure, List<ResolvedTerm> terms, List<ResolvedTerm> excluded) {

    /** @throws io.tagbahn.model.InvalidArgument if a short name is ambiguous */
    public static QueryPlan of(InstanceQuery query, TermClosure closure, MeaningSince since) {
        List<ResolvedTerm> terms = new ArrayList<>(ResolvedTerm.of("all", query.all(), query.mode(), closure, since));
        terms.addAll(ResolvedTerm.of("any", query.any(), query.mode(), closure, since));
        terms.addAll(ResolvedTerm.of("prefer", query.prefer(), query.mode(), closure, since));
        query.where().tag().map(ResolvedTerm::exactly).ifPresent(terms::add);
        return new QueryPlan(
                query, closure, terms, ResolvedTerm.of("not", query.not(), MatchMode.SPECIALISE, closure, since));
    }

    /** The terms from {@code from} up to {@code to}, of which an instance must meet at least one. */
    public record Clause(int from, int to) {}

    /** Returns one clause for each term of all, and one for the terms of any together. */
    public List<Clause> clauses() {
        List<Clause> clauses = new ArrayList<>();
        int all = query.all().size();
        for (int term = 0; term < all; term++) {
            clauses.add(new Clause(term, term + 1));
        }
        if (!query.any().isEmpty()) {
            clauses.add(anyClause());
        }
        return clauses;
    }

    Clause anyClause() {
        return new Clause(query.all().size(), preferFrom());
    }

    int preferFrom() {
        return query.all().size() + query.any().size();
    }

    int preferTo() {
        return preferFrom() + query.prefer().size();
    }

    /** Returns the entries that the query looks up without inference. */
    public List<String> entries() {
        return allTerms().flatMap(ResolvedTerm::entries).distinct().toList();
    }

    /** Returns every semantic query that may be run, including those that supply substitutes. */
    public List<MatchQuery> queries() {
        Stream<MatchQuery> ancestors = terms.stream()
                .limit(query.substitutes() ? preferFrom() : 0)
                .flatMap(term -> term.ancestors(closure).stream())
                .map(ResolvedTerm.Ancestor::query);
        return Stream.concat(allTerms().flatMap(term -> term.queries().stream()), ancestors)
                .distinct()
                .toList();
    }

    /** Returns the terms that the caller wrote, which excludes the tag of {@code where}. */
    Stream<ResolvedTerm> writtenTerms() {
        return Stream.concat(terms.stream().limit(preferTo()), excluded.stream());
    }

    private Stream<ResolvedTerm> allTerms() {
        return Stream.concat(terms.stream(), excluded.stream());
    }
}
