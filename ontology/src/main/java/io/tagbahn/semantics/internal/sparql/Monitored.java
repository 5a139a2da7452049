// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import java.util.List;
import java.util.Optional;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.algebra.TransformCopy;
import org.apache.jena.sparql.algebra.Transformer;
import org.apache.jena.sparql.algebra.op.OpExtend;
import org.apache.jena.sparql.algebra.op.OpFilter;
import org.apache.jena.sparql.algebra.op.OpLeftJoin;
import org.apache.jena.sparql.core.VarExprList;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.ExprFunction0;
import org.apache.jena.sparql.expr.ExprFunction1;
import org.apache.jena.sparql.expr.ExprFunctionOp;
import org.apache.jena.sparql.expr.ExprList;
import org.apache.jena.sparql.expr.NodeValue;
import org.apache.jena.sparql.function.FunctionEnv;
import org.apache.jena.sparql.serializer.SerializationContext;
import org.apache.jena.sparql.util.ExprUtils;

/**
 * Marks an expression whose comparisons {@link Mismatches} monitors. Until then, it has the value of its argument.
 *
 * <p>A monitored condition lets a row pass if it has a mismatch, and the {@link Verdict} at the filter's written place
 * decides. So only the rows that meet all other conditions and patterns get a diagnostic, however early the optimizer
 * tests the condition.
 */
public final class Monitored extends ExprFunction1 {

    private static final int TEXT_CHARS_MAX = 100;

    /**
     * A monitored expression of a query. It keeps its identity when the expression is copied.
     */
    static final class Site {
        /** The expression as the query has it, so without any bound value. */
        final String text;

        final boolean isCondition;

        Site(String text, boolean isCondition) {
            this.text = text;
            this.isCondition = isCondition;
        }
    }

    final Site site;

    Monitored(Expr expression, Site site) {
        super(expression, "monitored");
        this.site = site;
    }

    @Override
    public NodeValue eval(NodeValue value) {
        return value;
    }

    @Override
    public Expr copy(Expr expression) {
        return new Monitored(expression, site);
    }

    /** The last condition of a filter, which rejects the rows that have passed only because of a mismatch. */
    public static final class Verdict extends ExprFunction0 {
        final List<Site> sites;

        /** Whether the filter is the outer one, whose rows may be stored with their mismatches. */
        final boolean isOuter;

        private Verdict(List<Site> sites, boolean isOuter) {
            super("verdict");
            this.sites = sites;
            this.isOuter = isOuter;
        }

        /** Returns the verdict on those of some conditions that are monitored, if any are. */
        public static Optional<Verdict> of(List<Expr> conditions, boolean isOuter) {
            List<Site> sites = conditions.stream()
                    .filter(Monitored.class::isInstance)
                    .map(condition -> ((Monitored) condition).site)
                    .toList();
            return sites.isEmpty() ? Optional.empty() : Optional.of(new Verdict(sites, isOuter));
        }

        @Override
        public NodeValue eval(FunctionEnv environment) {
            return NodeValue.TRUE;
        }

        @Override
        public Expr copy() {
            return this;
        }
    }

    /** Marks each condition and assignment that has a comparison. */
    public static Op all(Op rows, SerializationContext names) {
        return Transformer.transform(new Marker(names), rows);
    }

    public static boolean hasExists(Expr expression) {
        return Expressions.contains(expression, ExprFunctionOp.class::isInstance);
    }

    /** Returns an expression as the query has it, for a diagnostic. */
    public static String format(Expr expression, SerializationContext names) {
        String text = ExprUtils.fmtSPARQL(new ExprList(expression), names)
                .strip()
                .replace(SelectorVariables.NOW.toString(), "NOW()")
                .replaceAll("\\?\\.\\d+", "(aggregate)");
        text = text.startsWith("( ") ? text.substring(2, text.length() - 2) : text;
        return text.length() <= TEXT_CHARS_MAX ? text : text.substring(0, TEXT_CHARS_MAX) + "...";
    }

    private static final class Marker extends TransformCopy {
        private final SerializationContext names;

        Marker(SerializationContext names) {
            this.names = names;
        }

        @Override
        public Op transform(OpFilter filter, Op rows) {
            return OpFilter.filterDirect(monitor(filter.getExprs()), rows);
        }

        @Override
        public Op transform(OpLeftJoin optional, Op left, Op right) {
            ExprList conditions = optional.getExprs();
            return OpLeftJoin.createLeftJoin(left, right, conditions == null ? null : monitor(conditions));
        }

        @Override
        public Op transform(OpExtend bind, Op rows) {
            VarExprList assignments = new VarExprList();
            bind.getVarExprList().forEachExpr((variable, value) -> assignments.add(variable, monitor(value, false)));
            return OpExtend.create(rows, assignments);
        }

        /** ARQ's transformer merges nested filters, so some conditions may be marked already. */
        private ExprList monitor(ExprList filter) {
            ExprList conditions = new ExprList();
            for (Expr conjunct : ExprList.splitConjunction(filter)) {
                if (!(conjunct instanceof Verdict)) {
                    conditions.add(conjunct instanceof Monitored ? conjunct : monitor(conjunct, true));
                }
            }
            Verdict.of(conditions.getList(), /* isOuter= */ false).ifPresent(conditions::add);
            return conditions;
        }

        private Expr monitor(Expr expression, boolean isCondition) {
            boolean hasExists = hasExists(expression);
            if (!hasExists && !Expressions.contains(expression, Mismatches::isComparison)) {
                return expression;
            }
            String text = hasExists ? "with EXISTS" : format(expression, names);
            return new Monitored(expression, new Site(text, isCondition));
        }
    }
}
