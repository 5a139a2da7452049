// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import io.tagbahn.semantics.internal.axioms.ComparableValues;
import io.tagbahn.semantics.internal.sparql.Scopes.Scope;
import io.tagbahn.semantics.internal.sparql.Scopes.Variables;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.jena.query.SortCondition;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.algebra.op.Op1;
import org.apache.jena.sparql.algebra.op.OpBGP;
import org.apache.jena.sparql.algebra.op.OpConditional;
import org.apache.jena.sparql.algebra.op.OpDistinct;
import org.apache.jena.sparql.algebra.op.OpExtend;
import org.apache.jena.sparql.algebra.op.OpFilter;
import org.apache.jena.sparql.algebra.op.OpGraph;
import org.apache.jena.sparql.algebra.op.OpGroup;
import org.apache.jena.sparql.algebra.op.OpJoin;
import org.apache.jena.sparql.algebra.op.OpLabel;
import org.apache.jena.sparql.algebra.op.OpLeftJoin;
import org.apache.jena.sparql.algebra.op.OpMinus;
import org.apache.jena.sparql.algebra.op.OpOrder;
import org.apache.jena.sparql.algebra.op.OpPath;
import org.apache.jena.sparql.algebra.op.OpProject;
import org.apache.jena.sparql.algebra.op.OpSequence;
import org.apache.jena.sparql.algebra.op.OpSlice;
import org.apache.jena.sparql.algebra.op.OpTable;
import org.apache.jena.sparql.algebra.op.OpTopN;
import org.apache.jena.sparql.algebra.op.OpUnion;
import org.apache.jena.sparql.algebra.optimize.Rewrite;
import org.apache.jena.sparql.algebra.optimize.TransformScopeRename;
import org.apache.jena.sparql.core.BasicPattern;
import org.apache.jena.sparql.core.Var;
import org.apache.jena.sparql.core.VarExprList;
import org.apache.jena.sparql.engine.binding.BindingFactory;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.ExprAggregator;
import org.apache.jena.sparql.expr.ExprFunction;
import org.apache.jena.sparql.expr.ExprFunctionOp;
import org.apache.jena.sparql.expr.ExprList;
import org.apache.jena.sparql.expr.NodeValue;
import org.apache.jena.sparql.expr.Unstable;
import org.apache.jena.sparql.expr.aggregate.AggCountDistinct;
import org.apache.jena.sparql.expr.aggregate.Aggregator;
import org.apache.jena.sparql.function.FunctionEnv;
import org.apache.jena.sparql.function.FunctionEnvBase;
import org.apache.jena.sparql.util.Context;
import org.jspecify.annotations.Nullable;

/**
 * Plans a query in one pass, and keeps the rows that ARQ gives without an optimizer. Confined to the query's thread.
 *
 * <p>ARQ's own rewrites substitute values into subqueries, {@code BIND} and nested filters, and treat a variable as
 * bound that may not be. This class has only the following ones, each where the {@link Scopes} prove it exact:
 *
 * <ul>
 *   <li>The right side of a join or {@code OPTIONAL} runs on the rows of the left side.
 *   <li>A condition is tested as early as possible, and functions of constants are evaluated once.
 *   <li>{@link PatternBlocks} orders patterns, and looks up equalities.
 *   <li>{@code ORDER BY} keeps only the rows that {@code DISTINCT} and {@code LIMIT} let through.
 * </ul>
 */
final class ExactOptimizer implements Rewrite {

    /** Beyond this, all rows are sorted, which the budget counts. */
    private static final long TOP_ROWS_MAX = 1_000;

    private final Scopes scopes = new Scopes();
    private final PatternBlocks blocks;
    private final FunctionEnv environment;
    private final boolean isForSelector;

    /** {@code COUNT(DISTINCT *)} would see the variables between the steps of a path. */
    private boolean keepsPaths;

    ExactOptimizer(Context context, PatternOrder order) {
        this.blocks = new PatternBlocks(scopes, order);
        this.environment = new FunctionEnvBase(context);
        this.isForSelector = order.isForSelector();
    }

    @Override
    public Op rewrite(Op operation) {
        return plan(operation, InputRows.NONE, List.of());
    }

    /** Returns an operation with the rows of the given one that meet the conditions. */
    private Op plan(Op operation, InputRows input, List<Conjunct> conditions) {
        if (PatternBlocks.isBlock(operation)) {
            return planBlock(operation, input, conditions);
        }
        List<Conjunct> last = new ArrayList<>(conditions);
        Op rows = operation;
        if (operation instanceof OpJoin join) {
            rows = planJoin(join, input, last);
        } else if (operation instanceof OpLeftJoin optional) {
            rows = planOptional(optional, input, last);
        } else if (operation instanceof OpUnion union) {
            // Copies of nested EXISTS would multiply.
            List<Conjunct> early =
                    Conjunct.take(last, condition -> !condition.reads().readsGraph());
            rows = OpUnion.create(plan(union.getLeft(), input, early), plan(union.getRight(), input, early));
        } else if (operation instanceof OpMinus minus) {
            rows = minus.copy(
                    plan(minus.getLeft(), input, Conjunct.take(last, any -> true)), rewrite(minus.getRight()));
        } else if (operation instanceof OpFilter filter) {
            last.addAll(0, conditionsOf(filter.getExprs(), input.after(scopes.of(filter.getSubOp()))));
            rows = plan(filter.getSubOp(), input, Conjunct.take(last, ExactOptimizer::isMovable));
        } else if (operation instanceof Op1 unary) {
            rows = planUnary(unary, input, last);
        }
        return Conjunct.filter(last, rows);
    }

    private static boolean isMovable(Conjunct condition) {
        return condition.reads().isStable() && !(condition.expression() instanceof Monitored.Verdict);
    }

    private Op planBlock(Op block, InputRows input, List<Conjunct> conditions) {
        List<Op> parts = !keepsPaths
                ? blocks.spellOut(block, input.possible())
                : block instanceof OpSequence sequence ? sequence.getElements() : List.of(block);
        Variables all = scopes.of(block).possible();
        List<Conjunct> pending = new ArrayList<>(conditions);
        InputRows rows = input;
        Op plan = OpTable.unit();
        for (Op part : parts) {
            InputRows after = rows.after(scopes.of(part).certain());
            List<Conjunct> settled = Conjunct.take(pending, condition -> condition.isSettled(after, all));
            Op next = part instanceof OpBGP patterns
                    ? blocks.plan(patterns.getPattern().getList(), rows, settled)
                    : part instanceof OpPath path
                            ? blocks.plan(path.getTriplePath(), rows, settled)
                            : plan(part, rows, settled);
            plan = PatternBlocks.sequence(plan, next);
            rows = after;
        }
        return Conjunct.filter(pending, plan);
    }

    /** @param last the conditions, from which it removes those that it has placed */
    private Op planJoin(OpJoin join, InputRows input, List<Conjunct> last) {
        boolean isFirst = input.possible().isEmpty();
        BasicPattern merged = isFirst && !keepsPaths ? merge(join) : null;
        if (merged != null) {
            return blocks.plan(merged.getList(), input, Conjunct.take(last, any -> true));
        }
        boolean isSwapped = isFirst
                && join.getRight() instanceof OpTable
                && scopes.of(join.getLeft()).accepts(scopes.of(join.getRight()).possible());
        Op left = isSwapped ? join.getRight() : join.getLeft();
        Op right = isSwapped ? join.getLeft() : join.getRight();
        InputRows between = input.after(scopes.of(left));
        Scope scope = scopes.of(right);
        Op first = plan(left, input, Conjunct.take(last, test -> test.isSettled(between, scope.possible())));
        // Joining a table keeps the left rows in memory, which the budget counts only for a join.
        if (scope.accepts(between.possible()) && !(right instanceof OpTable)) {
            return PatternBlocks.sequence(first, plan(right, between.asJoined(), Conjunct.take(last, any -> true)));
        }
        List<Conjunct> own =
                Conjunct.take(last, test -> test.reads().variables().isWithin(scope.certain()));
        Optional<Op> subquery = planSubquery(right, between, own);
        return subquery.isPresent()
                ? PatternBlocks.sequence(first, subquery.get())
                : OpJoin.create(first, plan(right, InputRows.NONE, own));
    }

    /** Returns a join of blocks as one block of patterns, so that any of them can be matched first. */
    private @Nullable BasicPattern merge(Op operation) {
        if (operation instanceof OpJoin join) {
            BasicPattern right = merge(join.getRight());
            BasicPattern left = right == null ? null : merge(join.getLeft());
            if (left == null || right == null || !PatternBlocks.canMerge(left, right)) {
                return null;
            }
            left.addAll(right);
            return left;
        }
        List<Op> parts = blocks.spellOut(operation, Variables.NONE);
        return PatternBlocks.isBlock(operation) && parts.size() == 1 && parts.get(0) instanceof OpBGP patterns
                ? patterns.getPattern()
                : null;
    }

    /**
     * Plans a subquery that has no modifier but {@code DISTINCT} to run for each row, if both always bind a variable.
     */
    private Optional<Op> planSubquery(Op subquery, InputRows input, List<Conjunct> conditions) {
        Op selected = subquery instanceof OpDistinct distinct ? distinct.getSubOp() : subquery;
        Variables shared = scopes.of(selected).certain().among(input.certain());
        if (!(selected instanceof OpProject project)
                || shared.isEmpty()
                || !scopes.of(project.getSubOp()).accepts(shared)) {
            return Optional.empty();
        }
        List<Var> variables = project.getVars().stream()
                .filter(variable -> scopes.of(variable).overlaps(shared))
                .toList();
        Op rows = project.copy(plan(project.getSubOp(), new InputRows(shared, shared, shared), List.of()));
        return Optional.of(Conjunct.filter(
                conditions,
                OpLabel.create(
                        new PlanOperator.Subquery(variables),
                        subquery instanceof OpDistinct ? new OpDistinct(rows) : rows)));
    }

    private Op planOptional(OpLeftJoin optional, InputRows input, List<Conjunct> last) {
        Op right = optional.getRight();
        Scope scope = scopes.of(right);
        InputRows between = input.after(scopes.of(optional.getLeft()));
        Op left =
                plan(optional.getLeft(), input, Conjunct.take(last, test -> test.isSettled(between, scope.possible())));
        List<Conjunct> own = conditionsOf(optional.getExprs(), between.after(scope));
        if (scope.accepts(between.possible())) {
            Op rows = plan(right, between.asJoined(), Conjunct.take(own, ExactOptimizer::isMovable));
            return new OpConditional(left, Conjunct.filter(own, rows));
        }
        Optional<Op> subquery = planSubquery(right, between, own);
        if (subquery.isPresent()) {
            return new OpConditional(left, subquery.get());
        }
        ExprList tests = new ExprList(own.stream().map(Conjunct::expression).toList());
        return OpLeftJoin.createLeftJoin(left, rewrite(right), own.isEmpty() ? null : tests);
    }

    private Op planUnary(Op1 operation, InputRows input, List<Conjunct> last) {
        Op rows = operation.getSubOp();
        InputRows seen = input.after(scopes.of(rows));
        if (operation instanceof OpExtend bind) {
            Variables assigned = scopes.of(bind.getVarExprList().getVars());
            List<Conjunct> early =
                    Conjunct.take(last, test -> !test.reads().variables().overlaps(assigned));
            return OpExtend.create(plan(rows, input, early), plan(bind.getVarExprList(), seen));
        } else if (operation instanceof OpGroup group) {
            return planGroup(group, input, seen);
        } else if (operation instanceof OpOrder order) {
            List<SortCondition> keys = order.getConditions().stream()
                    .map(key -> new SortCondition(plan(key.getExpression(), seen), key.getDirection()))
                    .toList();
            return new OpOrder(plan(rows, input, Conjunct.take(last, any -> true)), keys);
        } else if (operation instanceof OpSlice slice) {
            // How a selector ranks depends on all values of a key, so it cannot drop rows early.
            Op planned = plan(rows, input, List.of());
            return isForSelector ? slice.copy(planned) : limit(slice, planned);
        }
        // A projection hides variables, and GRAPH changes the graph and sets a variable.
        Variables visible = scopes.of(operation).possible();
        Variables passed = operation instanceof OpGraph graph ? visible.minus(scopes.of(graph.getNode())) : visible;
        Op planned = plan(
                rows,
                input,
                Conjunct.take(
                        last,
                        test -> !test.reads().readsGraph()
                                && test.reads().variables().isWithin(passed)));
        return operation instanceof OpDistinct ? distinct(planned) : operation.copy(planned);
    }

    private Op planGroup(OpGroup group, InputRows input, InputRows seen) {
        List<ExprAggregator> aggregates = new ArrayList<>();
        boolean keptPaths = keepsPaths;
        for (ExprAggregator aggregate : group.getAggregators()) {
            Aggregator function = aggregate.getAggregator();
            keepsPaths |= function instanceof AggCountDistinct;
            ExprList arguments = function.getExprList();
            aggregates.add(
                    arguments == null
                            ? aggregate
                            : new ExprAggregator(aggregate.getVar(), function.copy(plan(arguments.getList(), seen))));
        }
        Op rows = plan(group.getSubOp(), input, List.of());
        keepsPaths = keptPaths;
        return OpGroup.create(rows, plan(group.getGroupVars(), seen), aggregates);
    }

    /** Removes duplicates before sorting, if the rows keep their sort keys. */
    private Op distinct(Op rows) {
        if (rows instanceof OpProject project
                && project.getSubOp() instanceof OpOrder order
                && order.getConditions().stream()
                        .map(key -> scopes.readBy(key.getExpression()))
                        .allMatch(key -> !key.readsGraph() && key.variables().isWithin(scopes.of(project.getVars())))) {
            return order.copy(new OpDistinct(project.copy(order.getSubOp())));
        }
        return new OpDistinct(rows);
    }

    private static Op limit(OpSlice slice, Op rows) {
        Op sorted = rows instanceof OpProject project ? project.getSubOp() : rows;
        long offset = Math.max(0, slice.getStart());
        // ARQ's operation would merge DISTINCT into itself, and tell rows apart by their blank nodes.
        if (sorted instanceof OpOrder order
                && !(order.getSubOp() instanceof OpDistinct distinct && !(distinct.getSubOp() instanceof OpProject))
                && slice.getLength() > 0
                && slice.getLength() < TOP_ROWS_MAX - offset) {
            Op top = new OpTopN(order.getSubOp(), (int) (offset + slice.getLength()), order.getConditions());
            return slice.copy(rows instanceof OpProject project ? project.copy(top) : top);
        }
        return slice.copy(rows);
    }

    private List<Conjunct> conditionsOf(@Nullable ExprList filter, InputRows rows) {
        List<Conjunct> conditions = new ArrayList<>();
        if (filter != null) {
            for (Expr conjunct : ExprList.splitConjunction(filter)) {
                conditions.add(new Conjunct(plan(conjunct, rows), scopes.readBy(conjunct)));
            }
        }
        return conditions;
    }

    private VarExprList plan(VarExprList assignments, InputRows rows) {
        VarExprList planned = new VarExprList();
        InputRows seen =
                new InputRows(rows.certain(), rows.possible().plus(scopes.of(assignments.getVars())), rows.joined());
        assignments.forEachVarExpr((variable, expression) -> {
            if (expression == null) {
                planned.add(variable);
            } else {
                planned.add(variable, plan(expression, seen));
            }
        });
        return planned;
    }

    private ExprList plan(List<Expr> expressions, InputRows rows) {
        ExprList planned = new ExprList();
        for (Expr expression : expressions) {
            planned.add(plan(expression, rows));
        }
        return planned;
    }

    private Expr plan(Expr expression, InputRows rows) {
        if (expression instanceof ExprFunctionOp exists) {
            // ARQ passes the whole row to a subquery here, so the subquery's own variables need new names.
            Op pattern = exists.getGraphPattern();
            if (!scopes.of(pattern).isLinear()) {
                pattern = ((Op1) TransformScopeRename.transform(OpLabel.create("exists", pattern))).getSubOp();
            }
            return exists.copy(new ExprList(), plan(pattern, rows.asConstants(), List.of()));
        } else if (expression instanceof ExprFunction function && function.numArgs() > 0) {
            return fold(
                    Expressions.withArguments(
                            function, plan(function.getArgs(), rows).getList()),
                    isForSelector,
                    environment);
        }
        return expression;
    }

    /** Leaves comparisons alone, so that {@link Mismatches} sees them. */
    static Expr fold(Expr call, boolean isForSelector, FunctionEnv environment) {
        if (call instanceof Unstable
                || call instanceof Monitored
                || Mismatches.isComparison(call)
                || !call.getFunction().getArgs().stream().allMatch(Expr::isConstant)) {
            return call;
        }
        try {
            NodeValue value =
                    (isForSelector ? SelectorFunctions.adapt(call) : call).eval(BindingFactory.empty(), environment);
            ComparableValues.check(value);
            return BoundedFunctions.digits(value) <= Budget.VALUE_CHARS_MAX ? value : call;
        } catch (RuntimeException e) {
            return call; // each row gets the error
        }
    }
}
