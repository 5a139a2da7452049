// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.client.internal.transport.KnownNode.Side;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.HostPort;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Learns from the nodes' statuses which of them reach a majority of their cluster, so that the {@link NodePicker} can avoid the others.
 * Thread-safe.
 *
 * <p>Statuses arrive with calls and pings, so an idle client sends nothing. When a node has lost its majority, all other nodes are asked,
 * because that node may be the last survivor.
 */
public final class MajorityTracker {

    private static final Logger log = LoggerFactory.getLogger(MajorityTracker.class);
    private static final Duration RECHECK_INTERVAL = Duration.ofSeconds(2);

    private final NodePicker nodes;
    private final CallContext context;
    private final Timing timing;
    private final Runnable listener;
    private final AtomicBoolean rechecking = new AtomicBoolean();
    private final AtomicBoolean metMinority = new AtomicBoolean();
    private volatile long askedNanos;

    /** Pending from a node's loss of its majority until another node has reported one, or all have been asked. */
    private volatile CompletableFuture<Void> search = CompletableFuture.completedFuture(null);

    /** @param listener runs whenever the client reaches a majority that may have missed its calls; must not block */
    MajorityTracker(NodePicker nodes, Duration timeout, Timing timing, Runnable listener) {
        this.nodes = nodes;
        this.context = CallContext.NONE.withDeadline(timeout);
        this.timing = timing;
        this.listener = listener;
    }

    void reachedMajority() {
        metMinority.set(false);
        listener.run();
    }

    void record(HostPort address, Side side) {
        nodes.allNodes().filter(known -> known.node().address().equals(address)).forEach(known -> record(known, side));
    }

    private void record(KnownNode known, Side side) {
        Side before = known.changeSide(side);
        if (side == Side.MAJORITY) {
            search.complete(null);
            if (metMinority.get()) {
                reachedMajority();
            }
        } else if (side == Side.MINORITY && before != Side.MINORITY) {
            metMinority.set(true);
            log.info(
                    "registry node {} reaches no majority of its cluster; preferring nodes that do",
                    known.node().address());
            CompletableFuture<Void> earlier = search;
            CompletableFuture<Void> started = earlier.isDone() ? new CompletableFuture<>() : earlier;
            search = started;
            ask(other -> other != known).thenRun(() -> started.complete(null));
        }
        if (search.isDone() && nodes.allNodes().anyMatch(each -> each.side() == Side.MINORITY)) {
            nodes.moveAvoidedPolls();
            if (timing.nowNanos() - askedNanos >= RECHECK_INTERVAL.toNanos() && rechecking.compareAndSet(false, true)) {
                ask(other -> other != known && other.side() != Side.MAJORITY).thenRun(() -> rechecking.set(false));
            }
        }
    }

    /** Asks nodes for their status, which their connections then report here. */
    private CompletionStage<Void> ask(Predicate<KnownNode> condition) {
        askedNanos = timing.nowNanos();
        return Futures.all(nodes.nodes().stream()
                .filter(condition)
                .map(known -> known.node().status(context).whenComplete((status, error) -> {
                    if (error != null) {
                        known.forgetMajority();
                    }
                }))
                .toList());
    }

    /** Completes once it is known whether some node has a majority, or after the given time. */
    CompletionStage<Void> searched(Duration patience) {
        CompletableFuture<Void> searched = search.copy();
        if (!searched.isDone()) {
            timing.endWaitAfter(patience, () -> searched.complete(null));
        }
        return searched;
    }
}
