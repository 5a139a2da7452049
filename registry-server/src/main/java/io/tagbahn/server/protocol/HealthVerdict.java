// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

/**
 * The versioned result of an instance's health checks.
 *
 * <p>The reason also encodes the {@link Result}. Nodes of older releases store and forward the reason, whereas they
 * would drop a new field.
 *
 * @param failing whether the check keeps the instance out of lookups
 * @param reason why the check does not pass; empty if it does
 * @param version the higher one wins, whatever the order of delivery; 0 if there is no verdict
 */
public record HealthVerdict(boolean failing, String reason, long version) {

    /** No verdict. */
    public static final HealthVerdict NONE = new HealthVerdict(false, "", 0);

    private static final String NOT_CHECKED = "not checked";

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
    }

    /** Returns the verdict of a check that has not run yet. */
    public static HealthVerdict initial(boolean hidden, long version) {
        return new HealthVerdict(hidden, NOT_CHECKED + " yet", version);
    }

    /** Returns the reason for a check that cannot run. */
    public static String notChecked(String why) {
        return NOT_CHECKED + ": " + why;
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

    /**
     * Returns true if this verdict wins over another. On equal versions the one that keeps the instance in service
     * wins, because it does no harm.
     */
    public boolean supersedes(HealthVerdict other) {
        if (version != other.version) {
            return version > other.version;
        }
        return failing != other.failing ? other.failing : reason.compareTo(other.reason) > 0;
    }
}
