// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import io.tagbahn.model.Diagnostic;
import io.tagbahn.semantics.internal.sparql.Monitored.Site;
import io.tagbahn.semantics.internal.sparql.Monitored.Verdict;
import io.tagbahn.semantics.internal.view.CanonicalTerms;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.jena.datatypes.xsd.XSDDatatype;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;
import org.apache.jena.sparql.engine.binding.Binding;
import org.apache.jena.sparql.expr.E_Equals;
import org.apache.jena.sparql.expr.E_GreaterThan;
import org.apache.jena.sparql.expr.E_GreaterThanOrEqual;
import org.apache.jena.sparql.expr.E_LessThan;
import org.apache.jena.sparql.expr.E_LessThanOrEqual;
import org.apache.jena.sparql.expr.E_NotEquals;
import org.apache.jena.sparql.expr.E_NotOneOf;
import org.apache.jena.sparql.expr.E_OneOf;
import org.apache.jena.sparql.expr.E_OneOfBase;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.ExprEvalException;
import org.apache.jena.sparql.expr.ExprFunction;
import org.apache.jena.sparql.expr.ExprFunction1;
import org.apache.jena.sparql.expr.ExprFunction2;
import org.apache.jena.sparql.expr.ExprList;
import org.apache.jena.sparql.expr.ExprNotComparableException;
import org.apache.jena.sparql.expr.NodeValue;
import org.apache.jena.sparql.function.FunctionEnv;
import org.jspecify.annotations.Nullable;

/**
 * Notices the comparisons of one run that fail on the kinds of their values. Confined to the query's thread.
 *
 * <p>An order such as {@code <} fails if the {@link ValueOrder} cannot compare the values. An equality of different
 * kinds is often meant to be false, so it fails only between a boolean, a date or a time and the string that spells it.
 * An inequality also fails between an IRI and its name.
 */
public final class Mismatches {

    private static final Set<Class<?>> ORDERS =
            Set.of(E_LessThan.class, E_LessThanOrEqual.class, E_GreaterThan.class, E_GreaterThanOrEqual.class);

    private static final Pattern DATE =
            Pattern.compile("\\d{4}-\\d\\d-\\d\\d(T\\d\\d:\\d\\d:\\d\\d(?:\\.\\d+)?)?(?:Z|[+-]\\d\\d:\\d\\d)?");

    /** Only the least mismatch is reported, so that the diagnostic does not depend on the query plan. */
    private static final Comparator<Mismatch> ORDER = Comparator.comparing(Mismatch::condition)
            .thenComparing(Mismatch::provider)
            .thenComparing(Mismatch::problem);

    /**
     * A comparison that has failed.
     *
     * @param problem continues the sentence of which the condition is the subject
     * @param provider the IRI of the row's provider, or empty
     */
    public record Mismatch(String condition, String problem, String provider) {}

    /** What the comparisons of one evaluation of a monitored expression have met. */
    private static final class Findings {
        /** The kinds on which a comparison has failed. */
        @Nullable
        String incomparable;

        /** A mismatch within {@code EXISTS}. */
        @Nullable
        Mismatch nested;
    }

    private BiConsumer<Mismatch, Binding> outerRows = (mismatch, row) -> report(mismatch);
    private @Nullable Mismatch least;
    private @Nullable Findings findings;
    private int depth;

    /** Whether a condition has let a row pass because of a mismatch. Until then, no verdict has anything to do. */
    private boolean hasPassed;

    public static boolean isComparison(Expr expression) {
        return ORDERS.contains(expression.getClass())
                || expression instanceof E_Equals
                || expression instanceof E_NotEquals
                || expression instanceof E_OneOfBase
                || expression instanceof Comparison;
    }

    /** Returns the number, boolean, date or time that a string spells. */
    static Optional<Node> spelledBy(String text) {
        return typed(text).map(CanonicalTerms::of);
    }

    private static Optional<Node> typed(String text) {
        if (ValueOrder.spellsDecimal(text)) {
            return Optional.of(NodeFactory.createLiteralDT(text, XSDDatatype.XSDdecimal));
        } else if (text.equals("true") || text.equals("false")) {
            return Optional.of(NodeFactory.createLiteralDT(text, XSDDatatype.XSDboolean));
        }
        Matcher date = DATE.matcher(text);
        return date.matches()
                ? Optional.of(NodeFactory.createLiteralDT(
                        text, date.group(1) == null ? XSDDatatype.XSDdate : XSDDatatype.XSDdateTime))
                : Optional.empty();
    }

    private static boolean isNearMiss(NodeValue one, NodeValue other) {
        return one.isString()
                && (other.isBoolean() || other.hasDateTime())
                && spelledBy(one.getString()).equals(Optional.of(CanonicalTerms.of(other.asNode())));
    }

    private static String kindsOf(NodeValue one, NodeValue other) {
        String first = SortKey.kindOf(ValueOrder.asNumber(one));
        String second = SortKey.kindOf(ValueOrder.asNumber(other));
        return first + " with " + (first.equals(second) ? "one of another type or language" : second)
                + "; correct the facts or the query's value, or add a FILTER such as isNumeric";
    }

    /** Hands the mismatches of the outer filter to a consumer, with their rows, instead of reporting them. */
    public void divertOuterRows(BiConsumer<Mismatch, Binding> consumer) {
        outerRows = consumer;
    }

    public void report(Mismatch mismatch) {
        if (depth > 0) {
            Findings enclosing = findings();
            enclosing.nested = lesser(enclosing.nested, mismatch);
        } else {
            least = lesser(least, mismatch);
        }
    }

    /** Reports a value that has let a negation match. */
    void reportDoubt(String condition, String problem, Binding row) {
        String consequence = " within a negation, so the row is left out; correct the facts or the query's value";
        report(new Mismatch(condition, problem + consequence, providerOf(row)));
    }

    private static String providerOf(Binding row) {
        Node provider = row.get(SelectorVariables.PROVIDER);
        return provider != null && provider.isURI() ? provider.getURI() : "";
    }

    private static Mismatch lesser(@Nullable Mismatch one, Mismatch other) {
        return one == null || ORDER.compare(other, one) < 0 ? other : one;
    }

    private Findings findings() {
        if (findings == null) {
            findings = new Findings();
        }
        return findings;
    }

    public Optional<Diagnostic> diagnostic() {
        return Optional.ofNullable(least).map(mismatch -> {
            String problem = "the condition " + mismatch.condition + " " + mismatch.problem;
            return mismatch.provider.isEmpty()
                    ? Diagnostic.doubtful(mismatch.condition, problem)
                    : SortKeyKinds.aboutRow(mismatch.provider, problem);
        });
    }

    /** Replaces the marked expressions of one query plan with ones that report their mismatches. */
    final class Monitor {
        private final Map<Site, Check> checks = new HashMap<>();

        /** Makes a comparison follow the {@link ValueOrder}, and returns any other call as it is. */
        Expr inValueOrder(Expr call) {
            return compared(call, /* isMonitored= */ false);
        }

        /** @param argument the mark's argument, after it was metered */
        Expr monitor(Monitored mark, Expr argument) {
            Check check = new Check(observe(argument), mark);
            checks.put(mark.site, check);
            return check;
        }

        Expr monitor(Verdict verdict) {
            return new ExprFunction1(NodeValue.TRUE, "verdict") {
                @Override
                protected NodeValue evalSpecial(Binding row, FunctionEnv environment) {
                    return NodeValue.booleanReturn(!hasPassed || judge(verdict, row, environment));
                }

                @Override
                public NodeValue eval(NodeValue unused) {
                    throw new IllegalStateException("a verdict needs its row");
                }

                @Override
                public Expr copy(Expr unused) {
                    return this;
                }
            };
        }

        /** Returns whether a row that has passed some monitored conditions meets them, and reports its mismatches. */
        private boolean judge(Verdict verdict, Binding row, FunctionEnv environment) {
            boolean isMet = true;
            for (Site site : verdict.sites) {
                Check check = checks.get(site); // a lookup may have replaced the condition
                if (check != null) {
                    isMet &= check.isMet(row, environment);
                    Mismatch mismatch = check.mismatch;
                    if (mismatch != null && verdict.isOuter) {
                        outerRows.accept(mismatch, row);
                    } else if (mismatch != null) {
                        report(mismatch);
                    }
                }
            }
            return isMet;
        }
    }

    private Expr observe(Expr expression) {
        if (!(expression instanceof ExprFunction call) || call.numArgs() == 0) {
            return expression;
        }
        List<Expr> arguments = new ArrayList<>(call.numArgs());
        for (Expr argument : call.getArgs()) {
            arguments.add(observe(argument));
        }
        return compared(Expressions.withArguments(call, arguments), /* isMonitored= */ true);
    }

    private Expr compared(Expr call, boolean isMonitored) {
        if (call instanceof E_OneOfBase list) {
            boolean isNegated = call instanceof Membership own ? own.isNegated : call instanceof E_NotOneOf;
            return new Membership(new ExprList(list.getArgs()), isNegated, isMonitored);
        } else if (call instanceof ExprFunction2 binary && isComparison(call)) {
            ExprFunction2 operator = call instanceof Comparison own ? own.operator : binary;
            return new Comparison(operator, binary.getArg1(), binary.getArg2(), isMonitored);
        }
        return call;
    }

    /** Evaluates a monitored expression. */
    private final class Check extends ExprFunction1 {
        private final Monitored mark;

        /** The mismatch that decided the last evaluation. */
        private @Nullable Mismatch mismatch;

        Check(Expr observed, Monitored mark) {
            super(observed, "checked");
            this.mark = mark;
        }

        @Override
        protected NodeValue evalSpecial(Binding row, FunctionEnv environment) {
            if (mark.site.isCondition) {
                boolean isMet = isMet(row, environment);
                hasPassed |= mismatch != null;
                return NodeValue.booleanReturn(isMet || mismatch != null);
            }
            try {
                return valueOf(row, environment);
            } finally {
                if (mismatch != null) {
                    report(mismatch);
                }
            }
        }

        boolean isMet(Binding row, FunctionEnv environment) {
            try {
                return valueOf(row, environment).isSatisfied(row, environment);
            } catch (ExprEvalException e) {
                return false;
            }
        }

        private NodeValue valueOf(Binding row, FunctionEnv environment) {
            Findings enclosing = findings;
            findings = null;
            depth++;
            NodeValue value = null;
            try {
                value = getArg().eval(row, environment);
                return value;
            } finally {
                depth--;
                mismatch = findings == null ? null : decisive(findings, value, row);
                findings = enclosing;
            }
        }

        /** A failed comparison does not count if the expression still has a value, as it may with {@code ||}. */
        private @Nullable Mismatch decisive(Findings met, @Nullable NodeValue value, Binding row) {
            String kinds = value == null ? met.incomparable : null;
            if (kinds == null) {
                return met.nested;
            }
            return new Mismatch(mark.site.text, "compares " + kinds, providerOf(row));
        }

        @Override
        public NodeValue eval(NodeValue value) {
            return value;
        }

        @Override
        public Expr copy(Expr observed) {
            return new Check(observed, mark);
        }
    }

    /**
     * Fails if two unequal values are probably meant to be equal, because either result could then select the wrong
     * provider.
     */
    private void checkUnequal(NodeValue one, NodeValue other, boolean isNegated) {
        if (isNearMiss(one, other)
                || isNearMiss(other, one)
                || (isNegated && (names(one, other) || names(other, one)))) {
            findings().incomparable = kindsOf(one, other);
            throw new ExprEvalException("the values differ only in their kinds");
        }
    }

    private static boolean names(NodeValue text, NodeValue term) {
        if (!term.isIRI() || !text.isLiteral()) {
            return false;
        }
        String iri = term.asNode().getURI();
        String name =
                iri.substring(Math.max(iri.lastIndexOf('#'), Math.max(iri.lastIndexOf('/'), iri.lastIndexOf(':'))) + 1);
        return text.asString().equalsIgnoreCase(name) || text.asString().equals(iri);
    }

    private final class Comparison extends ExprFunction2 {
        private final ExprFunction2 operator;
        private final boolean isOrder;
        private final boolean isMonitored;

        Comparison(ExprFunction2 operator, Expr one, Expr other, boolean isMonitored) {
            super(one, other, "compared");
            this.operator = operator;
            this.isOrder = ORDERS.contains(operator.getClass());
            this.isMonitored = isMonitored;
        }

        @Override
        public NodeValue eval(NodeValue one, NodeValue other) {
            try {
                NodeValue result = ValueOrder.test(operator, one, other);
                if (isMonitored && !isOrder && result.getBoolean() == (operator instanceof E_NotEquals)) {
                    checkUnequal(one, other, result.getBoolean());
                }
                return result;
            } catch (ExprNotComparableException e) {
                if (isMonitored && isOrder) {
                    findings().incomparable = kindsOf(one, other);
                }
                throw e;
            }
        }

        @Override
        public Expr copy(Expr one, Expr other) {
            return new Comparison(operator, one, other, isMonitored);
        }
    }

    /** {@code IN} or {@code NOT IN}. */
    private final class Membership extends E_OneOf {
        private final boolean isNegated;
        private final boolean isMonitored;

        Membership(ExprList arguments, boolean isNegated, boolean isMonitored) {
            super(arguments);
            this.isNegated = isNegated;
            this.isMonitored = isMonitored;
        }

        @Override
        public NodeValue evalSpecial(Binding row, FunctionEnv environment) {
            NodeValue value = getLHS().eval(row, environment);
            List<NodeValue> others = new ArrayList<>(0);
            ExprEvalException error = null;
            for (Expr element : getRHS()) {
                try {
                    NodeValue other = element.eval(row, environment);
                    if (ValueOrder.areEqual(value, other)) {
                        return NodeValue.booleanReturn(!isNegated);
                    } else if (isMonitored && value.getValueSpace() != other.getValueSpace()) {
                        others.add(other);
                    }
                } catch (ExprEvalException e) {
                    error = e;
                }
            }
            others.forEach(other -> checkUnequal(value, other, isNegated));
            if (error != null) {
                throw error;
            }
            return NodeValue.booleanReturn(isNegated);
        }

        @Override
        public Expr copy(ExprList arguments) {
            return new Membership(arguments, isNegated, isMonitored);
        }
    }
}
