// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import io.tagbahn.model.Diagnostic;
import io.tagbahn.semantics.internal.local.DescriptionGraph;
import io.tagbahn.semantics.internal.sparql.Comparisons.MismatchedRow;
import io.tagbahn.semantics.internal.sparql.ProviderQuery.FirstRow;
import io.tagbahn.semantics.internal.sparql.RowOrder.Group;
import io.tagbahn.semantics.internal.sparql.RowOrder.Row;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.jena.datatypes.xsd.XSDDatatype;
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

    /** Values of the indexed variables. Like a pattern, it compares literals by value. */
    record Key(List<Node> terms) {
        /**
         * Returns false for a literal whose matches depend on how a graph is searched. Jena's index of objects takes an
         * {@code xsd:token} for the string with the same text, and its scan of a subject does not.
         */
        static boolean canHold(Node term) {
            return !term.isLiteral()
                    || !(term.getIndexingValue() instanceof String)
                    || !term.getLiteralLanguage().isEmpty()
                    || term.getLiteralDatatype().equals(XSDDatatype.XSDstring);
        }

        static Key of(Binding row, List<Var> indexed) {
            List<Node> terms = new ArrayList<>(indexed.size());
            indexed.forEach(variable -> terms.add(row.get(variable)));
            return new Key(terms);
        }

        @Override
        public boolean equals(Object other) {
            if (!(other instanceof Key key)) {
                return false;
            }
            for (int i = 0; i < terms.size(); i++) {
                if (!DescriptionGraph.matches(terms.get(i), key.terms.get(i))) {
                    return false;
                }
            }
            return true;
        }

        @Override
        public int hashCode() {
            int hash = 0;
            for (Node term : terms) {
                hash = 31 * hash + term.getIndexingValue().hashCode();
            }
            return hash;
        }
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
    private final Map<Key, Bucket> buckets = new HashMap<>();
    private final List<Var> singletons;
    private final long bytes;

    StoredRows(
            Comparisons comparisons,
            RowOrder order,
            List<Var> indexed,
            Map<Key, Collected> collected,
            List<Var> singletons,
            long bytes) {
        this.comparisons = comparisons;
        this.order = order;
        this.indexed = indexed;
        this.singletons = singletons;
        this.bytes = bytes;
        collected.forEach((key, bucket) -> {
            List<Group> unsorted = List.copyOf(bucket.groups.values());
            boolean isTotal = order.isTotal(unsorted);
            boolean hasWarnings = !order.warnings(unsorted).isEmpty();
            buckets.put(
                    key,
                    new Bucket(
                            isTotal ? order.sort(unsorted) : unsorted,
                            bucket.mismatched,
                            bucket.rows,
                            isTotal,
                            hasWarnings));
        });
    }

    private Bucket bucketOf(Binding values) {
        return buckets.getOrDefault(Key.of(values, indexed), EMPTY);
    }

    /** Returns an estimate of their memory, on the high side. */
    public long bytes() {
        return bytes;
    }

    /**
     * Returns whether {@link #select} compares few values, and has nothing to sort. If a sort key has no total order, the result
     * depends on the selected rows.
     */
    public boolean isQuick(Binding values) {
        Bucket bucket = bucketOf(values);
        return bucket.isSorted && bucket.rows * Math.max(1, comparisons.operands.size()) <= QUICK_OPERANDS_MAX;
    }

    /** Returns what {@link ProviderQuery#run} would return for these values. */
    public Map<Node, FirstRow> select(Binding values, Budget budget, Consumer<Diagnostic> warnings) {
        Comparisons.RowTest test = comparisons.testOf(values, budget);
        Bucket bucket = bucketOf(values);
        bucket.mismatched.forEach(test::report);
        Map<Node, FirstRow> ranks = rank(bucket, test::test, warnings);
        ProviderQuery.warnOfMismatches(singletons, values, budget, warnings);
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
        order.warnings(wanted).forEach(warnings);
        return RowOrder.ranks(bucket.isSorted ? wanted : order.sort(wanted), row -> true);
    }
}
