// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import io.tagbahn.model.InstanceQuery;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.matching.TagIndex;
import io.tagbahn.server.store.InstanceView;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Runs the steps of {@link ClusterInference} on instances in memory, under a closure that need not be active. It selects the same instances,
 * but neither ranks nor limits them. Not thread-safe.
 */
public final class QueryForecast {
    private final TermClosure closure;
    private final TermReads reads;

    /**
     * @param index of the instances' tags and service names
     * @param instances returns the instances under an entry that the caller may see
     */
    public QueryForecast(TagIndex index, Function<String, List<InstanceView>> instances) {
        this.closure = index.closure();
        this.reads = new TermReads(new RecordSource(index, instances), Visibility.ALL, closure.version());
    }

    /**
     * Returns the instances that a semantic query finds. An instance may occur more than once.
     *
     * @throws io.tagbahn.model.NotReady if a watch cannot follow the pattern's last meaning
     */
    public Stream<InstanceView> matches(MatchQuery query, MeaningSince since) {
        MatchQuery unexplained = new MatchQuery(query.pattern(), query.mode(), query.subjects(), false, query.limit());
        String text = query.pattern().spelling();
        ResolvedTerm term = since.kept(text, closure)
                .map(last -> ResolvedTerm.kept("pattern", text, last, unexplained::withPattern)
                        .withoutEntry())
                .orElseGet(() -> ResolvedTerm.matching(unexplained));
        return Hit.peers(resultOf(reads.read(List.of(term))));
    }

    /** Returns the instances that the {@code not} terms of a query exclude. */
    public Stream<InstanceView> excluded(InstanceQuery query, MeaningSince since) {
        return Hit.peers(resultOf(reads.read(QueryPlan.of(query, closure, since).excluded())));
    }

    /**
     * Returns the instances that a query over several terms finds.
     *
     * @throws io.tagbahn.model.InvalidArgument if a short name is ambiguous
     * @throws io.tagbahn.model.NotReady if a watch cannot follow a term's last meaning
     */
    public Stream<InstanceView> query(InstanceQuery query, MeaningSince since) {
        QueryPlan plan = QueryPlan.of(query, closure, since);
        List<List<Hit>> hits = new ArrayList<>();
        resultOf(reads.readEach(plan.terms())).forEach(ofTerm -> hits.add(new ArrayList<>(ofTerm)));
        QueryJoin join = new QueryJoin(plan, hits, resultOf(reads.read(plan.excluded())), null);
        List<QueryJoin.Row> rows = join.rows(plan.clauses());
        if (query.substitutes() && QueryJoin.isMiss(plan, rows)) {
            Substitutes substitutes = new Substitutes(
                    plan, reads, hits, () -> CompletableFuture.completedFuture(join.rows(plan.clauses())));
            rows = resultOf(substitutes.find(substitutes.ancestors(join.missingClauses()), rows));
        }
        return rows.stream().map(QueryJoin.Row::view);
    }

    /** The reads of a {@link RecordSource} are complete when they return. */
    private static <T> T resultOf(CompletionStage<T> read) {
        return read.toCompletableFuture().join();
    }
}
