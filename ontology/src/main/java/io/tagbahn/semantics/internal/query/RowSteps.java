// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.query;

import static io.tagbahn.semantics.internal.sparql.SelectorVariables.PROVIDER;

import io.tagbahn.semantics.internal.sparql.Doubt;
import io.tagbahn.semantics.internal.sparql.Expressions;
import io.tagbahn.semantics.internal.sparql.Mismatches;
import io.tagbahn.semantics.internal.sparql.Monitored;
import io.tagbahn.semantics.internal.sparql.Monitored.Verdict;
import io.tagbahn.semantics.internal.sparql.SelectorVariables;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.jena.graph.Node;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.algebra.OpVars;
import org.apache.jena.sparql.algebra.op.Op1;
import org.apache.jena.sparql.algebra.op.Op2;
import org.apache.jena.sparql.algebra.op.OpExtend;
import org.apache.jena.sparql.algebra.op.OpFilter;
import org.apache.jena.sparql.algebra.op.OpUnion;
import org.apache.jena.sparql.core.Var;
import org.apache.jena.sparql.core.VarExprList;
import org.apache.jena.sparql.engine.binding.Binding;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.ExprFunction;
import org.apache.jena.sparql.expr.ExprFunctionOp;
import org.apache.jena.sparql.expr.ExprList;
import org.apache.jena.sparql.expr.ExprVar;
import org.apache.jena.sparql.expr.NodeValue;
import org.apache.jena.sparql.expr.Unstable;
import org.jspecify.annotations.Nullable;

/**
 * Splits a query into a part that is the same for all values of its parameters, and the steps that depend on them. A
 * step reads only one row. It is an assignment such as {@code BIND (?perKg * ?weight AS ?price)}, a computed column or
 * sort key, or a condition of the outer filter. {@link RowEvaluator} runs the steps. Immutable once constructed.
 *
 * <p>Where the query has a step, the remaining part binds the step's operands instead. The step can therefore run after
 * all patterns, provided that nothing but other steps reads its parameters or its result.
 */
final class RowSteps {

    /** A deeper expression stays in the query, because a calling thread may have a small stack. */
    private static final int DEPTH_MAX = 32;

    /** @param target the position in {@link #computed} of the variable that it sets, or -1 for a condition */
    record Step(Expr expression, int target) {}

    /**
     * A part of a step that depends on no parameter. If it is a variable, it keeps its name for {@link OriginalNames}.
     */
    static final class Operand extends ExprVar {
        final int position;

        Operand(Var name, int position) {
            super(name);
            this.position = position;
        }
    }

    /** The variables that only the steps read. */
    final Set<String> parameters;

    /** The variables that the steps set. */
    final List<Var> computed = new ArrayList<>();

    /** The conditions that read no computed variable, and then their verdict. They run first. */
    final List<Step> conditions = new ArrayList<>();

    /** The assignments and the other conditions, in the query's order. */
    final List<Step> calculations = new ArrayList<>();

    /** The query without any step, whose rows can be stored. */
    final Op stored;

    /** The query without the calculations. It serves one set of values, and can look those up in the graph's index. */
    final Op filtered;

    private final Set<String> pinned;
    private final Set<String> varying;
    private final List<Var> operands = new ArrayList<>();

    /** Turns {@link #stored} into {@link #filtered}. */
    private UnaryOperator<Op> withConditions = UnaryOperator.identity();

    /** Whether the outer filter sees {@code ?provider}, so that its diagnostic can name a provider. */
    boolean seesProvider = true;

    private RowSteps(Op rows, Set<String> candidates, Set<String> pinned) {
        this.pinned = pinned;
        this.varying = new HashSet<>(candidates);
        varying.removeAll(pinned);
        this.parameters = Set.copyOf(varying);
        this.stored = withoutSteps(rows, /* isOuter= */ true);
        this.filtered = withConditions.apply(stored);
    }

    /** @param candidates the variables that only expressions use */
    static RowSteps of(Op rows, Set<String> candidates) {
        // The stored part has to keep whatever it reads, which may make it read more.
        Set<String> pinned = new HashSet<>(Set.of(PROVIDER.getName()));
        while (true) {
            RowSteps steps = new RowSteps(rows, candidates, pinned);
            QueryTerms terms = new QueryTerms(steps.stored);
            if (!pinned.addAll(steps.varying.stream().filter(terms::mentions).toList())) {
                return steps;
            }
        }
    }

    /** @param isOuter whether only assignments follow the operation */
    private Op withoutSteps(Op operation, boolean isOuter) {
        return switch (operation) {
            case OpExtend bind -> withoutAssignments(bind, withoutSteps(bind.getSubOp(), isOuter));
            case OpFilter filter -> {
                Op rows = withoutSteps(filter.getSubOp(), /* isOuter= */ false);
                yield isOuter ? withoutConditions(filter, rows) : filter.copy(rows);
            }
            // Each row of a join, OPTIONAL or MINUS extends one row of the left side.
            case Op2 both
            when !(both instanceof OpUnion) ->
                both.copy(withoutSteps(both.getLeft(), /* isOuter= */ false), both.getRight());
            default -> operation;
        };
    }

    private Op withoutAssignments(OpExtend bind, Op rows) {
        VarExprList bound = new VarExprList();
        bind.getVarExprList().forEachExpr((variable, expression) -> {
            if (isStep(expression) && !pinned.contains(variable.getName())) {
                calculations.add(new Step(withOperands(expression, bound), computed.size()));
                computed.add(variable);
                varying.add(variable.getName());
            } else {
                bound.add(variable, expression);
            }
        });
        return OpExtend.create(rows, bound); // even an empty one keeps ARQ's transformer from merging two filters
    }

    private Op withoutConditions(OpFilter filter, Op input) {
        seesProvider = OpVars.visibleVars(filter).contains(PROVIDER);
        List<Expr> fixed = new ArrayList<>();
        List<Expr> early = new ArrayList<>();
        List<Expr> late = new ArrayList<>();
        for (Expr condition : filter.getExprs()) {
            if (isStep(condition)) {
                (Collections.disjoint(condition.getVarsMentioned(), computed) ? early : late).add(condition);
            } else if (!(condition instanceof Verdict)) {
                fixed.add(condition);
            }
        }
        VarExprList ofLate = new VarExprList();
        addConditions(late, ofLate, calculations);
        Op rows = ofLate.isEmpty() ? input : OpExtend.create(input, ofLate);
        VarExprList ofEarly = new VarExprList();
        addConditions(early, ofEarly, conditions);
        Op withoutEarly = outerFilter(fixed, OpExtend.create(rows, ofEarly));
        Op withEarly = outerFilter(Stream.concat(fixed.stream(), early.stream()).toList(), rows);
        withConditions = query -> replace(query, withoutEarly, withEarly);
        return withoutEarly;
    }

    private void addConditions(List<Expr> written, VarExprList bound, List<Step> steps) {
        written.forEach(condition -> steps.add(new Step(withOperands(condition, bound), -1)));
        Verdict.of(written, /* isOuter= */ false).ifPresent(verdict -> steps.add(new Step(verdict, -1)));
    }

    private static Op outerFilter(List<Expr> conditions, Op rows) {
        ExprList all = new ExprList(new ArrayList<>(conditions));
        Verdict.of(conditions, /* isOuter= */ true).ifPresent(all::add);
        return all.isEmpty() ? rows : OpFilter.filterDirect(all, rows);
    }

    /** Replaces what some unary operations read. */
    static Op replace(Op operations, Op input, Op replacement) {
        return operations.equals(input)
                ? replacement
                : ((Op1) operations).copy(replace(((Op1) operations).getSubOp(), input, replacement));
    }

    private boolean isStep(Expr expression) {
        return fits(expression instanceof Monitored mark ? mark.getArg() : expression, DEPTH_MAX) && varies(expression);
    }

    private static boolean fits(Expr expression, int depth) {
        return !expression.isFunction()
                || (depth > 0
                        && expression.getFunction().getArgs().stream().allMatch(argument -> fits(argument, depth - 1)));
    }

    private boolean varies(Expr expression) {
        return expression.getVarsMentioned().stream().map(Var::getName).anyMatch(varying::contains);
    }

    /** Every comparison stays in the step, where {@link Mismatches} monitors it. */
    private Expr withOperands(Expr expression, VarExprList bound) {
        if (expression.isConstant() || (expression.isVariable() && varies(expression))) {
            return expression;
        } else if (expression instanceof ExprFunction call
                && !(call instanceof ExprFunctionOp || call instanceof Unstable || call instanceof Doubt)
                && (varies(call) || Expressions.contains(call, Mismatches::isComparison))) {
            return Expressions.withArguments(
                    call,
                    call.getArgs().stream()
                            .map(argument -> withOperands(argument, bound))
                            .toList());
        }
        Var operand = SelectorVariables.operand(operands.size());
        operands.add(operand);
        bound.add(operand, expression);
        return new Operand(expression.isVariable() ? expression.asVar() : operand, operands.size() - 1);
    }

    /** Returns the parts of all steps that match a test. */
    Stream<Expr> find(Predicate<Expr> test) {
        return Stream.concat(conditions.stream(), calculations.stream())
                .flatMap(step -> Expressions.partsOf(step.expression))
                .filter(test);
    }

    /** Returns whether the last of the {@link #conditions} is a verdict. */
    boolean hasVerdict() {
        return !conditions.isEmpty() && conditions.getLast().expression instanceof Verdict;
    }

    int operandCount() {
        return operands.size();
    }

    /** Returns whether a row of the outer filter has a provider, or may get one later. */
    boolean mayHaveProvider(Binding row, Binding values) {
        return !seesProvider || row.contains(PROVIDER) || values.contains(PROVIDER);
    }

    List<@Nullable NodeValue> operandsOf(Binding row, Function<Node, NodeValue> parser) {
        List<@Nullable NodeValue> values = new ArrayList<>(operands.size());
        for (Var operand : operands) {
            Node term = row.get(operand);
            values.add(term == null ? null : parser.apply(term));
        }
        return values;
    }
}
