// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.description;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Term;
import io.tagbahn.text.Sha256;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Orders blank nodes canonically, so that isomorphic graphs yield the same tags.
 *
 * <p>Colour refinement tells most nodes apart by their surroundings. The remaining nodes fall into connected
 * components, which are ordered separately, so that repeated subtrees are cheap. Only within a symmetric component is
 * each candidate tried as the first node, and the smallest spelling kept.
 *
 * <p>This is not the W3C's RDFC-1.0, which tries every permutation of a node's neighbours that look alike, so that a
 * part with a dozen equal subtrees can exhaust any limit. The order is also part of the tags, which are stored, so it
 * must never change.
 */
final class BlankNodeOrder {

    /** The most statements to serialize for one graph. Highly symmetric graphs would take exponential time. */
    static final int STEPS_MAX = 1_000_000;

    /** @param spelling the statements about the nodes, when they are numbered in this order */
    private record Order(List<Iri> nodes, String spelling) {}

    /** @param shape a digest of the statement without its blank nodes, so that long literals cost nothing per step */
    private record Edge(Term subject, String shape, Term object) {}

    private final Map<Iri, List<Edge>> edges = new HashMap<>();
    private final Map<Term, String> colours = new HashMap<>();
    private int steps;

    private BlankNodeOrder() {}

    /** @throws InvalidArgument if the graph needs more than {@link #STEPS_MAX} steps */
    static List<Iri> of(Collection<Statement> statements, Predicate<Term> isBlank) {
        BlankNodeOrder search = new BlankNodeOrder();
        for (Statement statement : statements) {
            String shape = Stream.of(statement.subject(), statement.predicate(), statement.object())
                    .map(term -> isBlank.test(term) ? "_" : term.ntriples())
                    .collect(Collectors.joining(" "));
            Edge edge = new Edge(statement.subject(), digest(shape), statement.object());
            for (Term end : List.of(edge.subject(), edge.object())) {
                if (isBlank.test(end)) {
                    search.edges
                            .computeIfAbsent((Iri) end, node -> new ArrayList<>())
                            .add(edge);
                    search.colours.put(end, "_");
                }
            }
        }
        return search.order(List.copyOf(search.edges.keySet())).nodes();
    }

    /** Orders nodes whose other neighbours all have unique colours. */
    private Order order(List<Iri> nodes) {
        List<List<Iri>> classes = refine(nodes);
        List<Iri> ordered = new ArrayList<>();
        Set<Iri> tied = new LinkedHashSet<>();
        classes.forEach(alike -> (alike.size() == 1 ? ordered : tied).addAll(alike));
        List<List<Iri>> components = components(tied);
        if (ordered.isEmpty() && components.size() == 1) {
            return breakTie(nodes, classes.get(0));
        }
        components.stream()
                .map(this::order)
                .sorted(Comparator.comparing(Order::spelling))
                .forEachOrdered(component -> ordered.addAll(component.nodes()));
        Map<Term, String> numbers = new HashMap<>();
        ordered.forEach(node -> numbers.put(node, "#" + numbers.size()));
        return new Order(
                ordered,
                digest(ordered.stream().map(node -> spell(node, numbers)).collect(Collectors.joining("\n"))));
    }

    private Order breakTie(List<Iri> nodes, List<Iri> candidates) {
        Map<Iri, String> before = nodes.stream().collect(Collectors.toMap(node -> node, this::colour));
        List<Order> orders = new ArrayList<>();
        for (Iri first : candidates) {
            colours.putAll(before);
            colours.put(first, colour(first) + "!");
            orders.add(order(nodes));
        }
        return Collections.min(orders, Comparator.comparing(Order::spelling));
    }

    /** Recolours nodes by their neighbours until no class splits, and returns the classes sorted by colour. */
    private List<List<Iri>> refine(List<Iri> nodes) {
        Map<String, List<Iri>> classes = new TreeMap<>();
        int before;
        do {
            before = classes.size();
            classes.clear();
            for (Iri node : nodes) {
                String colour = digest(colour(node) + spell(node, Map.of(node, "self")));
                classes.computeIfAbsent(colour, key -> new ArrayList<>()).add(node);
            }
            classes.forEach((colour, alike) -> alike.forEach(node -> colours.put(node, colour)));
        } while (classes.size() > before && classes.size() < nodes.size());
        return List.copyOf(classes.values());
    }

    /** Splits a set of nodes into its connected components, and empties the set. */
    private List<List<Iri>> components(Set<Iri> remaining) {
        List<List<Iri>> components = new ArrayList<>();
        while (!remaining.isEmpty()) {
            List<Iri> component = new ArrayList<>(List.of(remaining.iterator().next()));
            remaining.remove(component.get(0));
            for (int i = 0; i < component.size(); i++) {
                for (Edge edge : edges.getOrDefault(component.get(i), List.of())) {
                    for (Term end : List.of(edge.subject(), edge.object())) {
                        if (end instanceof Iri node && remaining.remove(node)) {
                            component.add(node);
                        }
                    }
                }
            }
            components.add(component);
        }
        return components;
    }

    /** Spells a node's statements, with the colour of each blank node that has no name. */
    private String spell(Iri node, Map<Term, String> names) {
        List<Edge> around = edges.getOrDefault(node, List.of());
        steps += around.size();
        if (steps > STEPS_MAX) {
            throw new InvalidArgument(
                    "document",
                    "too many connected blank nodes look alike; give some of them relative IRIs, such as <#first>");
        }
        return around.stream()
                .map(edge -> names.getOrDefault(edge.subject(), colour(edge.subject())) + " " + edge.shape() + " "
                        + names.getOrDefault(edge.object(), colour(edge.object())))
                .sorted()
                .collect(Collectors.joining(","));
    }

    private String colour(Term term) {
        return colours.getOrDefault(term, "");
    }

    static String digest(String text) {
        return Sha256.of(text).substring(0, 32);
    }
}
