// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import java.util.List;

/**
 * The versioned result of an instance's health checks.
 *
 * <p>The reason also encodes the {@link Result}. Nodes of older releases store and forward the reason, whereas they
 * would drop a new field.
 *
 * @param failing whether the check keeps the instance out of lookups
 * @param reason why the check does not pass; empty if it does
 * @param version the higher one wins, whatever the order of delivery; 0 if there is no verdict
 * @param checks the results of the instance's {@link NamedChecks}, if it has any
 */
public record HealthVerdict(boolean failing, String reason, long version, List<CheckResult> checks) {

    /** No verdict. */
    public static final HealthVerdict NONE = new HealthVerdict(false, "", 0);

    /** Nodes store and replicate this prefix as the state of a check, so it must not change. */
    static final String NOT_CHECKED = "not checked";

    /** The reason of a check that has not run yet. */
    public static final String NOT_CHECKED_YET = NOT_CHECKED + " yet";

    /** Like {@link #NOT_CHECKED}, for a hidden instance whose probes have all failed. */
    private static final String NOT_PASSED = "not passed yet: ";

    /** What the probes show. An instance can stay in service although they fail, until the failure is confirmed. */
    public enum Result {
        NOT_CHECKED,
        PASSING,
        FAILING
    }

    public HealthVerdict {
        if (version < 0) {
            throw new IllegalArgumentException("version must be at least 0, got " + version);
        }
        checks = List.copyOf(checks);
    }

    /** Creates the verdict of an instance without named checks. */
    public HealthVerdict(boolean failing, String reason, long version) {
        this(failing, reason, version, List.of());
    }

    /** Returns the verdict of named checks. It fails if any of them is critical, and names that check. */
    public static HealthVerdict of(List<CheckResult> checks, long version) {
        String reason = "";
        for (CheckResult check : checks) {
            if (check.status() == CheckStatus.CRITICAL && (reason.isEmpty() || reason.startsWith(NOT_CHECKED))) {
                reason = check.isUnchecked()
                        ? check.output()
                        : "check " + check.checkId()
                                + (check.output().isEmpty() ? " is critical" : ": " + check.output());
            }
        }
        return new HealthVerdict(!reason.isEmpty(), reason, version, checks);
    }

    /** Returns the verdict of a check that has not run yet. */
    public static HealthVerdict initial(boolean hidden, long version) {
        return new HealthVerdict(hidden, NOT_CHECKED_YET, version);
    }

    /** Returns the reason for a check that cannot run. */
    public static String notChecked(String why) {
        return NOT_CHECKED + ": " + why;
    }

    /** Returns the reason for a failed probe of an instance that is hidden until its first pass. */
    public static String notPassed(String why) {
        return NOT_PASSED + why;
    }

    public Result result() {
        if (reason.startsWith(NOT_CHECKED)) {
            return Result.NOT_CHECKED;
        }
        return failing || !reason.isEmpty() ? Result.FAILING : Result.PASSING;
    }

    /** Returns true if failed probes keep the instance out of lookups. */
    public boolean isConfirmedFailure() {
        return failing && result() == Result.FAILING;
    }

    /** Returns true if the instance asked to be hidden until its check passes, and the check has not run. */
    public boolean awaitsFirstProbe() {
        return failing && result() == Result.NOT_CHECKED;
    }

    /** Returns true if the instance asked to be hidden until its check passes, and no probe has passed. */
    public boolean awaitsFirstPass() {
        return awaitsFirstProbe() || (failing && reason.startsWith(NOT_PASSED));
    }

    /** Returns true if the verdicts differ at most in their versions and in the wording of their reasons. */
    public boolean agreesWith(HealthVerdict other) {
        return failing == other.failing
                && result() == other.result()
                && statuses().equals(other.statuses());
    }

    private List<CheckResult> statuses() {
        return checks.stream()
                .map(check ->
                        new CheckResult(check.checkId(), check.status(), check.isUnchecked() ? NOT_CHECKED : "", 0))
                .toList();
    }

    /**
     * Returns true if this verdict wins over another. On equal versions the one that keeps the instance in service
     * wins, because it does no harm.
     */
    public boolean supersedes(HealthVerdict other) {
        if (version != other.version) {
            return version > other.version;
        }
        if (failing != other.failing) {
            return other.failing;
        }
        if (checks.size() != other.checks.size()) {
            // Nodes of older releases forward a verdict without its results.
            return checks.size() > other.checks.size();
        }
        return reason.equals(other.reason)
                ? checks.toString().compareTo(other.checks.toString()) > 0
                : reason.compareTo(other.reason) > 0;
    }
}
