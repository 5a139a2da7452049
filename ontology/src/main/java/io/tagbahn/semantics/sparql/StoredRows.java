// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.sparql;

import io.tagbahn.annotation.Internal;
import io.tagbahn.model.Diagnostic;
import io.tagbahn.semantics.sparql.Comparisons.MismatchedRow;
import io.tagbahn.semantics.sparql.RowOrder.Group;
import io.tagbahn.semantics.sparql.RowOrder.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.jena.graph.Node;
import org.apache.jena.sparql.core.Var;
import org.apache.jena.sparql.engine.binding.Binding;

/**
 * The rows of a query without its {@link Comparisons}, from which any values of the compared parameters can select. Immutable and
 * thread-safe.
 *
 * @hidden
 */
@Internal
public final class StoredRows {

    /** Comparing this many values takes about a millisecond. */
    private static final long QUICK_OPERANDS_MAX = 4_000;

    private final Comparisons comparisons;
    private final RowOrder order;
    private final boolean isSorted;
    private final boolean hasWarnings;
    private final List<Group> groups;
    private final List<MismatchedRow> mismatched;
    private final List<Var> singletons;
    private final long operands;
    private final long bytes;

    StoredRows(
            Comparisons comparisons,
            RowOrder order,
            List<Group> unsorted,
            List<MismatchedRow> mismatched,
            List<Var> singletons,
            long bytes) {
        this.comparisons = comparisons;
        this.order = order;
        this.isSorted = order.isTotal(unsorted);
        this.hasWarnings = !order.warnings(unsorted).isEmpty();
        this.groups = isSorted ? order.sort(unsorted) : unsorted;
        this.operands =
                (unsorted.stream().mapToLong(group -> group.rows().size()).sum() + mismatched.size())
                        * Math.max(1, comparisons.operands.size());
        this.mismatched = mismatched;
        this.singletons = singletons;
        this.bytes = bytes;
    }

    /** Returns an estimate of their memory, on the high side. */
    public long bytes() {
        return bytes;
    }

    /**
     * Returns whether {@link #select} compares few values, and has nothing to sort. If a sort key has no total order, the result
     * depends on the selected rows.
     */
    public boolean isQuick() {
        return isSorted && operands <= QUICK_OPERANDS_MAX;
    }

    /** Returns what {@link ProviderQuery#run} would return for these values. */
    public Map<Node, Integer> select(Binding values, Budget budget, Consumer<Diagnostic> warnings) {
        Comparisons.RowTest test = comparisons.testOf(values, budget);
        mismatched.forEach(test::report);
        Map<Node, Integer> ranks = rank(test::test, warnings);
        ProviderQuery.warnOfMismatches(singletons, values, budget, warnings);
        return ranks;
    }

    private Map<Node, Integer> rank(Predicate<Row> isWanted, Consumer<Diagnostic> warnings) {
        if (isSorted && !hasWarnings) {
            return RowOrder.ranks(groups, isWanted);
        }
        List<Group> wanted = new ArrayList<>();
        for (Group group : groups) {
            List<Row> rows = new ArrayList<>(group.rows());
            rows.removeIf(isWanted.negate());
            if (!rows.isEmpty()) {
                wanted.add(new Group(group.key(), rows));
            }
        }
        order.warnings(wanted).forEach(warnings);
        return RowOrder.ranks(isSorted ? wanted : order.sort(wanted), row -> true);
    }
}
