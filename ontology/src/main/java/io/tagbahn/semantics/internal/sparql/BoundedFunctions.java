// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;
import org.apache.jena.query.SortCondition;
import org.apache.jena.sparql.ARQConstants;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.algebra.TransformCopy;
import org.apache.jena.sparql.algebra.Transformer;
import org.apache.jena.sparql.algebra.op.OpGroup;
import org.apache.jena.sparql.algebra.op.OpOrder;
import org.apache.jena.sparql.core.Var;
import org.apache.jena.sparql.core.VarExprList;
import org.apache.jena.sparql.expr.E_Function;
import org.apache.jena.sparql.expr.E_Multiply;
import org.apache.jena.sparql.expr.E_Regex;
import org.apache.jena.sparql.expr.E_StrConcat;
import org.apache.jena.sparql.expr.E_StrEncodeForURI;
import org.apache.jena.sparql.expr.E_StrLowerCase;
import org.apache.jena.sparql.expr.E_StrReplace;
import org.apache.jena.sparql.expr.E_StrUpperCase;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.ExprAggregator;
import org.apache.jena.sparql.expr.ExprEvalException;
import org.apache.jena.sparql.expr.ExprFunction1;
import org.apache.jena.sparql.expr.ExprFunction2;
import org.apache.jena.sparql.expr.ExprFunctionN;
import org.apache.jena.sparql.expr.ExprList;
import org.apache.jena.sparql.expr.ExprTransformCopy;
import org.apache.jena.sparql.expr.ExprTransformer;
import org.apache.jena.sparql.expr.NodeValue;
import org.apache.jena.sparql.expr.aggregate.AggGroupConcat;
import org.apache.jena.sparql.expr.aggregate.AggGroupConcatDistinct;
import org.apache.jena.sparql.expr.aggregate.Aggregator;

/** Replaces SPARQL functions that can produce very large values or run for a very long time with bounded versions. */
final class BoundedFunctions extends ExprTransformCopy {

    private final Budget budget;
    private final RegularExpressions patterns;

    BoundedFunctions(Budget budget) {
        this.budget = budget;
        this.patterns = new RegularExpressions(budget);
    }

    @Override
    public Expr transform(ExprFunctionN function, ExprList arguments) {
        return switch (function) {
            case E_StrConcat _ when !(function instanceof Concat) -> new Concat(arguments);
            case E_StrReplace _ -> new Replace(arguments);
            case E_Regex _ -> new Regex(arguments);
            case E_Function named ->
                switch (named.getFunctionIRI()) {
                    case ARQConstants.fnPrefix + "replace" -> new Replace(arguments);
                    case ARQConstants.fnPrefix + "matches" -> new Regex(arguments);
                    case ARQConstants.fnPrefix + "encode-for-uri" -> new Encode(arguments.get(0));
                    case ARQConstants.fnPrefix + "lower-case" -> new ChangeCase(arguments.get(0), false);
                    case ARQConstants.fnPrefix + "upper-case" -> new ChangeCase(arguments.get(0), true);
                    default -> super.transform(function, arguments);
                };
            default -> super.transform(function, arguments);
        };
    }

    @Override
    public Expr transform(ExprFunction1 function, Expr argument) {
        if (function instanceof E_StrLowerCase || function instanceof E_StrUpperCase) {
            return new ChangeCase(argument, function instanceof E_StrUpperCase);
        }
        return function instanceof E_StrEncodeForURI && !(function instanceof Encode)
                ? new Encode(argument)
                : super.transform(function, argument);
    }

    @Override
    public Expr transform(ExprFunction2 function, Expr one, Expr other) {
        return function instanceof E_Multiply && !(function instanceof Multiply)
                ? new Multiply(one, other)
                : super.transform(function, one, other);
    }

    @Override
    public Expr transform(ExprAggregator aggregated) {
        Aggregator aggregator = aggregated.getAggregator();
        ExprList arguments = aggregator.getExprList();
        if (arguments == null || arguments.isEmpty()) {
            return super.transform(aggregated);
        }
        int each = separator(aggregator);
        List<Expr> bounded = new ArrayList<>();
        for (Expr argument : arguments) {
            Expr inner = bound(argument);
            bounded.add(each < 0 || inner instanceof Counted ? inner : new Counted(inner, each));
        }
        return new ExprAggregator(aggregated.getVar(), aggregator.copy(new ExprList(bounded)));
    }

    /** Returns the operation with bounded functions everywhere, including ORDER BY and GROUP BY expressions. */
    Op bound(Op operation) {
        return Transformer.transform(new Sorted(), this, operation);
    }

    private Expr bound(Expr expression) {
        return ExprTransformer.transform(this, expression);
    }

    /** Handles the operations whose expressions Jena's transformer skips. */
    private final class Sorted extends TransformCopy {

        @Override
        public Op transform(OpOrder order, Op rows) {
            List<SortCondition> conditions = new ArrayList<>();
            for (SortCondition condition : order.getConditions()) {
                conditions.add(new SortCondition(bound(condition.getExpression()), condition.getDirection()));
            }
            return new OpOrder(rows, conditions);
        }

        @Override
        public Op transform(OpGroup group, Op rows) {
            VarExprList by = new VarExprList();
            for (Var variable : group.getGroupVars().getVars()) {
                Expr expression = group.getGroupVars().getExpr(variable);
                if (expression == null) {
                    by.add(variable);
                } else {
                    by.add(variable, bound(expression));
                }
            }
            List<ExprAggregator> aggregated = new ArrayList<>();
            for (ExprAggregator each : group.getAggregators()) {
                aggregated.add((ExprAggregator) BoundedFunctions.this.transform(each));
            }
            return new OpGroup(rows, by, aggregated);
        }
    }

    /** Returns the separator length of a GROUP_CONCAT, or -1 for any other aggregate. */
    private static int separator(Aggregator aggregator) {
        String separator = null;
        if (aggregator instanceof AggGroupConcat concat) {
            separator = concat.getSeparator();
        } else if (aggregator instanceof AggGroupConcatDistinct concat) {
            separator = concat.getSeparator();
        } else {
            return -1;
        }
        return separator == null ? 1 : separator.length();
    }

    /** Returns whether a function charges its own results to the budget. */
    static boolean charges(Expr function) {
        return function instanceof Concat
                || function instanceof Encode
                || function instanceof Multiply
                || function instanceof Replace
                || function instanceof Counted;
    }

    static long digits(NodeValue value) {
        if (value.isInteger()) {
            return value.getInteger().bitLength() / 3;
        }
        return value.isDecimal()
                ? value.getDecimal().unscaledValue().bitLength() / 3
                        + Math.abs((long) value.getDecimal().scale())
                : 1;
    }

    private static String text(NodeValue value) {
        return value.asString();
    }

    /** CONCAT. */
    private final class Concat extends E_StrConcat {

        Concat(ExprList arguments) {
            super(arguments);
        }

        @Override
        public NodeValue eval(List<NodeValue> values) {
            long length = 0;
            for (NodeValue value : values) {
                length += text(value).length();
            }
            budget.chargeValue(length);
            return super.eval(values);
        }

        @Override
        public Expr copy(ExprList arguments) {
            return new Concat(arguments);
        }
    }

    /** ENCODE_FOR_URI. */
    private final class Encode extends E_StrEncodeForURI {

        private static final int LONGER_AT_MOST = 9;

        Encode(Expr argument) {
            super(argument);
        }

        @Override
        public NodeValue eval(NodeValue value) {
            if ((long) text(value).length() * LONGER_AT_MOST > 10L * Budget.VALUE_CHARS_MAX) {
                budget.chargeValue(Long.MAX_VALUE / 2);
            }
            NodeValue encoded = super.eval(value);
            budget.chargeValue(text(encoded).length());
            return encoded;
        }

        @Override
        public Expr copy(Expr argument) {
            return new Encode(argument);
        }
    }

    /** Multiplication. A product has as many digits as both factors together. */
    private final class Multiply extends E_Multiply {

        Multiply(Expr one, Expr other) {
            super(one, other);
        }

        @Override
        public NodeValue eval(NodeValue one, NodeValue other) {
            budget.chargeValue(digits(one) + digits(other));
            return super.eval(one, other);
        }

        @Override
        public Expr copy(Expr one, Expr other) {
            return new Multiply(one, other);
        }
    }

    /** Charges a value that GROUP_CONCAT accumulates. */
    private final class Counted extends ExprFunction1 {
        private final int more;

        Counted(Expr argument, int more) {
            super(argument, "counted");
            this.more = more;
        }

        @Override
        public NodeValue eval(NodeValue value) {
            budget.chargeValue((long) text(value).length() + more);
            return value;
        }

        @Override
        public Expr copy(Expr argument) {
            return new Counted(argument, more);
        }
    }

    /** REGEX. */
    private final class Regex extends ExprFunctionN {

        Regex(ExprList arguments) {
            super("regex", arguments);
        }

        @Override
        public NodeValue eval(List<NodeValue> values) {
            Node text = literal(values.get(0));
            Node pattern = literal(values.get(1));
            String flags = values.size() > 2 ? literal(values.get(2)).getLiteralLexicalForm() : "";
            return NodeValue.booleanReturn(
                    patterns.matcher(pattern.getLiteralLexicalForm(), flags, text.getLiteralLexicalForm())
                            .find());
        }

        @Override
        public Expr copy(ExprList arguments) {
            return new Regex(arguments);
        }
    }

    /** REPLACE. */
    private final class Replace extends ExprFunctionN {

        Replace(ExprList arguments) {
            super("replace", arguments);
        }

        @Override
        public NodeValue eval(List<NodeValue> values) {
            Node text = literal(values.get(0));
            String pattern = literal(values.get(1)).getLiteralLexicalForm();
            String replacement = literal(values.get(2)).getLiteralLexicalForm();
            String flags = values.size() > 3 ? literal(values.get(3)).getLiteralLexicalForm() : "";
            if (patterns.matcher(pattern, flags, "").find()) {
                throw new ExprEvalException("REPLACE pattern must not match the empty string");
            }
            Matcher matcher = patterns.matcher(pattern, flags, text.getLiteralLexicalForm());
            StringBuilder replaced = new StringBuilder();
            String input = text.getLiteralLexicalForm();
            int end = 0;
            while (matcher.find()) {
                replaced.append(input, end, matcher.start());
                expand(replacement, matcher, replaced);
                end = matcher.end();
            }
            replaced.append(input, end, input.length());
            budget.chargeValue(replaced.length());
            return NodeValue.makeNode(like(text, replaced.toString()));
        }

        /**
         * Checks the length after each piece, because one replacement can reference a long group thousands of times.
         */
        private void expand(String replacement, Matcher match, StringBuilder replaced) {
            int at = 0;
            while (at < replacement.length()) {
                char next = replacement.charAt(at++);
                if (next == '$' && digit(replacement, at) <= match.groupCount()) {
                    int group = 0;
                    while (group * 10L + digit(replacement, at) <= match.groupCount()) {
                        group = group * 10 + digit(replacement, at++);
                    }
                    replaced.append(Objects.toString(match.group(group), ""));
                } else if (next == '$' || (next == '\\' && at == replacement.length())) {
                    throw new ExprEvalException(
                            "REPLACE replacement has an invalid group reference or a trailing backslash");
                } else {
                    replaced.append(next == '\\' ? replacement.charAt(at++) : next);
                }
                budget.checkLength(replaced.length());
            }
        }

        /** Returns the digit at a position, or a value above every group number if there is none. */
        private static int digit(String text, int at) {
            int digit = at < text.length() ? text.charAt(at) - '0' : -1;
            return digit >= 0 && digit <= 9 ? digit : Integer.MAX_VALUE;
        }

        @Override
        public Expr copy(ExprList arguments) {
            return new Replace(arguments);
        }
    }

    static Node literal(NodeValue value) {
        if (!value.isString() && !value.isLangString()) {
            throw new ExprEvalException("expected a string, got " + value);
        }
        return value.asNode();
    }

    private static Node like(Node literal, String text) {
        return literal.getLiteralLanguage().isEmpty()
                ? NodeFactory.createLiteralString(text)
                : NodeFactory.createLiteralLang(text, literal.getLiteralLanguage());
    }
}
