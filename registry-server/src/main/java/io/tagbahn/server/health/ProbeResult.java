// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health;

import io.tagbahn.server.protocol.CheckResponse;

/**
 * The result of one probe.
 *
 * @param reason why the probe failed or could not be performed; at most {@value #REASON_CHARS_MAX} characters
 * @param barred whether this node is not allowed to probe the instance, which, unlike other obstacles, is permanent
 */
public record ProbeResult(CheckResponse.Outcome outcome, String reason, boolean barred) {

    public static final int REASON_CHARS_MAX = 200;

    public static final ProbeResult PASSED = new ProbeResult(CheckResponse.Outcome.PASSED, "", false);

    public ProbeResult {
        if (barred && outcome != CheckResponse.Outcome.UNKNOWN) {
            throw new IllegalArgumentException("a barred probe must have outcome UNKNOWN, got " + outcome);
        }
        reason = reason.length() > REASON_CHARS_MAX ? reason.substring(0, REASON_CHARS_MAX) : reason;
    }

    public static ProbeResult failed(String reason) {
        return new ProbeResult(CheckResponse.Outcome.FAILED, reason, false);
    }

    /** The probe could not be performed, which says nothing about the instance's health. */
    public static ProbeResult unknown(String reason) {
        return new ProbeResult(CheckResponse.Outcome.UNKNOWN, reason, false);
    }

    /**
     * This node is not allowed to probe the instance. If it is the responsible node, the instance relies on heartbeats
     * alone.
     */
    public static ProbeResult notAllowed(String reason) {
        return new ProbeResult(CheckResponse.Outcome.UNKNOWN, reason, true);
    }
}
