// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.sparql;

import io.tagbahn.semantics.view.ViewGraph;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.algebra.TransformCopy;
import org.apache.jena.sparql.algebra.Transformer;
import org.apache.jena.sparql.algebra.op.OpBGP;
import org.apache.jena.sparql.algebra.op.OpFilter;
import org.apache.jena.sparql.algebra.op.OpSequence;
import org.apache.jena.sparql.core.Var;
import org.apache.jena.sparql.engine.binding.Binding;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.ExprFunctionN;
import org.apache.jena.sparql.expr.ExprLib;
import org.apache.jena.sparql.expr.ExprList;
import org.apache.jena.sparql.expr.NodeValue;
import org.apache.jena.sparql.function.FunctionEnv;

/**
 * The condition that the patterns about one subject {@linkplain ViewGraph#holdTogether hold together}. Without it, a query that compares
 * providers would join the fee of a rival's old version with the speed of its new one, and every real provider would lose to that.
 *
 * <p>Its arguments are the subject, followed by the predicate and the object of each pattern.
 */
final class OneSource extends ExprFunctionN {

    private final ViewGraph view;

    private OneSource(ExprList arguments, ViewGraph view) {
        super("oneSource", arguments);
        this.view = view;
    }

    /** Adds the condition to each block of patterns. */
    static Op require(Op operation, ViewGraph view) {
        TransformCopy blocks = new TransformCopy() {
            @Override
            public Op transform(OpBGP block) {
                return OpFilter.filterBy(conditionsOf(block, view), block);
            }

            @Override
            public Op transform(OpSequence block, List<Op> parts) {
                ExprList conditions = new ExprList();
                List<Op> patterns = new ArrayList<>();
                for (Op part : parts) {
                    if (part instanceof OpFilter filter
                            && filter.getExprs().getList().stream().allMatch(OneSource.class::isInstance)) {
                        conditions.addAll(filter.getExprs());
                        patterns.add(filter.getSubOp());
                    } else {
                        patterns.add(part);
                    }
                }
                return OpFilter.filterBy(conditions, block.copy(patterns));
            }
        };
        return Transformer.transform(blocks, operation);
    }

    private static ExprList conditionsOf(OpBGP block, ViewGraph view) {
        Map<Node, List<Node>> bySubject = new LinkedHashMap<>();
        for (Triple pattern : block.getPattern()) {
            bySubject
                    .computeIfAbsent(pattern.getSubject(), subject -> new ArrayList<>(List.of(subject)))
                    .addAll(List.of(pattern.getPredicate(), pattern.getObject()));
        }
        ExprList conditions = new ExprList();
        bySubject.values().stream()
                .filter(terms -> terms.size() > 3)
                .map(terms ->
                        new ExprList(terms.stream().map(ExprLib::nodeToExpr).toList()))
                .forEach(arguments -> conditions.add(new OneSource(arguments, view)));
        return conditions;
    }

    @Override
    protected NodeValue evalSpecial(Binding row, FunctionEnv environment) {
        Node subject = term(0, row);
        return NodeValue.booleanReturn(view.holdTogether(subject, () -> {
            List<Triple> matches = new ArrayList<>();
            for (int i = 1; i < numArgs(); i += 2) {
                matches.add(Triple.create(subject, term(i, row), term(i + 1, row)));
            }
            return matches;
        }));
    }

    private Node term(int position, Binding row) {
        Expr argument = args.get(position);
        return argument.isConstant() ? argument.getConstant().asNode() : Var.lookup(row, argument.asVar());
    }

    @Override
    public NodeValue eval(List<NodeValue> arguments) {
        throw new IllegalStateException("the condition reads its row");
    }

    @Override
    public Expr copy(ExprList arguments) {
        return new OneSource(arguments, view);
    }
}
