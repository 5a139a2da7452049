// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router;

/**
 * Calls per second to one target, through one router. A second's worth may arrive at once. Zero means no limit.
 *
 * @param perCaller the limit for each caller
 * @param total the limit for all callers together
 */
public record RateLimit(int perCaller, int total) {

    public static final int MAX = 10_000_000;
    public static final RateLimit NONE = new RateLimit(0, 0);

    public RateLimit {
        if (perCaller < 0 || perCaller > MAX || total < 0 || total > MAX) {
            throw new IllegalArgumentException(
                    "rate limits must be between 0 and " + MAX + ", got " + perCaller + " and " + total);
        }
    }
}
