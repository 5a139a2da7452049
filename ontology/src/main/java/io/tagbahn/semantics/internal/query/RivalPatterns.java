// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.query;

import static io.tagbahn.semantics.internal.sparql.SelectorVariables.PROVIDER;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.algebra.OpVisitorBase;
import org.apache.jena.sparql.algebra.TransformCopy;
import org.apache.jena.sparql.algebra.Transformer;
import org.apache.jena.sparql.algebra.op.OpBGP;
import org.apache.jena.sparql.algebra.op.OpExtend;
import org.apache.jena.sparql.algebra.op.OpPath;
import org.apache.jena.sparql.algebra.op.OpProject;
import org.apache.jena.sparql.algebra.op.OpSequence;
import org.apache.jena.sparql.algebra.op.OpSlice;
import org.apache.jena.sparql.algebra.op.OpTable;
import org.apache.jena.sparql.algebra.walker.Walker;
import org.apache.jena.sparql.expr.ExprVar;
import org.apache.jena.vocabulary.RDF;

/**
 * Separates the patterns about {@code ?provider} from those about its rivals, the other providers with which the query
 * compares it. Patterns about rivals are not connected to {@code ?provider}, or are in a subquery that has a
 * {@code LIMIT} or does not select {@code ?provider}. Immutable once constructed.
 *
 * <p>A third party may use the same properties as providers, and its bans or rates must outlast its hosts. So patterns
 * are not about rivals if they start at a named resource, or require a class that no provider has.
 */
final class RivalPatterns {

    /** The blocks of those subqueries. */
    private final Set<Op> inSubqueries = Collections.newSetFromMap(new IdentityHashMap<>());

    /** {@code ?provider}, and the terms that the other blocks connect to it. */
    private final Set<Node> own = new HashSet<>(Set.of(PROVIDER));

    private final List<Triple> limited = new ArrayList<>();
    private final List<Triple> ofRivals = new ArrayList<>();
    private final List<Triple> ofProvider = new ArrayList<>();

    /** @param rows the query without its outer limit */
    RivalPatterns(Op rows) {
        TransformCopy withoutSubqueries = new TransformCopy() {
            @Override
            public Op transform(OpSlice subquery, Op rest) {
                return remove(subquery, limited);
            }

            @Override
            public Op transform(OpProject query, Op rest) {
                return query.getVars().contains(PROVIDER) ? super.transform(query, rest) : remove(query, ofRivals);
            }

            @Override
            public Op transform(OpExtend bind, Op rest) {
                if (bind.getVarExprList().getExpr(PROVIDER) instanceof ExprVar source) {
                    own.add(source.asVar());
                }
                return super.transform(bind, rest);
            }
        };
        List<Triple> steps = new QueryTerms(Transformer.transform(withoutSubqueries, rows)).triples;
        own.addAll(connected(own, steps));
        for (Triple step : steps) {
            if (own.contains(step.getSubject())) {
                ofProvider.add(step);
            } else if (!own.contains(
                    step.getObject())) { // a join, such as a ban on the provider's country, compares nothing
                ofRivals.add(step);
            }
        }
    }

    private Op remove(Op subquery, List<Triple> steps) {
        steps.addAll(new QueryTerms(subquery).triples);
        Walker.walk(subquery, new OpVisitorBase() {
            @Override
            public void visit(OpBGP block) {
                inSubqueries.add(block);
            }

            @Override
            public void visit(OpPath block) {
                inSubqueries.add(block);
            }

            @Override
            public void visit(OpSequence block) {
                inSubqueries.add(block);
            }
        });
        return OpTable.unit();
    }

    /**
     * Returns some terms, the variables to which patterns lead from them, and those from which a pattern leads to
     * {@code ?provider}.
     */
    static Set<Node> connected(Set<Node> terms, List<Triple> patterns) {
        Set<Node> connected = new HashSet<>(terms);
        int known;
        do {
            known = connected.size();
            for (Triple pattern : patterns) {
                if (connected.contains(pattern.getSubject())
                        && pattern.getObject().isVariable()) {
                    connected.add(pattern.getObject());
                } else if (pattern.getObject().equals(PROVIDER) && connected.contains(PROVIDER)) {
                    connected.add(pattern.getSubject());
                }
            }
        } while (connected.size() > known);
        return connected;
    }

    /** Returns the terms of a block that stand for the judged provider or for what it refers to. */
    Set<Node> ownIn(Op block) {
        return inSubqueries.contains(block) ? Set.of() : own;
    }

    /**
     * Returns the properties and classes by which the query compares providers, as patterns without variables. A fixed
     * value, as in {@code :suspended true}, is a condition rather than a comparison.
     *
     * @param overlap tests whether some resource has both of two classes
     */
    Set<Triple> compared(BiPredicate<Node, Node> overlap) {
        Set<Node> named = connected(
                ofRivals.stream().map(Triple::getSubject).filter(Node::isURI).collect(Collectors.toSet()), ofRivals);
        Set<Triple> compared = widen(limited).collect(Collectors.toCollection(HashSet::new));
        for (Triple theirs : ofRivals) {
            for (Triple ours : ofProvider) {
                if (ours.getPredicate().equals(theirs.getPredicate())
                        && !named.contains(theirs.getSubject())
                        && classesOf(theirs, ofRivals)
                                .allMatch(type ->
                                        classesOf(ours, ofProvider).allMatch(other -> overlap.test(type, other)))) {
                    widen(List.of(theirs))
                            .filter(widen(List.of(ours)).toList()::contains)
                            .forEach(compared::add);
                }
            }
        }
        return compared;
    }

    /** Returns the classes that some patterns require of a pattern's subject. */
    private static Stream<Node> classesOf(Triple pattern, List<Triple> patterns) {
        return patterns.stream()
                .filter(step -> step.getSubject().equals(pattern.getSubject())
                        && step.getPredicate().equals(RDF.Nodes.type))
                .map(Triple::getObject)
                .filter(Node::isURI);
    }

    private static Stream<Triple> widen(List<Triple> steps) {
        return steps.stream()
                .filter(step ->
                        step.getSubject().isVariable() && step.getPredicate().isURI())
                .filter(step ->
                        step.getObject().isVariable() || step.getPredicate().equals(RDF.Nodes.type))
                .map(step -> Triple.create(
                        Node.ANY, step.getPredicate(), step.getObject().isVariable() ? Node.ANY : step.getObject()));
    }
}
