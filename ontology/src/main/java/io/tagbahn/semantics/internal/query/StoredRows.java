// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.query;

import io.tagbahn.model.Diagnostic;
import io.tagbahn.semantics.internal.query.RowSteps.Step;
import io.tagbahn.semantics.internal.sparql.Budget;
import io.tagbahn.semantics.internal.sparql.FirstRow;
import io.tagbahn.semantics.internal.sparql.Mismatches;
import io.tagbahn.semantics.internal.sparql.Monitored;
import io.tagbahn.semantics.internal.sparql.RowExpressions;
import io.tagbahn.semantics.internal.sparql.RowOrder;
import io.tagbahn.semantics.internal.sparql.RowOrder.Group;
import io.tagbahn.semantics.internal.sparql.RowOrder.Row;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.jena.graph.Node;
import org.apache.jena.sparql.core.Var;
import org.apache.jena.sparql.engine.binding.Binding;
import org.apache.jena.sparql.expr.NodeValue;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a query without its {@link RowSteps}, in one bucket for each combination of values of some
 * {@link PatternParameters}. Any values of both kinds of parameters can select from them. Immutable and thread-safe.
 */
public final class StoredRows {

    /** This many calls of functions and operators take about a millisecond. */
    private static final long QUICK_CALLS_MAX = 8_000;

    /** Sorting a row costs about as much as this many calls. */
    private static final int SORT_CALLS = 4;

    /** A row for which a condition of the outer filter that reads no parameter has a mismatch. */
    record MismatchedRow(
            Mismatches.Mismatch mismatch, @Nullable Node provider, List<@Nullable NodeValue> operands) {}

    /** Returns the values of the indexed variables. */
    static List<Node> keyOf(Binding row, List<Var> indexed) {
        List<Node> terms = new ArrayList<>(indexed.size());
        indexed.forEach(variable -> terms.add(row.get(variable)));
        return terms;
    }

    /** The rows of one bucket while the query runs. */
    static final class Collected {
        final Map<List<@Nullable Node>, Group> groups = new HashMap<>();
        final List<MismatchedRow> mismatched = new ArrayList<>(0);
        long rows;
    }

    /** @param isRanked whether any subset of the groups is in its final order, and causes no warning */
    private record Bucket(List<Group> groups, List<MismatchedRow> mismatched, long rows, boolean isRanked) {}

    private static final Bucket EMPTY = new Bucket(List.of(), List.of(), 0, /* isRanked= */ true);

    private final RowSteps steps;
    private final RowOrder order;
    private final List<Var> columns;
    private final QueriedGraph graph;
    private final List<Var> indexed;
    private final Map<List<Node>, Bucket> buckets = new HashMap<>();
    private final long bytes;
    private final long callsPerRow;
    private final boolean needsLargeStack;

    StoredRows(
            RowSteps steps,
            RowOrder order,
            List<Var> columns,
            QueriedGraph graph,
            List<Var> indexed,
            Map<List<Node>, Collected> collected,
            long bytes) {
        this.steps = steps;
        this.order = order;
        this.columns = columns;
        this.graph = graph;
        this.callsPerRow = Math.max(
                1,
                steps.find(part ->
                                part.isFunction() && !(part instanceof Monitored || part instanceof Monitored.Verdict))
                        .count());
        this.needsLargeStack =
                steps.find(RowExpressions::needsLargeStack).findAny().isPresent();
        this.indexed = indexed;
        this.bytes = bytes;
        collected.forEach((key, bucket) -> {
            List<Group> unsorted = List.copyOf(bucket.groups.values());
            boolean isStable = order.isStable(unsorted);
            List<Group> groups = isStable ? order.sort(RowOrder.withVersions(unsorted)) : unsorted;
            boolean isRanked = isStable
                    && steps.computed.isEmpty()
                    && order.warnings(groups).isEmpty();
            buckets.put(key, new Bucket(groups, bucket.mismatched, bucket.rows, isRanked));
        });
    }

    private Bucket bucketOf(Binding values) {
        return buckets.getOrDefault(keyOf(values, indexed), EMPTY);
    }

    /** Returns an estimate of their memory, on the high side. */
    public long bytes() {
        return bytes;
    }

    /** Returns whether {@link #select} takes little time and little stack, so that an event loop may call it. */
    public boolean isQuick(Binding values) {
        Bucket bucket = bucketOf(values);
        return !needsLargeStack && bucket.rows * (callsPerRow + (bucket.isRanked ? 0 : SORT_CALLS)) <= QUICK_CALLS_MAX;
    }

    /** Returns what {@link ProviderQuery#run} would return for these values. */
    public Map<Node, FirstRow> select(Binding values, Budget budget, Consumer<Diagnostic> warnings) {
        RowEvaluator evaluator = new RowEvaluator(steps, order, columns, graph, values, budget);
        List<Step> conditions = evaluator.prepare(steps.conditions);
        Predicate<Row> isWanted = row -> evaluator.passes(conditions, row.provider(), row.operands());
        Bucket bucket = bucketOf(values);
        bucket.mismatched.forEach(row -> evaluator.report(conditions, row));
        Map<Node, FirstRow> ranks;
        if (bucket.isRanked) {
            ranks = RowOrder.ranks(bucket.groups, isWanted);
        } else {
            List<Group> wanted = new ArrayList<>();
            for (Group group : bucket.groups) {
                for (Row row : group.rows()) {
                    if (isWanted.test(row) && evaluator.calculate(row)) {
                        wanted.add(evaluator.complete(group, row));
                    }
                }
            }
            ranks = order.rank(wanted, warnings);
        }
        budget.mismatches.diagnostic().ifPresent(warnings);
        return ranks;
    }
}
