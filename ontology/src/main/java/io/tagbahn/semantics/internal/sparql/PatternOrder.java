// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import io.tagbahn.semantics.internal.local.TripleCounts;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.sparql.algebra.optimize.Rewrite;
import org.apache.jena.sparql.core.BasicPattern;
import org.apache.jena.sparql.core.Var;
import org.apache.jena.sparql.engine.ExecutionContext;
import org.apache.jena.sparql.engine.QueryIterator;
import org.apache.jena.sparql.engine.main.StageGenerator;
import org.apache.jena.sparql.engine.main.StageGeneratorGeneric;
import org.apache.jena.sparql.engine.optimizer.reorder.PatternElements;
import org.apache.jena.sparql.engine.optimizer.reorder.PatternTriple;
import org.apache.jena.sparql.engine.optimizer.reorder.ReorderTransformationSubstitution;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.sse.Item;
import org.apache.jena.sparql.util.Context;
import org.apache.jena.vocabulary.RDF;

/**
 * Makes ARQ match the most selective triple pattern first, by weighting each with the rows that it is expected to
 * produce.
 */
public final class PatternOrder extends ReorderTransformationSubstitution {

    /** The rows of a pattern whose subject and object are known. It can only remove rows. */
    private static final double ROWS_OF_TEST = 0.5;

    private static final double VALUES_PER_PROPERTY = 2;
    private static final double TRIPLES_PER_SUBJECT = 20;

    /** The order for the graphs of a node. */
    static final PatternOrder ASSUMED = new PatternOrder(new AssumedCounts());

    private final TripleCounts counts;

    public PatternOrder(TripleCounts counts) {
        this.counts = counts;
    }

    @Override
    protected double weight(PatternTriple pattern) {
        boolean hasObject = PatternElements.isSet(pattern.object);
        if (PatternElements.isSet(pattern.subject)) {
            double values = PatternElements.isSet(pattern.predicate) ? VALUES_PER_PROPERTY : TRIPLES_PER_SUBJECT;
            return hasObject ? ROWS_OF_TEST : values;
        }
        if (!isConstant(pattern.predicate)) {
            return hasObject ? TRIPLES_PER_SUBJECT : Integer.MAX_VALUE;
        }
        Node predicate = pattern.predicate.getNode();
        if (isConstant(pattern.object)) {
            return (double) counts.triples(predicate, pattern.object.getNode());
        }
        return (double) counts.triples(predicate, Node.ANY) / (hasObject ? Math.max(1, counts.objects(predicate)) : 1);
    }

    private static boolean isConstant(Item term) {
        return term.isNode() && term.getNode().isConcrete();
    }

    /** Returns the rows that a pattern is expected to produce for each row in which some variables have values. */
    double rows(Triple pattern, Predicate<Var> isKnown) {
        Function<Node, Item> item = term ->
                term instanceof Var variable && isKnown.test(variable) ? PatternElements.TERM : Item.createNode(term);
        return weight(new PatternTriple(
                item.apply(pattern.getSubject()), item.apply(pattern.getPredicate()), item.apply(pattern.getObject())));
    }

    double rows(KeyedPattern lookup, Predicate<Var> isKnown) {
        double rows = 0;
        for (Expr key : lookup.keys()) {
            Node term = key.isVariable() ? key.asVar() : key.getConstant().asNode();
            rows += Math.max(ROWS_OF_TEST, rows(lookup.with(lookup.pattern(), term), isKnown));
        }
        return rows;
    }

    boolean isForSelector() {
        return !(counts instanceof AssumedCounts);
    }

    public Rewrite optimizer(Context context) {
        return new ExactOptimizer(context, this);
    }

    public StageGenerator stages() {
        return new StageGeneratorGeneric() {
            @Override
            public QueryIterator execute(BasicPattern patterns, QueryIterator input, ExecutionContext execution) {
                return execute(patterns, PatternOrder.this, input, execution);
            }
        };
    }

    /** Typical numbers, for the graphs of a node, which are not counted. */
    private static final class AssumedCounts implements TripleCounts {
        @Override
        public long triples(Node predicate, Node object) {
            return !object.isConcrete() ? 1_000_000 : predicate.equals(RDF.Nodes.type) ? 10_000 : 10;
        }

        @Override
        public long objects(Node predicate) {
            return 50_000;
        }
    }
}
