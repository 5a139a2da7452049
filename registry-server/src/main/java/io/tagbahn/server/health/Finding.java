// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health;

import io.tagbahn.peer.Checked;

/**
 * What one check of an instance came to.
 *
 * @param reason why it failed, or why it could not be made; at most {@value #REASON_CHARS_MAX} characters
 * @param barred whether it could not be made because this node may not, which unlike other hindrances lasts
 */
public record Finding(Checked.Outcome outcome, String reason, boolean barred) {

    public static final int REASON_CHARS_MAX = 200;

    public static final Finding PASSED = new Finding(Checked.Outcome.PASSED, "", false);

    public Finding {
        if (barred && outcome != Checked.Outcome.UNKNOWN) {
            throw new IllegalArgumentException("barred and " + outcome);
        }
        reason = reason.length() > REASON_CHARS_MAX ? reason.substring(0, REASON_CHARS_MAX) : reason;
    }

    public static Finding failed(String reason) {
        return new Finding(Checked.Outcome.FAILED, reason, false);
    }

    /** The check could not be made, which says nothing of the instance. */
    public static Finding unknown(String reason) {
        return new Finding(Checked.Outcome.UNKNOWN, reason, false);
    }

    /** This node may not make the check: where it is the one to, the instance goes by its heartbeats alone. */
    public static Finding notAllowed(String reason) {
        return new Finding(Checked.Outcome.UNKNOWN, reason, true);
    }
}
