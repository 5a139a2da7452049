// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.ExprFunction;
import org.apache.jena.sparql.expr.ExprFunction1;
import org.apache.jena.sparql.expr.ExprFunction2;
import org.apache.jena.sparql.expr.ExprFunction3;
import org.apache.jena.sparql.expr.ExprFunctionN;
import org.apache.jena.sparql.expr.ExprList;
import org.apache.jena.sparql.expr.ExprTransform;
import org.apache.jena.sparql.expr.ExprTransformCopy;

/** Searches and rebuilds expressions. */
public final class Expressions {

    private Expressions() {}

    /**
     * Returns an expression and all of its arguments, at any depth. It does not enter the pattern of {@code EXISTS}.
     */
    public static Stream<Expr> partsOf(Expr expression) {
        List<Expr> parts = new ArrayList<>(List.of(expression));
        for (int i = 0; i < parts.size(); i++) {
            if (parts.get(i) instanceof ExprFunction call) {
                parts.addAll(call.getArgs());
            }
        }
        return parts.stream();
    }

    public static boolean contains(Expr expression, Predicate<Expr> test) {
        return partsOf(expression).anyMatch(test);
    }

    /** Returns a call of the same function with other arguments. It must have at least one. */
    public static Expr withArguments(ExprFunction function, List<Expr> arguments) {
        return transform(function, arguments, new ExprTransformCopy(/* alwaysDuplicate= */ true));
    }

    /** Transforms one call, whose arguments are transformed already. */
    static Expr transform(ExprFunction function, List<Expr> arguments, ExprTransform transform) {
        return switch (function) {
            case ExprFunction1 unary -> transform.transform(unary, arguments.get(0));
            case ExprFunction2 binary -> transform.transform(binary, arguments.get(0), arguments.get(1));
            case ExprFunction3 ternary ->
                transform.transform(ternary, arguments.get(0), arguments.get(1), arguments.get(2));
            default -> transform.transform((ExprFunctionN) function, new ExprList(arguments));
        };
    }
}
