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
 * @param was its former names; at most {@link #RELATIVES_MAX}
 */
public record ConceptInfo(
        Iri iri,
        String name,
        Optional<String> label,
        List<String> synonyms,
        List<Iri> parents,
        List<Iri> children,
        int childCount,
        OptionalInt instances,
        List<FormerName> was) {

    public static final int RELATIVES_MAX = 100;

    /**
     * A former name of a concept.
     *
     * @param services at most {@link #RELATIVES_MAX} services of the namespace that are registered under it; empty if
     *     the concept's instances were not counted
     */
    public record FormerName(Iri iri, List<String> services) {

        public FormerName {
            services = List.copyOf(services);
        }
    }

    /** Creates a concept without former names. */
    public ConceptInfo(
            Iri iri,
            String name,
            Optional<String> label,
            List<String> synonyms,
            List<Iri> parents,
            List<Iri> children,
            int childCount,
            OptionalInt instances) {
        this(iri, name, label, synonyms, parents, children, childCount, instances, List.of());
    }

    public ConceptInfo {
        was = List.copyOf(was);
        synonyms = List.copyOf(synonyms);
        parents = List.copyOf(parents);
        children = List.copyOf(children);
    }
}
