// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.client.internal.config.Limits;
import io.tagbahn.client.internal.config.Ranges;
import io.tagbahn.model.Locality;
import java.time.Duration;

/**
 * Load-balancing settings of a {@link Caller}: how calls are spread over the healthy hosts. A value outside its range
 * causes an {@link IllegalArgumentException}.
 *
 * @param choice the load-balancing algorithm; default {@link Choice#BALANCED}
 * @param here the caller's locality; {@link Locality#UNKNOWN} (the default) treats all hosts as equally near
 * @param spillOver whether calls go to more distant hosts of the same provider and preference when they queue at the
 *     nearest, and to any host when the nearest fail or reject them; if false, the nearest take all calls; default true
 * @param slowStart time for a new or returning host to ramp up to its full share; 0 to 1 h, default 10 s
 * @param keepWhenEmpty how long known hosts are retained if the registry returns an empty list, or may have forgotten
 *     some during an outage. It does not apply to a host that has deregistered or is drained; 0 to 1 h, default 30 s (one default lease)
 */
public record SpreadConfig(
        Choice choice, Locality here, boolean spillOver, Duration slowStart, Duration keepWhenEmpty) {

    /** The load-balancing algorithm. */
    public enum Choice {
        /**
         * The nearest hosts with spare capacity share the calls by weight. A host gets less if it fails, or if it is much
         * slower than the hosts that hold most of the weight. Being fast earns it nothing.
         */
        BALANCED,
        /** A random host by weight, ignoring locality and load. Useful as a baseline for comparisons. */
        RANDOM
    }

    public SpreadConfig {
        Ranges.check("spread.slowStart", slowStart, Duration.ZERO, Limits.TIME_MAX);
        Ranges.check("spread.keepWhenEmpty", keepWhenEmpty, Duration.ZERO, Limits.TIME_MAX);
    }

    /** Returns the defaults, which are listed with the record's components. */
    public static SpreadConfig defaults() {
        return new SpreadConfig(
                Choice.BALANCED, Locality.UNKNOWN, true, Duration.ofSeconds(10), Duration.ofSeconds(30));
    }

    public SpreadConfig chosenBy(Choice newChoice) {
        return new SpreadConfig(newChoice, here, spillOver, slowStart, keepWhenEmpty);
    }

    public SpreadConfig near(Locality newHere) {
        return new SpreadConfig(choice, newHere, spillOver, slowStart, keepWhenEmpty);
    }

    public SpreadConfig withSpillOver(boolean newSpillOver) {
        return new SpreadConfig(choice, here, newSpillOver, slowStart, keepWhenEmpty);
    }

    public SpreadConfig withSlowStart(Duration newDuration) {
        return new SpreadConfig(choice, here, spillOver, newDuration, keepWhenEmpty);
    }

    public SpreadConfig withKeepWhenEmpty(Duration newDuration) {
        return new SpreadConfig(choice, here, spillOver, slowStart, newDuration);
    }
}
