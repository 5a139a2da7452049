// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.description;

import java.util.Optional;

/** A statement. An IRI is in angle brackets, and no other term starts with one. */
public record StatedFact(String subject, String predicate, String object) {

    /** Returns the fact in a tag in canonical spelling, or empty if the tag is not a statement. */
    public static Optional<StatedFact> of(String tag) {
        String[] terms = tag.split(" ", 3);
        return tag.startsWith("<") && terms.length == 3
                ? Optional.of(new StatedFact(terms[0], terms[1], terms[2]))
                : Optional.empty();
    }
}
