// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import io.tagbahn.model.Diagnostic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntToLongFunction;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.jena.graph.Node;
import org.apache.jena.query.Query;
import org.apache.jena.query.SortCondition;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.algebra.op.OpExtend;
import org.apache.jena.sparql.core.Var;
import org.apache.jena.sparql.engine.binding.Binding;
import org.apache.jena.sparql.engine.binding.BindingComparator;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.ExprLib;
import org.apache.jena.sparql.expr.NodeValue;
import org.apache.jena.sparql.function.FunctionEnv;
import org.apache.jena.sparql.util.NodeCmp;
import org.jspecify.annotations.Nullable;

/**
 * The {@code ORDER BY} of a selector. It evaluates each sort key once for each row, and not for each comparison.
 * Immutable.
 */
public final class RowOrder {

    /** Breaks ties, so that all callers choose the same row for a provider. */
    private static final Comparator<Row> BY_PROVIDER =
            Comparator.<Row, String>comparing(row -> row.provider().toString()).thenComparing(RowOrder::compareColumns);

    /**
     * @param operands what the {@code RowSteps} read, if they have yet to run
     * @param columns the values of {@code ProviderQuery.columns}
     */
    public record Row(Node provider, List<@Nullable NodeValue> operands, List<@Nullable Node> columns) {}

    /** The rows that have the same sort keys. */
    public record Group(List<SortKey> key, List<Row> rows) {}

    /**
     * One sort key.
     *
     * @param text the key as the query has it
     * @param variable holds its value
     * @param missing what a row without the value gets
     */
    private record Key(String text, Var variable, SortKey missing) {}

    private final List<Key> keys = new ArrayList<>();
    private final List<Var> variables;
    private final Comparator<List<SortKey>> byKeys;

    /** The unsorted rows, with the variables that {@link #keyOf} reads. */
    public final Op rows;

    /** @param texts the sort keys as the query has them */
    public RowOrder(Op unsorted, List<SortCondition> conditions, List<String> texts) {
        Op extended = unsorted;
        for (int i = 0; i < conditions.size(); i++) {
            Expr expression = conditions.get(i).getExpression();
            Var variable = expression.isVariable() ? expression.asVar() : Var.alloc(".key" + i);
            if (!expression.isVariable()) {
                extended = OpExtend.create(extended, variable, expression);
            }
            SortKey missing = KeyAssignments.isAlwaysTried(extended, variable) ? SortKey.FAILED : SortKey.UNBOUND;
            keys.add(new Key(texts.get(i), variable, missing));
        }
        this.rows = extended;
        this.variables = keys.stream().map(Key::variable).toList();
        this.byKeys = comparatorOf(conditions);
    }

    /** Returns the variables that hold the sort keys. */
    public List<Var> variables() {
        return variables;
    }

    /** Returns the terms by which a row is grouped. */
    public List<@Nullable Node> keyOf(Binding row) {
        List<@Nullable Node> terms = new ArrayList<>(keys.size());
        for (Key key : keys) {
            terms.add(row.get(key.variable));
        }
        return terms;
    }

    /** Returns an empty group for a result of {@link #keyOf}. */
    public Group groupOf(List<@Nullable Node> terms, Function<Node, NodeValue> parser) {
        List<SortKey> key = new ArrayList<>(terms.size());
        for (Node term : terms) {
            key.add(term == null ? keys.get(key.size()).missing : SortKey.of(parser.apply(term)));
        }
        return new Group(key, new ArrayList<>(1));
    }

    /**
     * Returns a key with some computed values.
     *
     * @param positions for each part of the key, its position among the values, or -1 if it is not computed
     */
    public static List<SortKey> withValues(List<SortKey> key, int[] positions, @Nullable NodeValue[] values) {
        SortKey[] parts = new SortKey[positions.length];
        for (int i = 0; i < parts.length; i++) {
            NodeValue value = positions[i] < 0 ? null : values[positions[i]];
            parts[i] = value == null ? key.get(i) : SortKey.of(value);
        }
        return List.of(parts);
    }

    /** Sorts some groups, and returns their distinct providers, each with its first row. */
    public Map<Node, FirstRow> rank(List<Group> unsorted, Consumer<Diagnostic> warnings) {
        List<Group> groups = withVersions(unsorted);
        warnings(groups).forEach(warnings);
        return ranks(sort(groups), _ -> true);
    }

    /**
     * Returns whether any subset of the groups keeps its order, which it may not if only some of them show that a key
     * has versions.
     */
    public boolean isStable(List<Group> groups) {
        return IntStream.range(0, keys.size()).allMatch(i -> {
            List<SortKey> values =
                    groups.stream().map(group -> group.key().get(i)).toList();
            return values.stream().noneMatch(key -> key.versionVote() > 0)
                    || values.stream()
                            .allMatch(key -> key.versionVote() > 0
                                    || (key.versionVote() == 0
                                            && key.asVersion().version() == null));
        });
    }

    /**
     * Converts the sort keys whose values are version numbers. The result is ready for {@link #warnings}, and then for
     * {@link #sort}.
     */
    public static List<Group> withVersions(List<Group> groups) {
        return rankingOf(groups, Group::key, group -> group.rows().stream().map(Row::provider))
                .map(ranked -> groups.stream()
                        .map(group -> new Group(ranked.apply(group.key()), group.rows()))
                        .toList())
                .orElse(groups);
    }

    /** Sorts the groups by their keys, merges those that tie, and sorts the rows of each by their providers. */
    public List<Group> sort(List<Group> groups) {
        Map<List<SortKey>, Group> sorted = new TreeMap<>(byKeys);
        for (Group group : groups) {
            sorted.merge(group.key(), group, (first, next) -> {
                first.rows().addAll(next.rows());
                return first;
            });
        }
        sorted.values().forEach(group -> group.rows().sort(BY_PROVIDER));
        return List.copyOf(sorted.values());
    }

    /** Returns the warnings about the values that cannot be ranked. */
    public List<Diagnostic> warnings(List<Group> groups) {
        List<Diagnostic> warnings = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            warnings.addAll(SortKeyKinds.warnings(keys.get(i).text, i, groups));
        }
        return warnings;
    }

    /** Returns the distinct providers of some of the sorted rows, each with its first row. */
    public static Map<Node, FirstRow> ranks(List<Group> sorted, Predicate<Row> isWanted) {
        Map<Node, FirstRow> ranks = LinkedHashMap.newLinkedHashMap(sorted.size());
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

    /** Sorts the rows of a subquery in the same way. As in ARQ, the terms of the rows decide between those that tie. */
    static Iterator<Binding> sort(List<Binding> rows, List<SortCondition> conditions, FunctionEnv environment) {
        record Keyed(List<SortKey> key, Binding row) {}
        List<Keyed> keyed = new ArrayList<>(rows.size());
        for (Binding row : rows) {
            List<SortKey> key = new ArrayList<>(conditions.size());
            for (SortCondition condition : conditions) {
                NodeValue value = ExprLib.evalOrNull(condition.getExpression(), row, environment);
                key.add(value == null ? SortKey.UNBOUND : SortKey.of(value));
            }
            keyed.add(new Keyed(key, row));
        }
        rankingOf(
                        keyed,
                        Keyed::key,
                        each -> Stream.of(
                                each.row.contains(SelectorVariables.PROVIDER)
                                        ? each.row.get(SelectorVariables.PROVIDER)
                                        : each.row))
                .ifPresent(ranked -> keyed.replaceAll(each -> new Keyed(ranked.apply(each.key), each.row)));
        // A heap sorts only as many rows as a LIMIT asks for.
        Queue<Keyed> heap = new PriorityQueue<>(Comparator.comparing(Keyed::key, comparatorOf(conditions))
                .thenComparing(Keyed::row, BindingComparator::compareBindingsSyntactic));
        heap.addAll(keyed);
        return Stream.generate(heap::remove).limit(keyed.size()).map(Keyed::row).iterator();
    }

    /**
     * Returns a function that reads a key as a version where the providers {@linkplain SortKey#versionVote vote} for
     * that, if they do for any. A provider with many rows counts once.
     */
    private static <T> Optional<UnaryOperator<List<SortKey>>> rankingOf(
            List<T> all, Function<T, List<SortKey>> keyOf, Function<T, Stream<?>> providersOf) {
        boolean[] hasVersions =
                new boolean[all.isEmpty() ? 0 : keyOf.apply(all.getFirst()).size()];
        for (int i = 0; i < hasVersions.length; i++) {
            int position = i;
            IntToLongFunction voters = vote -> all.stream()
                    .filter(each -> keyOf.apply(each).get(position).versionVote() == vote)
                    .flatMap(providersOf)
                    .distinct()
                    .count();
            long inFavor = voters.applyAsLong(1);
            hasVersions[i] = inFavor > 0 && inFavor > voters.applyAsLong(-1);
        }
        return IntStream.range(0, hasVersions.length).noneMatch(i -> hasVersions[i])
                ? Optional.empty()
                : Optional.of(key -> IntStream.range(0, hasVersions.length)
                        .mapToObj(i -> hasVersions[i] ? key.get(i).asVersion() : key.get(i))
                        .toList());
    }

    private static Comparator<List<SortKey>> comparatorOf(List<SortCondition> conditions) {
        return (one, other) -> {
            int result = 0;
            for (int i = 0; result == 0 && i < conditions.size(); i++) {
                result = one.get(i).compare(other.get(i), conditions.get(i).getDirection() == Query.ORDER_DESCENDING);
            }
            return result;
        };
    }
}
