// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.leases;

import java.time.InstantSource;

/**
 * Issues the strictly increasing generations that order a client's registrations: the clock in milliseconds, or the
 * previous generation plus one if the clock has not advanced.
 */
final class Generations {

    private final InstantSource clock;
    private long last;

    Generations(InstantSource clock) {
        this.clock = clock;
    }

    synchronized long next() {
        last = Math.max(last + 1, clock.millis());
        return last;
    }

    /** Ensures that the next generation is greater than {@code known}. */
    synchronized void raise(long known) {
        last = Math.max(last, known);
    }
}
