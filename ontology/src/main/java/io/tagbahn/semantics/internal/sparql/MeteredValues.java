// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import io.tagbahn.model.RegistryException;
import io.tagbahn.semantics.internal.axioms.ComparableValues;
import java.util.ArrayList;
import java.util.List;
import org.apache.jena.graph.Node;
import org.apache.jena.query.QueryCancelledException;
import org.apache.jena.query.SortCondition;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.algebra.TransformCopy;
import org.apache.jena.sparql.algebra.Transformer;
import org.apache.jena.sparql.algebra.op.OpExtend;
import org.apache.jena.sparql.algebra.op.OpGroup;
import org.apache.jena.sparql.algebra.op.OpTopN;
import org.apache.jena.sparql.algebra.walker.Walker;
import org.apache.jena.sparql.core.VarExprList;
import org.apache.jena.sparql.engine.binding.Binding;
import org.apache.jena.sparql.expr.E_StrAfter;
import org.apache.jena.sparql.expr.E_StrBefore;
import org.apache.jena.sparql.expr.E_StrContains;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.ExprAggregator;
import org.apache.jena.sparql.expr.ExprEvalException;
import org.apache.jena.sparql.expr.ExprFunction0;
import org.apache.jena.sparql.expr.ExprFunction1;
import org.apache.jena.sparql.expr.ExprFunction2;
import org.apache.jena.sparql.expr.ExprFunction3;
import org.apache.jena.sparql.expr.ExprFunctionN;
import org.apache.jena.sparql.expr.ExprList;
import org.apache.jena.sparql.expr.NodeValue;
import org.apache.jena.sparql.expr.aggregate.Aggregator;
import org.apache.jena.sparql.function.FunctionEnv;

/**
 * Charges the results of all functions in a query to the budget. A value that is bound, grouped by or aggregated counts
 * until the query ends. Any other value counts only until the enclosing function returns, so a filter can examine any
 * number of rows.
 *
 * <p>It also turns whatever a function throws into SPARQL's expression error, which affects only the current row.
 */
final class MeteredValues extends StringValues {

    private final Budget budget;

    /** Monitors the comparisons of the expressions that this object meters. */
    private final Mismatches.Monitor monitor;

    /** Nesting depth of the functions that are being evaluated. */
    private int depth;
    /** Total length of the arguments evaluated so far for those functions. */
    private long argumentChars;

    MeteredValues(Budget budget) {
        this.budget = budget;
        this.monitor = budget.mismatches.new Monitor();
    }

    /** Apply after the optimizer, which would not recognize a metered function. */
    Op metered(Op operation) {
        return Transformer.transform(new RetainingOps(), this, operation);
    }

    @Override
    public Expr transform(ExprFunction0 function) {
        return function instanceof Monitored.Verdict verdict
                ? monitor.monitor(verdict)
                : new Metered(super.transform(function), false);
    }

    @Override
    public Expr transform(ExprFunction1 function, Expr argument) {
        if (function instanceof Monitored mark) {
            Expr checked = monitor.monitor(mark, argument);
            return mark.site.isCondition ? checked : new Metered(checked, false);
        }
        // Jena retains the labels passed to BNODE.
        boolean remembers = function.getFunctionSymbol().getSymbol().equalsIgnoreCase("bnode");
        if (remembers) {
            budget.mayKeepRows(Integer.MAX_VALUE);
        }
        return metered(super.transform(function, remembers ? retained(argument) : argument));
    }

    @Override
    public Expr transform(ExprFunction2 function, Expr first, Expr second) {
        return metered(super.transform(function, first, second));
    }

    @Override
    public Expr transform(ExprFunction3 function, Expr first, Expr second, Expr third) {
        return new Metered(super.transform(function, first, second, third), false);
    }

    @Override
    public Expr transform(ExprFunctionN function, ExprList arguments) {
        return metered(super.transform(function, arguments));
    }

    private Expr metered(Expr call) {
        return new Metered(budget.isForSelector() ? monitor.inValueOrder(SelectorFunctions.adapt(call)) : call, false);
    }

    Expr retained(Expr expression) {
        return budget.isForSelector() ? SelectorFunctions.asTerm(charged(expression)) : charged(expression);
    }

    /** Variables and constants are not charged, because their values are already in memory. */
    private Expr charged(Expr expression) {
        return expression instanceof Metered meteredExpr && !BoundedFunctions.charges(meteredExpr.getArg())
                ? new Metered(meteredExpr.getArg(), true)
                : expression;
    }

    private VarExprList retained(VarExprList expressions) {
        VarExprList all = new VarExprList(expressions);
        // An operand is only a part of an expression, so a double must stay a double.
        expressions.forEachExpr((variable, expression) -> all.update(
                variable, SelectorVariables.isOperand(variable) ? charged(expression) : retained(expression)));
        return all;
    }

    private Aggregator retained(Aggregator aggregator) {
        if (aggregator.getExprList() == null) {
            return aggregator;
        }
        // A sum is a new value even if its argument is a plain variable.
        boolean sums =
                aggregator.getName().equals("SUM") || aggregator.getName().equals("AVG");
        ExprList arguments = new ExprList();
        for (Expr argument : aggregator.getExprList()) {
            arguments.add(sums && !argument.isFunction() ? new Metered(argument, true) : retained(argument));
        }
        return aggregator.copy(arguments);
    }

    private static long length(NodeValue value) {
        if (value.isString()) {
            return value.getString().length();
        } else if (value.isLangString()) {
            return (long) value.getString().length() + value.getLang().length();
        } else if (value.isBoolean() && !value.hasNode()) {
            return 1;
        } else if (value.isNumber() && !value.hasNode()) {
            return BoundedFunctions.digits(value);
        }
        Node node = value.asNode();
        if (!node.isLiteral()) {
            return node.toString().length();
        }
        long type = value.isNumber() || value.isBoolean()
                ? 0
                : node.getLiteralDatatypeURI().length();
        return type + node.getLiteralLexicalForm().length();
    }

    /** Handles the operations that retain values. */
    private final class RetainingOps extends TransformCopy {

        @Override
        public Op transform(OpExtend extend, Op rows) {
            return OpExtend.create(rows, retained(extend.getVarExprList()));
        }

        @Override
        public Op transform(OpGroup group, Op rows) {
            List<ExprAggregator> aggregated = new ArrayList<>();
            for (ExprAggregator each : group.getAggregators()) {
                Aggregator aggregator = retained(each.getAggregator());
                if (budget.isForSelector()) {
                    aggregator = SelectorAggregate.of(
                            aggregator, group.getGroupVars().contains(SelectorVariables.PROVIDER));
                }
                aggregated.add(new ExprAggregator(each.getVar(), aggregator));
            }
            return new OpGroup(rows, retained(group.getGroupVars()), aggregated);
        }

        // Jena's walker skips the sort conditions of a top-N operation.
        @Override
        public Op transform(OpTopN top, Op rows) {
            budget.mayKeepRows(top.getLimit());
            List<SortCondition> conditions = new ArrayList<>();
            for (SortCondition condition : top.getConditions()) {
                Expr key = Walker.transform(condition.getExpression(), this, MeteredValues.this);
                conditions.add(new SortCondition(key, condition.getDirection()));
            }
            return new OpTopN(rows, top.getLimit(), conditions);
        }
    }

    /** Meters the result of a function. */
    final class Metered extends ExprFunction1 {
        private final boolean isRetained;

        Metered(Expr function, boolean isRetained) {
            super(function, isRetained ? "kept" : "made");
            this.isRetained = isRetained;
            budget.addFunction();
        }

        @Override
        protected NodeValue evalSpecial(Binding row, FunctionEnv environment) {
            if (getArg() instanceof E_StrContains
                    || getArg() instanceof E_StrBefore
                    || getArg() instanceof E_StrAfter) {
                budget.checkDeadline(); // a substring search is O(n * m) in the worst case
            }
            try {
                return eval(corrected(evalFunction(row, environment)));
            } catch (ExprEvalException | QueryCancelledException | RegistryException e) {
                throw e;
            } catch (RuntimeException e) {
                throw new ExprEvalException(String.valueOf(e.getMessage()), e);
            } catch (StackOverflowError e) { // Java matches a repeated group of a regular expression by recursion
                throw budget.valueTooCostly(CheckedQuery.tooDeep());
            }
        }

        private NodeValue evalFunction(Binding row, FunctionEnv environment) {
            long before = argumentChars;
            depth++;
            try {
                return getArg().eval(row, environment);
            } finally {
                depth--;
                argumentChars = before;
            }
        }

        @Override
        public NodeValue eval(NodeValue value) {
            budget.step();
            ComparableValues.check(value);
            long length = length(value);
            if (value.isNumber()) {
                budget.checkLength(length); // quotients can grow like products
            }
            if (isRetained) {
                budget.retainChars(length);
            } else if (depth > 0) {
                argumentChars += length;
                budget.checkTotal(argumentChars);
            }
            return value;
        }

        @Override
        public Expr copy(Expr function) {
            return new Metered(function, isRetained);
        }
    }
}
