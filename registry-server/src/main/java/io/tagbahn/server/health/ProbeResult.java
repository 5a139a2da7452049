// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health;

import io.tagbahn.server.protocol.CheckResponse;

/**
 * The result of one probe.
 *
 * @param reason why the probe failed, could not be performed or passed with a warning; at most {@value #REASON_CHARS_MAX} characters
 */
public record ProbeResult(Kind kind, String reason) {

    public static final int REASON_CHARS_MAX = 200;

    public static final ProbeResult PASSED = new ProbeResult(Kind.PASSED, "");

    /** What a probe shows about the instance and about this node's network. */
    public enum Kind {
        PASSED,
        /** The probe failed after a response, a connection or a refusal, so the network works. */
        FAILED,
        /** The probe failed without any response, so the fault may be this node's. */
        UNREACHABLE,
        /** The probe could not be performed this time. */
        UNKNOWN,
        /** This node is never allowed to probe the instance. */
        NOT_ALLOWED
    }

    public ProbeResult {
        reason = reason.length() > REASON_CHARS_MAX ? reason.substring(0, REASON_CHARS_MAX) : reason;
    }

    /** Returns the reason for an unwanted HTTP status. Nodes store and replicate it as the state of a check, so it must not change. */
    public static String httpStatus(CharSequence code) {
        return "HTTP " + code;
    }

    public static ProbeResult failed(String reason) {
        return new ProbeResult(Kind.FAILED, reason);
    }

    public static ProbeResult unreachable(String reason) {
        return new ProbeResult(Kind.UNREACHABLE, reason);
    }

    public static ProbeResult unknown(String reason) {
        return new ProbeResult(Kind.UNKNOWN, reason);
    }

    public static ProbeResult notAllowed(String reason) {
        return new ProbeResult(Kind.NOT_ALLOWED, reason);
    }

    /** Returns the outcome as it is reported to another node. */
    public CheckResponse.Outcome outcome() {
        return switch (kind) {
            case PASSED -> CheckResponse.Outcome.PASSED;
            case FAILED, UNREACHABLE -> CheckResponse.Outcome.FAILED;
            case UNKNOWN, NOT_ALLOWED -> CheckResponse.Outcome.UNKNOWN;
        };
    }
}
