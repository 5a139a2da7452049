// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.ownership;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.NotReady;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.view.TableStatus;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;

/**
 * Decides whether this node may answer from its copies of the cluster's data. Thread-safe; reads take no lock.
 *
 * <p>The other nodes do not wait for a paused process, so each pause ends an <em>epoch</em>, and nothing that was copied
 * in an earlier epoch is trusted. A table is current once it has met a majority since the node started and has caught up
 * in this epoch; it reports both to its {@link Copy}. Any other copy remembers the {@link #epoch} in which it began to
 * read, and asks {@link #isCurrent}.
 *
 * <p>This is the node's only pause detector, and it also tells the {@link OwnershipMachine}. A thread that stalls while the
 * others run is reported through {@link Ownership#stalled}. Nothing is current during a stall, and its end is a pause. A node that the {@link LinkMonitor} has withdrawn counts as stalled.
 *
 * <p>A node that sees no other member has nobody to catch up with, so its pauses do not count. A partition does not end
 * an epoch either, because both sides keep serving.
 */
public final class CatchUpTracker {
    /** The most requests that wait for the tables after a pause. Further ones are refused if they need a table. */
    public static final int HELD_MAX = 10_000;

    /** How long after a pause requests wait for the tables. It allows for a slow machine and for a silent member. */
    public static final Duration HOLD = Duration.ofSeconds(5);

    /** After two seconds of silence a node may be declared dead, however long the peer timeout is. */
    private static final Duration PAUSE_MAX = Duration.ofMillis(1_500);

    /** Shorter gaps between ticks are normal on a busy machine, whatever the peer timeout is. */
    private static final Duration PAUSE_MIN = Duration.ofMillis(150);

    private static final Duration TICK_INTERVAL_MAX = Duration.ofMillis(100);
    private static final Duration RETRY_AFTER = Duration.ofMillis(500);
    private static final int NEVER = -1;

    private final Ownership ownership;

    /** A longer gap between two ticks may have cost this node writes. */
    private final long writesWaitNanos;

    /** A longer gap between two ticks ends the epoch. */
    private final long pauseNanos;

    private final Scheduler timer;
    private final LongSupplier ticker;
    private final List<Copy> copies = new CopyOnWriteArrayList<>();
    private final List<String> stalledThreads = new CopyOnWriteArrayList<>();

    /** The lock also guards the changes of the following fields. */
    @GuardedBy("this")
    private final Queue<CompletableFuture<Void>> held = new ArrayDeque<>();

    /** Why this node has withdrawn from its cluster, if it has. */
    private volatile Optional<String> withdrawal = Optional.empty();

    private volatile long epoch;
    private volatile boolean holding;

    @GuardedBy("this")
    private long holdUntilNanos;

    /** Written last and read first, so that no reader sees the end of a pause without the new epoch. */
    private volatile long tickedNanos;

    CatchUpTracker(Ownership ownership, Duration peerTimeout, Scheduler timer, LongSupplier ticker) {
        this.ownership = ownership;
        // Other nodes wait one peer timeout for a write. The margin allows for the time that it spends in transit.
        this.writesWaitNanos = Math.max(PAUSE_MIN.toNanos(), peerTimeout.toNanos() / 8 * 7);
        this.pauseNanos = Math.min(writesWaitNanos, PAUSE_MAX.toNanos());
        this.timer = timer;
        this.ticker = ticker;
        this.tickedNanos = ticker.getAsLong();
    }

    /**
     * Starts tracking this node's copy of a replicated table.
     *
     * @param subject a plural noun, for error messages
     * @param catchUp runs on the scheduler after each pause
     */
    public Copy track(String subject, Runnable catchUp) {
        Copy copy = new Copy(subject, catchUp);
        copies.add(copy);
        return copy;
    }

    /** Returns the longest time that may pass between two ticks of a process that is running. */
    Duration tickInterval() {
        return Duration.ofNanos(Math.min(TICK_INTERVAL_MAX.toNanos(), writesWaitNanos / 4));
    }

    /** Returns the time since the last tick, if the other nodes may not have waited that long for this one. */
    Optional<Duration> pauseBefore(long nowNanos) {
        long gapNanos = nowNanos - tickedNanos;
        return gapNanos > writesWaitNanos ? Optional.of(Duration.ofNanos(gapNanos)) : Optional.empty();
    }

    /** Returns true during a stall, and from a {@linkplain #pauseBefore pause} until the next tick. */
    boolean mayMissWrites() {
        return isStalled() || ticker.getAsLong() - tickedNanos > writesWaitNanos;
    }

    /** Reports that the process was running at a time. A long gap between two calls is a pause. */
    synchronized void tick(long nowNanos) {
        if (isPause(nowNanos)) {
            beginEpoch(nowNanos);
        }
        tickedNanos = nowNanos;
        updateHold();
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // written under the lock
    private synchronized void beginEpoch(long nowNanos) {
        holding = true;
        holdUntilNanos = nowNanos + HOLD.toNanos();
        epoch++;
        copies.forEach(copy -> timer.execute(copy.catchUp));
    }

    void stalled(String thread) {
        stalledThreads.add(thread);
    }

    void recovered(String thread) {
        beginEpoch(ticker.getAsLong());
        stalledThreads.remove(thread);
    }

    void withdraw(String reason) {
        withdrawal = Optional.of(reason);
    }

    void rejoin() {
        beginEpoch(ticker.getAsLong());
        withdrawal = Optional.empty();
    }

    boolean isWithdrawn() {
        return withdrawal.isPresent();
    }

    boolean hasStalledThread() {
        return !stalledThreads.isEmpty();
    }

    /** Returns true while a thread that the data depends on makes no progress, or this node has withdrawn. */
    public boolean isStalled() {
        return hasStalledThread() || isWithdrawn();
    }

    /** @throws NotReady while this node {@linkplain #isStalled is stalled} */
    public void checkNotStalled() {
        withdrawal.ifPresent(reason -> {
            throw new NotReady(reason + "; retry on another node", Optional.empty());
        });
        if (hasStalledThread()) {
            throw new NotReady(
                    "this node's data may be outdated, because these threads have stalled: "
                            + String.join(", ", stalledThreads) + "; retry on another node",
                    Optional.empty());
        }
    }

    /** After a pause, requests that waited in sockets may be served before the next tick. */
    private boolean isPause(long nowNanos) {
        return nowNanos - tickedNanos > pauseNanos
                && ownership.view().reachable().size() > 1;
    }

    /** Returns the number of pauses that this node has noticed. */
    public long epoch() {
        return epoch;
    }

    /** Returns true if the process has been neither paused nor stalled since an epoch began. */
    public boolean isCurrent(long copiedIn) {
        return !isStalled() && !isPause(ticker.getAsLong()) && copiedIn == epoch;
    }

    /** Returns true after a pause, until the tables have caught up or {@link #HOLD} has passed. Requests should then {@link #hold}. */
    public boolean isHolding() {
        return isPause(ticker.getAsLong()) || holding;
    }

    /**
     * Delays a request while the tables catch up, which usually takes two round trips, so that a pause causes no errors.
     * The request must still check the copies that it uses.
     *
     * @param patience ends the wait early, if the request has a deadline
     * @return completes on the scheduler, or at once; never fails
     */
    public synchronized CompletionStage<Void> hold(Optional<Duration> patience) {
        if (!isHolding() || held.size() >= HELD_MAX) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> released = new CompletableFuture<>();
        held.add(released);
        patience.filter(wait -> wait.compareTo(HOLD) < 0)
                .ifPresent(wait -> timer.after(wait, () -> released.complete(null)));
        return released;
    }

    /** Returns true until the last request has left the {@link #hold}. */
    synchronized boolean hasHeldRequests() {
        return !held.isEmpty();
    }

    private synchronized void updateHold() {
        if (holding
                && (ticker.getAsLong() - holdUntilNanos >= 0
                        || copies.stream().allMatch(copy -> copy.caughtUpIn == epoch))) {
            holding = false;
        }
        if (!holding && !held.isEmpty()) {
            timer.execute(this::releaseNext);
        }
    }

    /** Releases one request per task, because a scheduler that is kept from ticking looks like another pause. */
    private void releaseNext() {
        CompletableFuture<Void> next;
        synchronized (this) {
            next = isHolding() ? null : held.poll();
        }
        if (next != null) {
            next.complete(null);
            timer.execute(this::releaseNext);
        }
    }

    /** The freshness of one replicated table on this node. */
    public final class Copy implements TableStatus {
        private final String subject;
        private final Runnable catchUp;

        /** The value of {@link Voters#mergers} when this node last had the data of a majority. */
        private volatile int metMajorityAt;

        private volatile long caughtUpIn = epoch;

        private Copy(String subject, Runnable catchUp) {
            this.subject = subject;
            this.catchUp = catchUp;
            this.metMajorityAt = ownership.quorum().isOnly(ownership.view().self())
                    ? ownership.voters().mergers()
                    : NEVER;
        }

        /** Reports that the copy has the data of a majority, as of a value of {@link Voters#mergers}. */
        public void metMajority(int mergers) {
            metMajorityAt = mergers;
        }

        /** Reports that the copy has what it missed before an epoch began. */
        public void caughtUp(long inEpoch) {
            if (caughtUpIn != inEpoch) {
                caughtUpIn = inEpoch;
                updateHold();
            }
        }

        /** Returns true if the copy has every change that a majority acknowledged before this node started. */
        public boolean hasMetMajority() {
            return metMajorityAt == ownership.voters().mergers();
        }

        @Override
        public boolean isCatchingUp() {
            return !CatchUpTracker.this.isCurrent(caughtUpIn);
        }

        @Override
        public boolean isCurrent() {
            return hasMetMajority() && !isCatchingUp();
        }

        /** Returns true if reads of the copy are answered, at once or after a {@link #hold}. */
        public boolean isAvailable() {
            return hasMetMajority() && (isHolding() || !isCatchingUp());
        }

        @Override
        public void checkCurrent() {
            if (!isCurrent()) {
                throw new NotReady(whyOutdated(), Optional.of(RETRY_AFTER));
            }
        }

        private String whyOutdated() {
            ClusterView view = ownership.view();
            if (hasMetMajority()) {
                return "this node was paused and has not caught up yet, so its " + subject
                        + " may be outdated; retry later or on another node";
            }
            return view.isJoining(view.self())
                    ? "node is still loading the cluster's " + subject
                    : "this node has not met a majority since it started, so its " + subject + " may be outdated"
                            + ownership.quorum().advice();
        }
    }
}
