// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import io.tagbahn.semantics.internal.sparql.Scopes.Reads;
import io.tagbahn.semantics.internal.sparql.Scopes.Variables;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.algebra.op.OpFilter;
import org.apache.jena.sparql.expr.E_Equals;
import org.apache.jena.sparql.expr.E_LogicalOr;
import org.apache.jena.sparql.expr.E_OneOf;
import org.apache.jena.sparql.expr.E_SameTerm;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.ExprFunction2;
import org.apache.jena.sparql.expr.ExprList;

/** One conjunct of a filter, on its way to the earliest place at which it can be tested. */
record Conjunct(Expr expression, Reads reads) {

    /** Returns whether the result is the same before and after some variables may get values. */
    boolean isSettled(InputRows rows, Variables later) {
        return reads.variables().among(later).isWithin(rows.certain());
    }

    /** Removes the conditions that meet a test from a list, and returns them. */
    static List<Conjunct> take(List<Conjunct> conditions, Predicate<Conjunct> test) {
        List<Conjunct> taken = new ArrayList<>();
        conditions.removeIf(condition -> test.test(condition) && taken.add(condition));
        return taken;
    }

    /** Never puts one filter directly on another, because ARQ's transformer would then modify the inner one. */
    static Op filter(List<Conjunct> conditions, Op rows) {
        if (conditions.isEmpty()) {
            return rows;
        }
        ExprList all = rows instanceof OpFilter inner ? ExprList.copy(inner.getExprs()) : new ExprList();
        conditions.forEach(condition -> all.add(condition.expression));
        return OpFilter.filterDirect(all, rows instanceof OpFilter inner ? inner.getSubOp() : rows);
    }

    /** Returns the equalities of which one must hold, or nothing if the condition can also hold in another way. */
    List<ExprFunction2> equalities() {
        List<ExprFunction2> equalities = new ArrayList<>();
        return collect(expression instanceof Monitored mark ? mark.getArg() : expression, equalities)
                ? equalities
                : List.of();
    }

    private static boolean collect(Expr test, List<ExprFunction2> equalities) {
        if (test instanceof E_LogicalOr either) {
            return collect(either.getArg1(), equalities) && collect(either.getArg2(), equalities);
        } else if (test instanceof E_OneOf list) {
            list.getRHS().forEach(element -> equalities.add(new E_Equals(list.getLHS(), element)));
            return true;
        }
        return (test instanceof E_Equals || test instanceof E_SameTerm) && equalities.add((ExprFunction2) test);
    }
}
