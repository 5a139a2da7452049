// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import io.tagbahn.annotation.Internal;
import java.util.AbstractList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.RandomAccess;

/**
 * The tags of a description that also has axioms, which no tag holds. The list keeps the whole document, so that the client can have
 * a node check the axioms before it registers the tags. It is immutable, and equals any other list of the same tags.
 *
 * @hidden
 */
@Internal
public final class TagsWithAxioms extends AbstractList<Tag> implements RandomAccess {

    /** The field of the {@link InvalidArgument} with which a node refuses an axiom. */
    public static final String FIELD = "description";

    private final List<Tag> tags;
    private final String document;

    /** @param document the description in Turtle */
    public TagsWithAxioms(Collection<Tag> tags, String document) {
        this.tags = List.copyOf(tags);
        this.document = document;
    }

    /** Returns the document whose axioms the tags leave out, or empty for an ordinary list. */
    public static Optional<String> documentOf(List<Tag> tags) {
        return tags instanceof TagsWithAxioms described ? Optional.of(described.document) : Optional.empty();
    }

    /** Like {@link List#copyOf}, but keeps the document. */
    public static List<Tag> copyOf(List<Tag> tags) {
        return tags instanceof TagsWithAxioms ? tags : List.copyOf(tags);
    }

    /** Returns an immutable copy of the tags that has the document of the list from which they derive, if that has one. */
    public static List<Tag> derive(Collection<Tag> tags, List<Tag> source) {
        return source instanceof TagsWithAxioms described
                ? new TagsWithAxioms(tags, described.document)
                : List.copyOf(tags);
    }

    @Override
    public Tag get(int index) {
        return tags.get(index);
    }

    @Override
    public int size() {
        return tags.size();
    }
}
