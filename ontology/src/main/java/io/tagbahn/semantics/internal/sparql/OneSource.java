// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import static io.tagbahn.semantics.internal.sparql.ProviderQuery.PROVIDER;

import io.tagbahn.semantics.internal.view.ViewGraph;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
 * The condition that the patterns about one subject {@linkplain ViewGraph#holdTogether hold together}. Without it, a query that compares
 * providers would join the fee of a rival's old version with the speed of its new one, and every real provider would lose to that.
 *
 * <p>What the judged provider itself refers to has the facts of all hosts together, and is exempt.
 *
 * <p>Its arguments are {@code ?provider} if the block connects that to the subject, the subject, and the predicate and the object of each
 * pattern.
 */
final class OneSource extends ExprFunctionN {

    private static final Node NO_PROVIDER = NodeValue.FALSE.asNode();

    private final ViewGraph view;

    private OneSource(ExprList arguments, ViewGraph view) {
        super("oneSource", arguments);
        this.view = view;
    }

    /** Adds the condition to each block of patterns. */
    static Op require(Op operation, ViewGraph view) {
        return Transformer.transform(new Blocks(view), operation);
    }

    private static final class Blocks extends TransformCopy {

        private final ViewGraph view;
        private int pathVariables;

        Blocks(ViewGraph view) {
            this.view = view;
        }

        @Override
        public Op transform(OpBGP block) {
            return withConditions(block, List.of(block));
        }

        @Override
        public Op transform(OpPath path) {
            TriplePath whole = path.getTriplePath();
            BasicPattern steps = new BasicPattern();
            return spellOut(whole.getSubject(), whole.getPath(), whole.getObject(), steps) ? new OpBGP(steps) : path;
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
            return withConditions(block.copy(patterns), patterns);
        }

        private Op withConditions(Op block, List<Op> parts) {
            List<Triple> patterns = parts.stream()
                    .flatMap(part -> part instanceof OpBGP some ? some.getPattern().getList().stream() : Stream.empty())
                    .toList();
            Set<Node> connected = connectedToProvider(patterns);
            Map<Node, List<Node>> bySubject = new LinkedHashMap<>();
            for (Triple pattern : patterns) {
                bySubject
                        .computeIfAbsent(
                                pattern.getSubject(),
                                subject -> new ArrayList<>(
                                        List.of(connected.contains(subject) ? PROVIDER : NO_PROVIDER, subject)))
                        .addAll(List.of(pattern.getPredicate(), pattern.getObject()));
            }
            ExprList conditions = new ExprList();
            bySubject.values().stream()
                    .filter(terms -> terms.size() > 4)
                    .map(terms ->
                            new ExprList(terms.stream().map(ExprLib::nodeToExpr).toList()))
                    .forEach(arguments -> conditions.add(new OneSource(arguments, view)));
            return OpFilter.filterBy(conditions, block);
        }

        private static Set<Node> connectedToProvider(List<Triple> patterns) {
            Set<Node> connected = new HashSet<>(Set.of(PROVIDER));
            int known;
            do {
                known = connected.size();
                for (Triple pattern : patterns) {
                    if (connected.contains(pattern.getSubject())) {
                        connected.add(pattern.getObject());
                    } else if (pattern.getObject().equals(PROVIDER)) {
                        connected.add(pattern.getSubject());
                    }
                }
            } while (connected.size() > known);
            return connected;
        }
    }

    @Override
    protected NodeValue evalSpecial(Binding row, FunctionEnv environment) {
        Node provider = term(0, row);
        Node subject = term(1, row);
        boolean isExempt = !provider.equals(NO_PROVIDER) && view.judges(provider);
        return NodeValue.booleanReturn(isExempt
                || view.holdTogether(subject, () -> {
                    List<Triple> matches = new ArrayList<>();
                    for (int i = 2; i < numArgs(); i += 2) {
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
