// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import io.tagbahn.model.Diagnostic;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.sparql.core.Var;
import org.apache.jena.sparql.engine.binding.Binding;
import org.apache.jena.util.iterator.ExtendedIterator;

/**
 * Notices a bound value that no pattern can match because of its kind, such as the string {@code "EUR"} where all facts have IRIs.
 * {@link Mismatches} does the same for comparisons. Thread-safe.
 */
public final class PatternKinds {

    private record Key(Node predicate, String kind) {}

    private final Graph graph;

    /** Has only the predicates of the graph. A value names the kinds that their objects have instead, or is empty if one has the key's kind. */
    private final Map<Key, Optional<String>> otherKinds = new ConcurrentHashMap<>();

    public PatternKinds(Graph graph) {
        this.graph = graph;
    }

    /** @param names returns the graph's name for a term of the query */
    public void check(ProviderQuery query, Binding values, UnaryOperator<Node> names, Consumer<Diagnostic> warnings) {
        values.forEach(
                (variable, value) -> mismatchOf(query, variable, value, names).ifPresent(warnings));
    }

    /** A variable may be in several patterns, as in a union, so that one of them matches whatever its kind. */
    private Optional<Diagnostic> mismatchOf(ProviderQuery query, Var variable, Node value, UnaryOperator<Node> names) {
        Optional<Diagnostic> mismatch = Optional.empty();
        for (Triple pattern : query.patterns()) {
            if (pattern.getObject().equals(variable) && pattern.getPredicate().isURI()) {
                Key key = new Key(names.apply(pattern.getPredicate()), kindOf(value));
                if (!otherKinds.containsKey(key) && !graph.contains(Node.ANY, key.predicate(), Node.ANY)) {
                    continue;
                }
                Optional<String> other = otherKinds.computeIfAbsent(key, this::otherKind);
                if (other.isEmpty()) {
                    return Optional.empty();
                }
                mismatch = Optional.of(Diagnostic.doubtful(
                        variable.toString(),
                        "the value of " + variable + " is " + key.kind() + ", so it matches no fact of "
                                + query.format(pattern.getPredicate()) + "; bind " + other.get() + " instead"));
            }
        }
        return mismatch;
    }

    /** Usually the first object has the right kind. */
    private Optional<String> otherKind(Key key) {
        Set<String> kinds = new TreeSet<>();
        ExtendedIterator<Triple> facts = graph.find(Node.ANY, key.predicate(), Node.ANY);
        while (!kinds.contains(key.kind()) && facts.hasNext()) {
            kinds.add(kindOf(facts.next().getObject()));
        }
        facts.close();
        return kinds.contains(key.kind()) ? Optional.empty() : Optional.of(String.join(" or ", kinds));
    }

    private static String kindOf(Node term) {
        return term.isLiteral() ? SortKey.kindOf(StringValues.parse(term)) : "an IRI";
    }
}
