// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.algebra.op.Op1;
import org.apache.jena.sparql.algebra.op.Op2;
import org.apache.jena.sparql.algebra.op.OpExtend;
import org.apache.jena.sparql.algebra.op.OpGroup;
import org.apache.jena.sparql.algebra.op.OpJoin;
import org.apache.jena.sparql.algebra.op.OpProject;
import org.apache.jena.sparql.algebra.op.OpUnion;
import org.apache.jena.sparql.core.Var;

/**
 * Distinguishes a sort key whose expression has failed from one that a row lacks, as after {@code OPTIONAL}. Only the
 * first gets a warning.
 */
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
}
