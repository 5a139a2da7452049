// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.history;

import java.util.List;

/**
 * A result that no order of the recorded writes explains.
 *
 * @param subject the instance, token or service that the result is wrong about, or else the query
 * @param atNanos when the result arrived, since the history began
 * @param evidence the subject's last writes and the last faults, one line each
 */
public record Violation(Kind kind, String subject, String query, long atNanos, String summary, List<String> evidence) {

    /** The guarantee that was broken. */
    public enum Kind {
        /** A live instance is missing. */
        MISSING,
        /** An instance is returned after it was deregistered or lost the entry, or was never registered with it. */
        RESURRECTED,
        /** An instance is returned although a {@code not} term excludes it. */
        EXCLUSION_IGNORED,
        /** An instance is returned although a status override hides it. */
        OVERRIDE_IGNORED,
        /** An instance is missing after its status override was cleared. */
        OVERRIDE_RETURNED,
        /** An instance is returned although its check has failed. */
        FAILED_CHECK_IGNORED,
        /** A result that a limit has shortened miscounts the matching instances. */
        WRONG_TOTAL,
        /** A watch keeps a result, a total or a mark that lookups contradict. */
        WATCH_DIVERGED,
        /** A service is called lost although it has a live instance, or has been retired. */
        FALSELY_LOST,
        /** A lost service is no longer listed, although nobody has retired it. */
        LOSS_FORGOTTEN,
        /** A valid token is rejected. */
        TOKEN_REJECTED,
        /** A token is accepted after it was revoked. */
        TOKEN_ACCEPTED,
        /** A read is refused or marked without a documented cause, or after its cause has ended. */
        UNAVAILABLE
    }

    /** A fault that was injected. */
    record Event(long atNanos, String description) {}

    public Violation {
        evidence = List.copyOf(evidence);
    }

    @Override
    public String toString() {
        return kind + ": " + summary + "\n  " + String.join("\n  ", evidence);
    }
}
