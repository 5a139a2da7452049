// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Freshness;
import java.util.ArrayList;
import java.util.List;

/** Copies a {@link SemanticAnswer} with other marks. */
public final class SemanticAnswers {

    private SemanticAnswers() {}

    public static SemanticAnswer marked(SemanticAnswer answer, DegradedReason reason, Freshness freshness) {
        return new SemanticAnswer(answer.matches(), answer.ontologyVersion(), reason, answer.diagnostics(), freshness);
    }

    public static SemanticAnswer withDiagnostic(SemanticAnswer answer, String diagnostic) {
        List<String> all = new ArrayList<>(answer.diagnostics());
        all.add(diagnostic);
        return new SemanticAnswer(
                answer.matches(), answer.ontologyVersion(), answer.degradedReason(), all, answer.freshness());
    }
}
