// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import static io.tagbahn.semantics.internal.sparql.SelectorVariables.PROVIDER;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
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
 * A test within a negation. If a provider's value is of the wrong kind, so that the result is in doubt, the test lets
 * the negation match, which excludes the provider. Its arguments are the test and the operands that its {@link Site}
 * describes.
 */
public final class Doubt extends ExprFunctionN {

    /** The key of the {@link Run} in a query's context. */
    static final Symbol RUN = Symbol.create("urn:tagbahn:run");

    /** The state of one run of a selector that its tests share. */
    public record Run(PatternKinds kinds, Binding values, Mismatches mismatches, Map<Triple, Owners> owners) {}

    /**
     * The resources to which some triples belong.
     *
     * @param sole their subjects, and each resource that is the only one to refer to one of these
     * @param areShared whether several resources refer to one of these
     */
    record Owners(Set<Node> sole, boolean areShared) {}

    /**
     * Describes a test. Its operands are the provider's own values, then those of rivals, and then those that the query
     * gives.
     *
     * @param text the test as the query has it
     * @param excludes the result that lets the negation match
     * @param own for each of the provider's values, the predicates of which it may be an object
     * @param isEquality whether the test looks for the first value among the given ones
     */
    public record Site(String text, boolean excludes, List<List<Node>> own, int rivals, boolean isEquality) {}

    private final Site site;

    public Doubt(ExprList arguments, Site site) {
        super("doubt", arguments);
        this.site = site;
    }

    @Override
    protected NodeValue evalSpecial(Binding row, FunctionEnv environment) {
        String problem;
        try {
            boolean result = XSDFuncOp.effectiveBooleanValue(args.get(0).eval(row, environment));
            if (result == site.excludes || !site.isEquality) {
                return NodeValue.booleanReturn(result);
            }
            List<NodeValue> values = operands(row, environment);
            NodeValue own = values.getFirst();
            if (!values.stream().skip(1).allMatch(given -> mayMean(own, given)) || isShared(own, 0, row, environment)) {
                return NodeValue.booleanReturn(result);
            }
            problem = "compares " + PatternKinds.kindOf(own) + " with " + PatternKinds.kindOf(values.getLast());
        } catch (ExprEvalException e) {
            problem = "fails on " + PatternKinds.kindOf(blame(row, environment).orElseThrow(() -> e));
        }
        runOf(environment).mismatches.reportDoubt(site.text, problem, row);
        return NodeValue.booleanReturn(site.excludes);
    }

    private static Run runOf(FunctionEnv environment) {
        return environment.getContext().get(RUN);
    }

    /** @throws ExprEvalException if one is unbound, because a missing value is no doubt */
    private List<NodeValue> operands(Binding row, FunctionEnv environment) {
        return args.getList().stream()
                .skip(1)
                .map(operand -> operand.eval(row, environment))
                .toList();
    }

    /** A comparison with a rival fails for both sides, and only the one whose value is wrong may lose its calls. */
    private Optional<NodeValue> blame(Binding row, FunctionEnv environment) {
        List<NodeValue> values = operands(row, environment);
        int count = site.own.size();
        boolean involvesOthers = !args.getList().subList(1 + count, 1 + count + site.rivals).stream()
                .allMatch(Expr::isConstant);
        for (int i = 0; i < count; i++) {
            if (isShared(values.get(i), i, row, environment)) {
                involvesOthers = true;
            } else if (runOf(environment).kinds.isStray(values.get(i), site.own.get(i))) {
                return Optional.of(values.get(i));
            }
        }
        return involvesOthers ? Optional.empty() : Optional.of(values.getFirst());
    }

    /**
     * Returns whether a value is no part of the row's provider, but of a resource to which several others refer, such
     * as a currency. Any host can describe such a resource, and its mistake must not exclude them all.
     */
    private boolean isShared(NodeValue value, int position, Binding row, FunctionEnv environment) {
        Graph graph = environment.getActiveGraph();
        Node provider = row.contains(PROVIDER)
                ? row.get(PROVIDER)
                : runOf(environment).values.get(PROVIDER);
        boolean isShared = false;
        for (Node predicate : site.own.get(position)) {
            if (provider != null && graph.contains(provider, predicate, value.asNode())) {
                return false;
            }
            Owners owners = runOf(environment)
                    .owners
                    .computeIfAbsent(
                            Triple.create(Node.ANY, predicate, value.asNode()), facts -> ownersOf(facts, graph));
            if (owners.sole.contains(provider)) {
                return false;
            }
            isShared |= owners.areShared;
        }
        return isShared;
    }

    private static Owners ownersOf(Triple facts, Graph graph) {
        Set<Node> sole = new HashSet<>();
        boolean areShared = false;
        for (Triple fact : graph.find(facts).toList()) {
            List<Node> next = List.of(fact.getSubject());
            while (next.size() == 1 && sole.add(next.getFirst())) {
                Node part = next.getFirst();
                next = graph.stream(Node.ANY, Node.ANY, part)
                        .map(Triple::getSubject)
                        .filter(owner -> !owner.equals(part))
                        .distinct()
                        .limit(2)
                        .toList();
            }
            areShared |= next.size() > 1;
        }
        return new Owners(sole, areShared);
    }

    /** Returns whether a provider's value may be meant as a term of the query that it does not match. */
    private static boolean mayMean(NodeValue own, NodeValue given) {
        if (own.isIRI() || given.isIRI()) {
            return (own.isLiteral() || given.isLiteral()) && !own.isNumber() && !given.isNumber();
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
