// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.history;

import java.util.List;

/**
 * The outcome of a check.
 *
 * @param writes all recorded writes, without heartbeats
 * @param unknownWrites those that were neither acknowledged nor rejected
 * @param reads all finished reads
 * @param incompleteReads those that failed or said that they may be missing instances
 * @param mustHold how often the history required a result to hold an instance or entry
 * @param mustLack how often it required a result to lack an instance that had matched recently
 * @param excluded the instances that a result had to lack because of a {@code not} term
 * @param violationCount all violations
 * @param violations the first of them, one per subject and kind, and at most {@value #VIOLATIONS_PER_KIND_MAX} of a kind
 */
public record Report(
        int writes,
        int unknownWrites,
        int reads,
        int incompleteReads,
        long mustHold,
        long mustLack,
        int excluded,
        long violationCount,
        List<Violation> violations) {

    static final int VIOLATIONS_PER_KIND_MAX = 5;

    public Report {
        violations = List.copyOf(violations);
    }
}
