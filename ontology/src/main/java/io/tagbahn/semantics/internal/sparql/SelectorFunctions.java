// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import io.tagbahn.semantics.internal.view.CanonicalTerms;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.jena.graph.Node;
import org.apache.jena.sparql.core.Var;
import org.apache.jena.sparql.expr.E_SameTerm;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.ExprFunction;
import org.apache.jena.sparql.expr.ExprFunction1;
import org.apache.jena.sparql.expr.NodeValue;

/** Makes a selector's functions calculate with quoted numbers, and gives what they compute its {@linkplain CanonicalTerms canonical term}. */
final class SelectorFunctions {

    private static final Set<String> ARITHMETIC = Set.of(
            "add",
            "subtract",
            "multiply",
            "divide",
            "unaryminus",
            "unaryplus",
            "abs",
            "ceil",
            "floor",
            "round",
            "isNumeric");

    private SelectorFunctions() {}

    /** Returns a call whose arguments are converted as its function needs them. */
    static Expr adapt(Expr expression) {
        if (expression instanceof ExprFunction call
                && (call instanceof E_SameTerm
                        || ARITHMETIC.contains(call.getFunctionSymbol().getSymbol()))) {
            UnaryOperator<Expr> conversion =
                    call instanceof E_SameTerm ? SelectorFunctions::asTerm : SelectorFunctions::asNumber;
            return Expressions.withArguments(
                    call, call.getArgs().stream().map(conversion).toList());
        }
        return expression;
    }

    static Expr asNumber(Expr expression) {
        return new Converted(expression, ValueOrder::asNumber);
    }

    /** A named variable has a canonical term already. An unnamed one may hold the result of an aggregate. */
    static Expr asTerm(Expr expression) {
        return expression.isVariable() && Var.isNamedVar(expression.asVar())
                ? expression
                : new Converted(expression, SelectorFunctions::canonical);
    }

    /** ARQ spells a computed number canonically, unless it is a whole decimal. Knowing that saves parsing it again. */
    private static NodeValue canonical(NodeValue value) {
        if (value.isDecimal() && !value.hasNode()) {
            boolean isWhole = !value.isInteger()
                    && value.getDecimal().stripTrailingZeros().scale() <= 0;
            return isWhole ? NodeValue.makeInteger(value.getDecimal().toBigInteger()) : value;
        }
        Node term = CanonicalTerms.of(value.asNode());
        return term.equals(value.asNode()) ? value : NodeValue.makeNode(term);
    }

    private static final class Converted extends ExprFunction1 {
        private final UnaryOperator<NodeValue> conversion;

        Converted(Expr argument, UnaryOperator<NodeValue> conversion) {
            super(argument, "converted");
            this.conversion = conversion;
        }

        @Override
        public NodeValue eval(NodeValue value) {
            return conversion.apply(value);
        }

        @Override
        public Expr copy(Expr argument) {
            return new Converted(argument, conversion);
        }
    }
}
