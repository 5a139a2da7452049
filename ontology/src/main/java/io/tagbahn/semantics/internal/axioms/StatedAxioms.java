// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.axioms;

import io.tagbahn.semantics.internal.syntax.ParseMeter;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.vocabulary.OWL;
import org.apache.jena.vocabulary.RDF;
import org.apache.jena.vocabulary.RDFS;

/**
 * The small part of a document's triples that matching and linting need.
 *
 * @param axioms the axioms used for matching, in no particular order
 * @param subjects the IRIs that occur as subjects
 * @param domains class IRIs by property
 * @param ranges class and datatype IRIs by property
 * @param disjoint pairs of disjoint classes, keyed by the smaller IRI
 */
public record StatedAxioms(
        List<Axiom> axioms,
        Set<String> subjects,
        Map<String, Set<String>> domains,
        Map<String, Set<String>> ranges,
        Map<String, Set<String>> disjoint) {

    private static final String SYMMETRIC_PROPERTY = Vocabulary.OWL + "SymmetricProperty";

    /** An axiom or a subject with its entry in a hash set. */
    private static final long ENTRY_BYTES = 80;

    /** A pair of IRIs in a sorted map of sorted sets. */
    private static final long PAIR_BYTES = 170;

    /** Visiting one cell of a list, in steps of a {@link ParseMeter}. */
    private static final long STEPS_PER_CELL = 100;

    public static StatedAxioms of(Graph graph, ParseMeter meter) {
        Set<Axiom> axioms = axiomsOf(graph, meter);
        // Set.copyOf would probe linearly, which is slow for numbered names.
        Set<String> subjects = new HashSet<>();
        graph.find().forEach(triple -> {
            if (triple.getSubject().isURI() && subjects.add(triple.getSubject().getURI())) {
                meter.charge(ENTRY_BYTES);
            }
        });
        Map<String, Set<String>> disjoint = new TreeMap<>();
        pairs(graph, OWL.disjointWith.asNode(), meter)
                .forEach((one, others) -> others.forEach(other -> {
                    meter.charge(PAIR_BYTES);
                    boolean inOrder = one.compareTo(other) < 0;
                    disjoint.computeIfAbsent(inOrder ? one : other, fresh -> new TreeSet<>())
                            .add(inOrder ? other : one);
                }));
        return new StatedAxioms(
                List.copyOf(axioms),
                Collections.unmodifiableSet(subjects),
                pairs(graph, RDFS.domain.asNode(), meter),
                pairs(graph, RDFS.range.asNode(), meter),
                disjoint);
    }

    public static Set<Axiom> axiomsOf(Graph graph, ParseMeter meter) {
        Set<Axiom> axioms = new LinkedHashSet<>();
        for (AxiomKind kind : AxiomKind.values()) {
            if (kind != AxiomKind.SYMMETRIC) {
                read(graph, kind, axioms, meter);
            }
        }
        return axioms;
    }

    private static void read(Graph graph, AxiomKind kind, Set<Axiom> axioms, ParseMeter meter) {
        graph.find(Node.ANY, Vocabulary.node(kind.predicate()), Node.ANY).forEach(triple -> {
            if (kind == AxiomKind.INTERSECTION_OF || kind == AxiomKind.UNION_OF) {
                for (Node member : members(graph, triple.getObject(), meter)) {
                    take(kind, triple.getSubject(), member, axioms, meter);
                }
            } else {
                take(kind, triple.getSubject(), triple.getObject(), axioms, meter);
            }
        });
    }

    private static void take(AxiomKind kind, Node subject, Node object, Set<Axiom> axioms, ParseMeter meter) {
        if (subject.isLiteral() || object.isLiteral()) {
            return;
        }
        // The name of a blank node is a new string.
        meter.charge(ENTRY_BYTES * (1 + (subject.isBlank() ? 1 : 0) + (object.isBlank() ? 1 : 0)));
        String from = name(subject);
        String to = name(object);
        if (!from.equals(to) || kind == AxiomKind.INVERSE_OF) {
            axioms.add(new Axiom(kind, from, to));
        }
        if (kind == AxiomKind.TYPE && to.equals(SYMMETRIC_PROPERTY)) {
            axioms.add(new Axiom(AxiomKind.SYMMETRIC, from, to));
        }
    }

    public static String name(Node node) {
        return node.isBlank() ? "_:" + node.getBlankNodeLabel() : node.getURI();
    }

    /** Returns the members of an RDF list. Terminates even if the list is cyclic or branches. */
    private static Set<Node> members(Graph graph, Node list, ParseMeter meter) {
        Set<Node> members = new HashSet<>();
        Set<Node> seen = new HashSet<>();
        Deque<Node> pending = new ArrayDeque<>();
        pending.add(list);
        while (!pending.isEmpty()) {
            Node cell = pending.remove();
            if (cell.isLiteral() || !seen.add(cell)) {
                continue;
            }
            List<Node> firsts = objects(graph, cell, RDF.first.asNode());
            List<Node> rests = objects(graph, cell, RDF.rest.asNode());
            meter.spend(
                    STEPS_PER_CELL * (firsts.size() + rests.size()),
                    "many unions or intersections share long lists; name the shared class once");
            meter.require(ENTRY_BYTES * (seen.size() + members.size() + firsts.size()));
            members.addAll(firsts);
            pending.addAll(rests);
        }
        return members;
    }

    private static List<Node> objects(Graph graph, Node subject, Node predicate) {
        return graph.find(subject, predicate, Node.ANY)
                .mapWith(Triple::getObject)
                .toList();
    }

    /** Returns the pairs of IRIs that a predicate connects. */
    private static Map<String, Set<String>> pairs(Graph graph, Node predicate, ParseMeter meter) {
        Map<String, Set<String>> pairs = new TreeMap<>();
        graph.find(Node.ANY, predicate, Node.ANY).forEach(triple -> {
            if (triple.getSubject().isURI() && triple.getObject().isURI()) {
                meter.charge(PAIR_BYTES);
                pairs.computeIfAbsent(triple.getSubject().getURI(), fresh -> new TreeSet<>())
                        .add(triple.getObject().getURI());
            }
        });
        return pairs;
    }
}
