// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.closure;

import io.tagbahn.model.Iri;
import io.tagbahn.model.MatchMode;
import io.tagbahn.model.Term;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists the terms of a closure that match a term of a query. This is the inverse of a {@code TagIndex}, for a caller
 * that does not have the tags. Not thread-safe.
 */
public final class PatternTerms {

    private final TermClosure closure;

    /** The edges from each class to its nodes. The hierarchies of terms and of predicates have the same classes. */
    private @Nullable IntGraph members;

    public PatternTerms(TermClosure closure) {
        this.closure = closure;
    }

    /**
     * Returns the terms that match as a concept, subject or object. An IRI has no angle brackets, and a literal is in
     * N-Triples syntax.
     */
    public Stream<String> matching(Term term, MatchMode mode) {
        if (!(term instanceof Iri iri)) {
            return Stream.of(term.ntriples());
        }
        int node = closure.node(iri);
        return node < 0 ? Stream.of(iri.value()) : related(closure.terms(), node, mode);
    }

    /** Returns the terms that match as a predicate, including those that match with subject and object exchanged. */
    public Stream<String> matchingPredicate(Iri predicate, MatchMode mode) {
        int node = closure.node(predicate);
        if (node < 0) {
            return Stream.of(predicate.value());
        }
        return Stream.concat(
                related(closure.predicates(), closure.predicateNode(node, false), mode),
                related(closure.predicates(), closure.predicateNode(node, true), mode));
    }

    private Stream<String> related(Hierarchy order, int node, MatchMode mode) {
        int exact = order.classOf(node);
        IntStream others = Stream.of(
                        mode == MatchMode.COVER ? ReachableClasses.NOTHING : order.narrower(exact),
                        mode == MatchMode.SPECIALISE ? ReachableClasses.NOTHING : order.broader(exact))
                .flatMapToInt(reach -> IntStream.range(0, reach.size()).map(reach::classAt));
        IntGraph nodes = members();
        return IntStream.concat(IntStream.of(exact), others)
                .flatMap(of -> IntStream.range(nodes.first(of), nodes.first(of + 1)))
                .mapToObj(edge -> closure.names().get(nodes.target(edge)));
    }

    private IntGraph members() {
        if (members == null) {
            Hierarchy order = closure.terms();
            int[] nodes = IntStream.range(0, closure.names().size()).toArray();
            int[] classes = IntStream.of(nodes).map(order::classOf).toArray();
            members = new IntGraph(order.classes(), nodes.length, classes, nodes, nodes);
        }
        return members;
    }
}
