// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.model.Diagnostic;
import io.tagbahn.model.Diagnostics;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs each warning about the terms of a target once, even if it comes and goes with the instances that have a tag. Thread-safe. */
final class TermWarningLog {

    private static final Logger log = LoggerFactory.getLogger(RegistryFeed.class);
    private static final int REMEMBERED_MAX = 100;

    private final Set<String> logged = ConcurrentHashMap.newKeySet();

    /** Returns the warnings that are among the diagnostics. */
    List<String> report(CallTarget target, List<String> diagnostics) {
        Diagnostics warnings = Diagnostics.from(diagnostics).termWarnings();
        if (logged.size() >= REMEMBERED_MAX) {
            logged.retainAll(warnings.entries().stream()
                    .map(warning -> withoutValue(target, warning))
                    .toList());
        }
        for (Diagnostic warning : warnings.entries()) {
            String text = withoutValue(target, warning);
            if (logged.add(text)) {
                log.warn("watching the hosts of {}: {}", target, text);
            }
        }
        return warnings;
    }

    /** Names the variable instead of an unknown value, which may come from an end user. All its values thus share one warning. */
    private static String withoutValue(CallTarget target, Diagnostic warning) {
        if (target instanceof CallTarget.Namespaced namespaced) {
            return withoutValue(namespaced.target(), warning);
        }
        List<String> variables =
                target instanceof CallTarget.Selected selected && warning.kind() == Diagnostic.Kind.UNKNOWN_TERM
                        ? selected.selector().variablesBoundTo(warning.term())
                        : List.of();
        return variables.isEmpty()
                ? warning.text()
                : "the value of ?" + variables.get(0) + " is an IRI that no tag or ontology has; check its spelling";
    }
}
