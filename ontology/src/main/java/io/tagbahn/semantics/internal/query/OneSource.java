// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.query;

import static io.tagbahn.semantics.internal.sparql.SelectorVariables.PROVIDER;

import io.tagbahn.semantics.internal.view.ViewGraph;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.algebra.TransformCopy;
import org.apache.jena.sparql.algebra.Transformer;
import org.apache.jena.sparql.algebra.op.OpBGP;
import org.apache.jena.sparql.algebra.op.OpFilter;
import org.apache.jena.sparql.algebra.op.OpPath;
import org.apache.jena.sparql.algebra.op.OpSequence;
import org.apache.jena.sparql.core.BasicPattern;
import org.apache.jena.sparql.core.TriplePath;
import org.apache.jena.sparql.core.Var;
import org.apache.jena.sparql.engine.binding.Binding;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.ExprFunctionN;
import org.apache.jena.sparql.expr.ExprLib;
import org.apache.jena.sparql.expr.ExprList;
import org.apache.jena.sparql.expr.NodeValue;
import org.apache.jena.sparql.function.FunctionEnv;
import org.apache.jena.sparql.path.P_Link;
import org.apache.jena.sparql.path.P_Seq;
import org.apache.jena.sparql.path.Path;

/**
 * The condition that the patterns about a rival and its parts {@linkplain ViewGraph#holdTogether hold together}.
 * Without it, a query that compares providers would join the fee of a rival's old version with the speed of its new
 * one, or would see the judged provider's copy of an offer in place of the rival's.
 *
 * <p>Its arguments are the three terms of each pattern. The first is the subject from which the others are reached.
 */
final class OneSource extends ExprFunctionN {

    private final ViewGraph view;
    private final boolean mayBePart;

    private OneSource(ExprList arguments, ViewGraph view, boolean mayBePart) {
        super("oneSource", arguments);
        this.view = view;
        this.mayBePart = mayBePart;
    }

    /**
     * Adds the conditions to each block of patterns.
     *
     * @param hasCopies whether some views have named parts of their own
     */
    static Op require(Op operation, ViewGraph view, boolean hasCopies) {
        return Transformer.transform(new Blocks(view, new RivalPatterns(operation), hasCopies), operation);
    }

    private static final class Blocks extends TransformCopy {

        private final ViewGraph view;
        private final RivalPatterns rivals;
        private final boolean hasCopies;
        private int pathVariables;

        Blocks(ViewGraph view, RivalPatterns rivals, boolean hasCopies) {
            this.view = view;
            this.rivals = rivals;
            this.hasCopies = hasCopies;
        }

        @Override
        public Op transform(OpBGP block) {
            return withConditions(block, List.of(block), List::getFirst);
        }

        @Override
        public Op transform(OpPath path) {
            TriplePath whole = path.getTriplePath();
            BasicPattern steps = new BasicPattern();
            return spellOut(whole.getSubject(), whole.getPath(), whole.getObject(), steps)
                    ? withConditions(path, List.of(new OpBGP(steps)), List::getFirst)
                    : path;
        }

        private boolean spellOut(Node from, Path path, Node to, BasicPattern steps) {
            if (path instanceof P_Link link) {
                steps.add(Triple.create(from, link.getNode(), to));
                return true;
            }
            Node between = Var.alloc("?source" + pathVariables++); // like a blank node, which DISTINCT ignores
            return path instanceof P_Seq sequence
                    && spellOut(from, sequence.getLeft(), between, steps)
                    && spellOut(between, sequence.getRight(), to, steps);
        }

        /** The conditions of the parts are replaced by those of the whole. */
        @Override
        public Op transform(OpSequence block, List<Op> parts) {
            List<Op> patterns = parts.stream()
                    .map(part -> part instanceof OpFilter filter ? filter.getSubOp() : part)
                    .toList();
            return withConditions(block, patterns, block::copy);
        }

        private Op withConditions(Op block, List<Op> parts, Function<List<Op>, Op> join) {
            List<Triple> patterns = parts.stream().flatMap(Blocks::patternsOf).toList();
            Set<Node> own = RivalPatterns.connected(rivals.ownIn(block), patterns);
            Set<Node> reached = patterns.stream()
                    .map(Triple::getObject)
                    .filter(term -> term.isVariable() && !own.contains(term))
                    .collect(Collectors.toSet());
            // The judged provider needs no condition, and what it only refers to has the facts of all hosts together.
            Set<Node> exempt = RivalPatterns.connected(own.isEmpty() ? Set.of() : Set.of(PROVIDER), patterns);
            ExprList conditions = new ExprList();
            for (Node subject :
                    patterns.stream().map(Triple::getSubject).distinct().toList()) {
                Set<Node> subjects = RivalPatterns.connected(
                        Set.of(subject),
                        patterns.stream()
                                .filter(pattern -> reached.contains(pattern.getObject())
                                        && !pattern.getObject().equals(PROVIDER))
                                .toList());
                List<Expr> terms = patterns.stream()
                        .filter(pattern -> subjects.contains(pattern.getSubject()))
                        .sorted(Comparator.comparing(
                                pattern -> !pattern.getSubject().equals(subject)))
                        .flatMap(
                                pattern -> Stream.of(pattern.getSubject(), pattern.getPredicate(), pattern.getObject()))
                        .map(ExprLib::nodeToExpr)
                        .toList();
                if (terms.size() > 3 && !exempt.contains(subject)) {
                    conditions.add(new OneSource(new ExprList(terms), view, !reached.contains(subject)));
                }
            }
            UnaryOperator<Triple> open = pattern -> hasCopies
                            && reached.contains(pattern.getSubject())
                            && pattern.getPredicate().isURI()
                    ? Triple.create(
                            pattern.getSubject(), ViewGraph.inAnyCopy(pattern.getPredicate()), pattern.getObject())
                    : pattern;
            return OpFilter.filterBy(
                    conditions,
                    join.apply(parts.stream()
                            .map(part -> part instanceof OpBGP
                                    ? new OpBGP(BasicPattern.wrap(
                                            patternsOf(part).map(open).toList()))
                                    : part)
                            .toList()));
        }

        private static Stream<Triple> patternsOf(Op part) {
            return part instanceof OpBGP block
                    ? block.getPattern().getList().stream()
                            .map(pattern -> Triple.create(
                                    pattern.getSubject(),
                                    ViewGraph.written(pattern.getPredicate()),
                                    pattern.getObject()))
                    : Stream.empty();
        }
    }

    @Override
    protected NodeValue evalSpecial(Binding row, FunctionEnv environment) {
        return NodeValue.booleanReturn(view.holdTogether(term(0, row), mayBePart, () -> {
            List<Triple> matches = new ArrayList<>();
            for (int i = 0; i < numArgs(); i += 3) {
                matches.add(Triple.create(term(i, row), term(i + 1, row), term(i + 2, row)));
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
        return new OneSource(arguments, view, mayBePart);
    }
}
