// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import java.util.EnumSet;
import java.util.Set;
import org.apache.jena.graph.Node;
import org.apache.jena.sparql.engine.binding.Binding;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.ExprLib;
import org.apache.jena.sparql.expr.ExprList;
import org.apache.jena.sparql.expr.NodeValue;
import org.apache.jena.sparql.expr.aggregate.Accumulator;
import org.apache.jena.sparql.expr.aggregate.Aggregator;
import org.apache.jena.sparql.expr.aggregate.AggregatorBase;
import org.apache.jena.sparql.function.FunctionEnv;
import org.apache.jena.sparql.util.NodeCmp;
import org.jspecify.annotations.Nullable;

/**
 * An aggregate that one provider's wrong value cannot spoil for the others. {@code MIN} and {@code MAX} give the value
 * that {@code ORDER BY} would rank first, and {@code AVG} leaves out what is no number.
 */
final class SelectorAggregate extends AggregatorBase {

    final Aggregator standard;

    private final boolean isOfOneProvider;

    private SelectorAggregate(Aggregator standard, boolean isOfOneProvider) {
        super(standard.getName(), /* isDistinct= */ false, standard.getExprList());
        this.standard = standard;
        this.isOfOneProvider = isOfOneProvider;
    }

    /**
     * @param isOfOneProvider whether a group has only the rows of one provider, whose wrong value then fails its own
     *     aggregate
     */
    static Aggregator of(Aggregator written, boolean isOfOneProvider) {
        return switch (written instanceof SelectorAggregate ? "" : written.getName()) {
            case "MIN", "MAX" -> new SelectorAggregate(written, isOfOneProvider);
            case "AVG" ->
                isOfOneProvider ? overNumbers(written) : new SelectorAggregate(overNumbers(written), isOfOneProvider);
            case "SUM" -> overNumbers(written);
            default -> written;
        };
    }

    private static Aggregator overNumbers(Aggregator sum) {
        Expr number = SelectorFunctions.asNumber(sum.getExprList().get(0));
        return sum.copy(new ExprList(SelectorFunctions.asTerm(number)));
    }

    @Override
    public Accumulator createAccumulator() {
        return name.equals("AVG") ? new Average() : new Extreme();
    }

    private final class Average implements Accumulator {
        private final Accumulator numbers = standard.createAccumulator();

        @Override
        public void accumulate(Binding row, FunctionEnv environment) {
            NodeValue value = ExprLib.evalOrNull(getExpr(), row, environment);
            if (value != null && (value.isInteger() || value.isDecimal())) {
                numbers.accumulate(row, environment);
            }
        }

        @Override
        public NodeValue getValue() {
            return numbers.getValue();
        }
    }

    /** Keeps a candidate for both ways to rank, because only the last row shows whether the values are versions. */
    private final class Extreme implements Accumulator {
        private SortKey best = SortKey.UNBOUND;
        private SortKey bestVersion = SortKey.UNBOUND;
        private long versionVotes;
        private final Set<SortKey.Tier> tiers = EnumSet.noneOf(SortKey.Tier.class);
        private final Set<SortKey.Tier> tiersAsVersions = EnumSet.noneOf(SortKey.Tier.class);

        @Override
        public void accumulate(Binding row, FunctionEnv environment) {
            NodeValue value = ExprLib.evalOrNull(getExpr(), row, environment);
            SortKey key = value == null ? SortKey.FAILED : SortKey.of(value);
            SortKey version = key.asVersion();
            tiers.add(key.tier());
            tiersAsVersions.add(version.tier());
            if (value != null) {
                best = better(key, best);
                bestVersion = value.isString() ? better(version, bestVersion) : bestVersion;
                versionVotes += key.versionVote();
            }
        }

        /** Of values that tie, such as 9.5 and "9.50", all callers choose the same one. */
        private SortKey better(SortKey next, SortKey known) {
            int order = next.compare(known, /* isDescending= */ name.equals("MAX"));
            if (order == 0) {
                order = NodeCmp.compareRDFTerms(NodeValue.toNode(next.value()), NodeValue.toNode(known.value()));
            }
            return order < 0 ? next : known;
        }

        @Override
        public @Nullable NodeValue getValue() {
            boolean isMixed = (versionVotes > 0 ? tiersAsVersions : tiers).size() > 1;
            return isOfOneProvider && isMixed ? null : (versionVotes > 0 ? bestVersion : best).value();
        }
    }

    @Override
    public @Nullable Node getValueEmpty() {
        return standard.getValueEmpty();
    }

    @Override
    public Aggregator copy(ExprList arguments) {
        return new SelectorAggregate(standard.copy(arguments), isOfOneProvider);
    }

    @Override
    public boolean equals(@Nullable Aggregator other, boolean bySyntax) {
        return other instanceof SelectorAggregate aggregate && standard.equals(aggregate.standard, bySyntax);
    }

    @Override
    public int hashCode() {
        return standard.hashCode();
    }
}
