// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A concept and its place in the hierarchy.
 *
 * @param name the shortest text that identifies it in a query: its short name, {@code prefix:name} or its IRI
 * @param parents the nearest broader concepts; at most {@link #RELATIVES_MAX}
 * @param children the nearest narrower concepts; at most {@link #RELATIVES_MAX} of {@code childCount}
 * @param instances the available instances that offer it or a narrower concept; empty if they were not counted, or the
 *     token may not see all of them
 */
public record ConceptInfo(
        Iri iri,
        String name,
        Optional<String> label,
        List<String> synonyms,
        List<Iri> parents,
        List<Iri> children,
        int childCount,
        OptionalInt instances) {

    public static final int RELATIVES_MAX = 100;

    public ConceptInfo {
        synonyms = List.copyOf(synonyms);
        parents = List.copyOf(parents);
        children = List.copyOf(children);
    }
}
