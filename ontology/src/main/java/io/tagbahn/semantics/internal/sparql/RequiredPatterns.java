// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import io.tagbahn.semantics.internal.local.PatternMatches;
import io.tagbahn.semantics.internal.local.TransitiveGraph;
import io.tagbahn.semantics.internal.local.TripleCounts;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;
import org.apache.jena.graph.Triple;
import org.apache.jena.sparql.algebra.Op;
import org.apache.jena.sparql.algebra.op.Op1;
import org.apache.jena.sparql.algebra.op.Op2;
import org.apache.jena.sparql.algebra.op.OpBGP;
import org.apache.jena.sparql.algebra.op.OpJoin;
import org.apache.jena.sparql.algebra.op.OpPath;
import org.apache.jena.sparql.algebra.op.OpProject;
import org.apache.jena.sparql.algebra.op.OpSequence;
import org.apache.jena.sparql.algebra.op.OpUnion;
import org.apache.jena.sparql.core.TriplePath;
import org.apache.jena.sparql.core.Var;
import org.apache.jena.sparql.path.P_Inverse;
import org.apache.jena.sparql.path.P_Link;
import org.apache.jena.sparql.path.P_Seq;
import org.apache.jena.sparql.path.Path;

/**
 * The triple patterns about {@code ?provider} that every row of a query must match, whatever its values. The providers that match
 * them are a superset of those that the query can select. Immutable.
 */
public final class RequiredPatterns {

    /** Beyond this number, a further union in a join is ignored, which only widens the superset. */
    private static final int ALTERNATIVES_MAX = 16;

    private static final List<List<Triple>> NONE = List.of(List.of());

    private final Var provider;

    /** A row matches all patterns of at least one of these lists. Other variables are replaced by {@link Node#ANY}. */
    private final List<List<Triple>> alternatives;

    /** The same for all required patterns, whatever they are about. */
    private final List<List<Triple>> ofAnySubject;

    RequiredPatterns(Op algebra, Var provider) {
        this.provider = provider;
        this.ofAnySubject = of(algebra);
        this.alternatives = ofAnySubject.stream()
                .map(patterns -> patterns.stream()
                        .filter(pattern ->
                                provider.equals(pattern.getSubject()) || provider.equals(pattern.getObject()))
                        .toList())
                .toList();
    }

    /** Returns whether no row can match without a statement that has this IRI. */
    public boolean need(String iri) {
        Node term = NodeFactory.createURI(iri);
        return ofAnySubject.stream()
                .allMatch(patterns -> patterns.stream()
                        .anyMatch(pattern -> List.of(pattern.getSubject(), pattern.getPredicate(), pattern.getObject())
                                .contains(term)));
    }

    private List<List<Triple>> of(Op operation) {
        return switch (operation) {
            case OpBGP block -> about(block.getPattern().getList().stream());
            case OpPath path -> {
                TriplePath pattern = path.getTriplePath();
                yield about(stepsOf(pattern.getSubject(), pattern.getPath(), pattern.getObject()));
            }
            case OpSequence sequence ->
                sequence.getElements().stream().map(this::of).reduce(NONE, RequiredPatterns::join);
            case OpJoin join -> join(of(join.getLeft()), of(join.getRight()));
            case OpUnion union ->
                Stream.concat(of(union.getLeft()).stream(), of(union.getRight()).stream())
                        .toList();
            case Op2 optionalOrMinus -> of(optionalOrMinus.getLeft());
            case OpProject subquery when !subquery.getVars().contains(provider) -> NONE;
            default -> operation instanceof Op1 unary ? of(unary.getSubOp()) : NONE;
        };
    }

    private static Stream<Triple> stepsOf(Node from, Path path, Node to) {
        return switch (path) {
            case P_Link link -> Stream.of(Triple.create(from, link.getNode(), to));
            case P_Inverse inverse -> stepsOf(/* from= */ to, inverse.getSubPath(), /* to= */ from);
            case P_Seq sequence ->
                Stream.concat(stepsOf(from, sequence.getLeft(), Node.ANY), stepsOf(Node.ANY, sequence.getRight(), to));
            default -> Stream.empty();
        };
    }

    private List<List<Triple>> about(Stream<Triple> patterns) {
        UnaryOperator<Node> widen = term -> term.isConcrete() || provider.equals(term) ? term : Node.ANY;
        return List.of(patterns.filter(pattern -> pattern.getPredicate().isConcrete())
                .map(pattern -> map(pattern, widen))
                .toList());
    }

    private static Triple map(Triple pattern, UnaryOperator<Node> ends) {
        return Triple.create(ends.apply(pattern.getSubject()), pattern.getPredicate(), ends.apply(pattern.getObject()));
    }

    private static List<List<Triple>> join(List<List<Triple>> left, List<List<Triple>> right) {
        if (left.size() > 1 && right.size() > 1 && left.size() * right.size() > ALTERNATIVES_MAX) {
            return left;
        }
        return left.stream()
                .flatMap(one -> right.stream()
                        .map(other ->
                                Stream.concat(one.stream(), other.stream()).toList()))
                .toList();
    }

    /**
     * Returns the IRIs that match, or empty if there are more than the maximum.
     *
     * @param described stands in for the matches of a query that requires nothing of {@code ?provider}
     */
    public Optional<Set<String>> find(Graph graph, TripleCounts counts, Iterator<String> described, int max) {
        Set<String> found = new HashSet<>();
        for (List<Triple> patterns : alternatives) {
            Iterator<String> matches = patterns.isEmpty() ? described : matchesOf(patterns, graph, counts);
            while (found.size() <= max && matches.hasNext()) {
                found.add(matches.next());
            }
        }
        return found.size() <= max ? Optional.of(found) : Optional.empty();
    }

    private Iterator<String> matchesOf(List<Triple> patterns, Graph graph, TripleCounts counts) {
        Triple rarest = Collections.min(
                patterns,
                Comparator.comparingLong(pattern -> counts.triples(
                        pattern.getPredicate(), bind(pattern, Node.ANY).getObject())));
        List<Predicate<Node>> tests =
                patterns.stream().map(pattern -> testOf(pattern, graph)).toList();
        return matchesOf(rarest, graph)
                .terms()
                .filterKeep(term -> term.isURI() && tests.stream().allMatch(test -> test.test(term)))
                .mapWith(Node::getURI);
    }

    /** Finding the cycles of a hierarchy would take a search for each term, so any term with an edge passes that test. */
    private Predicate<Node> testOf(Triple pattern, Graph graph) {
        boolean isLoop = pattern.getSubject().equals(pattern.getObject());
        return isLoop && !TransitiveGraph.isTransitive(graph, pattern.getPredicate())
                ? term -> graph.contains(bind(pattern, term))
                : matchesOf(pattern, graph)::contains;
    }

    private PatternMatches matchesOf(Triple pattern, Graph graph) {
        Triple open = bind(pattern, Node.ANY);
        return provider.equals(pattern.getSubject())
                ? PatternMatches.subjects(graph, open.getPredicate(), open.getObject())
                : PatternMatches.objects(graph, open.getSubject(), open.getPredicate());
    }

    private Triple bind(Triple pattern, Node value) {
        return map(pattern, term -> provider.equals(term) ? value : term);
    }
}
