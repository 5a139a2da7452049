// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import java.time.Duration;

/**
 * A pause of lease expiry by self-preservation, as it was when it started.
 *
 * @param silent the leases that had lost their heartbeats; an estimate on a large node
 * @param total all of the namespace's leases on the node
 * @param limit the longest time for which those leases can be kept
 */
public record ExpiryPause(Cause cause, int silent, int total, Duration limit) {

    /** Why the silent instances may be alive. */
    public enum Cause {
        /** They are so many that a network fault is likelier. */
        MASS_LOSS,
        /** See {@link Lateness}. */
        LATENESS
    }
}
