// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.parsing;

import io.tagbahn.semantics.internal.syntax.BadDocument;
import java.util.Optional;
import java.util.Set;

/**
 * What a description needs to know about a document, and cannot see in its triples.
 *
 * @param bases the base IRIs that the document declares
 * @param mistake the first malformed term that the author wrote, whose triple was left out
 */
public record SourceNotes(Set<String> bases, Optional<BadDocument> mistake) {

    public static final SourceNotes NONE = new SourceNotes(Set.of(), Optional.empty());
}
