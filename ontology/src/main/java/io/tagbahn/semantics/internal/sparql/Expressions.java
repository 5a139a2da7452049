// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import java.util.List;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.ExprFunction;
import org.apache.jena.sparql.expr.ExprFunction1;
import org.apache.jena.sparql.expr.ExprFunction2;
import org.apache.jena.sparql.expr.ExprFunction3;
import org.apache.jena.sparql.expr.ExprFunctionN;
import org.apache.jena.sparql.expr.ExprList;

/** Rebuilds expressions. */
public final class Expressions {

    private Expressions() {}

    /** Returns a call of the same function with other arguments. It must have at least one. */
    public static Expr withArguments(ExprFunction function, List<Expr> arguments) {
        return switch (function) {
            case ExprFunction1 unary -> unary.copy(arguments.get(0));
            case ExprFunction2 binary -> binary.copy(arguments.get(0), arguments.get(1));
            case ExprFunction3 ternary -> ternary.copy(arguments.get(0), arguments.get(1), arguments.get(2));
            default -> ((ExprFunctionN) function).copy(new ExprList(arguments));
        };
    }
}
