// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import io.tagbahn.semantics.internal.view.CanonicalTerms;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.jena.datatypes.xsd.XSDDatatype;
import org.apache.jena.graph.Node;
import org.apache.jena.sparql.core.Var;
import org.apache.jena.sparql.expr.E_Add;
import org.apache.jena.sparql.expr.E_SameTerm;
import org.apache.jena.sparql.expr.E_Subtract;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.ExprFunction;
import org.apache.jena.sparql.expr.ExprFunction1;
import org.apache.jena.sparql.expr.ExprFunction2;
import org.apache.jena.sparql.expr.NodeValue;
import org.apache.jena.sparql.expr.nodevalue.XSDFuncOp;

/**
 * Makes a selector's functions calculate with quoted numbers, and gives what they compute its
 * {@linkplain CanonicalTerms canonical term}.
 */
final class SelectorFunctions {

    private static final Set<String> ARITHMETIC =
            Set.of("multiply", "divide", "unaryminus", "unaryplus", "abs", "ceil", "floor", "round", "isNumeric");

    private SelectorFunctions() {}

    /** Returns a call whose arguments are converted as its function needs them. */
    static Expr adapt(Expr expression) {
        if (expression instanceof E_Add || expression instanceof E_Subtract) {
            ExprFunction2 operator = (ExprFunction2) expression;
            return new Additive(operator, operator.getArg1(), operator.getArg2());
        } else if (expression instanceof ExprFunction call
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

    /** A sum or a difference, whose operands decide together what they mean. */
    private static final class Additive extends ExprFunction2 {
        private final ExprFunction2 operator;

        Additive(ExprFunction2 operator, Expr one, Expr other) {
            super(one, other, "additive");
            this.operator = operator;
        }

        @Override
        public NodeValue eval(NodeValue one, NodeValue other) {
            NodeValue first = ValueOrder.asNumber(one);
            NodeValue second = ValueOrder.asNumber(other);
            if (first.isNumber() && second.isNumber()) {
                return operator.eval(first, second);
            }
            return isMoment(one) && isMoment(other)
                    ? operator.eval(instantOf(one), instantOf(other))
                    : operator.eval(one, other);
        }

        private static boolean isMoment(NodeValue value) {
            return value.isDate() || value.isDateTime();
        }

        /** ARQ subtracts only values of one type, and only if both have a zone or neither has. */
        private static NodeValue instantOf(NodeValue moment) {
            return canonical(XSDFuncOp.dateTimeCast(moment, XSDDatatype.XSDdateTime));
        }

        @Override
        public Expr copy(Expr one, Expr other) {
            return new Additive(operator, one, other);
        }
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
