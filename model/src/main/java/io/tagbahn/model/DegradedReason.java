// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

/** The reason why a result is degraded. Constants are ordered by severity; if several apply, the worst is reported. */
public enum DegradedReason {
    /** The result is not degraded. */
    NONE,
    /**
     * Nothing that is registered is missing, but the result may include dead instances. Either self-preservation pauses
     * lease expiry, or the result has {@linkplain ImportMetadata#UNCONFIRMED unconfirmed copies}.
     */
    EXPIRY_PAUSED,
    /** Live instances may be missing, and dead ones may be included. An empty result proves nothing. */
    INCOMPLETE;

    /** Returns the reason to assume if only the {@code degraded} flag is known, as in a response from an older node. */
    public static DegradedReason assumed(boolean degraded) {
        return degraded ? INCOMPLETE : NONE;
    }

    /** Returns the reason for a result that combines results with this and the other reason. */
    public DegradedReason worst(DegradedReason other) {
        return compareTo(other) >= 0 ? this : other;
    }

    public boolean isDegraded() {
        return this != NONE;
    }

    /**
     * Checks that a {@code degraded} flag agrees with this reason.
     *
     * @throws IllegalArgumentException if it does not
     */
    public void checkFlag(boolean degraded) {
        if (degraded != isDegraded()) {
            throw new IllegalArgumentException("degraded is " + degraded + ", but degradedReason is " + this);
        }
    }
}
