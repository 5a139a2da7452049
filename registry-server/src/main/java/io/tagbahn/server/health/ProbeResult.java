// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health;

import io.tagbahn.server.protocol.CheckResponse;

/**
 * What one check of an instance came to.
 *
 * @param reason why it failed, or why it could not be made; at most {@value #REASON_CHARS_MAX} characters
 * @param barred whether it could not be made because this node may not, which unlike other hindrances lasts
 */
public record ProbeResult(CheckResponse.Outcome outcome, String reason, boolean barred) {

    public static final int REASON_CHARS_MAX = 200;

    public static final ProbeResult PASSED = new ProbeResult(CheckResponse.Outcome.PASSED, "", false);

    public ProbeResult {
        if (barred && outcome != CheckResponse.Outcome.UNKNOWN) {
            throw new IllegalArgumentException("barred and " + outcome);
        }
        reason = reason.length() > REASON_CHARS_MAX ? reason.substring(0, REASON_CHARS_MAX) : reason;
    }

    public static ProbeResult failed(String reason) {
        return new ProbeResult(CheckResponse.Outcome.FAILED, reason, false);
    }

    /** The check could not be made, which says nothing of the instance. */
    public static ProbeResult unknown(String reason) {
        return new ProbeResult(CheckResponse.Outcome.UNKNOWN, reason, false);
    }

    /** This node may not make the check: where it is the one to, the instance goes by its heartbeats alone. */
    public static ProbeResult notAllowed(String reason) {
        return new ProbeResult(CheckResponse.Outcome.UNKNOWN, reason, true);
    }
}
