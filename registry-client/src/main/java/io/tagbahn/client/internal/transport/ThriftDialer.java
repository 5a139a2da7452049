// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.client.internal.transport.KnownNode.Side;
import io.tagbahn.model.Backoff;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.NodeStatus;
import io.tagbahn.rpc.RpcClient;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.wire.WireCluster;
import io.tagbahn.wire.WireContext;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the connections to one address, and replaces those whose node has no majority. Behind a load balancer, another connection may lead
 * to another node.
 *
 * <p>A search opens one connection at a time, however many channels need one. After a short first round it backs off, because the node may
 * be the last survivor. Thread-safe; if a race ends a search too early, the next status starts another.
 */
public final class ThriftDialer {

    private static final Logger log = LoggerFactory.getLogger(ThriftDialer.class);
    private static final int FIRST_ROUND_CONNECTIONS = 3;
    private static final Duration FIRST_ROUND_MAX = Duration.ofSeconds(1);
    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(30));
    private static final CallContext PROBE = CallContext.NONE.withDeadline(Duration.ofSeconds(2));

    private final HostPort address;
    private final boolean isConfigured;
    private final Supplier<RpcClient> newClient;
    private final Supplier<MajorityTracker> tracker;
    private final Timing timing;

    /** The channels whose node has no majority, each with that node's id. */
    private final Map<ThriftChannel, String> stranded = new ConcurrentHashMap<>();

    private final AtomicInteger moves = new AtomicInteger();
    private final AtomicReference<@Nullable Search> search = new AtomicReference<>();

    /** @param isConfigured false for the address of a member, which leads to no other node */
    public ThriftDialer(
            HostPort address,
            boolean isConfigured,
            Supplier<RpcClient> newClient,
            Supplier<MajorityTracker> tracker,
            Timing timing) {
        this.address = address;
        this.isConfigured = isConfigured;
        this.newClient = newClient;
        this.tracker = tracker;
        this.timing = timing;
    }

    /** Returns a connection whose statuses count while the channel uses it. */
    ThriftConnection connect(ThriftChannel channel, int addressesSkipped) {
        RpcClient rpc = newClient.get();
        rpc.skipAddresses(addressesSkipped);
        return new ThriftConnection(
                rpc,
                (connection, status) -> {
                    if (connection == channel.connection()) {
                        record(channel, status);
                    }
                },
                timing.nanos());
    }

    int moves() {
        return moves.get();
    }

    private void record(ThriftChannel channel, NodeStatus status) {
        Side side = Side.of(status);
        if (side == Side.MINORITY && isConfigured) {
            stranded.put(channel, status.id());
        } else {
            stranded.values().removeIf(status.id()::equals);
        }
        if (needsSearch()) {
            Search next = new Search();
            if (search.compareAndSet(null, next)) {
                next.start();
            }
        }
        tracker.get().record(address, stranded.isEmpty() ? side : Side.MINORITY);
    }

    /** Forgets the channels that have moved or closed, and ends the search if none is left. */
    private boolean needsSearch() {
        stranded.keySet().removeIf(channel -> !channel.connection().lacksMajority());
        Search running = search.get();
        if (stranded.isEmpty() && running != null && search.compareAndSet(running, null)) {
            running.firstRound.complete(null);
        }
        return !stranded.isEmpty();
    }

    /** Completes when the first round of the search is over, or after the given time. */
    CompletionStage<Void> firstRound(Duration patience) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        Search running = search.get();
        if (running == null || running.firstRound.isDone() || !timing.after(patience, () -> ended.complete(null))) {
            return CompletableFuture.completedFuture(null);
        }
        return ended.acceptEither(running.firstRound, nothing -> {});
    }

    Timing timing() {
        return timing;
    }

    /** The sequential attempts from the first stranded channel until none is left. */
    private final class Search {
        private final CompletableFuture<Void> firstRound = new CompletableFuture<>();
        private int misses;
        private int pauses;
        private boolean hasMoved;

        void start() {
            timing.after(FIRST_ROUND_MAX, () -> firstRound.complete(null));
            dial();
        }

        private void dial() {
            if (needsSearch() && search.get() == this) {
                // The channel of the heartbeats moves first.
                stranded.keySet().stream()
                        .min(Comparator.comparing(ThriftChannel::traffic))
                        .ifPresentOrElse(this::dialFor, this::dial);
            }
        }

        private void dialFor(ThriftChannel channel) {
            ThriftConnection candidate = connect(channel, misses + 1);
            var arguments = new Discovery.status_args(WireContext.toWire(PROBE));
            candidate
                    .call("status", arguments, Discovery.status_result::new, PROBE)
                    .thenApply(result -> WireCluster.fromWire(ThriftNode.valueOf(result, result.getSuccess())))
                    .whenComplete((status, error) -> {
                        if (error == null && Side.of(status) == Side.MAJORITY && stranded.containsKey(channel)) {
                            move(channel, candidate, status);
                        } else {
                            candidate.closeLater();
                            dialAgain();
                        }
                    });
        }

        private void move(ThriftChannel channel, ThriftConnection replacement, NodeStatus status) {
            log.info("moving a connection to {} to node {}, which has a majority", address, status.id());
            channel.moveTo(replacement);
            moves.incrementAndGet();
            tracker.get().reachedMajority();
            record(channel, status);
            misses = 0;
            pauses = 0;
            hasMoved = true;
            dial();
        }

        private void dialAgain() {
            if (++misses < FIRST_ROUND_CONNECTIONS && (hasMoved || !firstRound.isDone())) {
                dial();
            } else {
                firstRound.complete(null);
                timing.after(BACKOFF.pauseAtLeastHalf(pauses++, timing.random()), this::dial);
            }
        }
    }
}
