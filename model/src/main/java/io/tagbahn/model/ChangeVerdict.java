// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import io.tagbahn.annotation.Internal;
import java.util.List;
import java.util.Optional;

/**
 * The result of an {@link InstanceChange}.
 *
 * @param strandedCallers the callers that would be left with no instance
 * @param doubts why further callers may be harmed
 * @param omitted the number of callers and doubts that were left out to bound the size
 * @param changed the instances that were changed; none after a refusal or a dry run
 * @hidden
 */
@Internal
public record ChangeVerdict(
        List<CallerRow> strandedCallers, List<Doubt> doubts, int omitted, List<InstanceId> changed) {
    public static final ChangeVerdict SAFE = new ChangeVerdict(List.of(), List.of(), 0, List.of());

    /**
     * A reason why the registry cannot tell whether a change is harmless.
     *
     * @param caller the reader to ignore in order to waive the doubt; empty for a gap in the record of callers
     */
    public record Doubt(String summary, Optional<String> caller) {}

    public ChangeVerdict {
        strandedCallers = List.copyOf(strandedCallers);
        doubts = List.copyOf(doubts);
        changed = List.copyOf(changed);
    }

    public boolean isSafe() {
        return strandedCallers.isEmpty() && doubts.isEmpty();
    }
}
