// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.eureka;

import io.tagbahn.model.NotReady;
import io.tagbahn.server.service.MirroredInstance;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Withholds listings after a restart that lost the leases, until the services have had time to register again. Eureka's
 * clients keep their copy of the registry on an error, but replace it with whatever list they get. Thread-safe.
 */
final class WarmUp {

    private final LongSupplier ticker;
    private final long startedMillis;
    private final Duration duration;
    private volatile long endNanos;
    private volatile boolean leasesSurvived;

    /** @param duration zero if the node has never run before */
    WarmUp(Duration duration, LongSupplier ticker, long startedMillis) {
        this.ticker = ticker;
        this.startedMillis = startedMillis;
        this.duration = duration;
        begin();
    }

    /** Starts the wait over. Services cannot register before the node has joined its cluster. */
    void begin() {
        endNanos = ticker.getAsLong() + duration.toNanos();
    }

    /** Ends the wait if another node has kept a lease from before this process started. */
    void loaded(List<MirroredInstance> instances) {
        if (instances.stream()
                .map(MirroredInstance::registration)
                .anyMatch(each -> !each.persistent() && each.generation() < startedMillis)) {
            leasesSurvived = true;
        }
    }

    /** @throws NotReady while listings are withheld */
    void check() {
        long leftNanos = endNanos - ticker.getAsLong();
        if (leftNanos > 0 && !leasesSurvived) {
            throw new NotReady(
                    "the registry has restarted, and waits for services to register again (compat.eureka-warm-up)",
                    Optional.of(Duration.ofNanos(leftNanos)));
        }
    }
}
