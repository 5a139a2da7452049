// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import io.tagbahn.model.Diagnostic;
import io.tagbahn.semantics.internal.sparql.ProviderQuery.FirstRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import javax.xml.datatype.DatatypeConstants;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;
import org.apache.jena.query.Query;
import org.apache.jena.query.SortCondition;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.algebra.op.OpExtend;
import org.apache.jena.sparql.core.Var;
import org.apache.jena.sparql.engine.binding.Binding;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.NodeValue;
import org.apache.jena.sparql.util.NodeCmp;
import org.jspecify.annotations.Nullable;

/** The outer {@code ORDER BY} of a selector. It evaluates each sort key once for each row, and not for each comparison. Immutable. */
final class RowOrder {

    /** Stands for the value of an expression that has failed. */
    private static final Node FAILED = NodeFactory.createBlankNode();

    /** Of several rows that tie, all callers thus choose the same one for a provider. */
    private static final Comparator<Row> BY_PROVIDER =
            Comparator.<Row, String>comparing(row -> row.provider().toString()).thenComparing(RowOrder::compareColumns);

    /**
     * @param operands what the {@link Comparisons} read, if they have yet to be applied
     * @param columns the values of {@link ProviderQuery#columns}
     */
    record Row(Node provider, List<@Nullable NodeValue> operands, List<@Nullable Node> columns) {}

    /** The rows that have the same sort keys. */
    record Group(List<SortKey> key, List<Row> rows) {}

    /**
     * One sort key.
     *
     * @param text the key as the query has it
     * @param variable holds its value
     * @param hasFailed tells whether a row lacks the value because an expression has failed
     */
    private record Key(String text, boolean isDescending, Var variable, Predicate<Binding> hasFailed) {}

    private final List<Key> keys = new ArrayList<>();

    /** The unsorted rows, with the variables that {@link #keyOf} reads. */
    final Op rows;

    /** @param texts the sort keys as the query has them */
    RowOrder(Op unsorted, List<SortCondition> conditions, List<String> texts) {
        Op extended = unsorted;
        for (int i = 0; i < conditions.size(); i++) {
            Expr expression = conditions.get(i).getExpression();
            Var variable = expression.isVariable() ? expression.asVar() : Var.alloc(".key" + i);
            Predicate<Binding> hasFailed = row -> true;
            if (!expression.isVariable()) {
                extended = OpExtend.create(extended, variable, expression);
            } else if (!KeyAssignments.isAlwaysTried(extended, variable)) {
                Var marker = Var.alloc("tried." + i); // a named variable, so that DISTINCT keeps it
                extended = KeyAssignments.mark(extended, variable, marker);
                hasFailed = row -> row.contains(marker);
            }
            boolean isDescending = conditions.get(i).getDirection() == Query.ORDER_DESCENDING;
            keys.add(new Key(texts.get(i), isDescending, variable, hasFailed));
        }
        this.rows = extended;
    }

    int keyCount() {
        return keys.size();
    }

    /** Returns the terms by which a row is grouped. */
    List<@Nullable Node> keyOf(Binding row) {
        List<@Nullable Node> terms = new ArrayList<>(keys.size());
        for (Key key : keys) {
            Node term = row.get(key.variable);
            terms.add(term == null && key.hasFailed.test(row) ? FAILED : term);
        }
        return terms;
    }

    /** Returns an empty group for a result of {@link #keyOf}. */
    static Group groupOf(List<@Nullable Node> terms, Function<Node, NodeValue> parser) {
        List<SortKey> key = new ArrayList<>(terms.size());
        for (Node term : terms) {
            key.add(
                    term == null
                            ? SortKey.UNBOUND
                            : FAILED.equals(term) ? SortKey.FAILED : SortKey.of(parser.apply(term)));
        }
        return new Group(key, new ArrayList<>(1));
    }

    /**
     * Returns whether sorting leaves any subset of the groups in the order that it would have alone. Durations have no total
     * order, and nor have times of day with and without a zone.
     */
    boolean isTotal(List<Group> groups) {
        for (int i = 0; i < keys.size(); i++) {
            Set<String> types = new HashSet<>();
            for (Group group : groups) {
                NodeValue value = group.key().get(i).value();
                if (value != null && value.hasDateTime()) {
                    boolean hasZone = value.getDateTime().getTimezone() != DatatypeConstants.FIELD_UNDEFINED;
                    types.add(value.getDatatypeURI() + hasZone);
                }
                if (types.size() > 1 || (value != null && value.isDuration())) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Sorts the groups by their keys, merges those that tie, and sorts the rows of each by their providers. */
    List<Group> sort(List<Group> groups) {
        // Without a total order, the result depends on the order of the input.
        List<Group> input = isTotal(groups)
                ? groups
                : groups.stream().sorted(RowOrder::compareTerms).toList();
        // Unlike List.sort, a tree does not throw if there is no total order.
        Map<List<SortKey>, Group> sorted = new TreeMap<>(this::compare);
        for (Group group : input) {
            sorted.merge(group.key(), group, (first, next) -> {
                first.rows().addAll(next.rows());
                return first;
            });
        }
        sorted.values().forEach(group -> group.rows().sort(BY_PROVIDER));
        return List.copyOf(sorted.values());
    }

    /** Returns the warnings about the values that cannot be ranked. */
    List<Diagnostic> warnings(List<Group> groups) {
        List<Diagnostic> warnings = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            warnings.addAll(SortKeyKinds.warnings(keys.get(i).text, i, groups));
        }
        return warnings;
    }

    /** Returns the distinct providers of some of the sorted rows, each with its first row. */
    static Map<Node, FirstRow> ranks(List<Group> sorted, Predicate<Row> isWanted) {
        Map<Node, FirstRow> ranks = new LinkedHashMap<>();
        int rank = 0;
        for (Group group : sorted) {
            boolean hasRows = false;
            for (Row row : group.rows()) {
                if (isWanted.test(row)) {
                    hasRows = true;
                    ranks.putIfAbsent(row.provider(), new FirstRow(rank, row.columns()));
                }
            }
            rank += hasRows ? 1 : 0;
        }
        return ranks;
    }

    private static int compareColumns(Row one, Row other) {
        int result = 0;
        for (int i = 0; result == 0 && i < one.columns().size(); i++) {
            Node left = one.columns().get(i);
            Node right = other.columns().get(i);
            result = Objects.equals(left, right) ? 0 : NodeCmp.compareRDFTerms(left, right);
        }
        return result;
    }

    private int compare(List<SortKey> one, List<SortKey> other) {
        int result = 0;
        for (int i = 0; result == 0 && i < keys.size(); i++) {
            result = one.get(i).compare(other.get(i), keys.get(i).isDescending);
        }
        return result;
    }

    private static int compareTerms(Group one, Group other) {
        int result = 0;
        for (int i = 0; result == 0 && i < one.key().size(); i++) {
            SortKey left = one.key().get(i);
            SortKey right = other.key().get(i);
            result = left.tier() == SortKey.Tier.TYPED && right.tier() == SortKey.Tier.TYPED
                    ? NodeCmp.compareRDFTerms(NodeValue.toNode(left.value()), NodeValue.toNode(right.value()))
                    : left.compare(right, /* isDescending= */ false);
        }
        return result;
    }
}
