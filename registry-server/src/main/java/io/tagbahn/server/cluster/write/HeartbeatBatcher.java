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
 * Heartbeats of many callers, gathered so that their homes get one message for all of them.
 *
 * <p>Renewing a lease costs a small part of what a message does, and a lease of seconds can wait for milliseconds.
 * Gathering begins where heartbeats come densely. It ends for a while where none comes in the second half of a wait:
 * then they have become few, or their callers wait for the answers before they send more.
 */
final class HeartbeatBatcher {

    /** How long a heartbeat waits for others at most. */
    static final Duration WAIT = Duration.ofMillis(50);
    /** Heartbeats within one {@link #WAIT} that count as dense. */
    static final int DENSE = 24;
    /** Of leases that go together: they fit into the shortest message that can be set. */
    static final int BYTES_MAX = 56_000;
    /** Calls that go together: each takes a place among the writes that may wait at a node. */
    static final int CALLS_MAX = 200;
    /** Of a call that waits: a longer one is worth messages of its own. */
    static final int LEASES_MAX = 50;
    /** How long nothing is gathered after a wait in vain. */
    static final Duration REST = Duration.ofSeconds(2);

    private static final long WAIT_NANOS = WAIT.toNanos();
    /** A call that has less time left doesn't wait, nor does it cut the time of others short. */
    private static final long LEFT_NANOS_MIN = 10 * WAIT_NANOS;

    /** What a lease takes in a message besides its id, and more: a thousand leases at most make a brief write. */
    private static final int LEASE_BYTES = 56;

    private final Homes homes;
    private final Scheduler timer;
    private final LongSupplier ticker;

    // Guarded by this; whether a batch is open, anybody may see.
    private volatile @Nullable Batch open;
    private boolean gathering;
    private boolean closed;
    private long countedFromNanos;
    private int counted;

    /** How homes are asked. */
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
        this.countedFromNanos = ticker.getAsLong();
    }

    /** What the homes say of these leases, and perhaps of others. */
    CompletionStage<HeartbeatVotes> renew(List<LeaseRef> leases, long deadlineNanos) {
        long nowNanos = ticker.getAsLong();
        // A call that is traced has messages of its own, so that its trace shows them.
        boolean mayWait =
                leases.size() <= LEASES_MAX && deadlineNanos - nowNanos >= LEFT_NANOS_MIN && Span.current() == null;
        if (!mayWait || !isGathering(nowNanos)) {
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

    private synchronized boolean isGathering(long nowNanos) {
        if (!gathering && nowNanos - countedFromNanos >= 0) {
            if (nowNanos - countedFromNanos > WAIT_NANOS) {
                countedFromNanos = nowNanos;
                counted = 0;
            }
            gathering = ++counted > DENSE;
        }
        return gathering;
    }

    private Batch begin(long nowNanos, long deadlineNanos) {
        Batch batch = new Batch();
        batch.firstNanos = nowNanos;
        batch.deadlineNanos = deadlineNanos;
        batch.end = timer.after(WAIT, () -> waited(batch));
        open = batch;
        return batch;
    }

    private void waited(Batch batch) {
        synchronized (this) {
            if (open != batch) {
                return; // it became full just now
            }
            open = null;
            if (batch.lastNanos - batch.firstNanos < WAIT_NANOS / 2) {
                gathering = false;
                counted = 0;
                countedFromNanos = ticker.getAsLong() + REST.toNanos();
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

    /** Sends what waits: the timer is about to end. */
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
