// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health;

import io.tagbahn.model.HealthCheck;
import io.tagbahn.model.Instance;
import io.tagbahn.server.protocol.HealthVerdict;

/** An instance that this node checks, and what it has found lately. */
final class CheckState {

    private static final long LONG_AGO_NANOS = Long.MAX_VALUE;

    Instance instance;
    HealthVerdict verdict;

    /** Which entry of the schedule counts; those before are over. */
    long turn;
    /** Number of the check under way; 0 where none is. */
    long probing;
    /** Whether its last check took long; so may the first. */
    boolean slow = true;

    long begunNanos;
    /** Whether its turn has come during the check under way, whose end puts it on the schedule again. */
    boolean overdue;
    /** Number of the question to others under way; 0 where none is. */
    long asking;

    int passedInRow;
    int failedInRow;
    /** When its failures began; it stays so when they take it out. */
    long firstFailedNanos;
    /** Whether the last check that could be made has passed, and when. */
    boolean reached;

    long reachedNanos;
    /** Whether a wave has kept it in, and no check has failed since the end of that. */
    boolean heldByWave;

    String reason = "";
    /** How long ago this node found that it fails; only where it did. */
    private long declaredNanos;

    private boolean declared;

    CheckState(Instance instance, HealthVerdict verdict) {
        this.instance = instance;
        this.verdict = verdict;
    }

    HealthCheck check() {
        return instance.check().orElseThrow();
    }

    boolean isFailing() {
        return verdict.failing();
    }

    void reachedAt(long nowNanos) {
        reached = true;
        reachedNanos = nowNanos;
    }

    void passed() {
        heldByWave = false;
        failedInRow = 0;
        passedInRow = Math.min(passedInRow + 1, HealthCheck.TIMES_MAX);
        asking = 0; // what others found before says nothing any more
    }

    void failed(String why, long nowNanos) {
        passedInRow = 0;
        reached = false;
        if (failedInRow == 0 && !isFailing()) {
            firstFailedNanos = nowNanos;
        }
        failedInRow = Math.min(failedInRow + 1, HealthCheck.TIMES_MAX);
        reason = why;
    }

    /** What was found counts from now on. */
    void adopt(HealthVerdict newVerdict) {
        if (newVerdict.failing() != verdict.failing()) {
            passedInRow = 0;
            failedInRow = 0;
            asking = 0;
            heldByWave = false;
        }
        declared &= newVerdict.failing();
        verdict = newVerdict;
    }

    void declaredAt(long nowNanos) {
        declared = true;
        declaredNanos = nowNanos;
    }

    long sinceDeclaredNanos(long nowNanos) {
        return declared ? nowNanos - declaredNanos : LONG_AGO_NANOS;
    }
}
