// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.jena.sparql.engine.binding.Binding;
import org.apache.jena.sparql.expr.E_Function;
import org.apache.jena.sparql.expr.E_Regex;
import org.apache.jena.sparql.expr.E_StrReplace;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.ExprFunction;
import org.apache.jena.sparql.expr.ExprLib;
import org.apache.jena.sparql.expr.ExprVar;
import org.apache.jena.sparql.expr.NodeValue;
import org.apache.jena.sparql.function.FunctionEnv;
import org.apache.jena.sparql.function.FunctionEnvBase;
import org.apache.jena.sparql.function.FunctionRegistry;
import org.apache.jena.sparql.util.Context;
import org.jspecify.annotations.Nullable;

/** Evaluates a selector's expressions outside a query, under the same rules and limits. Not thread-safe. */
public final class RowExpressions {

    private final BoundedFunctions functions;
    private final MeteredValues meter;
    private final FunctionEnv environment;

    public RowExpressions(Budget budget) {
        this.functions = new BoundedFunctions(budget);
        this.meter = new MeteredValues(budget);
        Context context = new Context();
        FunctionRegistry.set(context, new Functions(budget));
        this.environment = new FunctionEnvBase(context);
    }

    /** Returns whether a call matches a regular expression, which Java does by recursion. */
    public static boolean needsLargeStack(Expr call) {
        return call instanceof E_Regex
                || call instanceof E_StrReplace
                || (call instanceof E_Function named && named.getFunctionIRI().matches(".*#(replace|matches)"));
    }

    /** Bounds, folds and meters an expression, as {@link Budget#newContext} does for a query. */
    public Expr prepare(Expr expression, Function<ExprVar, Expr> variables) {
        return switch (expression) {
            case Monitored.Verdict verdict -> meter.transform(verdict);
            case ExprFunction call -> prepareCall(call, variables);
            case ExprVar variable -> variables.apply(variable);
            default -> meter.transform(expression.getConstant());
        };
    }

    private Expr prepareCall(ExprFunction call, Function<ExprVar, Expr> variables) {
        List<Expr> arguments = new ArrayList<>(call.numArgs());
        call.getArgs().forEach(argument -> arguments.add(prepare(argument, variables)));
        Expr bounded = Expressions.transform(call, arguments, functions);
        return switch (ExactOptimizer.fold(bounded, /* isForSelector= */ true, environment)) {
            case ExprFunction varying -> Expressions.transform(varying, varying.getArgs(), meter);
            case Expr constant -> meter.transform(constant.getConstant());
        };
    }

    /** Returns a prepared expression as {@code BIND} would assign it. */
    public Expr assigned(Expr prepared) {
        return meter.retained(prepared);
    }

    /** Returns null if the expression fails. */
    public @Nullable NodeValue evaluate(Expr prepared, Binding row) {
        return ExprLib.evalOrNull(prepared, row, environment);
    }

    public boolean isMet(Expr prepared, Binding row) {
        return prepared.isSatisfied(row, environment);
    }
}
