// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.semantics.internal.local.TripleCounts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.jena.graph.Graph;
import org.apache.jena.query.ARQ;
import org.apache.jena.query.QueryFactory;
import org.apache.jena.query.QueryParseException;
import org.apache.jena.rdf.model.ModelFactory;
import org.apache.jena.riot.Lang;
import org.apache.jena.riot.RDFParser;
import org.apache.jena.shared.PrefixMapping;
import org.apache.jena.sparql.algebra.Algebra;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.algebra.TransformCopy;
import org.apache.jena.sparql.algebra.Transformer;
import org.apache.jena.sparql.algebra.op.OpPath;
import org.apache.jena.sparql.core.DatasetGraphFactory;
import org.apache.jena.sparql.engine.QueryIterator;
import org.apache.jena.sparql.engine.binding.BindingFactory;
import org.apache.jena.sparql.engine.main.OpExecutor;
import org.apache.jena.sparql.engine.main.QC;
import org.apache.jena.sparql.engine.main.QueryEngineMain;
import org.apache.jena.sparql.engine.main.StageGenerator;
import org.apache.jena.sparql.engine.main.solver.PatternMatchData;
import org.apache.jena.sparql.serializer.SerializationContext;
import org.apache.jena.sparql.util.Context;
import org.junit.jupiter.api.Test;

/** A query has the same rows as in ARQ without an optimizer. */
class ExactOptimizerTest {

    private static final int FIRST_SEED = Integer.getInteger("optimizer.seed", 0);
    private static final int SEEDS = Integer.getInteger("optimizer.seeds", 300);

    @Test
    void composedQueriesKeepTheirRows() {
        List<String> wrong = new ArrayList<>();
        int withRows = 0;
        for (int seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            RandomQueries source = new RandomQueries(new Random(seed * 7_919L));
            String turtle = source.turtle();
            Graph graph = ModelFactory.createDefaultModel().getGraph();
            RDFParser.fromString(turtle, Lang.TURTLE).parse(graph);
            String query = source.query().replace("?v", source.value());
            Optional<List<String>> expected = referenceRows(query, graph);
            if (expected.isPresent()) {
                withRows += expected.get().isEmpty() ? 0 : 1;
                // The graph of a node has no strings of derived types.
                boolean isOnNode = seed % 3 == 0 && !turtle.contains("^^");
                List<String> actual =
                        rowsOrError(query, graph, isOnNode ? budget().newContext() : selectorContext(graph));
                if (!actual.equals(expected.get())) {
                    wrong.add("seed %d: %s%n%s%nexpected %s%nbut got %s%n"
                            .formatted(seed, query, turtle, expected.get(), actual));
                }
            }
        }
        assertThat(wrong.stream()
                        .sorted((one, other) -> one.length() - other.length())
                        .limit(3))
                .as("the shortest of %d wrong answers", wrong.size())
                .isEmpty();
        assertThat(withRows).isGreaterThan(SEEDS / 5);
    }

    /** Returns empty if a {@code BIND} sets a variable that is in scope. */
    private static Optional<List<String>> referenceRows(String query, Graph graph) {
        Context context = new Context();
        context.set(ARQ.optimization, false);
        // ARQ's order of patterns throws if a literal is a predicate.
        StageGenerator asWritten =
                (patterns, input, execution) -> PatternMatchData.execute(graph, patterns, input, null, execution);
        context.set(ARQ.stageGenerator, asWritten);
        QC.setFactory(context, execution -> new OpExecutor(execution) {
            /* A hash join throws if it is closed before it has started, and a filter treats that as false. */
            @Override
            protected QueryIterator exec(Op operation, QueryIterator input) {
                QueryIterator rows = super.exec(operation, input);
                var _ = rows.hasNext();
                return rows;
            }

            /* ARQ misses a path of length zero at a term that the graph lacks. */
            @Override
            protected QueryIterator execute(OpPath path, QueryIterator input) {
                return PlanOperator.forEach(
                        input, execCxt, row -> PlanOperator.follow(path.getTriplePath(), row, execCxt));
            }
        });
        try {
            return Optional.of(rows(query, graph, context));
        } catch (QueryParseException e) {
            return Optional.empty();
        }
    }

    private static List<String> rowsOrError(String query, Graph graph, Context context) {
        try {
            return rows(query, graph, context);
        } catch (RuntimeException e) {
            return List.of(e.toString());
        }
    }

    private static Context selectorContext(Graph graph) {
        PatternOrder order = new PatternOrder(TripleCounts.of(graph));
        Context context = budget().newContext(order::optimizer);
        context.set(ARQ.stageGenerator, order.stages());
        return context;
    }

    private static Budget budget() {
        return new Budget(
                Integer.MAX_VALUE, () -> 0, Duration.ofSeconds(1), () -> new InvalidArgument("query", "too slow"));
    }

    private static List<String> rows(String query, Graph graph, Context context) {
        Op parsed = Algebra.compile(QueryFactory.create(query));
        Op compiled = context.isTrue(ARQ.optimization)
                ? parsed
                : Transformer.transform(new TransformCopy(), new StringValues(), parsed);
        // A selector also watches its comparisons.
        Op operation = context.isTrue(ARQ.optimization) && query.length() % 2 == 0
                ? Monitored.all(compiled, new SerializationContext(PrefixMapping.Standard))
                : compiled;
        List<String> rows = new ArrayList<>();
        QueryEngineMain.getFactory()
                .create(operation, DatasetGraphFactory.wrap(graph), BindingFactory.root(), context)
                .iterator()
                .forEachRemaining(row -> rows.add(
                        Stream.of("w", "x", "y", "z").map(row::get).toList().toString()));
        rows.sort(null);
        return rows;
    }
}
