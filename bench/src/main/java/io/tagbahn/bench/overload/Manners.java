// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.overload;

/** The retry behaviour of the simulated callers. */
public enum Manners {
    /** Never retries. */
    QUIET,
    /** Ignores the overload contract: sends no deadline and retries immediately, up to three times. */
    NAIVE,
    /**
     * Follows the overload contract like the client library: sends its deadline, honours retry-after, has a retry
     * budget, and throttles itself.
     */
    OBEDIENT;

    boolean sendsDeadline() {
        return this != NAIVE;
    }
}
