// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.query;

import static io.tagbahn.semantics.internal.sparql.SelectorVariables.PROVIDER;

import io.tagbahn.semantics.internal.query.VariableOwners.Edge;
import io.tagbahn.semantics.internal.sparql.Doubt;
import io.tagbahn.semantics.internal.sparql.Expressions;
import io.tagbahn.semantics.internal.sparql.Monitored;
import io.tagbahn.semantics.internal.sparql.PatternBlocks;
import io.tagbahn.semantics.internal.sparql.PatternKinds.Probe;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.algebra.op.Op1;
import org.apache.jena.sparql.algebra.op.Op2;
import org.apache.jena.sparql.algebra.op.OpFilter;
import org.apache.jena.sparql.algebra.op.OpGroup;
import org.apache.jena.sparql.algebra.op.OpJoin;
import org.apache.jena.sparql.algebra.op.OpLeftJoin;
import org.apache.jena.sparql.algebra.op.OpMinus;
import org.apache.jena.sparql.algebra.op.OpSlice;
import org.apache.jena.sparql.algebra.op.OpTable;
import org.apache.jena.sparql.algebra.op.OpUnion;
import org.apache.jena.sparql.core.PathBlock;
import org.apache.jena.sparql.core.TriplePath;
import org.apache.jena.sparql.core.Var;
import org.apache.jena.sparql.expr.E_Equals;
import org.apache.jena.sparql.expr.E_LogicalAnd;
import org.apache.jena.sparql.expr.E_LogicalNot;
import org.apache.jena.sparql.expr.E_LogicalOr;
import org.apache.jena.sparql.expr.E_NotEquals;
import org.apache.jena.sparql.expr.E_NotExists;
import org.apache.jena.sparql.expr.E_NotOneOf;
import org.apache.jena.sparql.expr.E_OneOf;
import org.apache.jena.sparql.expr.E_SameTerm;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.ExprFunctionOp;
import org.apache.jena.sparql.expr.ExprLib;
import org.apache.jena.sparql.expr.ExprList;
import org.apache.jena.sparql.expr.ExprVar;
import org.apache.jena.sparql.expr.NodeValue;
import org.apache.jena.sparql.path.PathLib;
import org.apache.jena.sparql.path.PathWriter;
import org.apache.jena.sparql.serializer.SerializationContext;
import org.apache.jena.sparql.util.FmtUtils;

/**
 * Makes the negations of a query match in case of {@link Doubt}, so that a value of the wrong kind never selects its
 * provider. A negation is {@code NOT EXISTS}, {@code MINUS}, or an {@code OPTIONAL} that must stay unbound. Immutable
 * once constructed.
 *
 * <p>A pattern or an equality is usually looked up in an index, which cannot find a value of another kind. It is
 * therefore rewritten only for a graph that has such values.
 */
final class Negations {

    final Set<Probe> probes = new HashSet<>();

    /** The IRIs in the patterns of the negations. */
    final Set<String> iris = new TreeSet<>();

    final Op rows;

    private final Set<Probe> doubted;
    private final SerializationContext names;
    private int generated;

    /** @param doubted the probes that meet values of other kinds */
    Negations(Op written, Set<Probe> doubted, SerializationContext names) {
        this.doubted = doubted;
        this.names = names;
        this.rows = rewrite(written, VariableOwners.of(written));
    }

    private Op rewrite(Op operation, VariableOwners scope) {
        if (PatternBlocks.isBlock(operation)) {
            return rewriteBlock(operation, scope);
        }
        return switch (operation) {
            case OpFilter filter ->
                OpFilter.filterDirect(rewrite(filter.getExprs(), scope), rewrite(filter.getSubOp(), scope));
            case OpMinus minus ->
                minus.copy(rewrite(minus.getLeft(), scope), rewrite(minus.getRight(), negate(minus.getRight(), scope)));
            case OpLeftJoin optional -> {
                Op right = optional.getRight();
                VariableOwners inner =
                        scope.mustStayUnbound(optional) ? negate(right, scope) : VariableOwners.of(right);
                ExprList conditions = optional.getExprs() == null ? null : rewrite(optional.getExprs(), inner);
                yield OpLeftJoin.createLeftJoin(rewrite(optional.getLeft(), scope), rewrite(right, inner), conditions);
            }
            case Op2 both -> both.copy(rewrite(both.getLeft(), scope), rewrite(both.getRight(), scope));
            case Op1 unary -> {
                // A further row can remove another from an aggregate or a limit, so these start afresh.
                boolean startsAfresh = unary instanceof OpGroup || unary instanceof OpSlice;
                yield unary.copy(rewrite(unary.getSubOp(), startsAfresh ? VariableOwners.of(unary.getSubOp()) : scope));
            }
            default -> operation;
        };
    }

    private VariableOwners negate(Op pattern, VariableOwners scope) {
        for (Triple step : new QueryTerms(pattern).triples) {
            List.of(step.getSubject(), step.getPredicate(), step.getObject()).stream()
                    .filter(Node::isURI)
                    .forEach(term -> iris.add(term.getURI()));
        }
        return scope.enter(pattern, /* negates= */ true);
    }

    private Op rewriteBlock(Op block, VariableOwners scope) {
        PathBlock kept = new PathBlock();
        List<Op> widened = new ArrayList<>();
        for (Edge edge : VariableOwners.edgesOf(block)) {
            List<Node> terms = scope.termsFor(edge.pattern().getObject());
            if (edge.isForward()
                    && scope.isExposed(edge.pattern().getSubject())
                    && isDoubted(edge.predicates(), terms)) {
                widened.add(widen(edge, terms));
            } else {
                kept.add(edge.pattern());
            }
        }
        return widened.isEmpty()
                ? block
                : widened.stream()
                        .reduce(kept.isEmpty() ? OpTable.unit() : PathLib.pathToTriples(kept), OpJoin::createReduce);
    }

    private boolean isDoubted(List<Node> predicates, List<Node> terms) {
        Probe probe = new Probe(predicates, terms);
        probes.add(probe);
        return doubted.contains(probe);
    }

    /** Returns a pattern that also matches the objects that may be meant as one of the terms. */
    private Op widen(Edge edge, List<Node> terms) {
        TriplePath pattern = edge.pattern();
        Var object = Var.alloc("?doubt" + generated++); // like a blank node, which DISTINCT ignores
        ExprList arguments = new ExprList(NodeValue.FALSE);
        arguments.add(new ExprVar(object));
        terms.forEach(term -> arguments.add(ExprLib.nodeToExpr(term)));
        String text = PathWriter.asString(pattern.getPath(), names.getPrologue()) + " "
                + FmtUtils.stringForNode(pattern.getObject(), names);
        Doubt doubt = new Doubt(
                arguments,
                new Doubt.Site(text, /* excludes= */ true, List.of(edge.predicates()), 0, /* isEquality= */ true));
        Op others = blockOf(new TriplePath(pattern.getSubject(), pattern.getPath(), object));
        return OpUnion.create(blockOf(pattern), OpFilter.filterDirect(doubt, others));
    }

    private static Op blockOf(TriplePath pattern) {
        PathBlock block = new PathBlock();
        block.add(pattern);
        return PathLib.pathToTriples(block);
    }

    private ExprList rewrite(ExprList conditions, VariableOwners scope) {
        ExprList rewritten = new ExprList();
        conditions.forEach(condition -> rewritten.add(rewrite(condition, scope, /* meets= */ true)));
        return rewritten;
    }

    /** @param meets the result of the expression that helps to meet its condition */
    private Expr rewrite(Expr test, VariableOwners scope, boolean meets) {
        if (test instanceof ExprFunctionOp exists) {
            Op pattern = exists.getGraphPattern();
            boolean negates = (exists instanceof E_NotExists) == meets;
            VariableOwners inner = negates ? negate(pattern, scope) : scope.enter(pattern, /* negates= */ false);
            return exists.copy(new ExprList(), rewrite(pattern, inner));
        } else if (test instanceof Monitored
                || test instanceof E_LogicalAnd
                || test instanceof E_LogicalOr
                || test instanceof E_LogicalNot) {
            boolean partMeets = meets != (test instanceof E_LogicalNot);
            return Expressions.withArguments(
                    test.getFunction(),
                    test.getFunction().getArgs().stream()
                            .map(part -> rewrite(part, scope, partMeets))
                            .toList());
        }
        boolean seeksEqual = meets
                ? test instanceof E_Equals || test instanceof E_OneOf || test instanceof E_SameTerm
                : test instanceof E_NotEquals || test instanceof E_NotOneOf;
        if (seeksEqual && test.getFunction().getArgs().stream().noneMatch(Expr::isFunction)) {
            return rewriteEquality(test, scope, meets);
        }
        List<Var> operands = scope.sourcesOf(test);
        List<Var> own = operands.stream().filter(scope::isExposed).toList();
        List<Var> rivals = operands.stream().filter(scope::isForeign).toList();
        if (own.isEmpty() || Monitored.hasExists(test)) {
            return test;
        }
        ExprList arguments = new ExprList(test);
        for (List<Var> some : List.of(own, rivals, operands)) {
            some.forEach(operand -> arguments.add(new ExprVar(operand)));
        }
        List<List<Node>> predicates = own.stream().map(scope::predicatesOf).toList();
        return new Doubt(
                arguments,
                new Doubt.Site(
                        Monitored.format(test, names), meets, predicates, rivals.size(), /* isEquality= */ false));
    }

    private Expr rewriteEquality(Expr test, VariableOwners scope, boolean meets) {
        List<Expr> operands = new ArrayList<>(test.getFunction().getArgs());
        if (operands.size() == 2 && !hasPredicates(operands.getFirst(), scope)) {
            operands.addFirst(operands.removeLast());
        }
        if (operands.size() < 2 || !hasPredicates(operands.getFirst(), scope)) {
            return test;
        }
        List<Node> predicates = scope.predicatesOf(operands.getFirst().asVar());
        List<Node> terms = operands.stream()
                .skip(1)
                .flatMap(other ->
                        scope
                                .termsFor(
                                        other.isVariable()
                                                ? other.asVar()
                                                : other.getConstant().asNode())
                                .stream())
                .toList();
        operands.addFirst(test);
        Doubt.Site site =
                new Doubt.Site(Monitored.format(test, names), meets, List.of(predicates), 0, /* isEquality= */ true);
        return isDoubted(predicates, terms) ? new Doubt(new ExprList(operands), site) : test;
    }

    private static boolean hasPredicates(Expr operand, VariableOwners scope) {
        return operand.isVariable()
                && !operand.asVar().equals(PROVIDER)
                && scope.isExposed(operand.asVar())
                && !scope.predicatesOf(operand.asVar()).isEmpty();
    }
}
