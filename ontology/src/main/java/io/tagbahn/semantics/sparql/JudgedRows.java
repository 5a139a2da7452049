// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.sparql;

import static io.tagbahn.semantics.sparql.ProviderQuery.PROVIDER;

import io.tagbahn.semantics.view.ViewGraph;
import java.util.function.UnaryOperator;
import org.apache.jena.graph.Triple;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.algebra.OpVars;
import org.apache.jena.sparql.algebra.op.Op1;
import org.apache.jena.sparql.algebra.op.Op2;
import org.apache.jena.sparql.algebra.op.OpBGP;
import org.apache.jena.sparql.algebra.op.OpDistinctReduced;
import org.apache.jena.sparql.algebra.op.OpExtend;
import org.apache.jena.sparql.algebra.op.OpFilter;
import org.apache.jena.sparql.algebra.op.OpGroup;
import org.apache.jena.sparql.algebra.op.OpJoin;
import org.apache.jena.sparql.algebra.op.OpLeftJoin;
import org.apache.jena.sparql.algebra.op.OpMinus;
import org.apache.jena.sparql.algebra.op.OpOrder;
import org.apache.jena.sparql.algebra.op.OpPath;
import org.apache.jena.sparql.algebra.op.OpProject;
import org.apache.jena.sparql.algebra.op.OpSequence;
import org.apache.jena.sparql.algebra.op.OpUnion;
import org.apache.jena.sparql.core.BasicPattern;

/**
 * Keeps a query from computing the rows of providers that a view does not judge, so that a view costs only as much as its providers. It
 * restricts a pattern only if no other provider's rows depend on that pattern, as they do under a {@code LIMIT} or in a {@code MINUS}.
 */
final class JudgedRows {

    private static final Triple IS_JUDGED = Triple.create(PROVIDER, ViewGraph.JUDGED, ViewGraph.JUDGED);

    private JudgedRows() {}

    /** The common view cannot list its providers, so the test follows the patterns that bind one. */
    static Op inCommonView(Op operation) {
        return restrict(
                operation,
                leaf -> leaf instanceof OpBGP block
                        ? withTest(block, block.getPattern().size())
                        : leaf);
    }

    static Op inHostView(Op operation) {
        return restrict(
                operation,
                leaf -> leaf instanceof OpBGP block
                        ? withTest(block, 0)
                        : OpSequence.create(withTest(new OpBGP(), 0), leaf));
    }

    private static Op withTest(OpBGP block, int position) {
        BasicPattern patterns = new BasicPattern(block.getPattern());
        patterns.add(position, IS_JUDGED);
        return new OpBGP(patterns);
    }

    private static Op restrict(Op operation, UnaryOperator<Op> restriction) {
        if (operation instanceof OpBGP || operation instanceof OpPath) {
            return OpVars.visibleVars(operation).contains(PROVIDER) ? restriction.apply(operation) : operation;
        } else if (operation instanceof OpSequence sequence) {
            return sequence.copy(sequence.getElements().stream()
                    .map(element -> restrict(element, restriction))
                    .toList());
        } else if (operation instanceof OpJoin || operation instanceof OpUnion) {
            Op2 both = (Op2) operation;
            return both.copy(restrict(both.getLeft(), restriction), restrict(both.getRight(), restriction));
        } else if (operation instanceof OpLeftJoin || operation instanceof OpMinus) {
            Op2 both = (Op2) operation;
            return both.copy(restrict(both.getLeft(), restriction), both.getRight());
        }
        return operation instanceof Op1 unary && keepsProvidersApart(unary)
                ? unary.copy(restrict(unary.getSubOp(), restriction))
                : operation;
    }

    private static boolean keepsProvidersApart(Op1 operation) {
        return operation instanceof OpFilter
                || operation instanceof OpExtend
                || operation instanceof OpDistinctReduced
                || operation instanceof OpOrder
                || (operation instanceof OpProject project && project.getVars().contains(PROVIDER))
                || (operation instanceof OpGroup group
                        && group.getGroupVars().contains(PROVIDER)
                        && !group.getGroupVars().hasExpr(PROVIDER));
    }
}
