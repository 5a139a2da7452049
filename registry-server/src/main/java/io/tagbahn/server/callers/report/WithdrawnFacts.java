// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers.report;

import io.tagbahn.model.Namespace;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.description.StatedFact;
import io.tagbahn.semantics.internal.impact.StatedFacts;
import io.tagbahn.semantics.internal.selection.SelectionReport;
import io.tagbahn.server.callers.Replay.Group;
import io.tagbahn.server.listing.RegistrationView;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Compares the facts of a namespace with and without the leaving instances, because other hosts may be selected by those. Not thread-safe. */
final class WithdrawnFacts {

    private final Namespace namespace;
    private final StatedFacts before;
    private final StatedFacts after;

    /** @param terms those by which the callers read facts */
    WithdrawnFacts(
            Namespace namespace,
            TermClosure closure,
            Set<String> terms,
            List<StatedFact> ofOntologies,
            Runnable checkDeadline) {
        this.namespace = namespace;
        this.before = new StatedFacts(closure, terms, checkDeadline);
        this.after = new StatedFacts(closure, terms, checkDeadline);
        before.addOntologyFacts(ofOntologies);
        after.addOntologyFacts(ofOntologies);
    }

    /** The facts of an instance count whatever its weight. Like its calls, they remain only if it is up and confirmed. */
    void add(RegistrationView registration, boolean isTarget) {
        if (registration.instance().namespace().equals(namespace)) {
            boolean remains = !isTarget && WithdrawalReplay.isAvailable(registration);
            String service = registration.instance().serviceName().value();
            if (isTarget || remains) {
                before.addTags(service, registration.tags());
            }
            if (remains) {
                after.addTags(service, registration.tags());
            }
        }
    }

    /** Returns whether a remaining host keeps the facts by which one of its providers may have been selected. */
    boolean staysSelected(Group host, SelectionReport report) {
        List<String> providers = StatedFacts.reportedProviders(report, host.tags());
        if (!host.namespace().equals(namespace) || providers.isEmpty()) {
            return true;
        }
        StatedFacts.View old = before.viewOf(host.tags());
        StatedFacts.View next = after.viewOf(host.tags());
        return providers.stream().anyMatch(provider -> keepsFacts(provider, report, old, next));
    }

    /** The registry cannot tell which of a tested variable's values has passed, so the provider must keep all of them. */
    private static boolean keepsFacts(
            String provider, SelectionReport report, StatedFacts.View old, StatedFacts.View next) {
        boolean hasMatched = false;
        boolean stillMatches = false;
        for (List<String> patterns : report.patterns().alternatives()) {
            Set<Map<String, String>> matches = old.matches(provider, patterns).orElse(Set.of());
            hasMatched |= !matches.isEmpty();
            stillMatches |= !matches.isEmpty()
                    && next.matches(provider, patterns).orElse(Set.of()).containsAll(matches);
        }
        if (hasMatched && (!stillMatches || report.patterns().isComplete())) {
            return stillMatches;
        }
        return next.reachable(provider, report.factTerms()).containsAll(old.reachable(provider, report.factTerms()));
    }

    /** Returns whether a verdict so far relies on a fact of a remaining instance. */
    boolean reliesOn(RegistrationView registration) {
        return registration.tags().stream().anyMatch(after::hasUsed);
    }
}
