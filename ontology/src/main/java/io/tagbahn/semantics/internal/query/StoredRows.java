// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.query;

import io.tagbahn.model.Diagnostic;
import io.tagbahn.semantics.internal.query.Comparisons.MismatchedRow;
import io.tagbahn.semantics.internal.sparql.Budget;
import io.tagbahn.semantics.internal.sparql.FirstRow;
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
import org.jspecify.annotations.Nullable;

/**
 * The rows of a query without its {@link Comparisons}, in one bucket for each combination of values of some {@link PatternParameters}.
 * Any values of both kinds of parameters can select from them. Immutable and thread-safe.
 */
public final class StoredRows {

    /** Comparing this many values takes about a millisecond. */
    private static final long QUICK_OPERANDS_MAX = 4_000;

    /** Sorting a row costs about as much as comparing this many values. */
    private static final int SORT_COST = 16;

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

    private record Bucket(
            List<Group> groups, List<MismatchedRow> mismatched, long rows, boolean isSorted, boolean hasWarnings) {}

    private static final Bucket EMPTY =
            new Bucket(List.of(), List.of(), 0, /* isSorted= */ true, /* hasWarnings= */ false);

    private final Comparisons comparisons;
    private final RowOrder order;
    private final List<Var> indexed;
    private final Map<List<Node>, Bucket> buckets = new HashMap<>();
    private final long bytes;

    StoredRows(
            Comparisons comparisons,
            RowOrder order,
            List<Var> indexed,
            Map<List<Node>, Collected> collected,
            long bytes) {
        this.comparisons = comparisons;
        this.order = order;
        this.indexed = indexed;
        this.bytes = bytes;
        collected.forEach((key, bucket) -> {
            List<Group> unsorted = List.copyOf(bucket.groups.values());
            boolean isStable = order.isStable(unsorted);
            List<Group> groups = isStable ? order.sort(RowOrder.withVersions(unsorted)) : unsorted;
            boolean hasWarnings = !order.warnings(groups).isEmpty();
            buckets.put(key, new Bucket(groups, bucket.mismatched, bucket.rows, isStable, hasWarnings));
        });
    }

    private Bucket bucketOf(Binding values) {
        return buckets.getOrDefault(keyOf(values, indexed), EMPTY);
    }

    /** Returns an estimate of their memory, on the high side. */
    public long bytes() {
        return bytes;
    }

    /** Returns whether {@link #select} compares few values. */
    public boolean isQuick(Binding values) {
        Bucket bucket = bucketOf(values);
        int rowCost = Math.max(1, comparisons.operands.size()) + (bucket.isSorted ? 0 : SORT_COST);
        return bucket.rows * rowCost <= QUICK_OPERANDS_MAX;
    }

    /** Returns what {@link ProviderQuery#run} would return for these values. */
    public Map<Node, FirstRow> select(Binding values, Budget budget, Consumer<Diagnostic> warnings) {
        Comparisons.RowTest test = comparisons.testOf(values, budget);
        Bucket bucket = bucketOf(values);
        bucket.mismatched.forEach(test::report);
        Map<Node, FirstRow> ranks = rank(bucket, test::test, warnings);
        budget.mismatches.diagnostic().ifPresent(warnings);
        return ranks;
    }

    private Map<Node, FirstRow> rank(Bucket bucket, Predicate<Row> isWanted, Consumer<Diagnostic> warnings) {
        if (bucket.isSorted && !bucket.hasWarnings) {
            return RowOrder.ranks(bucket.groups, isWanted);
        }
        List<Group> wanted = new ArrayList<>();
        for (Group group : bucket.groups) {
            List<Row> rows = new ArrayList<>(group.rows());
            rows.removeIf(isWanted.negate());
            if (!rows.isEmpty()) {
                wanted.add(new Group(group.key(), rows));
            }
        }
        List<Group> ranked = RowOrder.withVersions(wanted);
        order.warnings(ranked).forEach(warnings);
        return RowOrder.ranks(bucket.isSorted ? ranked : order.sort(ranked), row -> true);
    }
}
