// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.query;

import static io.tagbahn.semantics.internal.sparql.SelectorVariables.PROVIDER;

import io.tagbahn.semantics.internal.query.RowSteps.Operand;
import io.tagbahn.semantics.internal.query.RowSteps.Step;
import io.tagbahn.semantics.internal.sparql.Budget;
import io.tagbahn.semantics.internal.sparql.Mismatches;
import io.tagbahn.semantics.internal.sparql.RowExpressions;
import io.tagbahn.semantics.internal.sparql.RowOrder;
import io.tagbahn.semantics.internal.sparql.RowOrder.Group;
import io.tagbahn.semantics.internal.sparql.RowOrder.Row;
import io.tagbahn.semantics.internal.sparql.StringValues;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.jena.graph.Node;
import org.apache.jena.sparql.core.Var;
import org.apache.jena.sparql.engine.binding.Binding;
import org.apache.jena.sparql.engine.binding.BindingFactory;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.ExprFunction0;
import org.apache.jena.sparql.expr.ExprVar;
import org.apache.jena.sparql.expr.NodeValue;
import org.apache.jena.sparql.expr.VariableNotBoundException;
import org.apache.jena.sparql.function.FunctionEnv;
import org.jspecify.annotations.Nullable;

/** Runs the {@link RowSteps} for one set of values, with the same results and errors as in a query. Not thread-safe. */
final class RowEvaluator {

    private final RowSteps steps;
    private final QueriedGraph graph;
    private final Binding values;
    private final Mismatches mismatches;
    private final RowExpressions expressions;
    private final List<Step> calculations;
    private final int[] keyPositions;
    private final int[] columnPositions;

    // These belong to the present row. A value is null if it is unbound or its expression has failed.
    private List<@Nullable NodeValue> operands = List.of();
    private final @Nullable NodeValue[] results;

    RowEvaluator(RowSteps steps, RowOrder order, List<Var> columns, QueriedGraph graph, Binding values, Budget budget) {
        this.steps = steps;
        this.graph = graph;
        this.values = values;
        this.mismatches = budget.mismatches;
        this.expressions = new RowExpressions(budget);
        this.results = new NodeValue[steps.computed.size()];
        this.calculations = prepare(steps.calculations);
        this.keyPositions = positionsOf(order.variables());
        this.columnPositions = positionsOf(columns);
    }

    private int[] positionsOf(List<Var> variables) {
        int[] positions = new int[variables.size()];
        Arrays.setAll(positions, i -> steps.computed.indexOf(variables.get(i)));
        return positions;
    }

    /** Substitutes the values into some steps, so that {@link #passes} can run them. */
    List<Step> prepare(List<Step> written) {
        List<Step> prepared = new ArrayList<>(written.size());
        for (Step step : written) {
            Expr expression = expressions.prepare(graph.resolve(step.expression(), values), this::valueOf);
            prepared.add(new Step(step.target() < 0 ? expression : expressions.assigned(expression), step.target()));
        }
        return prepared;
    }

    private Expr valueOf(ExprVar variable) {
        if (variable instanceof Operand operand) {
            return new Slot(/* isOperand= */ true, operand.position);
        }
        int position = steps.computed.indexOf(variable.asVar());
        if (position >= 0) {
            return new Slot(/* isOperand= */ false, position);
        }
        return values.contains(variable.asVar()) ? StringValues.parse(values.get(variable.asVar())) : variable;
    }

    /** Returns whether a row meets the conditions among some steps, and reports its mismatches. */
    boolean passes(List<Step> prepared, @Nullable Node provider, List<@Nullable NodeValue> next) {
        operands = next;
        Binding named = provider != null && steps.seesProvider && !values.contains(PROVIDER)
                ? BindingFactory.binding(PROVIDER, provider)
                : BindingFactory.empty();
        for (int i = 0; i < prepared.size(); i++) {
            Step step = prepared.get(i);
            if (step.target() >= 0) {
                results[step.target()] = expressions.evaluate(step.expression(), named);
            } else if (!expressions.isMet(step.expression(), named)) {
                return false;
            }
        }
        return true;
    }

    /** Reports the mismatch that a row had when it was stored, unless a condition rejects the row anyway. */
    void report(List<Step> conditions, StoredRows.MismatchedRow row) {
        int end = conditions.size() - (steps.hasVerdict() ? 1 : 0);
        if (passes(conditions.subList(0, end), row.provider(), row.operands())) {
            mismatches.report(row.mismatch());
            passes(conditions.subList(end, conditions.size()), row.provider(), row.operands());
        }
    }

    /** Runs the calculations on a row, and returns whether it meets their conditions. */
    boolean calculate(Row row) {
        return passes(calculations, row.provider(), row.operands());
    }

    /** Returns the last row of {@link #calculate} with its computed keys and columns, as a group of its own. */
    Group complete(Group stored, Row row) {
        List<Row> rows = new ArrayList<>(1);
        boolean isComputed = results.length > 0 && columnPositions.length > 0;
        rows.add(new Row(
                row.provider(),
                List.of(),
                isComputed ? new Columns(row.columns(), columnPositions, results.clone()) : row.columns()));
        return new Group(RowOrder.withValues(stored.key(), keyPositions, results), rows);
    }

    /**
     * Reads a value of the present row. It is no variable, because {@code COALESCE} would look for that in a binding.
     */
    private final class Slot extends ExprFunction0 {
        private final boolean isOperand;
        private final int position;

        Slot(boolean isOperand, int position) {
            super("slot");
            this.isOperand = isOperand;
            this.position = position;
        }

        @Override
        public NodeValue eval(FunctionEnv unused) {
            NodeValue value = isOperand ? operands.get(position) : results[position];
            if (value == null) {
                throw new VariableNotBoundException("the variable is unbound");
            }
            return value;
        }

        @Override
        public Expr copy() {
            return this;
        }
    }

    /** Spells a computed value only when it is read, because most callers read only the first row. Thread-safe. */
    private static final class Columns extends AbstractList<@Nullable Node> {
        private final List<@Nullable Node> stored;
        private final int[] positions;
        private final @Nullable NodeValue[] results;

        Columns(List<@Nullable Node> stored, int[] positions, @Nullable NodeValue[] results) {
            this.stored = stored;
            this.positions = positions;
            this.results = results;
        }

        /** The lock guards the term that {@link NodeValue#asNode} caches. */
        @Override
        public synchronized @Nullable Node get(int column) {
            if (positions[column] < 0) {
                return stored.get(column);
            }
            NodeValue value = results[positions[column]];
            return value == null || value.asNode().isBlank() ? null : value.asNode();
        }

        @Override
        public int size() {
            return positions.length;
        }
    }
}
