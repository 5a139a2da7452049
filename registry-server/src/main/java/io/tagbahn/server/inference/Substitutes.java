// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The search for substitutes, if no instance matches a query. It widens terms to their ancestors, a step at a time. Run one stage at a time. */
final class Substitutes {
    private final QueryPlan plan;
    private final TermReads reads;
    private final List<List<Hit>> hits;
    private final Supplier<CompletionStage<List<QueryJoin.Row>>> join;

    /** The ancestors to which each term has been widened, by the index of the term. */
    private final Map<Integer, List<ResolvedTerm.Ancestor>> widened = new HashMap<>();

    /**
     * @param hits for each term of the plan; the search adds to them
     * @param join returns the rows that the hits give
     */
    Substitutes(
            QueryPlan plan,
            TermReads reads,
            List<List<Hit>> hits,
            Supplier<CompletionStage<List<QueryJoin.Row>>> join) {
        this.plan = plan;
        this.reads = reads;
        this.hits = hits;
        this.join = join;
    }

    List<ResolvedTerm.Ancestor> widenedTo(int term) {
        return widened.getOrDefault(term, List.of());
    }

    /** Returns the ancestors of the terms of the missing clauses, or else of all clauses, by the index of the term. */
    Map<Integer, List<ResolvedTerm.Ancestor>> ancestors(List<QueryPlan.Clause> missing) {
        Map<Integer, List<ResolvedTerm.Ancestor>> ancestors = new TreeMap<>();
        for (QueryPlan.Clause clause : missing.isEmpty() ? plan.clauses() : missing) {
            for (int term = clause.from(); term < clause.to(); term++) {
                ancestors.put(term, plan.terms().get(term).ancestors(plan.closure()));
            }
        }
        return ancestors;
    }

    /** Returns the rows under the nearest ancestors that have an instance which can take calls, or else the closest rows. */
    CompletionStage<List<QueryJoin.Row>> find(
            Map<Integer, List<ResolvedTerm.Ancestor>> ancestors, List<QueryJoin.Row> unwidened) {
        return widen(ancestors, 1, unwidened);
    }

    /** Widens the terms to their ancestors at the given distance, and further until some instance matches. */
    private CompletionStage<List<QueryJoin.Row>> widen(
            Map<Integer, List<ResolvedTerm.Ancestor>> ancestors, int steps, List<QueryJoin.Row> closest) {
        if (ancestors.values().stream().flatMap(List::stream).noneMatch(ancestor -> ancestor.steps() >= steps)) {
            return CompletableFuture.completedFuture(closest);
        }
        List<Integer> terms = List.copyOf(ancestors.keySet());
        List<CompletionStage<List<Hit>>> wider = new ArrayList<>();
        ancestors.forEach((term, above) -> {
            List<ResolvedTerm.Ancestor> next =
                    above.stream().filter(ancestor -> ancestor.steps() == steps).toList();
            widened.computeIfAbsent(term, first -> new ArrayList<>()).addAll(next);
            wider.add(reads.readUnder(plan.terms().get(term), next));
        });
        return TermReads.collectInOrder(wider)
                .thenCompose(found -> {
                    for (int i = 0; i < terms.size(); i++) {
                        hits.get(terms.get(i)).addAll(found.get(i));
                    }
                    return join.get();
                })
                .thenCompose(rows -> QueryJoin.isMiss(plan, rows)
                        ? widen(ancestors, steps + 1, rows)
                        : CompletableFuture.completedFuture(rows));
    }
}
