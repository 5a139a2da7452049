// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.mirror;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.internal.transport.SemanticAnswers;
import java.util.Optional;

/**
 * What inference in the client has found for a query.
 *
 * @param examined the answer before a selector's limit
 * @param ranking present for a selector
 */
public record Inferred(SemanticAnswer examined, Optional<ProviderRanking> ranking) {

    /** Creates the result of a query by concept. */
    public Inferred(SemanticAnswer answer) {
        this(answer, Optional.empty());
    }

    /** Returns the answer that the application gets. */
    public SemanticAnswer answer() {
        return ranking.map(ranked -> SemanticAnswers.withMatches(examined, ranked.selectedMatches()))
                .orElse(examined);
    }

    Inferred withDiagnostic(String text) {
        return withMarksOf(SemanticAnswers.withDiagnostic(examined, text));
    }

    /** @param marked has the same matches */
    Inferred withMarksOf(SemanticAnswer marked) {
        return new Inferred(marked, ranking);
    }
}
