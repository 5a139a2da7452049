// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.Optional;

/**
 * Selects concepts of the registry's ontologies. All conditions must hold.
 *
 * @param search text that the name, the label or a synonym contains, in any letter case; empty for all
 * @param concept only this concept, by IRI or name
 * @param parent only the direct children of this concept, by IRI or name
 * @param roots only concepts without a parent
 * @param offered only concepts that have available instances
 * @param counts whether to count instances; implied by {@code offered}
 * @param limit maximum number of concepts, 1 to 10,000
 */
public record ConceptQuery(
        String search,
        Optional<String> concept,
        Optional<String> parent,
        boolean roots,
        boolean offered,
        boolean counts,
        int limit) {

    public static final int LIMIT_DEFAULT = 100;
    public static final int LIMIT_MAX = 10_000;
    public static final int SEARCH_CHARS_MAX = 255;

    /** @throws InvalidArgument if the limit is out of range or the search text is too long */
    public ConceptQuery {
        if (limit < 1 || limit > LIMIT_MAX) {
            throw new InvalidArgument("limit", "must be between 1 and " + LIMIT_MAX + ", got " + limit);
        }
        if (search.length() > SEARCH_CHARS_MAX) {
            throw new InvalidArgument(
                    "search", "must have at most " + SEARCH_CHARS_MAX + " characters, got " + search.length());
        }
    }

    /** Returns a query for the concepts whose name, label or synonym contains a text, with counts. */
    public static ConceptQuery matching(String search) {
        return new ConceptQuery(search, Optional.empty(), Optional.empty(), false, false, true, LIMIT_DEFAULT);
    }

    /** Returns a query for one concept, by IRI or name, without counts. */
    public static ConceptQuery named(String concept) {
        return new ConceptQuery("", Optional.of(concept), Optional.empty(), false, false, false, 1);
    }

    /**
     * Returns the IRI of a concept that is written in full, and so needs no query. Empty for a short or prefixed name.
     *
     * @throws InvalidArgument if the text is neither
     */
    public static Optional<Iri> fullIri(String concept) {
        TagPattern pattern = TagPattern.parseQuery(concept);
        if (pattern instanceof TagPattern.Concept given) {
            boolean isFull = concept.startsWith("<") || concept.startsWith("urn:") || concept.contains("://");
            return isFull ? Optional.of(given.concept()) : Optional.empty();
        } else if (pattern instanceof TagPattern.Name) {
            return Optional.empty();
        }
        throw new InvalidArgument("concept", "must be one concept; register a statement as a tag");
    }

    public ConceptQuery onlyOffered() {
        return new ConceptQuery(search, concept, parent, roots, true, counts, limit);
    }

    public ConceptQuery limitedTo(int most) {
        return new ConceptQuery(search, concept, parent, roots, offered, counts, most);
    }
}
