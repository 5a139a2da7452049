// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.history;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A tree of concepts.
 *
 * @param parents the broader concept of each concept that has one; all are IRIs
 */
public record Taxonomy(Map<String, String> parents) {

    static final Taxonomy EMPTY = new Taxonomy(Map.of());

    public Taxonomy {
        parents = Map.copyOf(parents);
    }

    /** Returns a term and all concepts below it. */
    Set<String> under(String term) {
        Set<String> under = new HashSet<>(Set.of(term));
        parents.forEach((child, parent) -> {
            if (parent.equals(term)) {
                under.addAll(under(child));
            }
        });
        return under;
    }

    /** Returns the taxonomy as an ontology document. */
    public String toTurtle() {
        return new TreeMap<>(parents)
                .entrySet().stream()
                        .map(edge -> "<" + edge.getKey() + "> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <"
                                + edge.getValue() + "> .\n")
                        .collect(Collectors.joining());
    }
}
