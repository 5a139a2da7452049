// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import io.tagbahn.model.Degree;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Locality;
import io.tagbahn.model.Where;
import io.tagbahn.server.store.InstanceView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * A hash join of the hits of a query's terms, by instance. The hash table is built from the clause with the fewest
 * instances, and the other terms only probe it, so a further term costs less than it would alone.
 */
final class QueryJoin {

    /** An instance that meets the query, with its best hit for each term of the plan. */
    final class Row {
        private final InstanceView view;
        private final @Nullable Hit[] hits;
        private double score;
        private int preferred;
        private int offers;
        private int stepsUp;
        private Degree degree = Degree.EXACT;
        private int distance;
        private int localityDistance;
        private boolean mixed;

        private Row(InstanceView view, int terms) {
            this.view = view;
            this.hits = new Hit[terms];
        }

        InstanceView view() {
            return view;
        }

        /** Returns true if the row's hits may come from different versions of the instance's record. */
        boolean isMixed() {
            return mixed;
        }

        boolean canTakeCalls() {
            return view.instance().canTakeCalls();
        }

        int preferred() {
            return preferred;
        }

        OptionalDouble score() {
            return relevance == null ? OptionalDouble.empty() : OptionalDouble.of(score);
        }

        /**
         * Returns the hit that the result shows for a term. The substitute for a term of {@code any} is left out if
         * another of those terms has a closer hit.
         */
        @Nullable
        Hit reason(int term) {
            Hit hit = hits[term];
            if (hit == null || hit.stepsUp() == 0 || term < plan.query().all().size()) {
                return hit;
            }
            Hit bestOfAny = best(plan.anyClause());
            return bestOfAny == null || hit.stepsUp() <= bestOfAny.stepsUp() ? hit : null;
        }

        private void offer(int term, Hit hit, InstanceView peer) {
            mixed |= offers++ > 0 && !view.hasSameEntries(peer);
            hits[term] = better(hits[term], hit);
        }

        private @Nullable Hit best(QueryPlan.Clause clause) {
            Hit best = null;
            for (int term = clause.from(); term < clause.to(); term++) {
                Hit hit = hits[term];
                best = hit == null ? best : better(best, hit);
            }
            return best;
        }

        private Hit better(@Nullable Hit one, Hit other) {
            return one == null || hitOrder.compare(other, one) < 0 ? other : one;
        }

        /** Ties are broken by id, so that every node returns the same instances for a limit. */
        private int compareRank(Row other) {
            if (score != other.score) {
                return Double.compare(other.score, score);
            }
            if (preferred != other.preferred) {
                return other.preferred - preferred;
            }
            if (degree != other.degree) {
                return degree.compareTo(other.degree);
            }
            if (distance != other.distance) {
                return distance - other.distance;
            }
            return localityDistance != other.localityDistance
                    ? localityDistance - other.localityDistance
                    : view.instance().id().compareTo(other.view.instance().id());
        }
    }

    private final QueryPlan plan;
    private final List<List<Hit>> hits;
    private final List<Hit> excluded;
    private final @Nullable Relevance relevance;
    private final Comparator<Hit> hitOrder;

    /**
     * @param hits for each term of the plan
     * @param relevance null unless the query is ranked by it
     */
    QueryJoin(QueryPlan plan, List<List<Hit>> hits, List<Hit> excluded, @Nullable Relevance relevance) {
        this.relevance = relevance;
        this.hitOrder = relevance == null ? Hit.BEST_FIRST : Hit.NEAREST_FIRST;
        this.plan = plan;
        this.hits = hits;
        this.excluded = excluded;
    }

    /** Returns the instances that meet the clauses, the conditions and no excluded term, in no particular order. */
    List<Row> rows(List<QueryPlan.Clause> clauses) {
        QueryPlan.Clause smallest = Collections.min(clauses, Comparator.comparingLong(this::size));
        Map<InstanceId, Row> byId = build(smallest);
        for (Hit hit : excluded) {
            hit.peers().forEach(peer -> byId.remove(peer.instance().id()));
        }
        for (int term = 0; term < hits.size() && !byId.isEmpty(); term++) {
            if (term < smallest.from() || term >= smallest.to()) {
                probe(byId, term);
            }
        }
        List<Row> rows = new ArrayList<>(byId.size());
        int leastStepsUp = Integer.MAX_VALUE;
        int leastCallableStepsUp = Integer.MAX_VALUE;
        for (Row row : byId.values()) {
            if (rank(row, clauses)) {
                rows.add(row);
                leastStepsUp = Math.min(leastStepsUp, row.stepsUp);
                if (row.canTakeCalls()) {
                    leastCallableStepsUp = Math.min(leastCallableStepsUp, row.stepsUp);
                }
            }
        }
        // Of substitutes, only the closest that can take calls count.
        int stepsUp = leastCallableStepsUp == Integer.MAX_VALUE ? leastStepsUp : leastCallableStepsUp;
        rows.removeIf(row -> row.stepsUp != stepsUp);
        return rows;
    }

    /** Returns true if there are no rows, or if the query allows substitutes and no row can take calls. */
    static boolean isMiss(QueryPlan plan, List<Row> rows) {
        return plan.query().substitutes() ? rows.stream().noneMatch(Row::canTakeCalls) : rows.isEmpty();
    }

    /** Returns the clauses that no instance meets even on their own. */
    List<QueryPlan.Clause> missingClauses() {
        return plan.clauses().stream()
                .filter(clause -> isMiss(plan, rows(List.of(clause))))
                .toList();
    }

    /** Returns an upper bound on the rows that the join of all clauses builds. */
    long rowsMax() {
        return plan.clauses().stream().mapToLong(this::size).min().orElse(0);
    }

    private long size(QueryPlan.Clause clause) {
        return hits.subList(clause.from(), clause.to()).stream()
                .mapToLong(Hit::count)
                .sum();
    }

    private Map<InstanceId, Row> build(QueryPlan.Clause clause) {
        Where where = plan.query().where();
        Map<InstanceId, Row> byId = new LinkedHashMap<>((int) Math.min(1 << 20, 2 * size(clause)));
        for (int term = clause.from(); term < clause.to(); term++) {
            for (Hit hit : hits.get(term)) {
                for (InstanceView peer : hit.peers()) {
                    Instance instance = peer.instance();
                    if (where.accepts(instance)) {
                        byId.computeIfAbsent(instance.id(), id -> new Row(peer, hits.size()))
                                .offer(term, hit, peer);
                    }
                }
            }
        }
        return byId;
    }

    private void probe(Map<InstanceId, Row> byId, int term) {
        for (Hit hit : hits.get(term)) {
            for (InstanceView peer : hit.peers()) {
                Row row = byId.get(peer.instance().id());
                if (row != null) {
                    row.offer(term, hit, peer);
                }
            }
        }
    }

    /**
     * Computes a row's rank: its degree is that of its weakest clause, and its distance the sum over all clauses.
     *
     * @return false if it does not meet the query
     */
    private boolean rank(Row row, List<QueryPlan.Clause> clauses) {
        for (QueryPlan.Clause clause : clauses) {
            Hit best = row.best(clause);
            if (best == null) {
                return false;
            }
            row.stepsUp += best.stepsUp();
            row.degree = best.degree().compareTo(row.degree) > 0 ? best.degree() : row.degree;
            row.distance += best.distance();
        }
        for (int term = plan.preferFrom(); term < row.hits.length; term++) {
            boolean isMet = row.hits[term] != null;
            if (term < plan.preferTo()) {
                row.preferred += isMet ? 1 : 0;
            } else if (!isMet) {
                return false;
            }
        }
        Optional<Locality> near = plan.query().near();
        row.localityDistance =
                near.isPresent() ? near.get().distanceTo(row.view.instance().locality()) : 0;
        if (relevance != null) {
            row.score = score(row, relevance);
        }
        return true;
    }

    private double score(Row row, Relevance shares) {
        double sum = 0;
        for (int term = 0; term < plan.preferTo(); term++) {
            Hit hit = row.reason(term);
            sum += hit == null ? 0 : shares.share(term, hit);
        }
        return Relevance.rounded(sum);
    }

    /** Returns the best rows in order, without sorting the others. The limit drops the least available instances first. */
    static List<Row> best(List<Row> rows, int limit) {
        Comparator<Row> bestFirst = Row::compareRank;
        List<Row> best = rows;
        if (rows.size() > limit) {
            Comparator<Row> keptFirst = Comparator.comparing((Row row) -> row.view.availability())
                    .reversed()
                    .thenComparing(bestFirst);
            PriorityQueue<Row> kept = new PriorityQueue<>(limit + 1, keptFirst.reversed());
            for (Row row : rows) {
                if (kept.size() < limit) {
                    kept.add(row);
                } else if (keptFirst.compare(row, kept.element()) < 0) {
                    kept.remove();
                    kept.add(row);
                }
            }
            best = new ArrayList<>(kept);
        }
        best.sort(bestFirst);
        return best;
    }
}
