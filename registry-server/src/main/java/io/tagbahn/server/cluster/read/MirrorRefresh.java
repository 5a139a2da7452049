// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.server.cluster.ClusterConfig;
import io.tagbahn.server.cluster.ownership.ClusterContext;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the age of stale reads from a {@link RecordMirror}. The mirror's long polls cannot tell a node without changes
 * from one that has stopped, so the mirror must catch up now and then while it is being read. Thread-safe.
 */
final class MirrorRefresh {
    private static final long RECENT_NANOS = ClusterConfig.STALE_READ_MAX.toNanos();

    private static final CompletionStage<Duration> RECENT = CompletableFuture.completedFuture(Duration.ZERO);

    private final ClusterContext context;
    private final Supplier<CompletionStage<Boolean>> catchUp;

    /** When the last successful catch-up started. */
    private volatile long confirmedNanos;

    /** Completes when the running catch-up ends or is overdue. Guarded by this. */
    private @Nullable CompletableFuture<Void> running;

    /** @param catchUp returns false if too many nodes did not respond */
    MirrorRefresh(ClusterContext context, Supplier<CompletionStage<Boolean>> catchUp) {
        this.context = context;
        this.catchUp = catchUp;
        this.confirmedNanos = context.nowNanos() - RecordMirror.STALE_MAX.toNanos();
    }

    /** See {@link RecordMirror#refresh}. */
    CompletionStage<Duration> request() {
        long arrivalNanos = context.nowNanos();
        long ageNanos = arrivalNanos - confirmedNanos;
        if (ageNanos <= RECENT_NANOS / 2) {
            return RECENT;
        }
        // Start before the bound is reached, so that steady readers never wait.
        CompletionStage<Void> ended = start();
        return ageNanos <= RECENT_NANOS ? RECENT : ended.thenApply(done -> lag(arrivalNanos));
    }

    private Duration lag(long arrivalNanos) {
        long ageNanos = arrivalNanos - confirmedNanos;
        // A mirror that is further behind than its own limit refuses reads.
        return Duration.ofNanos(ageNanos <= RECENT_NANOS ? 0 : Math.min(ageNanos, RecordMirror.STALE_MAX.toNanos()));
    }

    private CompletionStage<Void> start() {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        synchronized (this) {
            if (running != null) {
                return running;
            }
            running = ended;
        }
        long startNanos = context.nowNanos();
        Scheduler.Scheduled overdue = context.timer().after(ClusterConfig.STALE_READ_MAX, () -> ended.complete(null));
        catchUp.get().whenComplete((isConfirmed, error) -> {
            overdue.cancel();
            synchronized (this) {
                if (error == null && isConfirmed) {
                    confirmedNanos = startNanos;
                }
                running = null;
            }
            ended.complete(null);
        });
        return ended;
    }
}
