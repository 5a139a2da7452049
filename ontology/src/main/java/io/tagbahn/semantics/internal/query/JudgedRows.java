// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.query;

import static io.tagbahn.semantics.internal.sparql.SelectorVariables.PROVIDER;

import io.tagbahn.semantics.internal.sparql.Scopes;
import io.tagbahn.semantics.internal.view.ViewGraph;
import org.apache.jena.graph.Triple;
import org.apache.jena.sparql.algebra.Op;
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
import org.apache.jena.sparql.core.Var;
import org.apache.jena.sparql.expr.ExprVar;

/**
 * Restricts a query to the providers that a view judges, which are those whose rows are taken from that view. A view
 * then costs only as much as its providers. It restricts a pattern only if no other provider's rows depend on that
 * pattern, as they do under a {@code LIMIT}.
 */
final class JudgedRows {

    private final Scopes scopes = new Scopes();

    /** The common view cannot list its providers, so its test follows the patterns that bind one. */
    private final boolean testsFirst;

    private JudgedRows(boolean testsFirst) {
        this.testsFirst = testsFirst;
    }

    static Op inCommonView(Op operation) {
        return new JudgedRows(/* testsFirst= */ false).restrict(operation, PROVIDER);
    }

    static Op inHostView(Op operation) {
        return new JudgedRows(/* testsFirst= */ true).restrict(operation, PROVIDER);
    }

    private Op withTest(OpBGP block, Var provider) {
        BasicPattern patterns = new BasicPattern(block.getPattern());
        patterns.add(testsFirst ? 0 : patterns.size(), Triple.create(provider, ViewGraph.JUDGED, ViewGraph.JUDGED));
        return new OpBGP(patterns);
    }

    /** @param provider the variable whose value becomes that of {@code ?provider} */
    private Op restrict(Op operation, Var provider) {
        if (!scopes.of(provider).isWithin(scopes.of(operation).possible())) {
            return operation;
        } else if (operation instanceof OpBGP block) {
            return withTest(block, provider);
        } else if (operation instanceof OpPath) {
            return testsFirst ? OpSequence.create(withTest(new OpBGP(), provider), operation) : operation;
        } else if (operation instanceof OpSequence sequence) {
            return sequence.copy(sequence.getElements().stream()
                    .map(element -> restrict(element, provider))
                    .toList());
        } else if (operation instanceof OpJoin || operation instanceof OpUnion) {
            Op2 both = (Op2) operation;
            return both.copy(restrict(both.getLeft(), provider), restrict(both.getRight(), provider));
        } else if (operation instanceof OpLeftJoin optional) {
            return optional.copy(restrict(optional.getLeft(), provider), optional.getRight());
        } else if (operation instanceof OpMinus minus) {
            boolean isBound =
                    scopes.of(provider).isWithin(scopes.of(minus.getLeft()).certain());
            return minus.copy(
                    restrict(minus.getLeft(), provider),
                    isBound ? restrict(minus.getRight(), provider) : minus.getRight());
        } else if (operation instanceof OpExtend bind
                && bind.getVarExprList().getExpr(provider) instanceof ExprVar source) {
            // A row in which the source is unbound would get its provider from another pattern.
            boolean isBound = scopes.of(source.asVar())
                    .isWithin(scopes.of(bind.getSubOp()).certain());
            return isBound ? bind.copy(restrict(bind.getSubOp(), source.asVar())) : bind;
        }
        return operation instanceof Op1 unary && keepsApart(unary, provider)
                ? unary.copy(restrict(unary.getSubOp(), provider))
                : operation;
    }

    private static boolean keepsApart(Op1 operation, Var provider) {
        return operation instanceof OpFilter
                || operation instanceof OpExtend
                || operation instanceof OpDistinctReduced
                || operation instanceof OpOrder
                || operation instanceof OpProject
                || (operation instanceof OpGroup group
                        && group.getGroupVars().contains(provider)
                        && !group.getGroupVars().hasExpr(provider));
    }
}
