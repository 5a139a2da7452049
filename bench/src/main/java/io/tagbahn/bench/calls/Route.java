// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.calls;

import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.RetryConfig;
import io.tagbahn.client.calls.SpreadConfig;
import io.tagbahn.model.Locality;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/** The policy that selects an instance of the pipeline's next stage. */
public enum Route {
    /** A random instance. */
    RANDOM,
    /** Always the nearest instance, regardless of its state. */
    NEAREST,
    /** The library's default: the nearest instance that has capacity. */
    NEAR;

    CallerConfig config(String zone, Duration timeout) {
        Locality here = new Locality(Optional.empty(), Optional.of(zone), Optional.empty());
        return switch (this) {
            case RANDOM ->
                CallerConfig.unguarded()
                        .withTimeout(timeout)
                        .withSpread(SpreadConfig.defaults().chosenBy(SpreadConfig.Choice.RANDOM));
            case NEAREST ->
                CallerConfig.unguarded()
                        .withTimeout(timeout)
                        .withSpread(SpreadConfig.defaults().near(here).withSpillOver(false));
            case NEAR ->
                CallerConfig.defaults()
                        .withTimeout(timeout)
                        .withRetry(RetryConfig.none()) // one attempt, like the other routes
                        .near(here);
        };
    }

    /** The name used in reports. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
