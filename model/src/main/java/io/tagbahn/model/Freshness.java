// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.time.Duration;

/**
 * The age of a result at the time it was returned.
 *
 * @param age time since the registry produced the result; zero if it was fetched for this call
 * @param stale whether it is a cached result, used because the registry could not respond, and so may be out of date
 */
public record Freshness(Duration age, boolean stale) {

    /** The freshness of a result fetched for this call. */
    public static final Freshness NOW = new Freshness(Duration.ZERO, false);

    public Freshness {
        if (age.isNegative()) {
            throw new IllegalArgumentException("age must be at least 0, got " + age);
        }
    }
}
