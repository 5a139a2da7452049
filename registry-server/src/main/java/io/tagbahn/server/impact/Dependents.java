// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.impact;

import io.tagbahn.model.OntologyImpact.Affected;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The services, tokens, watches and callers that one change affects.
 *
 * @param watchers the callers of the watches
 * @param callers the callers of recorded lookups
 */
record Dependents(Names services, Names tokens, Names watches, Names watchers, Names callers) {

    static Dependents of(Names services, Names tokens) {
        return new Dependents(services, tokens, new Names(), new Names(), new Names());
    }

    boolean isEmpty() {
        return services.isEmpty() && tokens.isEmpty() && watches.isEmpty() && callers.isEmpty();
    }

    Affected affected() {
        Names all = Names.of(
                Stream.concat(watchers.kept().stream(), callers.kept().stream()).toList());
        return new Affected(
                services.kept(),
                tokens.kept(),
                watches.kept(),
                all.kept(),
                Stream.of(services, tokens, watches, watchers, callers, all)
                        .mapToInt(Names::omitted)
                        .sum());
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
            parts.add(watches.phrase("watch", "watches") + " of " + watchers.phrase("caller", "callers"));
        }
        if (!callers.isEmpty()) {
            parts.add("lookups of " + callers.phrase("caller", "callers"));
        }
        return String.join("; ", parts);
    }
}
