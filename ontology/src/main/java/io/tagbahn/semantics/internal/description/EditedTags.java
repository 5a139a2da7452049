// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.description;

import io.tagbahn.model.Statement;
import io.tagbahn.model.Tag;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Checks the tags of a description against the digest in their IRIs. */
public final class EditedTags {

    private EditedTags() {}

    /**
     * Returns true if a registration has all statements of one description, but they differ from the generated ones.
     * Returns false if it has other statements too, because the digest also covers the shared statements, which cannot
     * be told from those.
     */
    public static boolean areAmong(Collection<Tag> tags) {
        OwnedIri first = null;
        List<Statement> statements = new ArrayList<>();
        for (Tag tag : tags) {
            if (tag instanceof Statement statement) {
                Optional<OwnedIri> subject = OwnedIri.parse(statement.subject().value());
                if (subject.isEmpty()
                        || (first != null
                                && !first.description().equals(subject.get().description()))) {
                    return false;
                }
                first = first == null ? subject.get() : first;
                statements.add(statement);
            }
        }
        return first != null
                && statements.size() >= first.statements()
                && !NamedParts.areWhole(
                        first.description(),
                        statements.stream().map(Statement::spelling).toList(),
                        List.of());
    }
}
