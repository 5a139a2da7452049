// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.jena.datatypes.xsd.XSDDatatype;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;
import org.apache.jena.query.SortCondition;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.algebra.Table;
import org.apache.jena.sparql.algebra.TableFactory;
import org.apache.jena.sparql.algebra.TransformCopy;
import org.apache.jena.sparql.algebra.Transformer;
import org.apache.jena.sparql.algebra.op.OpBGP;
import org.apache.jena.sparql.algebra.op.OpExtend;
import org.apache.jena.sparql.algebra.op.OpGroup;
import org.apache.jena.sparql.algebra.op.OpOrder;
import org.apache.jena.sparql.algebra.op.OpTable;
import org.apache.jena.sparql.core.VarExprList;
import org.apache.jena.sparql.engine.binding.Binding;
import org.apache.jena.sparql.engine.binding.BindingBuilder;
import org.apache.jena.sparql.expr.E_Bound;
import org.apache.jena.sparql.expr.E_LogicalNot;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.ExprAggregator;
import org.apache.jena.sparql.expr.ExprFunction1;
import org.apache.jena.sparql.expr.ExprFunction2;
import org.apache.jena.sparql.expr.ExprList;
import org.apache.jena.sparql.expr.ExprTransformCopy;
import org.apache.jena.sparql.expr.NodeValue;
import org.apache.jena.sparql.graph.NodeTransformLib;

/**
 * Teaches the {@link SelectorOracle} how values compare. It converts the operands and leaves each operation to ARQ, so it shares no
 * code with a selector. Sort keys and aggregates must be numbers, with or without quotes.
 */
public final class OracleValues {

    private static final Set<String> ON_NUMBERS = Set.of("<", "<=", ">", ">=", "=", "!=", "+", "-", "*", "/");

    private OracleValues() {}

    /** Returns the number that a term is or spells. */
    public static Optional<BigDecimal> numberOf(Node term) {
        boolean isNumber = term.isLiteral()
                && (term.getLiteralValue() instanceof Number
                        || (has(term, XSDDatatype.XSDstring)
                                && term.getLiteralLexicalForm().matches("-?[0-9]+(\\.[0-9]+)?")));
        return isNumber ? Optional.of(new BigDecimal(term.getLiteralLexicalForm())) : Optional.empty();
    }

    /** Gives all spellings of a number or of a time one term. */
    public static Node oneForm(Node term) {
        if (has(term, XSDDatatype.XSDdateTime)) {
            return NodeFactory.createLiteralDT(instantOf(term).toString(), XSDDatatype.XSDdateTime);
        } else if (has(term, XSDDatatype.XSDdate)) {
            return NodeFactory.createLiteralDT(term.getLiteralLexicalForm().replace("Z", ""), XSDDatatype.XSDdate);
        }
        return has(term, XSDDatatype.XSDstring) ? term : asNumber(term);
    }

    private static Node asNumber(Node term) {
        return numberOf(term)
                .map(number -> NodeFactory.createLiteralDT(
                        number.stripTrailingZeros().toPlainString(), XSDDatatype.XSDdecimal))
                .orElse(term);
    }

    private static boolean has(Node term, XSDDatatype type) {
        return term.isLiteral() && term.getLiteralDatatypeURI().equals(type.getURI());
    }

    private static Instant instantOf(Node time) {
        return OffsetDateTime.parse(withZone(time)).toInstant();
    }

    private static String withZone(Node term) {
        String text = term.getLiteralLexicalForm();
        return text.matches(".*(Z|[+-]\\d\\d:\\d\\d)") ? text : text + "Z";
    }

    /** Converts an operand to what it means beside the other one. Beside a date, only the day in the zone of that date counts. */
    private static Node beside(Node operand, Node other) {
        if (has(operand, XSDDatatype.XSDdateTime) && has(other, XSDDatatype.XSDdate)) {
            ZoneOffset zone = ZoneOffset.from(DateTimeFormatter.ISO_OFFSET_DATE.parse(withZone(other)));
            return NodeFactory.createLiteralDT(
                    LocalDate.ofInstant(instantOf(operand), zone).toString(), XSDDatatype.XSDdate);
        } else if (has(operand, XSDDatatype.XSDdate)) {
            return NodeFactory.createLiteralDT(operand.getLiteralLexicalForm().substring(0, 10), XSDDatatype.XSDdate);
        }
        return has(operand, XSDDatatype.XSDdateTime) ? oneForm(operand) : asNumber(operand);
    }

    /** Returns a query that bare ARQ runs as a selector would, on a graph whose literals have {@link #oneForm}. */
    public static Op rewrite(Op query) {
        ExprTransformCopy operators = new ExprTransformCopy() {
            @Override
            public Expr transform(ExprFunction2 operator, Expr one, Expr other) {
                return operator.getOpName() != null && ON_NUMBERS.contains(operator.getOpName())
                        ? new Operator(operator, one, other)
                        : super.transform(operator, one, other);
            }
        };
        return Transformer.transform(new Operations(), operators, query);
    }

    private static final class Operations extends TransformCopy {

        @Override
        public Op transform(OpBGP patterns) {
            return new OpBGP(NodeTransformLib.transform(OracleValues::oneForm, patterns.getPattern()));
        }

        @Override
        public Op transform(OpTable values) {
            Table table = TableFactory.create(values.getTable().getVars());
            values.getTable().rows().forEachRemaining(row -> {
                BindingBuilder converted = Binding.builder();
                row.forEach((variable, value) -> converted.add(variable, oneForm(value)));
                table.addBinding(converted.build());
            });
            return OpTable.create(table);
        }

        @Override
        public Op transform(OpExtend bind, Op rows) {
            VarExprList converted = new VarExprList();
            bind.getVarExprList()
                    .forEachExpr(
                            (variable, value) -> converted.add(variable, new Converted(value, OracleValues::oneForm)));
            return OpExtend.create(rows, converted);
        }

        @Override
        public Op transform(OpOrder order, Op rows) {
            return new OpOrder(
                    rows,
                    order.getConditions().stream()
                            .flatMap(key -> List.of(
                                    new SortCondition(new E_LogicalNot(new E_Bound(key.getExpression())), 1),
                                    new SortCondition(
                                            new Converted(key.getExpression(), OracleValues::asNumber),
                                            key.getDirection()))
                                    .stream())
                            .toList());
        }

        @Override
        public Op transform(OpGroup group, Op rows) {
            List<ExprAggregator> aggregates = group.getAggregators().stream()
                    .map(each -> each.getAggregator().getName().equals("COUNT") ? each : overNumbers(each))
                    .toList();
            return OpGroup.create(rows, group.getGroupVars(), aggregates);
        }

        private static ExprAggregator overNumbers(ExprAggregator aggregate) {
            Expr argument =
                    new Converted(aggregate.getAggregator().getExprList().get(0), OracleValues::asNumber);
            return new ExprAggregator(
                    aggregate.getVar(), aggregate.getAggregator().copy(new ExprList(argument)));
        }
    }

    private static final class Converted extends ExprFunction1 {
        private final UnaryOperator<Node> conversion;

        Converted(Expr value, UnaryOperator<Node> conversion) {
            super(value, "converted");
            this.conversion = conversion;
        }

        @Override
        public NodeValue eval(NodeValue value) {
            return NodeValue.makeNode(conversion.apply(value.asNode()));
        }

        @Override
        public Expr copy(Expr value) {
            return new Converted(value, conversion);
        }
    }

    private static final class Operator extends ExprFunction2 {
        private final ExprFunction2 standard;

        Operator(ExprFunction2 standard, Expr one, Expr other) {
            super(one, other, "operator");
            this.standard = standard;
        }

        @Override
        public NodeValue eval(NodeValue one, NodeValue other) {
            if (one.isString() && other.isString() && Set.of("=", "!=").contains(standard.getOpName())) {
                return standard.eval(one, other);
            }
            return standard.eval(
                    NodeValue.makeNode(beside(one.asNode(), other.asNode())),
                    NodeValue.makeNode(beside(other.asNode(), one.asNode())));
        }

        @Override
        public Expr copy(Expr one, Expr other) {
            return new Operator(standard, one, other);
        }
    }
}
