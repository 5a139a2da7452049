// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health;

import io.tagbahn.server.protocol.CheckResult;
import io.tagbahn.server.protocol.CheckStatus;
import io.tagbahn.server.protocol.HealthVerdict;

/**
 * Translates between the results of named checks and the verdicts of {@link HealthChecks}, which schedules each probe of
 * an instance as if it were the only one.
 */
public final class NamedProbes {

    /** A service that sheds load is alive. Consul reports this as a warning, and so do named checks. */
    private static final String THROTTLED = ProbeResult.httpStatus("429");

    /** Nodes store and replicate this prefix as the state of a check, so it must not change. */
    private static final String WARNING = "warning: ";

    private NamedProbes() {}

    /** Marks the reason of a failure that has reached the check's threshold for a warning. */
    static String warning(String reason) {
        return WARNING + reason;
    }

    static boolean isWarning(String reason) {
        return reason.startsWith(WARNING);
    }

    /** Returns one check's part of an instance's verdict. */
    public static HealthVerdict verdict(String checkId, HealthVerdict whole) {
        return whole.checks().stream()
                .filter(result -> result.checkId().equals(checkId))
                .findFirst()
                .map(result ->
                        new HealthVerdict(result.status() == CheckStatus.CRITICAL, result.output(), whole.version()))
                .orElseGet(() -> new HealthVerdict(false, "", whole.version()));
    }

    /** Returns a probe's result as it counts for a check. */
    public static ProbeResult counted(String checkId, ProbeResult probed) {
        return !checkId.equals(CheckKey.OWN) && probed.equals(ProbeResult.failed(THROTTLED))
                ? new ProbeResult(ProbeResult.Kind.PASSED, THROTTLED)
                : probed;
    }

    /** Returns the result that follows a verdict. A failure that is not confirmed changes only the output. */
    public static CheckResult result(CheckResult stored, boolean failing, String reason, long version) {
        CheckStatus status = CheckStatus.PASSING;
        if (failing) {
            status = CheckStatus.CRITICAL;
        } else if (reason.equals(THROTTLED)
                || isWarning(reason)
                || (!reason.isEmpty() && stored.status() == CheckStatus.WARNING)) {
            status = CheckStatus.WARNING;
        }
        return stored.next(status, reason, version);
    }
}
