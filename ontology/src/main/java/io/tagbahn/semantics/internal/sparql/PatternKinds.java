// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.sparql;

import io.tagbahn.model.Diagnostic;
import io.tagbahn.semantics.internal.description.Facts;
import io.tagbahn.semantics.internal.view.Synonyms;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.sparql.core.Var;
import org.apache.jena.sparql.engine.binding.Binding;
import org.apache.jena.sparql.expr.NodeValue;
import org.apache.jena.util.iterator.ExtendedIterator;
import org.apache.jena.vocabulary.RDF;

/**
 * Knows the kinds of the objects of a graph's predicates. It notices a bound value that no pattern can match because of
 * its kind, such as the string {@code "EUR"} where all facts have IRIs. {@link Mismatches} does the same for
 * comparisons. Thread-safe.
 */
public final class PatternKinds {

    /**
     * A negation looks for some terms of the query among the objects of some predicates. A term may be a variable that
     * gets a value.
     */
    public record Probe(List<Node> predicates, List<Node> terms) {}

    private record Key(Node predicate, String kind) {}

    private static final String IRI = "an IRI";

    private final Graph graph;
    private final Synonyms synonyms;

    /**
     * Has only the predicates of the graph. A value names the kinds that their objects have instead, or is empty if one
     * has the key's kind.
     */
    private final Map<Key, Optional<String>> otherKinds = new ConcurrentHashMap<>();

    /** For the predicates within negations, how many of their objects have each kind. */
    private final Map<Node, Map<String, Long>> counts = new ConcurrentHashMap<>();

    public PatternKinds(Graph graph, Synonyms synonyms) {
        this.graph = graph;
        this.synonyms = synonyms;
    }

    /** Returns whether a negation may meet an object whose kind none of its terms has. */
    public boolean meetsOtherKind(Probe probe, Binding values) {
        Set<String> given = probe.terms().stream()
                .map(term -> Var.lookup(values, term))
                .filter(Node::isConcrete)
                .map(PatternKinds::kindOf)
                .collect(Collectors.toSet());
        return !given.isEmpty()
                && probe.predicates().stream()
                        .anyMatch(predicate ->
                                !given.containsAll(countsOf(predicate).keySet()));
    }

    /**
     * Returns whether a value is text or an IRI, although at least as many objects of its predicate have another kind.
     */
    boolean isStray(NodeValue value, List<Node> predicates) {
        String kind = kindOf(value);
        return (isText(value) || value.isIRI())
                && predicates.stream()
                        .map(this::countsOf)
                        .anyMatch(kinds -> kinds.containsKey(kind)
                                && 2 * kinds.get(kind)
                                        <= kinds.values().stream()
                                                .mapToLong(Long::longValue)
                                                .sum());
    }

    /** A hierarchy has only IRIs, and listing its closure would take long. */
    private Map<String, Long> countsOf(Node predicate) {
        if (Facts.isSchemaTerm(predicate.getURI()) && !predicate.equals(RDF.Nodes.first)) {
            return Map.of();
        }
        return counts.computeIfAbsent(predicate, _ -> {
            Map<String, Long> kinds = new HashMap<>();
            for (Node spelling : synonyms.spellingsOf(predicate)) {
                graph.find(Node.ANY, spelling, Node.ANY)
                        .mapWith(Triple::getObject)
                        .filterDrop(Node::isBlank)
                        .forEach(object -> kinds.merge(kindOf(object), 1L, Long::sum));
                if (synonyms.inverses().containsKey(spelling)) {
                    kinds.putIfAbsent(IRI, 1L);
                }
            }
            return kinds;
        });
    }

    /**
     * @param format writes a term as the query would
     * @param names returns the graph's name for a term of the query
     */
    public void check(
            List<Triple> patterns,
            Function<Node, String> format,
            Binding values,
            UnaryOperator<Node> names,
            Consumer<Diagnostic> warnings) {
        values.forEach((variable, value) ->
                mismatchOf(patterns, format, variable, value, names).ifPresent(warnings));
    }

    /** A variable may be in several patterns, as in a union, so that one of them matches whatever its kind. */
    private Optional<Diagnostic> mismatchOf(
            List<Triple> patterns, Function<Node, String> format, Var variable, Node value, UnaryOperator<Node> names) {
        Optional<Diagnostic> mismatch = Optional.empty();
        for (Triple pattern : patterns) {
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
                                + format.apply(pattern.getPredicate()) + "; bind " + other.get() + " instead"));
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
        return term.isLiteral() ? kindOf(StringValues.parse(term)) : IRI;
    }

    static String kindOf(NodeValue value) {
        return value.isLiteral() ? SortKey.kindOf(value) : IRI;
    }

    static boolean isText(NodeValue value) {
        return value.isString() || value.isLangString();
    }
}
