// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.sparql;

import static io.tagbahn.semantics.sparql.ProviderQuery.PROVIDER;

import io.tagbahn.annotation.Internal;
import io.tagbahn.semantics.local.TransitiveGraph;
import io.tagbahn.semantics.local.TripleCounts;
import java.util.List;
import java.util.function.BiConsumer;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.graph.impl.GraphBase;
import org.apache.jena.query.ARQ;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.algebra.Transform;
import org.apache.jena.sparql.algebra.TransformCopy;
import org.apache.jena.sparql.algebra.Transformer;
import org.apache.jena.sparql.algebra.op.OpBGP;
import org.apache.jena.sparql.algebra.op.OpPath;
import org.apache.jena.sparql.core.DatasetGraphFactory;
import org.apache.jena.sparql.core.Substitute;
import org.apache.jena.sparql.engine.QueryIterator;
import org.apache.jena.sparql.engine.binding.Binding;
import org.apache.jena.sparql.engine.binding.BindingFactory;
import org.apache.jena.sparql.engine.main.QueryEngineMain;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.ExprTransform;
import org.apache.jena.sparql.expr.ExprTransformCopy;
import org.apache.jena.sparql.expr.ExprVar;
import org.apache.jena.sparql.util.Context;
import org.apache.jena.util.iterator.ExtendedIterator;

/**
 * Runs the algebra of selectors over one graph. Immutable and thread-safe.
 *
 * @hidden
 */
@Internal
public final class QueriedGraph {

    private final Graph graph;
    private final TripleCounts counts;

    public QueriedGraph(Graph graph, TripleCounts counts) {
        this.graph = graph;
        this.counts = counts;
    }

    /**
     * Visits each row that has a provider.
     *
     * @param patterns all triple patterns of the query
     */
    void forEachRow(
            Op operation, List<Triple> patterns, Binding values, Budget budget, BiConsumer<Node, Binding> action) {
        PatternOrder patternOrder = new PatternOrder(counts);
        Context context = budget.newContext(patternOrder::optimizer);
        context.set(ARQ.stageGenerator, patternOrder.stages());
        QueryIterator rows = QueryEngineMain.getFactory()
                .create(
                        substitute(operation, values),
                        DatasetGraphFactory.wrap(metered(graph, budget)),
                        BindingFactory.root(),
                        context)
                .iterator();
        try {
            rows.forEachRemaining(row -> {
                Node provider = values.contains(PROVIDER) ? values.get(PROVIDER) : row.get(PROVIDER);
                if (provider != null) {
                    action.accept(provider, row);
                }
            });
        } finally {
            rows.close();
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

    /** Charges each search, triple and followed edge, because a query can read the graph for a long time without producing a row. */
    private static Graph metered(Graph graph, Budget budget) {
        Graph meteredEdges = TransitiveGraph.metered(graph, budget::step);
        return new GraphBase() {
            @Override
            protected ExtendedIterator<Triple> graphBaseFind(Triple pattern) {
                budget.step();
                return meteredEdges.find(pattern).mapWith(triple -> {
                    budget.step();
                    return triple;
                });
            }
        };
    }
}
