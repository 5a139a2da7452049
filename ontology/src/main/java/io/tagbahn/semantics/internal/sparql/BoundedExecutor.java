// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.jena.atlas.iterator.Iter;
import org.apache.jena.graph.Node;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.algebra.op.OpAntiJoin;
import org.apache.jena.sparql.algebra.op.OpConditional;
import org.apache.jena.sparql.algebra.op.OpDistinct;
import org.apache.jena.sparql.algebra.op.OpGroup;
import org.apache.jena.sparql.algebra.op.OpJoin;
import org.apache.jena.sparql.algebra.op.OpLabel;
import org.apache.jena.sparql.algebra.op.OpLeftJoin;
import org.apache.jena.sparql.algebra.op.OpMinus;
import org.apache.jena.sparql.algebra.op.OpOrder;
import org.apache.jena.sparql.algebra.op.OpPath;
import org.apache.jena.sparql.algebra.op.OpSemiJoin;
import org.apache.jena.sparql.algebra.op.OpTable;
import org.apache.jena.sparql.core.Var;
import org.apache.jena.sparql.engine.ExecutionContext;
import org.apache.jena.sparql.engine.QueryIterator;
import org.apache.jena.sparql.engine.binding.Binding;
import org.apache.jena.sparql.engine.binding.BindingComparator;
import org.apache.jena.sparql.engine.iterator.QueryIterDefaulting;
import org.apache.jena.sparql.engine.iterator.QueryIterPlainWrapper;
import org.apache.jena.sparql.engine.iterator.QueryIterSingleton;
import org.apache.jena.sparql.engine.iterator.QueryIteratorWrapper;
import org.apache.jena.sparql.engine.main.OpExecutor;
import org.apache.jena.sparql.engine.main.QC;
import org.apache.jena.sparql.expr.ExprAggregator;
import org.apache.jena.sparql.expr.aggregate.AggAvg;
import org.apache.jena.sparql.expr.aggregate.AggCount;
import org.apache.jena.sparql.expr.aggregate.AggCountVar;
import org.apache.jena.sparql.expr.aggregate.AggMax;
import org.apache.jena.sparql.expr.aggregate.AggMin;
import org.apache.jena.sparql.expr.aggregate.AggSample;
import org.apache.jena.sparql.expr.aggregate.AggSum;
import org.apache.jena.sparql.expr.aggregate.Aggregator;
import org.jspecify.annotations.Nullable;

/** A query executor that charges every row to the {@link Budget}, and also counts the rows that are kept in memory. */
final class BoundedExecutor extends OpExecutor {

    /** Aggregates that keep only one value per group. */
    private static final Set<Class<? extends Aggregator>> SMALL = Set.of(
            AggCount.class, AggCountVar.class, AggSum.class, AggMin.class, AggMax.class, AggAvg.class, AggSample.class);

    private final Budget budget;
    /** How the parent operation uses the rows of the current one. */
    private Use use = Use.PASSED;

    /** How an operation uses its input rows. */
    private enum Use {
        /** Rows are streamed. */
        PASSED,
        /** All rows are kept in memory. */
        KEPT,
        /** Rows are streamed past those of a join's other side. */
        JOINED,
        /** One row per group is kept in memory. */
        GROUPED
    }

    /** The variables that the parent operation groups by. */
    private List<Var> groupedBy = List.of();

    /** The side that the parent operation streams, if it is a join. */
    private @Nullable Op streamed;

    BoundedExecutor(ExecutionContext context, Budget budget) {
        super(context);
        this.budget = budget;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // both sides of a join may be equal
    protected QueryIterator exec(Op operation, QueryIterator input) {
        Use byParent = use;
        Op streamedByParent = streamed;
        streamed = switch (operation) {
            case OpJoin join -> join.getRight();
            case OpLeftJoin join -> join.getLeft();
            case OpMinus minus -> minus.getLeft();
            default -> null;
        };
        List<Var> groupedByParent = groupedBy;
        use = useBy(operation);
        groupedBy = operation instanceof OpGroup group ? group.getGroupVars().getVars() : List.of();
        QueryIterator rows = super.exec(operation, input);
        if (operation instanceof OpJoin || operation instanceof OpLeftJoin || operation instanceof OpTable) {
            var _ = rows.hasNext(); // ARQ's hash join throws if it is closed before it has started
        }
        use = byParent;
        groupedBy = groupedByParent;
        streamed = streamedByParent;
        // DISTINCT keeps exactly the rows that it emits.
        Use own = operation instanceof OpDistinct ? Use.KEPT : operation == streamed ? Use.JOINED : byParent;
        return new Rows(rows, budget, own, groupedByParent);
    }

    /**
     * Sorts with a tree, because ARQ's merge sort throws if the values have no total order, such as dates of several
     * types.
     */
    @Override
    protected QueryIterator execute(OpOrder order, QueryIterator input) {
        if (budget.isForSelector()) {
            List<Binding> unsorted = Iter.toList(exec(order.getSubOp(), input));
            return QueryIterPlainWrapper.create(RowOrder.sort(unsorted, order.getConditions(), execCxt), execCxt);
        }
        Map<Binding, List<Binding>> sorted = new TreeMap<>(new BindingComparator(order.getConditions(), execCxt));
        QueryIterator rows = exec(order.getSubOp(), input);
        try {
            rows.forEachRemaining(row ->
                    sorted.computeIfAbsent(row, first -> new ArrayList<>(1)).add(row));
        } finally {
            rows.close();
        }
        return QueryIterPlainWrapper.create(
                sorted.values().stream().flatMap(List::stream).iterator(), execCxt);
    }

    @Override
    protected QueryIterator execute(OpPath path, QueryIterator input) {
        return PlanOperator.forEach(input, execCxt, row -> PlanOperator.follow(path.getTriplePath(), row, execCxt));
    }

    @Override
    protected QueryIterator execute(OpLabel label, QueryIterator input) {
        return label.getObject() instanceof PlanOperator access
                ? access.execute(label.getSubOp(), input, execCxt)
                : super.execute(label, input);
    }

    /**
     * ARQ would also substitute each row into a copy of the right side, which is slower and changes what some
     * operations mean.
     */
    @Override
    protected QueryIterator execute(OpConditional optional, QueryIterator input) {
        return PlanOperator.forEach(exec(optional.getLeft(), input), execCxt, row -> {
            QueryIterator matches = QC.execute(optional.getRight(), QueryIterSingleton.create(row, execCxt), execCxt);
            return new QueryIterDefaulting(matches, row, execCxt);
        });
    }

    private static Use useBy(Op operation) {
        if (operation instanceof OpGroup group) {
            return group.getGroupVars().getExprs().isEmpty()
                            && group.getAggregators().stream().allMatch(BoundedExecutor::isSmall)
                    ? Use.GROUPED
                    : Use.KEPT;
        }
        boolean keeps = operation instanceof OpOrder
                || operation instanceof OpJoin
                || operation instanceof OpLeftJoin
                || operation instanceof OpMinus
                || operation instanceof OpSemiJoin
                || operation instanceof OpAntiJoin;
        return keeps ? Use.KEPT : Use.PASSED;
    }

    /** Returns whether an aggregate keeps only one value per group. */
    private static boolean isSmall(ExprAggregator aggregated) {
        Aggregator aggregator = aggregated.getAggregator();
        return SMALL.contains((aggregator instanceof SelectorAggregate own ? own.standard : aggregator).getClass());
    }

    private static final class Rows extends QueryIteratorWrapper {
        private final Budget budget;
        private final Use use;
        private final List<Var> by;
        private final Set<List<@Nullable Node>> groups = new HashSet<>();

        Rows(QueryIterator rows, Budget budget, Use use, List<Var> by) {
            super(rows);
            this.budget = budget;
            this.use = use;
            this.by = by;
        }

        @Override
        protected Binding moveToNextBinding() {
            budget.step();
            Binding row = super.moveToNextBinding();
            if (use == Use.KEPT || (use == Use.GROUPED && isNewGroup(row))) {
                budget.retainRow(row.size());
            } else if (use == Use.JOINED) {
                budget.countRow();
            }
            return row;
        }

        private boolean isNewGroup(Binding row) {
            List<@Nullable Node> group = new ArrayList<>(by.size());
            for (Var variable : by) {
                group.add(row.get(variable));
            }
            return groups.add(group);
        }
    }
}
