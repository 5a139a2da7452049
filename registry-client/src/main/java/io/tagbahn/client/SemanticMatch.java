// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.model.Degree;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Match;
import java.util.List;

/**
 * A registered tag that matches a semantic query, with the reason and its instances.
 *
 * @param tag the tag in canonical spelling
 * @param degree how the tag relates to the query
 * @param distance fewest axiom steps from the query to the tag; equivalences count as 0. For a SPARQL selector, the
 *     position of the tag's provider in the answer, starting at 0
 * @param explanation the axioms on the path from the query to the tag, one per element, in N-Triples terms; empty if
 *     the terms are identical or no explanation was requested. If the reasoner reads the tags, those about the subject of
 *     a derived step follow, each with the comment {@code # tag}
 * @param instances the live instances; at least one
 * @param row for a SPARQL selector, the row that has placed the tag's provider; otherwise empty
 */
public record SemanticMatch(
        String tag, Degree degree, int distance, List<String> explanation, List<Instance> instances, ProviderRow row) {

    public SemanticMatch {
        explanation = List.copyOf(explanation);
        instances = List.copyOf(instances);
    }

    /** Creates a match without a row. */
    public SemanticMatch(String tag, Degree degree, int distance, List<String> explanation, List<Instance> instances) {
        this(tag, degree, distance, explanation, instances, ProviderRow.NONE);
    }

    /** The steps of the explanation that a reasoner derived, without the comment that marks them. */
    public List<String> derivedSteps() {
        return new Match(tag, degree, distance, explanation).derivedSteps();
    }
}
