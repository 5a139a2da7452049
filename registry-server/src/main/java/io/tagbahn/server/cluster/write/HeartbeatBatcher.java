// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.write;

import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.NotReady;
import io.tagbahn.server.store.Utf8;
import io.tagbahn.server.trace.Span;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Batches the heartbeats of many callers, so that each home gets one message for all of them. Thread-safe.
 *
 * <p>Renewing a lease costs far less than a message, and a lease of seconds can wait for milliseconds. Batching starts
 * at about 500 calls a second. It pauses if nothing arrives in the second half of a wait: then heartbeats have become
 * rare, or callers wait for a response before they send more.
 *
 * <p>A hung home delays each batch by one timeout until it counts as stalled.
 */
final class HeartbeatBatcher {

    /** The longest time a heartbeat waits for its batch. */
    static final Duration WAIT = Duration.ofMillis(50);
    /** Heartbeats within one {@link #WAIT} above which batching starts. */
    static final int BATCHING_THRESHOLD = 24;
    /** Maximum bytes of leases in a batch. This fits into the smallest configurable frame. */
    static final int BYTES_MAX = 56_000;
    /** Maximum calls in a batch. Each takes a slot in a node's write queue. */
    static final int CALLS_MAX = 200;
    /** Maximum leases of a call that is batched. A larger call is sent separately. */
    static final int LEASES_MAX = 50;
    /** How long batching pauses after a wait that gained nothing. */
    static final Duration PAUSE = Duration.ofSeconds(2);

    private static final long WAIT_NANOS = WAIT.toNanos();
    /** A call with less time left is not batched, so that it neither waits nor shortens the deadline of others. */
    private static final long LEFT_NANOS_MIN = 10 * WAIT_NANOS;

    /**
     * An upper bound on a lease's encoded size without its id. It also keeps a batch to 1,000 leases, which is a short
     * write.
     */
    private static final int LEASE_BYTES = 56;

    private final Homes homes;
    private final Scheduler timer;
    private final LongSupplier ticker;

    // Written under this object's lock; may be read without it.
    private volatile @Nullable Batch open;
    private boolean batching;
    private boolean closed;
    private long windowStartNanos;
    private int callsInWindow;

    /** Sends renewals to the homes. */
    @FunctionalInterface
    interface Homes {
        CompletionStage<HeartbeatVotes> renew(List<LeaseRef> leases, long deadlineNanos);
    }

    private static final class Batch {
        private final List<LeaseRef> leases = new ArrayList<>();
        private final CompletableFuture<HeartbeatVotes> votes = new CompletableFuture<>();
        private Scheduler.Scheduled end = () -> {};
        private int calls;
        private int bytes;
        private long deadlineNanos;
        private long firstNanos;
        private long lastNanos;
    }

    HeartbeatBatcher(Homes homes, Scheduler timer, LongSupplier ticker) {
        this.homes = homes;
        this.timer = timer;
        this.ticker = ticker;
        this.windowStartNanos = ticker.getAsLong();
    }

    /** Renews leases. The votes may also cover other leases of the same batch. */
    CompletionStage<HeartbeatVotes> renew(List<LeaseRef> leases, long deadlineNanos) {
        long nowNanos = ticker.getAsLong();
        // A traced call is not batched, so that its trace shows its own messages.
        boolean mayWait =
                leases.size() <= LEASES_MAX && deadlineNanos - nowNanos >= LEFT_NANOS_MIN && Span.current() == null;
        if (!mayWait || !isBatching(nowNanos)) {
            return homes.renew(leases, deadlineNanos);
        }
        int bytes = 0;
        for (LeaseRef lease : leases) {
            bytes += LEASE_BYTES + Utf8.length(lease.instanceId().value());
        }
        Batch full = null;
        Batch joined;
        synchronized (this) {
            if (closed) {
                return CompletableFuture.failedFuture(new NotReady("the node is stopping", Optional.empty()));
            }
            joined = open;
            if (joined == null || joined.calls == CALLS_MAX || joined.bytes + bytes > BYTES_MAX) {
                full = joined;
                joined = begin(nowNanos, deadlineNanos);
            }
            joined.leases.addAll(leases);
            joined.calls++;
            joined.bytes += bytes;
            joined.lastNanos = nowNanos;
            joined.deadlineNanos += Math.min(0, deadlineNanos - joined.deadlineNanos);
        }
        if (full != null) {
            full.end.cancel();
            send(full);
        }
        return joined.votes;
    }

    private synchronized boolean isBatching(long nowNanos) {
        if (!batching && nowNanos - windowStartNanos >= 0) {
            if (nowNanos - windowStartNanos > WAIT_NANOS) {
                windowStartNanos = nowNanos;
                callsInWindow = 0;
            }
            batching = ++callsInWindow > BATCHING_THRESHOLD;
        }
        return batching;
    }

    private Batch begin(long nowNanos, long deadlineNanos) {
        Batch batch = new Batch();
        batch.firstNanos = nowNanos;
        batch.deadlineNanos = deadlineNanos;
        batch.end = timer.after(WAIT, () -> flush(batch));
        open = batch;
        return batch;
    }

    private void flush(Batch batch) {
        synchronized (this) {
            if (open != batch) {
                return; // already sent because it was full
            }
            open = null;
            if (batch.lastNanos - batch.firstNanos < WAIT_NANOS / 2) {
                batching = false;
                callsInWindow = 0;
                windowStartNanos = ticker.getAsLong() + PAUSE.toNanos();
            }
        }
        send(batch);
    }

    private void send(Batch batch) {
        CompletableFuture.completedStage(batch.leases)
                .thenCompose(leases -> homes.renew(leases, batch.deadlineNanos))
                .handle((votes, error) ->
                        error == null ? batch.votes.complete(votes) : batch.votes.completeExceptionally(error));
    }

    /** Sends the open batch, because the scheduler is about to stop. */
    void close() {
        Batch last;
        synchronized (this) {
            closed = true;
            last = open;
            open = null;
        }
        if (last != null) {
            send(last);
        }
    }
}
