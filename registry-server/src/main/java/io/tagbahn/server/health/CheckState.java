// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health;

import io.tagbahn.model.HealthCheck;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.protocol.HealthVerdict;
import io.tagbahn.server.protocol.ProbeOptions;

/** The state of one probed check on this node. */
final class CheckState {

    private static final long LONG_AGO_NANOS = Long.MAX_VALUE;

    final CheckKey key;
    final Namespace namespace;
    Instance instance;
    final ProbeOptions options;
    HealthVerdict verdict;

    /** Number of the current schedule entry. Earlier entries are obsolete. */
    long turn;
    /** Number of the probe in flight, or 0 if there is none. */
    long probing;
    /** Whether the last probe was slow. The first probe is assumed to be. */
    boolean slow = true;

    long begunNanos;
    /** Whether the next probe came due while one was in flight. It is scheduled when that one completes. */
    boolean overdue;
    /** Number of the pending confirmation request to other homes, or 0 if there is none. */
    long confirming;

    int passedInRow;
    int failedInRow;
    int skippedInRow;
    /** Whether the instance is hidden until its first pass, and that is still to come. */
    boolean awaitsFirstPass;
    /** Start of the current run of failures. Unchanged when the instance is marked as failing. */
    long firstFailedNanos;
    /** Whether the last conclusive probe got a response of any kind, and when. */
    boolean reached;

    long reachedNanos;
    /**
     * Whether the mass failure guard suppressed a failing verdict, and no probe has failed since the mass failure
     * ended.
     */
    boolean heldByGuard;

    /** Whether a probe has passed, as far as this node knows. */
    private boolean hasPassed;

    String reason = "";
    /** When this node declared the instance failing. Valid only if {@code declared} is set. */
    private long declaredNanos;

    private boolean declared;

    CheckState(Instance instance, String checkId, HealthVerdict verdict) {
        this.key = new CheckKey(instance.id(), checkId);
        this.namespace = StoreKeys.namespace(instance.id());
        this.instance = instance;
        this.options = ProbeOptions.of(instance);
        this.verdict = verdict;
        this.awaitsFirstPass = verdict.awaitsFirstPass();
        this.hasPassed = verdict.result() != HealthVerdict.Result.NOT_CHECKED;
    }

    HealthCheck check() {
        return instance.check().orElseThrow();
    }

    long intervalNanos() {
        return options.interval().orElse(check().interval()).toNanos();
    }

    /** Returns true if the instance asked to be hidden until it passes, but is listed because the registry had lost it. */
    boolean isListedOnTrust() {
        return isOwn() && check().hiddenUntilPass() && !isFailing() && !hasPassed;
    }

    /** Returns true for the instance's own check, as opposed to a named one. */
    boolean isOwn() {
        return key.checkId().equals(CheckKey.OWN);
    }

    boolean isFailing() {
        return verdict.failing();
    }

    void reachedAt(long nowNanos) {
        reached = true;
        reachedNanos = nowNanos;
    }

    void passed() {
        hasPassed = true;
        heldByGuard = false;
        skippedInRow = 0;
        failedInRow = 0;
        passedInRow = Math.min(passedInRow + 1, HealthCheck.TIMES_MAX);
        confirming = 0; // a pending confirmation is now stale
    }

    void failed(String why, long nowNanos) {
        passedInRow = 0;
        skippedInRow = 0;
        if (failedInRow == 0 && !isFailing()) {
            firstFailedNanos = nowNanos;
        }
        failedInRow = Math.min(failedInRow + 1, HealthCheck.TIMES_MAX);
        reason = why;
    }

    /** Makes a verdict the current one. */
    void adopt(HealthVerdict newVerdict) {
        if (newVerdict.failing() != verdict.failing()) {
            passedInRow = 0;
            failedInRow = 0;
            confirming = 0;
            heldByGuard = false;
        }
        awaitsFirstPass &= newVerdict.failing();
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
