// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.overload;

import java.time.Duration;

/**
 * A command for the load generator.
 *
 * @param perSecond the offered rate; 0 for a closed loop with {@code inFlight} calls per connection
 * @param after the length of a second phase at {@code afterPerSecond}, which follows immediately
 */
record OfferedLoad(
        Duration length, double perSecond, int inFlight, Duration after, double afterPerSecond, Manners manners) {

    static OfferedLoad closed(Duration length, int inFlight) {
        return new OfferedLoad(length, 0, inFlight, Duration.ZERO, 0, Manners.QUIET);
    }

    static OfferedLoad open(Duration length, double perSecond, Duration after, double afterPerSecond, Manners manners) {
        return new OfferedLoad(length, perSecond, 0, after, afterPerSecond, manners);
    }

    OfferedLoad closedForAsLong(int calls) {
        return new OfferedLoad(length, 0, calls, after, 0, Manners.QUIET);
    }

    boolean isClosed() {
        return inFlight > 0;
    }

    String line() {
        return length.toMillis() + " " + perSecond + " " + inFlight + " " + after.toMillis() + " " + afterPerSecond
                + " " + manners;
    }

    static OfferedLoad of(String line) {
        String[] words = line.split(" ", -1);
        return new OfferedLoad(
                Duration.ofMillis(Long.parseLong(words[0])),
                Double.parseDouble(words[1]),
                Integer.parseInt(words[2]),
                Duration.ofMillis(Long.parseLong(words[3])),
                Double.parseDouble(words[4]),
                Manners.valueOf(words[5]));
    }
}
