// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.query;

import static io.tagbahn.semantics.internal.sparql.SelectorVariables.PROVIDER;

import io.tagbahn.semantics.internal.local.TripleCounts;
import io.tagbahn.semantics.internal.sparql.Budget;
import io.tagbahn.semantics.internal.sparql.PatternOrder;
import io.tagbahn.semantics.internal.view.ProviderView;
import io.tagbahn.semantics.internal.view.ViewGraph;
import io.tagbahn.semantics.internal.view.Views;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.query.ARQ;
import org.apache.jena.sparql.algebra.Algebra;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.algebra.Table;
import org.apache.jena.sparql.algebra.TableFactory;
import org.apache.jena.sparql.algebra.TransformCopy;
import org.apache.jena.sparql.algebra.Transformer;
import org.apache.jena.sparql.algebra.op.Op1;
import org.apache.jena.sparql.algebra.op.OpExtend;
import org.apache.jena.sparql.algebra.op.OpFilter;
import org.apache.jena.sparql.algebra.op.OpGroup;
import org.apache.jena.sparql.algebra.op.OpProject;
import org.apache.jena.sparql.algebra.op.OpTable;
import org.apache.jena.sparql.core.DatasetGraphFactory;
import org.apache.jena.sparql.engine.ExecutionContext;
import org.apache.jena.sparql.engine.QueryIterator;
import org.apache.jena.sparql.engine.binding.Binding;
import org.apache.jena.sparql.engine.binding.BindingFactory;
import org.apache.jena.sparql.engine.main.QC;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.ExprTransformer;
import org.apache.jena.sparql.util.Context;

/**
 * Runs the algebra of a selector in each of the {@link Views} of a graph, and keeps from each the rows of the providers
 * that it judges. Immutable and thread-safe.
 */
public final class QueriedGraph {

    private final Graph graph;
    private final TripleCounts counts;
    private final Views views;
    private final boolean renamesTerms;
    private final Predicate<Triple> isDrained;

    /**
     * @param renamesTerms whether {@link Views#termFor} may change a term of the query
     * @param isDrained tests whether a triple by which the query compares providers comes only from drained hosts
     */
    public QueriedGraph(
            Graph graph, TripleCounts counts, Views views, boolean renamesTerms, Predicate<Triple> isDrained) {
        this.isDrained = isDrained;
        this.graph = graph;
        this.counts = counts;
        this.views = views;
        this.renamesTerms = renamesTerms;
    }

    /**
     * Visits each row that has a provider, once for each term of the reasoner's graph that the provider stands for.
     *
     * @param linksToProviders the predicates whose object is {@code ?provider}
     */
    void forEachRow(
            Op operation, Set<Node> linksToProviders, Binding values, Budget budget, BiConsumer<Node, Binding> action) {
        Op renamed = renamesTerms ? Substitutions.rename(operation, views::termFor) : operation;
        Op named = views.keepsGeneratedIris() ? OriginalNames.expand(renamed, values, views::keptVersionsOf) : renamed;
        run(named, linksToProviders, values, budget, action);
        for (Node version : values.contains(PROVIDER) ? views.keptVersionsOf(values.get(PROVIDER)) : List.<Node>of()) {
            run(named, linksToProviders, OriginalNames.withProvider(values, version), budget, action);
        }
    }

    /** Gives the terms of an expression the meaning that {@link #forEachRow} gives those of an operation. */
    Expr resolve(Expr expression, Binding values) {
        Expr renamed = renamesTerms
                ? ExprTransformer.transform(Substitutions.renaming(views::termFor), expression)
                : expression;
        return views.keepsGeneratedIris()
                ? ExprTransformer.transform(new OriginalNames(values, views::keptVersionsOf), renamed)
                : renamed;
    }

    private void run(
            Op operation, Set<Node> linksToProviders, Binding values, Budget budget, BiConsumer<Node, Binding> action) {
        ViewGraph view = new ViewGraph(graph, views, linksToProviders, isDrained, budget::step);
        Op bound = views.hostViews().isEmpty()
                ? Substitutions.bind(operation, values)
                : withTotals(
                        Substitutions.bind(OneSource.require(operation, view, views.hasParts()), values),
                        values,
                        view,
                        budget);
        Optional<Node> fixed = Optional.ofNullable(values.get(PROVIDER));
        if (fixed.map(name -> !views.commonProvidersOf(name).isEmpty()).orElse(true)) {
            Op common = views.hostViews().isEmpty() ? bound : JudgedRows.inCommonView(bound);
            new Plan(common, view, Long.MAX_VALUE, budget).run(row -> {
                Node name = fixed.orElse(row.get(PROVIDER));
                if (name != null) {
                    views.commonProvidersOf(name).forEach(provider -> action.accept(provider, row));
                }
            });
        }
        Plan plan = null;
        for (ProviderView host : views.hostViews()) {
            if (fixed.isEmpty() || fixed.get().equals(host.name())) {
                view.show(host);
                plan = plan == null ? new Plan(JudgedRows.inHostView(bound), view, 0, budget) : plan;
                plan.run(row -> {
                    if (fixed.isPresent() || host.name().equals(row.get(PROVIDER))) {
                        action.accept(host.result(), row);
                    }
                });
            }
        }
    }

    /**
     * Replaces each subquery that aggregates all providers with its result in the common view, so that it runs once and
     * not in each view.
     */
    private Op withTotals(Op operation, Binding values, ViewGraph common, Budget budget) {
        TransformCopy totals = new TransformCopy() {
            @Override
            public Op transform(OpProject written, Op rows) {
                Op subquery = super.transform(written, rows);
                if (written.getVars().contains(PROVIDER) || !isTotal(rows, values)) {
                    return subquery;
                }
                Table table = TableFactory.create(written.getVars());
                new Plan(subquery, common, Long.MAX_VALUE, budget)
                        .run(row ->
                                table.addBinding(Binding.builder().addAll(row).build()));
                return OpTable.create(table);
            }
        };
        return Transformer.transform(totals, operation);
    }

    /**
     * Returns whether a subquery aggregates all providers. If it has several groups, or names a provider or a part, the
     * common view could give a provider the values of its other versions.
     */
    private boolean isTotal(Op rows, Binding values) {
        if (rows instanceof OpExtend || rows instanceof OpFilter) {
            return isTotal(((Op1) rows).getSubOp(), values);
        }
        return rows instanceof OpGroup group
                && group.getGroupVars().getVars().stream().allMatch(values::contains)
                && new QueryTerms(group)
                        .triples.stream()
                                .allMatch(step -> views.withPart(step.getSubject())
                                                .isEmpty()
                                        && views.ofProvider(step.getSubject()).isEmpty()
                                        && views.ofProvider(step.getObject()).isEmpty());
    }

    /** An optimized operation, which can run in one view after another. */
    private final class Plan {

        private final Op operation;
        private final ExecutionContext execution;

        /** @param judged the number of providers that the view is expected to judge */
        Plan(Op written, ViewGraph view, long judged, Budget budget) {
            PatternOrder patternOrder = new PatternOrder(new ViewCounts(judged));
            Context context = budget.newContext(patternOrder::optimizer);
            context.set(ARQ.stageGenerator, patternOrder.stages());
            this.operation = Algebra.optimize(written, context);
            this.execution = ExecutionContext.create(DatasetGraphFactory.wrap(view), context);
        }

        void run(Consumer<Binding> action) {
            QueryIterator rows = QC.execute(operation, BindingFactory.root(), execution);
            try {
                rows.forEachRemaining(action);
            } finally {
                rows.close();
            }
        }
    }

    /** Counts the triples of a term under all of its spellings. */
    private final class ViewCounts implements TripleCounts {

        private final long judged;

        ViewCounts(long judged) {
            this.judged = judged;
        }

        @Override
        public long triples(Node marked, Node object) {
            Node predicate = ViewGraph.written(marked);
            if (predicate.equals(ViewGraph.JUDGED)) {
                return judged;
            }
            long triples = 0;
            for (Node property : views.synonyms().spellingsOf(predicate)) {
                for (Node value : views.synonyms().spellingsOf(object)) {
                    triples += counts.triples(property, value);
                }
            }
            for (Node inverse : views.synonyms().inverses().getOrDefault(predicate, List.of())) {
                triples += object.isConcrete() ? 1 : counts.triples(inverse, Node.ANY);
            }
            return triples;
        }

        @Override
        public long objects(Node marked) {
            Node predicate = ViewGraph.written(marked);
            long objects = 0;
            for (Node property : views.synonyms().spellingsOf(predicate)) {
                objects += counts.objects(property);
            }
            for (Node inverse : views.synonyms().inverses().getOrDefault(predicate, List.of())) {
                objects += counts.objects(inverse);
            }
            return objects;
        }
    }
}
