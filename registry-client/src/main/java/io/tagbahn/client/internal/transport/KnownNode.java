// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.client.resilience.PeakEwma;
import io.tagbahn.model.Backoff;
import io.tagbahn.model.NodeStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.random.RandomGenerator;

/**
 * A registry node with its observed load and health.
 *
 * <p>A failed node is ejected: calls go to other nodes for a time that doubles with each further failure. Then a single
 * real call probes it. Success restores the node, and failure ejects it for longer. A probe that never reports back
 * releases its slot after a timeout.
 */
final class KnownNode {

    /** Decay time of the latency average, so that a node that was slow once is tried again. */
    private static final Duration LATENCY_DECAY = Duration.ofSeconds(2);

    /** Latencies below this are treated as equal, so that only the number of pending calls decides. */
    private static final double LATENCY_FLOOR_NANOS = 1e6;

    /** The node's eligibility for calls, best first. */
    enum Health {
        FINE,
        /** The node reported overload. */
        BUSY,
        /** The ejection time is over, and one call may probe the node. */
        PROBE_DUE,
        /** Ejected, or being probed. */
        EJECTED
    }

    /** The node's side of a partition, according to its last status. */
    enum Side {
        MAJORITY,
        MINORITY,
        /** The node has not been asked, is not ready, or has failed since it reported a majority. */
        UNKNOWN;

        static Side of(NodeStatus status) {
            if (!status.ready()) {
                return UNKNOWN;
            }
            return status.hasMajority().orElse(true) ? MAJORITY : MINORITY;
        }
    }

    /** The long polls that wait on this node, each with the nodes that its call has tried. Cancelling one moves it to another node. */
    final Map<CompletionStage<?>, List<KnownNode>> polls = new ConcurrentHashMap<>();

    private final RegistryNode node;
    private final AtomicReference<Side> side = new AtomicReference<>(Side.UNKNOWN);
    private volatile int distance;
    private final AtomicInteger pending = new AtomicInteger();
    private volatile Optional<PeakEwma> latency = Optional.empty();
    private volatile long pickedAtTurn;
    private volatile boolean retired;

    @GuardedBy("this")
    private boolean ejected;

    @GuardedBy("this")
    private long ejectedAtNanos;

    @GuardedBy("this")
    private long ejectedUntilNanos;

    @GuardedBy("this")
    private int ejectionsInARow;

    @GuardedBy("this")
    private long restoredAtNanos;

    @GuardedBy("this")
    private boolean probing;

    @GuardedBy("this")
    private long probeLapsesAtNanos;

    @GuardedBy("this")
    private boolean busy;

    @GuardedBy("this")
    private long busyUntilNanos;

    KnownNode(RegistryNode node, int distance, long turn) {
        this.node = node;
        this.distance = distance;
        this.pickedAtTurn = turn;
    }

    RegistryNode node() {
        return node;
    }

    /** Returns the distance from this client; see {@link io.tagbahn.model.Locality#distanceTo}. */
    int distance() {
        return distance;
    }

    void place(int newDistance) {
        distance = newDistance;
    }

    Side side() {
        return Objects.requireNonNull(side.get());
    }

    /** Returns the side before the change. */
    Side changeSide(Side newSide) {
        return side.getAndSet(newSide);
    }

    /** After a failure, this node is no longer a reason to avoid others. */
    void forgetMajority() {
        side.compareAndSet(Side.MAJORITY, Side.UNKNOWN);
    }

    void addPoll(CompletionStage<?> poll, List<KnownNode> tried) {
        polls.put(poll, List.copyOf(tried));
        poll.whenComplete((value, error) -> polls.remove(poll));
    }

    int pending() {
        return pending.get();
    }

    long pickedAtTurn() {
        return pickedAtTurn;
    }

    /** Returns the cost of one more call: the latency times the number of pending calls, including the new one. */
    double cost(long nowNanos) {
        double nanos = latency.map(known -> known.now(nowNanos, LATENCY_DECAY)).orElse(0.0);
        return Math.max(nanos, LATENCY_FLOOR_NANOS) * (pending.get() + 1);
    }

    synchronized Health health(long nowNanos) {
        if (ejected) {
            boolean due = nowNanos - ejectedUntilNanos >= 0 && (!probing || nowNanos - probeLapsesAtNanos >= 0);
            return due ? Health.PROBE_DUE : Health.EJECTED;
        }
        busy &= nowNanos - busyUntilNanos < 0;
        return busy ? Health.BUSY : Health.FINE;
    }

    /** Acquires the single probe slot if a probe is due. */
    synchronized boolean tryProbe(long nowNanos, Duration lapsesAfter) {
        if (health(nowNanos) != Health.PROBE_DUE) {
            return false;
        }
        probing = true;
        probeLapsesAtNanos = nowNanos + lapsesAfter.toNanos();
        return true;
    }

    void picked(long turn) {
        pickedAtTurn = turn;
        pending.incrementAndGet();
    }

    void ended() {
        if (pending.decrementAndGet() == 0 && retired) {
            node.close();
        }
    }

    /** Removes the node from use and closes it once its pending calls have ended. */
    void retire() {
        retired = true;
        if (pending.get() == 0) {
            node.close();
        }
    }

    /** Records a response of any kind, and its latency. */
    void recordResponse(long begunNanos, long nowNanos) {
        synchronized (this) {
            latency = Optional.of(latency.map(known -> known.with(nowNanos - begunNanos, nowNanos, LATENCY_DECAY))
                    .orElseGet(() -> new PeakEwma(nowNanos - begunNanos, nowNanos)));
        }
        alive(begunNanos, nowNanos);
    }

    /** Records that the node is alive, without a latency sample. */
    synchronized void alive(long begunNanos, long nowNanos) {
        // A call sent before the ejection is no evidence of recovery.
        if (ejected && begunNanos - ejectedAtNanos >= 0) {
            ejected = false;
            probing = false;
            restoredAtNanos = nowNanos;
        }
    }

    /** Records that the node is shedding load and should be avoided for this long. */
    synchronized void busy(long nowNanos, Duration time) {
        long until = nowNanos + time.toNanos();
        if (!busy || until - busyUntilNanos > 0) {
            busyUntilNanos = until;
        }
        busy = true;
    }

    /**
     * Ejects the node, unless it was already ejected after this call began.
     *
     * @return whether this call ejected it
     */
    synchronized boolean eject(long begunNanos, long nowNanos, Backoff times, RandomGenerator random) {
        if (ejected && begunNanos - ejectedAtNanos < 0) {
            return false;
        }
        if (!ejected
                && ejectionsInARow > 0
                && nowNanos - restoredAtNanos >= times.max().toNanos()) {
            ejectionsInARow = 0; // healthy for long enough to reset the backoff
        }
        long nanos = times.bound(ejectionsInARow++).toNanos();
        ejected = true;
        probing = false;
        ejectedAtNanos = nowNanos;
        // Jitter, so that clients do not all return at once.
        ejectedUntilNanos = nowNanos + nanos - (nanos < 5 ? 0 : random.nextLong(nanos / 5));
        return true;
    }
}
