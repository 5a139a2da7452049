// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.client.internal.transport.KnownNode.Health;
import io.tagbahn.client.internal.transport.KnownNode.Side;
import io.tagbahn.model.Backoff;
import io.tagbahn.model.HostPort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Picks the registry node for each attempt.
 *
 * <p>Uses the power of two choices: of two random healthy nodes in the nearest tier, the one with the lower cost wins.
 * A more distant node wins if it costs less than half as much. Ejected and busy nodes come last, and a node whose
 * ejection time is over is probed by a single call. A node without a majority comes after all that have one.
 *
 * <p>Any number of nodes may be ejected for refused connections or {@code NotReady}, but at most half for timeouts: if
 * most nodes seem to hang, the cause is probably this process or the load.
 */
public final class NodePicker {

    /** A node may be probed again if its probe has not reported back after this long. */
    static final Duration PROBE_LAPSES_AFTER = Duration.ofSeconds(10);

    /** A timeout shorter than this does not count against the node. */
    private static final Duration SILENCE_MIN = Duration.ofMillis(50);

    /** Factor by which a more distant node must be cheaper. */
    private static final double FARTHER_FACTOR = 2;

    private static final int DRAWS_MAX = 4;

    /** The node picked for one attempt. Only the first reported outcome counts. */
    public final class Pick {
        private final KnownNode known;
        private final long begunNanos;
        private final AtomicBoolean ended = new AtomicBoolean();

        private Pick(KnownNode known, long begunNanos) {
            this.known = known;
            this.begunNanos = begunNanos;
        }

        KnownNode known() {
            return known;
        }

        public RegistryNode node() {
            return known.node();
        }

        /** The node responded, with a value or an error. Records the latency. */
        public void responded() {
            if (ended.compareAndSet(false, true)) {
                known.recordResponse(begunNanos, nanos.getAsLong());
                known.ended();
            }
        }

        /** The node responded, but the latency is not representative, as with a long poll. */
        void respondedUntimed() {
            if (ended.compareAndSet(false, true)) {
                known.alive(begunNanos, nanos.getAsLong());
                known.ended();
            }
        }

        /** The attempt ended for a reason that says nothing about the node. */
        void released() {
            if (ended.compareAndSet(false, true)) {
                known.ended();
            }
        }

        /** The node is overloaded; other nodes may not be. */
        void busy(Duration time) {
            if (ended.compareAndSet(false, true)) {
                long now = nanos.getAsLong();
                known.alive(begunNanos, now);
                known.busy(now, time);
                known.ended();
            }
        }

        /** The node is unreachable or not ready. */
        void unavailable() {
            if (ended.compareAndSet(false, true)) {
                known.forgetMajority();
                eject(this);
                known.ended();
            }
        }

        /** The attempt timed out. */
        void timedOut() {
            if (ended.compareAndSet(false, true)) {
                known.forgetMajority();
                if (nanos.getAsLong() - begunNanos >= SILENCE_MIN.toNanos() && mayEject(known)) {
                    eject(this);
                }
                known.ended();
            }
        }
    }

    private final Function<HostPort, RegistryNode> connect;
    private final Backoff ejection;
    private final boolean ejects;
    private final LongSupplier nanos;
    private final RandomGenerator random;
    private final AtomicLong turn = new AtomicLong();
    private final LongAdder ejections = new LongAdder();
    private final Set<KnownNode> retired = ConcurrentHashMap.newKeySet(); // pruned on every change
    /** This client's random, fixed order among equally near nodes. */
    private final Map<HostPort, Long> positions = new ConcurrentHashMap<>();

    private volatile List<KnownNode> nodes = List.of();

    @GuardedBy("this")
    private boolean closed;

    /**
     * @param addresses node addresses with their distances ({@link io.tagbahn.model.Locality#distanceTo})
     * @param ejectedFor initial ejection time; 0 disables ejection
     */
    public NodePicker(
            Map<HostPort, Integer> addresses,
            Function<HostPort, RegistryNode> connect,
            Duration ejectedFor,
            Duration ejectedForMax,
            LongSupplier nanos,
            RandomGenerator random) {
        this.connect = connect;
        this.ejects = !ejectedFor.isZero();
        Duration first = ejects ? ejectedFor : Duration.ofNanos(1);
        this.ejection = new Backoff(first, first.compareTo(ejectedForMax) > 0 ? first : ejectedForMax);
        this.nanos = nanos;
        this.random = random;
        set(addresses);
    }

    int size() {
        return nodes.size();
    }

    List<KnownNode> nodes() {
        return nodes;
    }

    /** Returns the total number of ejections. */
    long ejections() {
        return ejections.sum();
    }

    /** Replaces the node list. Nodes that remain keep their statistics, and pending calls continue. */
    synchronized void set(Map<HostPort, Integer> addresses) {
        if (closed || addresses.isEmpty()) {
            return;
        }
        Map<HostPort, KnownNode> before = new LinkedHashMap<>();
        nodes.forEach(known -> before.put(known.node().address(), known));
        List<KnownNode> now = new ArrayList<>();
        addresses.forEach((address, distance) -> {
            KnownNode known = before.remove(address);
            if (known == null) {
                now.add(new KnownNode(connect.apply(address), distance, turn.getAndIncrement()));
            } else {
                known.place(distance);
                now.add(known);
            }
        });
        // Nearest first; each client shuffles equally near nodes differently.
        for (int i = now.size() - 1; i > 0; i--) {
            Collections.swap(now, i, random.nextInt(i + 1));
        }
        now.sort(Comparator.comparingInt(KnownNode::distance));
        nodes = List.copyOf(now);
        positions.keySet().retainAll(addresses.keySet());
        retired.removeIf(known -> known.pending() == 0);
        before.values().forEach(known -> {
            retired.add(known);
            known.retire();
        });
    }

    /**
     * Picks a node for an attempt.
     *
     * @param tried nodes that this call has already tried, which come last
     * @param preferred chosen if it is healthy and has not been tried
     */
    public Pick pick(Collection<KnownNode> tried, Optional<KnownNode> preferred) {
        long now = nanos.getAsLong();
        KnownNode best = preferred
                .filter(known -> isUsable(known, tried, now))
                .or(() -> claimProbe(tried, now))
                .or(() -> cheapest(tried, now))
                .orElseGet(() -> fallback(tried, now));
        best.picked(turn.getAndIncrement());
        return new Pick(best, now);
    }

    /** Picks this node, whatever its health. */
    Pick take(KnownNode known) {
        known.picked(turn.getAndIncrement());
        return new Pick(known, nanos.getAsLong());
    }

    /**
     * Like {@link #pick}, for a long poll, which is a poor probe of an ejected node because its outcome arrives late.
     * Without a preferred node, the poll takes the nearest healthy one in this client's own order. The polls of one
     * client thus share a connection, and those of many clients spread evenly.
     */
    public Pick pickForPoll(Collection<KnownNode> tried, Optional<KnownNode> preferred) {
        long now = nanos.getAsLong();
        return pick(
                tried, preferred.filter(known -> isUsable(known, tried, now)).or(() -> favourite(tried, now)));
    }

    private Optional<KnownNode> favourite(Collection<KnownNode> tried, long now) {
        return nodes.stream()
                .filter(known -> isHealthy(known, tried, now))
                .min(Comparator.comparingInt(KnownNode::distance).thenComparingLong(this::position));
    }

    private long position(KnownNode known) {
        return positions.computeIfAbsent(known.node().address(), address -> random.nextLong());
    }

    private boolean isUsable(KnownNode known, Collection<KnownNode> tried, long now) {
        return nodes.contains(known) && isHealthy(known, tried, now);
    }

    /** Returns whether a healthy node has not been tried yet. */
    boolean hasHealthy(Collection<KnownNode> tried) {
        long now = nanos.getAsLong();
        return nodes.stream().anyMatch(known -> isHealthy(known, tried, now));
    }

    private boolean isHealthy(KnownNode known, Collection<KnownNode> tried, long now) {
        return !tried.contains(known) && known.health(now) == Health.FINE && !isAvoided(known, tried);
    }

    /** Returns whether a node has no majority, while a node that has not been tried has one. */
    boolean isAvoided(KnownNode known, Collection<KnownNode> tried) {
        return known.side() == Side.MINORITY
                && nodes.stream().anyMatch(other -> other.side() == Side.MAJORITY && !tried.contains(other));
    }

    /** Moves the long polls that wait on {@linkplain #isAvoided avoided} nodes, including nodes that are no longer listed. */
    void moveAvoidedPolls() {
        allNodes()
                .filter(known -> isAvoided(known, List.of()))
                .forEach(known -> known.polls.forEach((poll, tried) -> {
                    if (isAvoided(known, tried)) {
                        poll.toCompletableFuture().cancel(false);
                    }
                }));
    }

    /** Also returns the nodes that have been removed from the list, but still have calls. */
    Stream<KnownNode> allNodes() {
        return Stream.concat(nodes.stream(), retired.stream().filter(known -> known.pending() > 0));
    }

    private Optional<KnownNode> claimProbe(Collection<KnownNode> tried, long now) {
        for (KnownNode known : nodes) {
            if (!tried.contains(known) && !isAvoided(known, tried) && known.tryProbe(now, PROBE_LAPSES_AFTER)) {
                return Optional.of(known);
            }
        }
        return Optional.empty();
    }

    private Optional<KnownNode> cheapest(Collection<KnownNode> tried, long now) {
        List<KnownNode> all = nodes;
        int from = 0;
        Optional<KnownNode> best = Optional.empty();
        double handicap = 1;
        while (from < all.size()) {
            int to = from + 1;
            while (to < all.size() && all.get(to).distance() == all.get(from).distance()) {
                to++;
            }
            Optional<KnownNode> ofTier = cheaperOfTwo(all, from, to, tried, now);
            if (best.isEmpty()) {
                best = ofTier;
            } else if (ofTier.isPresent()
                    && ofTier.get().cost(now) * handicap < best.get().cost(now)) {
                best = ofTier;
            }
            handicap = best.isPresent() ? FARTHER_FACTOR : 1;
            from = to;
        }
        return best;
    }

    private Optional<KnownNode> cheaperOfTwo(
            List<KnownNode> all, int from, int to, Collection<KnownNode> tried, long now) {
        int first = drawHealthy(all, from, to, -1, tried, now);
        if (first < 0) {
            return Optional.empty();
        }
        int second = drawHealthy(all, from, to, first, tried, now);
        KnownNode one = all.get(first);
        if (second < 0) {
            return Optional.of(one);
        }
        KnownNode other = all.get(second);
        return Optional.of(other.cost(now) < one.cost(now) ? other : one);
    }

    /** Returns the index of a random healthy, untried node other than {@code excludedIndex}, or -1 if there is none. */
    private int drawHealthy(
            List<KnownNode> all, int from, int to, int excludedIndex, Collection<KnownNode> tried, long now) {
        int size = to - from;
        for (int draw = 0; draw < DRAWS_MAX; draw++) {
            int index = from + random.nextInt(size);
            if (index != excludedIndex && isHealthy(all.get(index), tried, now)) {
                return index;
            }
        }
        int begin = random.nextInt(size); // few nodes are healthy: scan from a random start
        for (int i = 0; i < size; i++) {
            int index = from + (begin + i) % size;
            if (index != excludedIndex && isHealthy(all.get(index), tried, now)) {
                return index;
            }
        }
        return -1;
    }

    /**
     * Picks a fallback if no healthy node is left: untried first, then not avoided, then busy before ejected, then least recently picked.
     */
    private KnownNode fallback(Collection<KnownNode> tried, long now) {
        return nodes.stream()
                .min(Comparator.<KnownNode>comparingInt(known -> tried.contains(known) ? 1 : 0)
                        .thenComparing(known -> isAvoided(known, tried))
                        .thenComparing(known -> known.health(now))
                        .thenComparingLong(KnownNode::pickedAtTurn))
                .orElseThrow();
    }

    private void eject(Pick pick) {
        if (ejects && pick.known.eject(pick.begunNanos, nanos.getAsLong(), ejection, random)) {
            ejections.increment();
        }
    }

    /** Returns whether ejecting the node leaves at least half of all nodes, or it is already ejected. */
    private boolean mayEject(KnownNode known) {
        long now = nanos.getAsLong();
        List<KnownNode> all = nodes;
        if (isOut(known.health(now))) {
            return true;
        }
        long out = all.stream()
                .filter(other -> other != known && isOut(other.health(now)))
                .count();
        return 2 * (out + 1) <= all.size();
    }

    private static boolean isOut(Health health) {
        return health == Health.EJECTED || health == Health.PROBE_DUE;
    }

    public synchronized void closeAll() {
        closed = true;
        nodes.forEach(known -> known.node().close());
        retired.forEach(known -> known.node().close());
    }
}
