// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health;

/**
 * What a node has done for the checks of instances, since it started.
 *
 * @param watched instances that it checks now
 * @param failing those of them that fail now
 * @param left instances that it should check and doesn't, being more than it may
 * @param unknown checks that could not be made
 * @param asked how often other homes were asked
 * @param heldByOthers verdicts not given since another home found the instance working
 * @param heldByWave verdicts not given since so many instances failed at once that the fault was taken to be here
 * @param down verdicts that an instance fails
 * @param up verdicts that an instance works again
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

    /** Of a node that checks nothing. */
    public static final HealthStats NONE = new HealthStats(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0);
}
