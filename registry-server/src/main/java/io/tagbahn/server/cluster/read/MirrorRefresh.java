// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.server.cluster.ClusterConfig;
import io.tagbahn.server.cluster.ownership.ClusterContext;
import io.tagbahn.server.protocol.MirrorLag;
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

    /** How often a mirror that nobody reads catches up, so that it can tell its age once it is cut off. */
    private static final Duration IDLE_INTERVAL = Duration.ofSeconds(10);

    private final ClusterContext context;
    private final Supplier<CompletionStage<?>> catchUp;

    /** When the last catch-up started that found every write of a majority. */
    private volatile long confirmedNanos;

    /** When the last catch-up started, whatever it found. */
    private volatile long triedNanos;

    private volatile boolean hadMajority = true;

    /** Completes when the running catch-up ends or is overdue. */
    @GuardedBy("this")
    private @Nullable CompletableFuture<Void> running;

    MirrorRefresh(ClusterContext context, Supplier<CompletionStage<?>> catchUp) {
        this.context = context;
        this.catchUp = catchUp;
        this.confirmedNanos = context.nowNanos() - RecordMirror.STALE_MAX.toNanos();
        this.triedNanos = confirmedNanos;
    }

    /**
     * Records the outcome of a catch-up. Only the mirror's scheduler may call this.
     *
     * @param coversAll whether the mirror has every write that the reachable nodes had acknowledged at the start
     */
    void caughtUp(long startNanos, boolean coversAll, boolean majority) {
        triedNanos = startNanos;
        hadMajority = majority;
        if (coversAll && majority) {
            confirmedNanos = startNanos;
        }
    }

    boolean isConfirmedSince(long nanos) {
        return confirmedNanos - nanos >= 0;
    }

    /** Returns true if no catch-up has started for a long time. */
    boolean isIdle() {
        return context.nowNanos() - triedNanos > IDLE_INTERVAL.toNanos();
    }

    /** See {@link RecordMirror#refresh}. */
    CompletionStage<MirrorLag> request() {
        long arrivalNanos = context.nowNanos();
        long ageNanos = arrivalNanos - confirmedNanos;
        if (ageNanos > RECENT_NANOS) {
            return start().thenApply(done -> staleness(arrivalNanos));
        }
        if (ageNanos > RECENT_NANOS / 2) {
            start(); // before the bound is reached, so that steady readers never wait
        }
        return CompletableFuture.completedFuture(staleness(arrivalNanos));
    }

    MirrorLag staleness(long arrivalNanos) {
        long ageNanos = arrivalNanos - confirmedNanos;
        return new MirrorLag(Duration.ofNanos(ageNanos <= RECENT_NANOS ? 0 : ageNanos), hadMajority);
    }

    private CompletionStage<Void> start() {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        synchronized (this) {
            if (running != null) {
                return running;
            }
            running = ended;
        }
        Scheduler.Scheduled overdue = context.timer().after(ClusterConfig.STALE_READ_MAX, () -> ended.complete(null));
        catchUp.get().whenComplete((done, error) -> {
            overdue.cancel();
            synchronized (this) {
                running = null;
            }
            ended.complete(null);
        });
        return ended;
    }
}
