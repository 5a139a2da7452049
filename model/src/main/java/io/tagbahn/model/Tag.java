// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A key under which an instance is registered and found: an IRI (a concept or a property), a statement, or a plain
 * name.
 *
 * <p>Two tags are equal if and only if their {@linkplain #spelling() spellings} are equal.
 */
public sealed interface Tag permits Iri, Statement, ServiceName {

    /** Maximum length of a tag in UTF-8 bytes, both as given and in canonical form. */
    int BYTES_MAX = 8192;

    /** Orders spellings by code point, which is also UTF-8 byte order. */
    Comparator<String> SPELLING_ORDER = Text.CODE_POINT_ORDER;

    /**
     * Returns the canonical form, in which the tag is stored and returned. {@link #parse} turns it into an equal tag.
     */
    String spelling();

    /**
     * Parses a tag. Text that starts with {@code <} is an IRI in angle brackets or a statement in N-Triples terms,
     * where a final dot and {@code a} for rdf:type are allowed. Other text is an IRI if it is a valid absolute IRI, and
     * otherwise a name. Text that looks like a URL ({@code scheme://}) but is not a valid IRI is rejected, not treated
     * as a name.
     *
     * @throws InvalidArgument with field {@code tag} if the text is not a valid tag
     */
    static Tag parse(String text) {
        return TagText.tag(text, null);
    }

    /**
     * Parses a list of tags, keeping their order.
     *
     * @throws InvalidArgument with field {@code field[index]} for the first invalid tag
     */
    static List<Tag> parseAll(String field, List<String> texts) {
        List<Tag> tags = new ArrayList<>(texts.size());
        Statement before = null;
        for (String text : texts) {
            try {
                Tag tag = TagText.tag(text, before);
                before = tag instanceof Statement statement ? statement : before;
                tags.add(tag);
            } catch (InvalidArgument e) {
                throw e.at(field + "[" + tags.size() + "]");
            }
        }
        return tags;
    }
}
