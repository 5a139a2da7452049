// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.jena.atlas.iterator.Iter;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.graph.impl.GraphBase;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.core.DatasetGraph;
import org.apache.jena.sparql.core.DynamicDatasets;
import org.apache.jena.sparql.core.Var;
import org.apache.jena.sparql.engine.ExecutionContext;
import org.apache.jena.sparql.engine.QueryIterator;
import org.apache.jena.sparql.engine.binding.Binding;
import org.apache.jena.sparql.engine.iterator.QueryIterPlainWrapper;
import org.apache.jena.sparql.engine.main.solver.StageMatchTriple;
import org.apache.jena.sparql.expr.Expr;
import org.apache.jena.sparql.expr.ExprFunction2;
import org.apache.jena.sparql.util.NodeUtils;
import org.apache.jena.util.iterator.ExtendedIterator;
import org.apache.jena.util.iterator.WrappedIterator;

/**
 * Matches a pattern through the graph's index, if a condition requires one of its variables to equal one of some keys.
 * It finds at least the triples that meet the condition, and binds the variable to their own terms.
 *
 * @param keys constants, or variables of the input
 * @param isForSelector whether a string also equals the number that it spells
 */
record KeyedPattern(Triple pattern, Var variable, List<Expr> keys, boolean isForSelector) implements PlanOperator {

    /**
     * Returns what a condition compares a variable with, or nothing unless each of those is an IRI, a string or a known
     * variable.
     */
    static List<Expr> keysOf(List<ExprFunction2> equalities, Var variable, Predicate<Var> isKnown) {
        List<Expr> keys = new ArrayList<>();
        for (ExprFunction2 equality : equalities) {
            boolean isFirst = variable.equals(equality.getArg1().asVar());
            Expr key = isFirst ? equality.getArg2() : equality.getArg1();
            if (!(isFirst || variable.equals(equality.getArg2().asVar()))
                    || !(key.isVariable() ? isKnown.test(key.asVar()) : isIriOrString(key))) {
                return List.of();
            }
            keys.add(key);
        }
        return Collections.unmodifiableList(keys);
    }

    static boolean isIri(Expr key) {
        return key.isConstant() && key.getConstant().isIRI();
    }

    /** Returns whether a key is an IRI, or a string that causes no {@link Mismatches}. */
    static boolean isIriOrText(Expr key) {
        return isIri(key)
                || (isIriOrString(key)
                        && Mismatches.spelledBy(key.getConstant().getString()).isEmpty());
    }

    private static boolean isIriOrString(Expr key) {
        return isIri(key)
                || (key.isConstant()
                        && NodeUtils.isSimpleString(key.getConstant().asNode()));
    }

    @Override
    public QueryIterator execute(Op labeled, QueryIterator input, ExecutionContext execution) {
        Graph graph = execution.getActiveGraph();
        return PlanOperator.forEach(input, execution, row -> {
            Graph searched =
                    termsFor(row, execution).map(terms -> having(terms, graph)).orElse(graph);
            return QueryIterPlainWrapper.create(
                    StageMatchTriple.accessTriple(Iter.singletonIterator(row), searched, pattern, null, execution),
                    execution);
        });
    }

    /** Returns terms that no triple matches twice, or empty if a key has equal values that the graph would not find. */
    private Optional<Set<Node>> termsFor(Binding row, ExecutionContext execution) {
        Set<Node> terms = new LinkedHashSet<>();
        for (Expr key : keys) {
            Node term =
                    key.isVariable() ? row.get(key.asVar()) : key.getConstant().asNode();
            if (term == null || (term.isLiteral() && !(NodeUtils.isSimpleString(term) && findsStrings(execution)))) {
                return Optional.empty();
            }
            terms.add(term);
            if (term.isLiteral() && isForSelector) {
                // The condition accepts a number, and rejects any other such value with a diagnostic.
                Mismatches.spelledBy(term.getLiteralLexicalForm()).ifPresent(terms::add);
            }
        }
        return Optional.of(terms);
    }

    /** The default graph of a node has no strings of derived types, but its ontologies may have some. */
    private boolean findsStrings(ExecutionContext execution) {
        DatasetGraph dataset = execution.getDataset();
        return isForSelector
                || (!(dataset instanceof DynamicDatasets.DynamicDatasetGraph)
                        && Objects.equals(execution.getActiveGraph(), dataset.getDefaultGraph()));
    }

    private Graph having(Set<Node> terms, Graph graph) {
        return new GraphBase() {
            @Override
            protected ExtendedIterator<Triple> graphBaseFind(Triple wanted) {
                return WrappedIterator.create(Iter.flatMap(terms.iterator(), term -> graph.find(with(wanted, term))));
            }
        };
    }

    /** Puts a term wherever the pattern has the variable. */
    Triple with(Triple wanted, Node term) {
        return Triple.create(
                variable.equals(pattern.getSubject()) ? term : wanted.getSubject(),
                variable.equals(pattern.getPredicate()) ? term : wanted.getPredicate(),
                variable.equals(pattern.getObject()) ? term : wanted.getObject());
    }
}
