// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.query;

import io.tagbahn.semantics.internal.sparql.Budget;
import io.tagbahn.semantics.internal.sparql.MeteredValues;
import io.tagbahn.semantics.internal.sparql.Mismatches;
import io.tagbahn.semantics.internal.sparql.RowOrder.Row;
import io.tagbahn.semantics.internal.sparql.SelectorVariables;
import io.tagbahn.semantics.internal.sparql.StringValues;
import io.tagbahn.semantics.internal.sparql.Watched;
import io.tagbahn.semantics.internal.sparql.Watched.Verdict;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.jena.graph.Node;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.algebra.OpVars;
import org.apache.jena.sparql.algebra.op.OpExtend;
import org.apache.jena.sparql.algebra.op.OpFilter;
import org.apache.jena.sparql.core.Var;
import org.apache.jena.sparql.core.VarExprList;
import org.apache.jena.sparql.engine.binding.Binding;
import org.apache.jena.sparql.engine.binding.BindingFactory;
import org.apache.jena.sparql.expr.E_Equals;
import org.apache.jena.sparql.expr.E_LogicalNot;
import org.apache.jena.sparql.expr.E_LogicalOr;
import org.apache.jena.sparql.expr.E_NotEquals;
import org.apache.jena.sparql.expr.E_NotOneOf;
import org.apache.jena.sparql.expr.E_OneOf;
import org.apache.jena.sparql.expr.E_OneOfBase;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.ExprEvalException;
import org.apache.jena.sparql.expr.ExprFunction;
import org.apache.jena.sparql.expr.ExprFunction1;
import org.apache.jena.sparql.expr.ExprFunction2;
import org.apache.jena.sparql.expr.ExprFunctionN;
import org.apache.jena.sparql.expr.ExprList;
import org.apache.jena.sparql.expr.ExprTransform;
import org.apache.jena.sparql.expr.ExprTransformCopy;
import org.apache.jena.sparql.expr.ExprVar;
import org.apache.jena.sparql.expr.NodeValue;
import org.apache.jena.sparql.function.FunctionEnv;
import org.apache.jena.sparql.function.FunctionEnvBase;
import org.jspecify.annotations.Nullable;

/**
 * The conditions of a query's outer filter that compare parameters with a row, such as {@code ?amount <= ?max}. Nothing else reads
 * these parameters, so the rest of the query has the same rows for all of their values. Immutable once constructed.
 */
final class Comparisons {

    /** A deeper condition stays in the query, because a calling thread may have a small stack. */
    private static final int DEPTH_MAX = 32;

    /** A row for which one of the outer filter's other conditions has a mismatch. */
    record MismatchedRow(
            Mismatches.Mismatch mismatch, @Nullable Node provider, List<@Nullable NodeValue> operands) {}

    final Set<String> parameters;

    /** The variables to which {@link #rest} binds everything else that the conditions read, such as {@code ?max}. */
    final List<Var> operands = new ArrayList<>();

    /** The query without the conditions. */
    final Op rest;

    /** The query with the conditions, which notices the same {@link Mismatches} as {@link #testOf}. */
    final Op whole;

    private final List<Expr> conditions = new ArrayList<>();
    private final Verdict verdict;

    /** Whether the filter sees {@code ?provider}, so that its diagnostic can name a provider. */
    private boolean seesProvider;

    private Comparisons(Op rows, Set<String> parameters) {
        this.parameters = parameters;
        this.rest = replaceFilter(rows, this::withoutConditions);
        this.whole = replaceFilter(rows, this::withConditions);
        this.verdict = new Verdict(sitesOf(conditions), /* isOuter= */ false);
    }

    /** @param candidates the variables that only expressions use */
    static Comparisons of(Op rows, Set<String> candidates) {
        Comparisons split = new Comparisons(rows, candidates);
        Set<String> compared = new HashSet<>(candidates);
        return compared.removeAll(new QueryTerms(split.rest).read) ? of(rows, compared) : split;
    }

    /** A filter can be applied after the expressions of {@code SELECT} and {@code ORDER BY}, because they only add variables. */
    private static Op replaceFilter(Op rows, Function<OpFilter, Op> replacement) {
        if (rows instanceof OpExtend extend) {
            return extend.copy(replaceFilter(extend.getSubOp(), replacement));
        }
        return rows instanceof OpFilter filter ? replacement.apply(filter) : rows;
    }

    private boolean isSplitOff(Expr condition) {
        return fits(condition instanceof Watched mark ? mark.getArg() : condition, DEPTH_MAX)
                && readsParameter(condition);
    }

    /** The comparisons within an operand are evaluated when the rows are stored, and are not watched then. */
    private static Expr shallow(Expr condition) {
        return condition instanceof Watched mark
                ? new Watched(mark.getArg(), mark.site, /* isDeep= */ false)
                : condition;
    }

    private Op withConditions(OpFilter filter) {
        ExprList all = new ExprList();
        for (Expr condition : filter.getExprs()) {
            if (condition instanceof Verdict written) {
                all.add(new Verdict(written.sites, /* isOuter= */ true));
            } else {
                all.add(isSplitOff(condition) ? shallow(condition) : condition);
            }
        }
        return OpFilter.filterDirect(all, filter.getSubOp());
    }

    private Op withoutConditions(OpFilter filter) {
        seesProvider = OpVars.visibleVars(filter).contains(SelectorVariables.PROVIDER);
        List<Expr> others = new ArrayList<>();
        VarExprList bound = new VarExprList();
        for (Expr condition : filter.getExprs()) {
            if (isSplitOff(condition)) {
                conditions.add(withOperands(shallow(condition), bound));
            } else if (!(condition instanceof Verdict)) {
                others.add(condition);
            }
        }
        if (conditions.isEmpty()) {
            return withConditions(filter);
        }
        Op rows = others.isEmpty() ? filter.getSubOp() : OpFilter.filterDirect(new ExprList(others), filter.getSubOp());
        Verdict verdict = new Verdict(sitesOf(others), /* isOuter= */ true);
        rows = bound.isEmpty() ? rows : OpExtend.create(rows, bound);
        return verdict.sites.isEmpty() ? rows : OpFilter.filterDirect(verdict, rows);
    }

    private static List<Watched.Site> sitesOf(List<Expr> conditions) {
        return conditions.stream()
                .filter(Watched.class::isInstance)
                .map(condition -> ((Watched) condition).site)
                .toList();
    }

    private static boolean fits(Expr expression, int depth) {
        return !expression.isFunction()
                || (depth > 0
                        && expression.getFunction().getArgs().stream().allMatch(argument -> fits(argument, depth - 1)));
    }

    private boolean readsParameter(Expr expression) {
        return !Collections.disjoint(Var.varNames(expression.getVarsMentioned()), parameters);
    }

    private Expr withOperands(Expr expression, VarExprList bound) {
        if (expression.isVariable() && readsParameter(expression)) {
            return expression;
        } else if (namesProvider(expression) && expression instanceof E_OneOfBase list && readsParameter(list)) {
            Map<Boolean, List<Expr>> elements =
                    list.getRHS().getList().stream().collect(Collectors.partitioningBy(this::readsParameter));
            Expr fixed = withOperands(new E_OneOf(list.getLHS(), new ExprList(elements.get(false))), bound);
            Expr varying = new E_OneOf(list.getLHS(), new ExprList(elements.get(true)));
            Expr either = new E_LogicalOr(fixed, withArguments(varying, bound));
            return list instanceof E_NotOneOf ? new E_LogicalNot(either) : either;
        } else if (expression instanceof Watched
                || (Mismatches.isOperator(expression) && (!namesProvider(expression) || readsParameter(expression)))) {
            return withArguments(expression, bound);
        }
        Var operand = Var.alloc(".operand" + operands.size());
        operands.add(operand);
        bound.add(operand, expression);
        return new ExprVar(operand);
    }

    private Expr withArguments(Expr operator, VarExprList bound) {
        return copy(operator.getFunction(), argument -> withOperands(argument, bound), new ExprTransformCopy());
    }

    /** Such a comparison with anything but a parameter stays in the query, where {@link OriginalNames} finds it. */
    private static boolean namesProvider(Expr call) {
        Expr provider = new ExprVar(SelectorVariables.PROVIDER);
        return call instanceof E_OneOfBase list
                ? list.getLHS().equals(provider)
                : (call instanceof E_Equals || call instanceof E_NotEquals)
                        && call.getFunction().getArgs().contains(provider);
    }

    private static Expr copy(ExprFunction operator, UnaryOperator<Expr> argument, ExprTransform transform) {
        if (operator instanceof ExprFunction1 unary) {
            return transform.transform(unary, argument.apply(unary.getArg()));
        } else if (operator instanceof ExprFunction2 binary) {
            return transform.transform(binary, argument.apply(binary.getArg1()), argument.apply(binary.getArg2()));
        }
        return transform.transform(
                (ExprFunctionN) operator,
                new ExprList(operator.getArgs().stream().map(argument).toList()));
    }

    /** Returns whether a row of the outer filter has a provider, or may get one later. */
    boolean mayHaveProvider(Binding row, Binding values) {
        return !seesProvider || row.contains(SelectorVariables.PROVIDER) || values.contains(SelectorVariables.PROVIDER);
    }

    List<@Nullable NodeValue> operandsOf(Binding row, Function<Node, NodeValue> parser) {
        List<@Nullable NodeValue> values = new ArrayList<>(operands.size());
        for (Var operand : operands) {
            Node term = row.get(operand);
            values.add(term == null ? null : parser.apply(term));
        }
        return values;
    }

    /** Returns a test of a row's operands, for one thread. It has the same errors as in a filter. */
    RowTest testOf(Binding values, Budget budget) {
        return new RowTest(values, budget);
    }

    final class RowTest {
        private final Binding values;
        private final Mismatches mismatches;
        private final MeteredValues meter;
        private final FunctionEnv environment = new FunctionEnvBase();
        private final List<Expr> bound = new ArrayList<>();
        private List<@Nullable NodeValue> row = List.of();

        private RowTest(Binding values, Budget budget) {
            this.values = values;
            this.mismatches = budget.mismatches;
            this.meter = new MeteredValues(budget);
            conditions.forEach(condition -> bound.add(bind(condition)));
        }

        private Expr bind(Expr expression) {
            if (!expression.isVariable()) {
                return copy(expression.getFunction(), this::bind, meter);
            }
            Var variable = expression.asVar();
            return values.contains(variable) ? StringValues.parse(values.get(variable)) : new Operand(variable);
        }

        /** Returns whether a row meets the conditions, and reports its mismatches. */
        boolean test(Row next) {
            return passes(next.operands()) && (!mismatches.hasPassed() || judge(next.provider()));
        }

        /** Reports the mismatches of a row that has one in the rest of the filter, unless a condition rejects it anyway. */
        void report(MismatchedRow next) {
            if (passes(next.operands())) {
                mismatches.report(next.mismatch());
                judge(next.provider());
            }
        }

        private boolean passes(List<@Nullable NodeValue> next) {
            row = next;
            for (Expr condition : bound) {
                if (!condition.isSatisfied(values, environment)) {
                    return false;
                }
            }
            return true;
        }

        private boolean judge(@Nullable Node provider) {
            boolean isNamed = provider != null && seesProvider && !values.contains(SelectorVariables.PROVIDER);
            Binding named =
                    isNamed ? BindingFactory.binding(SelectorVariables.PROVIDER, provider) : BindingFactory.empty();
            return meter.watcher.judge(verdict, named, environment);
        }

        /** Reads a value that is parsed already, whereas ARQ's own variable would parse it for each comparison. */
        private final class Operand extends ExprVar {
            private final int index;

            Operand(Var variable) {
                super(variable);
                this.index = operands.indexOf(variable);
            }

            @Override
            public NodeValue eval(Binding unused, FunctionEnv functions) {
                NodeValue value = row.get(index);
                if (value == null) {
                    throw new ExprEvalException("the operand is unbound");
                }
                return value;
            }
        }
    }
}
