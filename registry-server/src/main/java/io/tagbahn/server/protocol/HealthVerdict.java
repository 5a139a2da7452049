// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

/**
 * What the checks of an instance came to, so far.
 *
 * @param reason why it fails, or nothing
 * @param version a higher one stands over a lower one, whatever way they took; 0 where nothing was ever found out
 */
public record HealthVerdict(boolean failing, String reason, long version) {

    /** Nothing is known. */
    public static final HealthVerdict NONE = new HealthVerdict(false, "", 0);

    public HealthVerdict {
        if (version < 0) {
            throw new IllegalArgumentException("version " + version + " < 0");
        }
    }

    /** Whether this one stands; of two that were found at one time the one that does no harm. */
    public boolean standsOver(HealthVerdict other) {
        return version != other.version ? version > other.version : other.failing && !failing;
    }
}
