// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.List;

/**
 * The result of a {@link ConceptQuery}.
 *
 * @param concepts sorted by the quality of the text match, then most instances first, then by name
 * @param total the number of concepts before the limit was applied
 * @param degradedReason why the counts may be wrong, or {@code NONE}
 */
public record ConceptPage(List<ConceptInfo> concepts, int total, DegradedReason degradedReason) implements Degradable {

    public ConceptPage {
        concepts = List.copyOf(concepts);
    }
}
