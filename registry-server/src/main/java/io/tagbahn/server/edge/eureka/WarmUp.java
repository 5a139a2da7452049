// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.eureka;

import io.tagbahn.model.NotReady;
import io.tagbahn.server.service.gateway.MirroredInstance;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Withholds listings after a restart that lost the leases, until the services have had time to register again. Eureka's
 * clients keep their copy of the registry on an error, but replace it with whatever list they get. Thread-safe.
 */
final class WarmUp {

    private final LongSupplier ticker;
    private final long survivorsBeforeMillis;
    private final Duration duration;
    private volatile long endNanos;
    private volatile boolean leasesSurvived;

    /** @param lastRun a time at which the node ran before. A new node does not wait */
    WarmUp(Duration duration, Optional<Instant> lastRun, Instant now, LongSupplier ticker) {
        this.ticker = ticker;
        this.survivorsBeforeMillis = Math.max(
                lastRun.orElse(Instant.EPOCH).toEpochMilli(),
                now.minus(duration).toEpochMilli());
        this.duration = lastRun.isPresent() ? duration : Duration.ZERO;
        begin();
    }

    /** Starts the wait over. Services cannot register before the node has joined its cluster. */
    void begin() {
        endNanos = ticker.getAsLong() + duration.toNanos();
    }

    /**
     * Ends the wait if another node has kept a lease since this one last ran, or for as long as the wait. A younger lease
     * proves nothing: its node may have restarted just before this one. A generation is the time of the registration.
     */
    void loaded(List<MirroredInstance> instances) {
        if (instances.stream()
                .map(MirroredInstance::registration)
                .anyMatch(each -> !each.persistent() && each.generation() < survivorsBeforeMillis)) {
            leasesSurvived = true;
        }
    }

    /** Returns true while an instance may be missing only because the registry has lost its lease. */
    boolean isWaiting() {
        return endNanos - ticker.getAsLong() > 0 && !leasesSurvived;
    }

    /** @throws NotReady while listings are withheld */
    void check() {
        long leftNanos = endNanos - ticker.getAsLong();
        if (isWaiting()) {
            throw new NotReady(
                    "the registry has restarted, and waits for services to register again (compat.eureka-warm-up)",
                    Optional.of(Duration.ofNanos(leftNanos)));
        }
    }
}
