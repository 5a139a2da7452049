// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import java.util.stream.Stream;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.algebra.op.Op1;
import org.apache.jena.sparql.algebra.op.Op2;
import org.apache.jena.sparql.algebra.op.OpDistinct;
import org.apache.jena.sparql.algebra.op.OpExtend;
import org.apache.jena.sparql.algebra.op.OpGroup;
import org.apache.jena.sparql.algebra.op.OpJoin;
import org.apache.jena.sparql.algebra.op.OpMinus;
import org.apache.jena.sparql.algebra.op.OpProject;
import org.apache.jena.sparql.algebra.op.OpSlice;
import org.apache.jena.sparql.algebra.op.OpUnion;
import org.apache.jena.sparql.core.Var;
import org.apache.jena.sparql.expr.NodeValue;

/** Tells a sort key whose expression has failed from one that a row lacks, as after {@code OPTIONAL}. Both are unbound. */
final class KeyAssignments {

    private KeyAssignments() {}

    /** Returns whether an expression tries to set a variable in each row. */
    static boolean isAlwaysTried(Op rows, Var key) {
        return switch (rows) {
            case OpGroup group ->
                group.getGroupVars().hasExpr(key)
                        || group.getAggregators().stream()
                                .anyMatch(aggregate -> aggregate.getVar().equals(key))
                        || (group.getGroupVars().contains(key) && isAlwaysTried(group.getSubOp(), key));
            case Op1 unary ->
                (rows instanceof OpExtend bind && bind.getVarExprList().contains(key))
                        || (!hides(unary, key) && isAlwaysTried(unary.getSubOp(), key));
            case OpUnion union -> isAlwaysTried(union.getLeft(), key) && isAlwaysTried(union.getRight(), key);
            default ->
                rows instanceof Op2 binary
                        && (isAlwaysTried(binary.getLeft(), key)
                                || (rows instanceof OpJoin && isAlwaysTried(binary.getRight(), key)));
        };
    }

    private static boolean hides(Op1 operation, Var key) {
        return operation instanceof OpProject project && !project.getVars().contains(key);
    }

    /** Binds a marker in the rows in which an expression tries to set the key. Returns the same operation if none does. */
    static Op mark(Op rows, Var key, Var marker) {
        if (isAlwaysTried(rows, key)) {
            return OpExtend.create(rows, marker, NodeValue.TRUE);
        } else if (rows instanceof Op2 binary) {
            Op left = mark(binary.getLeft(), key, marker);
            Op right = rows instanceof OpMinus ? binary.getRight() : mark(binary.getRight(), key, marker);
            return left.equals(binary.getLeft()) && right.equals(binary.getRight()) ? rows : binary.copy(left, right);
        } else if (rows instanceof Op1 unary && !hides(unary, key) && !countsRows(unary)) {
            Op marked = mark(unary.getSubOp(), key, marker);
            if (marked.equals(unary.getSubOp())) {
                return rows;
            }
            return rows instanceof OpProject project
                    ? new OpProject(
                            marked,
                            Stream.concat(project.getVars().stream(), Stream.of(marker))
                                    .toList())
                    : unary.copy(marked);
        }
        return rows;
    }

    /** A marker would make two rows of what these operations count as one. */
    private static boolean countsRows(Op1 operation) {
        return operation instanceof OpGroup
                || (operation instanceof OpSlice && operation.getSubOp() instanceof OpDistinct);
    }
}
