// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.sparql;

import static io.tagbahn.semantics.sparql.ProviderQuery.PROVIDER;

import io.tagbahn.annotation.Internal;
import io.tagbahn.semantics.local.TripleCounts;
import io.tagbahn.semantics.view.HostView;
import io.tagbahn.semantics.view.ViewGraph;
import io.tagbahn.semantics.view.Views;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.query.ARQ;
import org.apache.jena.sparql.algebra.Algebra;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.algebra.Transform;
import org.apache.jena.sparql.algebra.TransformCopy;
import org.apache.jena.sparql.algebra.Transformer;
import org.apache.jena.sparql.algebra.op.OpBGP;
import org.apache.jena.sparql.algebra.op.OpPath;
import org.apache.jena.sparql.core.DatasetGraphFactory;
import org.apache.jena.sparql.core.Substitute;
import org.apache.jena.sparql.engine.ExecutionContext;
import org.apache.jena.sparql.engine.QueryIterator;
import org.apache.jena.sparql.engine.binding.Binding;
import org.apache.jena.sparql.engine.binding.BindingFactory;
import org.apache.jena.sparql.engine.main.QC;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.ExprTransform;
import org.apache.jena.sparql.expr.ExprTransformCopy;
import org.apache.jena.sparql.expr.ExprVar;
import org.apache.jena.sparql.graph.NodeTransformLib;
import org.apache.jena.sparql.util.Context;

/**
 * Runs the algebra of a selector in each of the {@link Views} of a graph, and keeps from each the rows of the providers that it judges.
 * Immutable and thread-safe.
 *
 * @hidden
 */
@Internal
public final class QueriedGraph {

    private final Graph graph;
    private final TripleCounts counts;
    private final Views views;
    private final boolean renamesTerms;
    private final Set<Node> namedVersions;

    /**
     * @param renamesTerms whether {@link Views#termFor} may change a term of the query
     * @param namedVersions the terms and values of the query that are {@linkplain Views#isVersionApart versions judged apart}
     */
    public QueriedGraph(Graph graph, TripleCounts counts, Views views, boolean renamesTerms, Set<Node> namedVersions) {
        this.graph = graph;
        this.counts = counts;
        this.views = views;
        this.renamesTerms = renamesTerms;
        this.namedVersions = namedVersions;
    }

    /**
     * Visits each row that has a provider, once for each term of the reasoner's graph that the provider stands for.
     *
     * @param patterns all triple patterns of the query
     */
    void forEachRow(
            Op operation, List<Triple> patterns, Binding values, Budget budget, BiConsumer<Node, Binding> action) {
        Op bound = substitute(renamesTerms ? NodeTransformLib.transform(views::termFor, operation) : operation, values);
        Optional<Node> fixed = Optional.ofNullable(values.get(PROVIDER));
        ViewGraph view = new ViewGraph(graph, views, patterns, budget::step);
        if (fixed.map(name -> !views.commonProvidersOf(name).isEmpty()).orElse(true)) {
            Op common = views.hostViews().isEmpty() ? bound : JudgedRows.inCommonView(bound);
            new Plan(common, view, Long.MAX_VALUE, budget).run(row -> {
                Node name = fixed.orElse(row.get(PROVIDER));
                if (name != null) {
                    views.commonProvidersOf(name).forEach(provider -> action.accept(provider, row));
                }
            });
        }
        Map<Optional<Node>, Plan> plans = new HashMap<>();
        for (HostView host : views.hostViews()) {
            if (fixed.isEmpty() || fixed.get().equals(host.name()) || fixed.equals(host.version())) {
                view.show(host);
                plans.computeIfAbsent(
                                host.version().filter(namedVersions::contains),
                                named -> new Plan(
                                        JudgedRows.inHostView(withName(bound, named, host.name())), view, 0, budget))
                        .run(row -> {
                            if (fixed.isPresent() || host.name().equals(row.get(PROVIDER))) {
                                action.accept(host.result(), row);
                            }
                        });
            }
        }
    }

    private static Op withName(Op operation, Optional<Node> version, Node name) {
        return version.map(named -> NodeTransformLib.transform(term -> term.equals(named) ? name : term, operation))
                .orElse(operation);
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
            this.execution = ExecutionContext.create(DatasetGraphFactory.wrap(view), view, context);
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
        public long triples(Node predicate, Node object) {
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
        public long objects(Node predicate) {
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

    /** Replaces variables throughout the algebra, so that a new value needs no parsing or compiling. */
    private static Op substitute(Op operation, Binding values) {
        Transform patterns = new TransformCopy() {
            @Override
            public Op transform(OpBGP triples) {
                return Substitute.substitute(triples, values);
            }

            @Override
            public Op transform(OpPath path) {
                return Substitute.substitute(path, values);
            }
        };
        ExprTransform expressions = new ExprTransformCopy() {
            @Override
            public Expr transform(ExprVar variable) {
                return variable.copySubstitute(values);
            }
        };
        return Transformer.transform(patterns, expressions, operation);
    }
}
