// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.repair;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.OutcomeUnknown;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Unreachable;
import io.tagbahn.server.cluster.ownership.ClusterContext;
import io.tagbahn.server.cluster.replica.CopyTransfer;
import io.tagbahn.server.cluster.replica.Replica;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.replication.Hints;
import io.tagbahn.text.Causes;
import io.tagbahn.text.Plural;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hinted handoff: every 500 ms, sends each reachable node the writes that it missed, in batches.
 *
 * <p>Hints are bounded in number and age, and leases keep expiring while they wait. Anti-entropy repairs whatever is
 * dropped.
 */
public final class HintedHandoff {

    private static final Duration INTERVAL = Duration.ofMillis(500);

    private static final Logger log = LoggerFactory.getLogger(HintedHandoff.class);

    private final Hints hints;
    private final ClusterContext context;

    public HintedHandoff(Hints hints, ClusterContext context) {
        this.hints = hints;
        this.context = context;
    }

    public void start() {
        context.repeat(INTERVAL, INTERVAL, this::sendHints);
    }

    /** Drops the hints for a restarted node. It copies the current state, which an old hint could only set back. */
    public void viewChanged(ClusterView before, ClusterView view) {
        Set<String> running = new HashSet<>(view.reachable().keySet());
        running.removeIf(node -> view.isJoining(node) && !before.isJoining(node));
        hints.keepOnly(running);
    }

    private void sendHints() {
        ClusterView view = context.view();
        hints.keepOnly(view.reachable().keySet());
        for (String node : view.reachable().keySet()) {
            context.peers()
                    .get(node, view)
                    .filter(peer -> peer.isStalled() || hints.hasAny(node))
                    .ifPresent(this::greet);
        }
    }

    /**
     * Pings a node, which ends its stall, and sends its hints if it uses the same ring. After a partition it may still use a
     * smaller ring, on which it owns more entries than a hint names. The hint would then remove the others.
     */
    private void greet(Replica peer) {
        peer.hello(context.callDeadline()).thenAccept(status -> {
            if (status.ring() == context.view().hash()) {
                sendHints(peer);
            }
        });
    }

    private void sendHints(Replica peer) {
        long nowNanos = context.nowNanos();
        long untilNanos = nowNanos + context.config().peerTimeout().toNanos();
        List<Change> changes =
                hints.take(peer.id(), CopyTransfer.CHANGES_MAX, context.config().copyBytesMax(), nowNanos);
        if (changes.isEmpty()) {
            return;
        }
        peer.apply(changes, untilNanos).whenComplete((applied, error) -> {
            if (error == null) {
                sendHints(peer);
            } else if (isRetryable(Futures.cause(error))) {
                changes.forEach(change -> hints.add(peer.id(), change, nowNanos));
            } else if (!context.isClosed()) {
                log.warn(
                        "hinted handoff to node {} failed; dropping {}: {}",
                        peer.id(),
                        Plural.of(changes.size(), "hint"),
                        Causes.describe(error));
            }
        });
    }

    private static boolean isRetryable(Throwable failure) {
        return failure instanceof Unreachable
                || failure instanceof OutcomeUnknown
                || failure instanceof NotReady
                || failure instanceof Overloaded;
    }
}
