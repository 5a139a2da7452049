// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import io.tagbahn.annotation.Internal;
import java.util.List;
import java.util.stream.Stream;

/**
 * Exact conditions that narrow the result of a lookup.
 *
 * @param tags tags that an instance must all have, besides the one in {@code where}
 * @hidden
 */
@Internal
public record Selector(Where where, List<Tag> tags) {

    public static final Selector NONE = new Selector(Where.NONE, List.of());

    /** @throws InvalidArgument if there are too many tags */
    public Selector {
        if (tags.size() > Where.CONDITIONS_MAX) {
            throw new InvalidArgument(
                    "tag", "must be given at most " + Where.CONDITIONS_MAX + " times, got " + tags.size());
        }
        tags = List.copyOf(tags);
    }

    public boolean isNone() {
        return tags.isEmpty() && where.conditions().isEmpty();
    }

    /** Returns all tags that an instance must have, in canonical spelling. */
    public List<String> entries() {
        return Stream.concat(tags.stream(), where.tag().stream())
                .map(Tag::spelling)
                .toList();
    }
}
