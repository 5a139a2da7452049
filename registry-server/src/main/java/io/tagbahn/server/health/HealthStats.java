// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health;

/**
 * A snapshot of a node's health check counters. Totals are counted since the node started.
 *
 * @param watched instances currently checked
 * @param failing checked instances that are currently failing
 * @param left instances not checked because the limit was reached
 * @param unknown probes that could not be performed
 * @param asked confirmation requests to other homes
 * @param heldByOthers failing verdicts suppressed because another home's probe passed
 * @param heldByWave failing verdicts suppressed by the mass failure guard
 * @param down failing verdicts issued
 * @param up recovery verdicts issued
 */
public record HealthStats(
        int watched,
        int failing,
        int left,
        long passed,
        long failed,
        long unknown,
        long asked,
        long heldByOthers,
        long heldByWave,
        long down,
        long up) {

    /** The stats of a node that checks no instances. */
    public static final HealthStats NONE = new HealthStats(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0);
}
