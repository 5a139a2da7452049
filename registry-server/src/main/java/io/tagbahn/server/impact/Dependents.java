// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.impact;

import io.tagbahn.model.OntologyImpact.Affected;
import java.util.ArrayList;
import java.util.List;

/** The services, tokens, watches and callers that one change affects. */
record Dependents(Names services, Names tokens, Names watches, Names callers) {

    static Dependents of(Names services, Names tokens) {
        return new Dependents(services, tokens, new Names(), new Names());
    }

    boolean isEmpty() {
        return services.isEmpty() && tokens.isEmpty() && watches.isEmpty();
    }

    Affected affected() {
        return new Affected(
                services.kept(),
                tokens.kept(),
                watches.kept(),
                callers.kept(),
                services.omitted() + tokens.omitted() + watches.omitted() + callers.omitted());
    }

    /** Returns a phrase that lists the users, of which there must be some. */
    String phrase() {
        List<String> parts = new ArrayList<>();
        if (!services.isEmpty()) {
            parts.add(services.phrase("service", "services"));
        }
        if (!tokens.isEmpty()) {
            parts.add(tokens.phrase("token", "tokens"));
        }
        if (!watches.isEmpty()) {
            parts.add(watches.phrase("watch", "watches") + " of " + callers.phrase("caller", "callers"));
        }
        return String.join("; ", parts);
    }
}
