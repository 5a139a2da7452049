// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.history;

import java.util.Locale;

/** A closed interval of time since the history began. */
record Interval(long startNanos, long endNanos) {

    /** The end of something that has not ended. */
    static final long NEVER = Long.MAX_VALUE;

    boolean overlaps(Interval other) {
        return startNanos <= other.endNanos && other.startNanos <= endNanos;
    }

    /** Returns true if this interval ended before the other began. */
    boolean precedes(Interval other) {
        return endNanos < other.startNanos;
    }

    static String seconds(long nanos) {
        return String.format(Locale.ROOT, "%.3f s", nanos / 1e9);
    }

    @Override
    public String toString() {
        return endNanos == NEVER ? "from " + seconds(startNanos) : seconds(startNanos) + " to " + seconds(endNanos);
    }
}
