// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.apache.jena.atlas.iterator.Iter;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.graph.impl.GraphBase;
import org.apache.jena.sparql.algebra.Algebra;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.core.BasicPattern;
import org.apache.jena.sparql.core.Substitute;
import org.apache.jena.sparql.core.TriplePath;
import org.apache.jena.sparql.core.Var;
import org.apache.jena.sparql.engine.ExecutionContext;
import org.apache.jena.sparql.engine.QueryIterator;
import org.apache.jena.sparql.engine.binding.Binding;
import org.apache.jena.sparql.engine.binding.BindingBuilder;
import org.apache.jena.sparql.engine.binding.BindingProject;
import org.apache.jena.sparql.engine.iterator.QueryIterPeek;
import org.apache.jena.sparql.engine.iterator.QueryIterPlainWrapper;
import org.apache.jena.sparql.engine.iterator.QueryIterProcessBinding;
import org.apache.jena.sparql.engine.iterator.QueryIterRepeatApply;
import org.apache.jena.sparql.engine.main.QC;
import org.apache.jena.sparql.engine.main.solver.StageMatchTriple;
import org.apache.jena.sparql.path.PathLib;
import org.apache.jena.sparql.path.eval.PathEval;
import org.apache.jena.util.iterator.ExtendedIterator;
import org.jspecify.annotations.Nullable;

/**
 * A physical operator that ARQ lacks. It is attached to a part of the plan as its label, and {@link BoundedExecutor}
 * runs it. It keeps no results, so a plan can run many times.
 */
sealed interface PlanOperator
        permits PlanOperator.JoinedPatterns, PlanOperator.JoinedPath, PlanOperator.Subquery, KeyedPattern {

    QueryIterator execute(Op labeled, QueryIterator input, ExecutionContext execution);

    static QueryIterator forEach(
            QueryIterator input, ExecutionContext execution, Function<Binding, QueryIterator> stage) {
        return new QueryIterRepeatApply(input, execution) {
            @Override
            protected QueryIterator nextStage(Binding row) {
                return stage.apply(row);
            }
        };
    }

    /**
     * Matches a path. Unlike in ARQ, a path of length zero leads from a given term to itself even if the graph lacks
     * that term.
     */
    static QueryIterator follow(TriplePath path, Binding row, ExecutionContext execution) {
        Node start = Var.lookup(row, path.getSubject());
        Node end = Var.lookup(row, path.getObject());
        if (path.isTriple() || !start.isConcrete() || !start.sameValueAs(end)) {
            return PathLib.execTriplePath(row, path, execution);
        }
        Iterator<Node> reached =
                PathEval.eval(execution.getActiveGraph(), start, path.getPath(), execution.getContext());
        return QueryIterPlainWrapper.create(
                Iter.iter(reached).filter(end::sameValueAs).map(_ -> row), execution);
    }

    /** Keeps the rows that have the same terms as another row, and merges them with it. */
    private static QueryIterator merge(Binding row, QueryIterator others, ExecutionContext execution) {
        return new QueryIterProcessBinding(others, execution) {
            @Override
            public @Nullable Binding accept(Binding other) {
                return Algebra.merge(row, other);
            }
        };
    }

    /** Patterns on the right side of a join, which must have exactly the terms of the left side as these objects. */
    record JoinedPatterns(BasicPattern patterns, Set<Node> objects, PatternOrder order) implements PlanOperator {

        @Override
        public QueryIterator execute(Op labeled, QueryIterator input, ExecutionContext execution) {
            if (!input.hasNext()) {
                return input;
            }
            QueryIterPeek peeked = QueryIterPeek.create(input, execution);
            BasicPattern ordered = order.reorderIndexes(Substitute.substitute(patterns, peeked.peek()))
                    .reorder(patterns);
            Graph graph = execution.getActiveGraph();
            Graph exact = matchingTerms(graph);
            return forEach(peeked, execution, row -> {
                Iterator<Binding> rows = Iter.singletonIterator(row);
                for (Triple pattern : ordered) {
                    Graph searched = objects.contains(pattern.getObject()) ? exact : graph;
                    rows = StageMatchTriple.accessTriple(rows, searched, pattern, null, execution);
                }
                return QueryIterPlainWrapper.create(rows, execution);
            });
        }

        private static Graph matchingTerms(Graph graph) {
            return new GraphBase() {
                @Override
                protected ExtendedIterator<Triple> graphBaseFind(Triple pattern) {
                    Node object = pattern.getObject();
                    return graph.find(pattern)
                            .filterKeep(triple -> !object.isLiteral() || object.equals(triple.getObject()));
                }
            };
        }
    }

    /** A path on the right side of a join, from which these ends may have values. */
    record JoinedPath(TriplePath path, List<Var> ends) implements PlanOperator {

        @Override
        public QueryIterator execute(Op labeled, QueryIterator input, ExecutionContext execution) {
            return forEach(input, execution, row -> {
                BindingBuilder start = Binding.builder();
                row.forEach((variable, term) -> {
                    if (!ends.contains(variable) || canStartAt(term, execution.getActiveGraph())) {
                        start.add(variable, term);
                    }
                });
                return merge(row, follow(path, start.build(), execution), execution);
            });
        }

        /** Between two variables, a path of length zero matches only the graph's own subjects and objects. */
        private boolean canStartAt(Node term, Graph graph) {
            return !term.isLiteral()
                    && (path.getSubject().isConcrete()
                            || path.getObject().isConcrete()
                            || !PatternBlocks.mayBeEmpty(path.getPath())
                            || graph.contains(term, Node.ANY, Node.ANY)
                            || graph.contains(Node.ANY, Node.ANY, term));
        }
    }

    /** A subquery that runs for each input row, and sees only these of its variables. */
    record Subquery(List<Var> shared) implements PlanOperator {

        @Override
        public QueryIterator execute(Op labeled, QueryIterator input, ExecutionContext execution) {
            return forEach(
                    input,
                    execution,
                    row -> merge(row, QC.execute(labeled, new BindingProject(shared, row), execution), execution));
        }
    }
}
