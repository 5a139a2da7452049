// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.impact;

import io.tagbahn.model.ChangeOptions;
import io.tagbahn.server.callers.CallerIdentity;
import java.util.List;
import java.util.function.Predicate;

/**
 * The rule for conditional changes of instances and ontologies alike. A change is refused if it harms a recorded caller, or if it takes away
 * the last of something while a doubt remains. This type says which callers and gaps count.
 *
 * @param isMonitor selects the callers that only observe
 */
public record SafetyRule(ChangeOptions options, Predicate<CallerIdentity> isMonitor) {
    /** Returns true for a program that calls what it finds. */
    public boolean protects(CallerIdentity caller) {
        return !caller.interactive() && !isMonitor.test(caller);
    }

    /** Returns true if the change ignores the caller that a refusal would show under this name. */
    public boolean ignores(String caller) {
        return options.ignoredCallers().contains(caller);
    }

    /** Returns the gaps in the record of callers that stand against a change. */
    public List<String> doubts(List<String> gaps, boolean takesLast) {
        return takesLast && !options.allowIncomplete() ? gaps : List.of();
    }
}
