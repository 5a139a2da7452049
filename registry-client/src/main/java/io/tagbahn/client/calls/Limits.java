// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Validates configuration values. Errors name the key, the allowed range and the value. */
final class Limits {

    static final Duration TIME_MIN = Duration.ofMillis(1);
    static final Duration TIME_MAX = Duration.ofHours(1);

    private Limits() {}

    /** Returns the timeout of one call. Beyond 73 years, its deadline would overflow, and it never ends either way. */
    static Duration usable(Duration timeout) {
        return Duration.ofNanos(Math.min(Math.max(0, TimeUnit.NANOSECONDS.convert(timeout)), Long.MAX_VALUE / 4));
    }

    static void check(String key, Duration value, Duration min, Duration max) {
        if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
            throw new IllegalArgumentException(key + " must be between " + min + " and " + max + ", got " + value);
        }
    }

    static void check(String key, long value, long min, long max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(key + " must be between " + min + " and " + max + ", got " + value);
        }
    }

    static void check(String key, double value, double min, double max) {
        if (!(value >= min && value <= max)) { // also rejects NaN
            throw new IllegalArgumentException(key + " must be between " + min + " and " + max + ", got " + value);
        }
    }
}
