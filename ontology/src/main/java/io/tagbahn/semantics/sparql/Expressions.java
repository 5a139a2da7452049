// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.sparql;

import java.util.List;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.ExprFunction;
import org.apache.jena.sparql.expr.ExprFunction1;
import org.apache.jena.sparql.expr.ExprFunction2;
import org.apache.jena.sparql.expr.ExprFunction3;
import org.apache.jena.sparql.expr.ExprFunctionN;
import org.apache.jena.sparql.expr.ExprList;

/** Rebuilds expressions. */
final class Expressions {

    private Expressions() {}

    /** Returns a call of the same function with other arguments. It must have at least one. */
    static Expr withArguments(ExprFunction function, List<Expr> arguments) {
        if (function instanceof ExprFunction1 unary) {
            return unary.copy(arguments.get(0));
        } else if (function instanceof ExprFunction2 binary) {
            return binary.copy(arguments.get(0), arguments.get(1));
        } else if (function instanceof ExprFunction3 ternary) {
            return ternary.copy(arguments.get(0), arguments.get(1), arguments.get(2));
        }
        return ((ExprFunctionN) function).copy(new ExprList(arguments));
    }
}
