// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import java.util.List;
import java.util.Optional;
import org.apache.jena.graph.Node;
import org.apache.jena.sparql.engine.binding.Binding;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.ExprEvalException;
import org.apache.jena.sparql.expr.ExprFunctionN;
import org.apache.jena.sparql.expr.ExprList;
import org.apache.jena.sparql.expr.NodeValue;
import org.apache.jena.sparql.expr.nodevalue.XSDFuncOp;
import org.apache.jena.sparql.function.FunctionEnv;
import org.apache.jena.sparql.util.Symbol;

/**
 * A test within a negation, which lets the negation match if a provider's value leaves the result in doubt. Its arguments are the test
 * and the operands that its {@link Site} describes.
 */
final class Doubt extends ExprFunctionN {

    /** The keys of a run's {@link PatternKinds} and {@link Mismatches} in its context. */
    static final Symbol KINDS = Symbol.create("urn:tagbahn:kinds");

    static final Symbol MISMATCHES = Symbol.create("urn:tagbahn:mismatches");

    /**
     * Describes a test. Its operands are the provider's own values, then those of rivals, and then those that the query gives.
     *
     * @param text the test as the query has it
     * @param excludes the result that lets the negation match
     * @param own for each of the provider's values, the predicates of which it may be an object
     * @param isEquality whether the test looks for the first value among the given ones
     */
    record Site(String text, boolean excludes, List<List<Node>> own, int rivals, boolean isEquality) {}

    private final Site site;

    Doubt(ExprList arguments, Site site) {
        super("doubt", arguments);
        this.site = site;
    }

    @Override
    protected NodeValue evalSpecial(Binding row, FunctionEnv environment) {
        Mismatches mismatches = environment.getContext().get(MISMATCHES);
        try {
            boolean result = XSDFuncOp.effectiveBooleanValue(args.get(0).eval(row, environment));
            if (result == site.excludes || !site.isEquality) {
                return NodeValue.booleanReturn(result);
            }
            List<NodeValue> values = operands(row, environment);
            NodeValue own = values.getFirst();
            if (!values.stream().skip(1).allMatch(given -> mayMean(own, given))) {
                return NodeValue.booleanReturn(result);
            }
            String kinds = PatternKinds.kindOf(own) + " with " + PatternKinds.kindOf(values.getLast());
            mismatches.reportDoubt(site.text, "compares " + kinds, row);
        } catch (ExprEvalException e) {
            // An unbound operand fails again here, because a missing value is no doubt.
            NodeValue blamed = blame(
                            operands(row, environment), environment.getContext().get(KINDS))
                    .orElseThrow(() -> e);
            mismatches.reportDoubt(site.text, "fails on " + PatternKinds.kindOf(blamed), row);
        }
        return NodeValue.booleanReturn(site.excludes);
    }

    private List<NodeValue> operands(Binding row, FunctionEnv environment) {
        return args.getList().stream()
                .skip(1)
                .map(operand -> operand.eval(row, environment))
                .toList();
    }

    /** A comparison with a rival fails for both sides, and only the one whose value is wrong may lose its calls. */
    private Optional<NodeValue> blame(List<NodeValue> values, PatternKinds kinds) {
        int count = site.own.size();
        boolean hasRival = !args.getList().subList(1 + count, 1 + count + site.rivals).stream()
                .allMatch(Expr::isConstant);
        for (int i = 0; i < count; i++) {
            if (kinds.isStray(values.get(i), site.own.get(i))) {
                return Optional.of(values.get(i));
            }
        }
        return hasRival ? Optional.empty() : Optional.of(values.getFirst());
    }

    /** Returns whether a provider's value may be meant as a term of the query that it does not match. */
    private static boolean mayMean(NodeValue own, NodeValue given) {
        if (own.isIRI() || given.isIRI()) {
            return own.isLiteral() || given.isLiteral();
        } else if (given.isBoolean() && PatternKinds.isText(own)) {
            return !own.asString().equalsIgnoreCase(Boolean.toString(!given.getBoolean()));
        }
        return spells(own, given) || spells(given, own);
    }

    private static boolean spells(NodeValue text, NodeValue value) {
        if (!PatternKinds.isText(text) || PatternKinds.isText(value) || !value.isLiteral()) {
            return false;
        }
        return Mismatches.spelledBy(text.asString()).equals(Optional.of(value.asNode()));
    }

    @Override
    public NodeValue eval(List<NodeValue> arguments) {
        throw new IllegalStateException("the test reads its row");
    }

    @Override
    public Expr copy(ExprList arguments) {
        return new Doubt(arguments, site);
    }
}
