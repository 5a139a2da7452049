// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.config;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The bounds of timeouts and other times. */
public final class Limits {

    public static final Duration TIME_MIN = Duration.ofMillis(1);
    public static final Duration TIME_MAX = Duration.ofHours(1);

    private Limits() {}

    /** Returns the timeout of one call. Beyond 73 years, its deadline would overflow, and it never ends either way. */
    public static Duration usable(Duration timeout) {
        return Duration.ofNanos(Math.min(Math.max(0, TimeUnit.NANOSECONDS.convert(timeout)), Long.MAX_VALUE / 4));
    }
}
