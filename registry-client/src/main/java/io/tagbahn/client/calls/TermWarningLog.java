// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.model.Diagnostic;
import io.tagbahn.model.Diagnostics;
import io.tagbahn.semantics.SparqlSelector;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs each warning about the terms of a target once, even if it comes and goes with the instances that have a tag. Thread-safe. */
final class TermWarningLog {

    private static final Logger log = LoggerFactory.getLogger(RegistryFeed.class);
    private static final int REMEMBERED_MAX = 100;

    private final Predicate<Diagnostic> isAboutValue;
    private final Set<String> logged = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean hasLoggedValue = new AtomicBoolean();

    /** The caller's own selector, until a call uses it as it is. So far, each call may add the values that it lacks. */
    private volatile Optional<CallTarget> template = Optional.empty();

    private volatile List<String> ofTemplate = List.of();

    TermWarningLog() {
        this.isAboutValue = warning -> false;
    }

    /** Logs only the first unknown term that is not among the caller's own, because the values of calls may come from end users. */
    TermWarningLog(SparqlSelector own) {
        Set<String> ownTerms = own.terms();
        this.template = Optional.of(new CallTarget.Selected(own));
        this.isAboutValue =
                warning -> warning.kind() == Diagnostic.Kind.UNKNOWN_TERM && !ownTerms.contains(warning.term());
    }

    /** Logs the warnings about variables without a value that were held back. */
    void templateCalled() {
        template.ifPresent(target -> {
            template = Optional.empty();
            report(target, ofTemplate);
        });
    }

    /** Returns the warnings that are among the diagnostics. */
    List<String> report(CallTarget target, List<String> diagnostics) {
        Diagnostics warnings = Diagnostics.from(diagnostics).termWarnings();
        if (template.filter(target::equals).isPresent()) {
            ofTemplate = warnings;
        }
        boolean holdsBackVariables = template.filter(target::equals).isPresent();
        if (logged.size() >= REMEMBERED_MAX) {
            logged.retainAll(warnings);
        }
        for (Diagnostic warning : warnings.entries()) {
            if (isAboutValue.test(warning)) {
                if (!hasLoggedValue.getAndSet(true)) {
                    log.warn(
                            "selecting the hosts of {}: {} (further unknown values are not logged)",
                            target,
                            warning.text());
                }
            } else if (!(holdsBackVariables && warning.term().startsWith("?")) && logged.add(warning.text())) {
                log.warn("watching the hosts of {}: {}", target, warning.text());
            }
        }
        return warnings;
    }
}
