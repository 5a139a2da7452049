// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.local;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.Triple;
import org.apache.jena.vocabulary.RDFS;

/**
 * The stated triples that all descriptions share. Local rules only follow triples from subject to object, so a run
 * needs only the triples that its descriptions and rules lead to, however large the ontologies are. Immutable.
 */
public final class SharedTriples {

    private final Map<Node, List<Triple>> bySubject = new HashMap<>();

    /** One triple for each term that is a domain or a range. RDFS concludes from it that the term is a class. */
    private final Map<Node, Triple> classUses = new HashMap<>();

    private final Set<Node> ruleTerms;

    public SharedTriples(Iterator<Triple> triples, Set<Node> ruleTerms) {
        this.ruleTerms = ruleTerms;
        triples.forEachRemaining(triple -> {
            bySubject
                    .computeIfAbsent(triple.getSubject(), first -> new ArrayList<>())
                    .add(triple);
            if (triple.getPredicate().equals(RDFS.Nodes.domain)
                    || triple.getPredicate().equals(RDFS.Nodes.range)) {
                classUses.put(triple.getObject(), triple);
            }
        });
        bySubject.replaceAll((subject, about) -> List.copyOf(about));
    }

    /** Adds the triples that are reachable from the terms of a graph or of the rules. */
    public void addReachable(Graph data) {
        Deque<Node> pending = new ArrayDeque<>(ruleTerms);
        Consumer<Triple> follow = triple -> Collections.addAll(pending, triple.getPredicate(), triple.getObject());
        data.find().forEach(follow);
        Set<Node> seen = new HashSet<>();
        while (!pending.isEmpty()) {
            Node term = pending.remove();
            if (seen.add(term)) {
                bySubject.getOrDefault(term, List.of()).forEach(follow.andThen(data::add));
                Optional.ofNullable(classUses.get(term)).ifPresent(data::add);
            }
        }
    }
}
