// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

/**
 * The versioned result of an instance's health checks.
 *
 * @param reason why the instance is failing; otherwise empty
 * @param version the higher one wins, whatever the order of delivery; 0 if there is no verdict
 */
public record HealthVerdict(boolean failing, String reason, long version) {

    /** No verdict. */
    public static final HealthVerdict NONE = new HealthVerdict(false, "", 0);

    public HealthVerdict {
        if (version < 0) {
            throw new IllegalArgumentException("version must be at least 0, got " + version);
        }
    }

    /**
     * Returns true if this verdict wins over another. On equal versions the passing one wins, because it does no harm.
     */
    public boolean supersedes(HealthVerdict other) {
        return version != other.version ? version > other.version : other.failing && !failing;
    }
}
