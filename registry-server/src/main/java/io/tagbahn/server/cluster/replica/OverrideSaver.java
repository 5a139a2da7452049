// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.replica;

import io.tagbahn.server.store.Now;
import io.tagbahn.server.store.OperatorOverrides;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Decides when the status overrides are written to disk, and retries failed writes. Confined to the store's writer. */
final class OverrideSaver {

    /** The time between writes if only the time at which an instance was last seen has changed. */
    private static final Duration SIGHTINGS_INTERVAL = Duration.ofSeconds(10);

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    private final OperatorOverrides overrides;
    private final OverrideStore disk;
    private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
    private long savedChanges;
    private long savedSightings;
    private long savedNanos;

    /** @param overrides as they are on disk */
    OverrideSaver(OperatorOverrides overrides, OverrideStore disk, Now now) {
        this.overrides = overrides;
        this.disk = disk;
        markSaved(now);
    }

    /** Returns a stage that completes once the current overrides are on disk. */
    CompletionStage<Void> save(Now now) {
        if (overrides.changes() != savedChanges || last.isCompletedExceptionally()) {
            write(now);
        }
        return last;
    }

    void tick(Now now) {
        long elapsedNanos = now.nanos() - savedNanos;
        boolean due = last.isCompletedExceptionally()
                ? elapsedNanos >= RETRY_INTERVAL.toNanos()
                : overrides.changes() != savedChanges
                        || (overrides.sightings() != savedSightings && elapsedNanos >= SIGHTINGS_INTERVAL.toNanos());
        if (due) {
            write(now);
        }
    }

    /** Writes whatever is not on disk yet. */
    void flush(Now now) {
        if (overrides.changes() != savedChanges
                || overrides.sightings() != savedSightings
                || last.isCompletedExceptionally()) {
            write(now);
        }
    }

    private void write(Now now) {
        markSaved(now);
        last = disk.save(overrides.snapshot(now)).toCompletableFuture();
    }

    private void markSaved(Now now) {
        savedChanges = overrides.changes();
        savedSightings = overrides.sightings();
        savedNanos = now.nanos();
    }
}
