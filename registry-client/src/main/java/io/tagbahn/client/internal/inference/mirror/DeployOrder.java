// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.mirror;

import io.tagbahn.client.internal.transport.PollingContext;
import io.tagbahn.model.Instance;
import java.time.Duration;
import java.util.HashSet;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Preserves the order of a deploy, in which new hosts register before the old ones leave. A registration takes longer
 * to apply than a departure, because the reasoner has to read it. A departed host therefore stays in the answers until
 * they reflect all changes before a {@link ReadBarrier}. If that takes too long, the host is removed and the answers
 * are marked as stale. Confined to the copy's thread.
 */
public final class DeployOrder {

    /** Exceeds {@link Lag#PATIENCE}, and leaves the callers time to drop the host within a second. */
    private static final Duration HOLD_MAX = Duration.ofMillis(750);

    /** A host that the registry no longer offers. */
    public final class Departure {
        private final long leftNanos;
        private CompletableFuture<Void> received = CompletableFuture.completedFuture(null);
        private OptionalLong receivedNanos = OptionalLong.empty();
        /** Whether the graph may have lost this host's description before its successor's has arrived. */
        private boolean mayLeaveGap;

        private Departure(long leftNanos) {
            this.leftNanos = leftNanos;
        }

        /** Returns whether all earlier registrations have arrived. The reasoner may not have read them yet. */
        public boolean hasReceivedAll() {
            return received.isDone();
        }

        public boolean isOverdue() {
            return polling.nanos().getAsLong() - leftNanos >= HOLD_MAX.toNanos();
        }

        public boolean isHeld() {
            return pending.contains(this) && !isOverdue();
        }

        private boolean hasReadAll(Lag unread) {
            if (hasReceivedAll() && receivedNanos.isEmpty()) {
                receivedNanos = OptionalLong.of(polling.nanos().getAsLong());
            }
            return receivedNanos.isPresent() && !unread.lacksChangeFrom(receivedNanos.getAsLong());
        }
    }

    private final PollingContext polling;
    private final ReadBarrier barrier;
    private final Runnable listener;
    private final Set<Departure> pending = new HashSet<>();
    private CompletableFuture<Void> lastBarrier = CompletableFuture.completedFuture(null);

    /** @param listener called on any thread if a departure may have ended */
    public DeployOrder(PollingContext polling, ReadBarrier barrier, Runnable listener) {
        this.polling = polling;
        this.barrier = barrier;
        this.listener = listener;
    }

    /**
     * Records that a host has left.
     *
     * @param hasReplica whether other hosts take its calls, so that it need not wait for a successor
     */
    public Departure add(long leftNanos, boolean hasReplica) {
        Departure departure = new Departure(leftNanos);
        if (!hasReplica) {
            departure.received = nextBarrier();
            pending.add(departure);
            polling.after(HOLD_MAX.minusNanos(polling.nanos().getAsLong() - leftNanos), listener);
        }
        return departure;
    }

    public static boolean isReplica(Instance other, Instance host) {
        return other.canTakeCalls() && other.serviceName().equals(host.serviceName());
    }

    /**
     * Makes the pending departures wait for a new barrier. This is needed if a successor may itself have been replaced
     * before the copy saw its hosts.
     */
    public void renewBarriers() {
        for (Departure departure : pending) {
            departure.received = nextBarrier();
            departure.receivedNanos = OptionalLong.empty();
        }
    }

    /** Records that a new provider has turned out to have no host, and renews the barriers. */
    public void successorMissed() {
        pending.forEach(departure -> departure.mayLeaveGap |= departure.hasReceivedAll());
        renewBarriers();
    }

    /**
     * Returns the next barrier, and subscribes to it only once. A callback for each departure and renewal would fill
     * the heap when many providers leave.
     */
    @SuppressWarnings("ReferenceEquality") // compares identities
    private CompletableFuture<Void> nextBarrier() {
        CompletableFuture<Void> next = barrier.next();
        if (next != lastBarrier) {
            lastBarrier = next;
            var _ = next.thenRun(listener);
        }
        return next;
    }

    /**
     * Ends the departures whose earlier registrations the answers now reflect.
     *
     * @param unread the changes that have arrived, but that the answers do not reflect yet
     */
    public void advance(Lag unread) {
        pending.removeIf(departure -> departure.hasReadAll(unread));
    }

    public void noteLag(Lag lag) {
        pending.forEach(departure -> lag.lacksChange(departure.leftNanos));
        pending.stream()
                .filter(departure -> departure.mayLeaveGap)
                .forEach(departure -> lag.isStaleSince(departure.leftNanos));
    }

    public boolean isSettled() {
        return pending.isEmpty();
    }
}
