// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A likely mistake in a registration that was accepted anyway.
 *
 * @param tag the tag concerned, or the subject of any other warning: {@code id}, {@code host}, {@code lease} or {@code override}
 */
public record TagWarning(String tag, String message) {

    /** Returns a warning for each IRI in the tag that is valid but not in normal form (RFC 3987, section 5.3). */
    public static List<TagWarning> allOf(Tag tag) {
        return allOf(tag, null);
    }

    /** Like {@link #allOf(Tag)}, but skips terms shared with {@code harmless}, an earlier tag that had no warnings. */
    public static List<TagWarning> allOf(Tag tag, @Nullable Tag harmless) {
        List<TagWarning> warnings = new ArrayList<>();
        if (tag instanceof Iri iri) {
            check(tag, iri, warnings);
        } else if (tag instanceof Statement statement) {
            Statement before = harmless instanceof Statement other ? other : null;
            if (before == null || !before.subject().equals(statement.subject())) {
                check(tag, statement.subject(), warnings);
            }
            if (before == null || !before.predicate().equals(statement.predicate())) {
                check(tag, statement.predicate(), warnings);
            }
            if (statement.object() instanceof Iri object) {
                check(tag, object, warnings);
            }
        }
        return warnings.isEmpty() ? List.of() : List.copyOf(warnings);
    }

    private static void check(Tag tag, Iri iri, List<TagWarning> warnings) {
        for (String deviation : NormalForm.deviations(iri.value())) {
            warnings.add(new TagWarning(
                    tag.spelling(),
                    iri + " is not in normal form: " + deviation + "; IRIs are compared character by character"));
        }
    }
}
