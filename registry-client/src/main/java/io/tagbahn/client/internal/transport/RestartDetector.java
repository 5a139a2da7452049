// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.client.LeaseConfig;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.CallContext;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * Finds out whether the registry has restarted, and so may have forgotten live instances, even if no call has failed.
 * Thread-safe.
 *
 * <p>Every restart breaks a connection, but so do an idle timeout and the restart of a single node, after which results can
 * be trusted. The first response after a lost connection therefore starts a check of the nodes' uptimes. The registry counts
 * as restarted unless one of them has been running since the last response before the loss.
 */
public final class RestartDetector {

    /** Within one default lease, every live instance has registered again. */
    private static final Duration REFILL_MIN = LeaseConfig.defaults().duration();

    private static final CallContext CHECK = CallContext.NONE.withDeadline(Duration.ofMillis(500));

    private final NodePicker nodes;
    private final long refillNanos;
    private final LongSupplier nanos;

    private final Set<Runnable> listeners = ConcurrentHashMap.newKeySet();
    private final Set<Runnable> polls = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean pollsAreDue = new AtomicBoolean();

    private volatile boolean responded;
    private volatile long respondedNanos;
    /** The time of the last response before a loss that has not been checked yet. */
    private volatile OptionalLong suspectedSinceNanos = OptionalLong.empty();

    private volatile CompletableFuture<Void> checked = CompletableFuture.completedFuture(null);
    private volatile OptionalLong restartNanos = OptionalLong.empty();

    /** @param refillTime a restart that is longer ago no longer matters */
    public RestartDetector(NodePicker nodes, Duration refillTime, LongSupplier nanos) {
        this.nodes = nodes;
        this.refillNanos = Math.max(refillTime.toNanos(), REFILL_MIN.toNanos());
        this.nanos = nanos;
    }

    public synchronized void connectionLost() {
        if (responded && suspectedSinceNanos.isEmpty()) {
            suspectedSinceNanos = OptionalLong.of(respondedNanos);
        }
    }

    /** Records a response. Returns a future that completes once {@link #lastRestartNanos} applies to that response. */
    CompletableFuture<Void> responded() {
        if (suspectedSinceNanos.isPresent()) {
            startCheck();
        }
        respondedNanos = nanos.getAsLong();
        responded = true;
        return checked;
    }

    /** Returns a future that completes once {@link #lastRestartNanos} applies to all responses so far. */
    public CompletableFuture<Void> checked() {
        return checked;
    }

    /** Runs a task, which must not block, whenever a restart is noticed or a majority is reached again. Adding it again has no effect. */
    public void addListener(Runnable listener) {
        listeners.add(listener);
    }

    public void removeListener(Runnable listener) {
        listeners.remove(listener);
    }

    void notifyListeners() {
        List.copyOf(listeners).forEach(Runnable::run);
    }

    /** Keeps a poll that is backing off for {@link #resumePolls}. */
    void addPoll(Runnable resume) {
        polls.add(resume);
    }

    void removePoll(Runnable resume) {
        polls.remove(resume);
    }

    /** Ends the backoff of all polls, at most once for each restart. */
    public void resumePolls() {
        if (pollsAreDue.getAndSet(false)) {
            List.copyOf(polls).forEach(Runnable::run);
        }
    }

    /** Returns when the last restart was noticed. */
    public OptionalLong lastRestartNanos() {
        return restartNanos;
    }

    private synchronized void startCheck() {
        suspectedSinceNanos.ifPresent(sinceNanos -> checked = CompletableFuture.allOf(checked, check(sinceNanos)));
        suspectedSinceNanos = OptionalLong.empty();
    }

    private CompletableFuture<Void> check(long sinceNanos) {
        long nowNanos = nanos.getAsLong();
        List<KnownNode> healthy = nodes.nodes().stream()
                .filter(known -> known.health(nowNanos) == KnownNode.Health.FINE)
                .toList();
        CompletableFuture<Boolean> survived = new CompletableFuture<>();
        List<CompletionStage<Void>> asked = (healthy.isEmpty() ? nodes.nodes() : healthy)
                .stream()
                        .map(known -> known.node().status(CHECK).thenAccept(status -> {
                            if (status.uptime().toNanos() >= Math.min(nanos.getAsLong() - sinceNanos, refillNanos)) {
                                survived.complete(true);
                            }
                        }))
                        .toList();
        Futures.all(asked).thenRun(() -> survived.complete(false));
        return survived.thenAccept(trusted -> {
            if (!trusted) {
                restartNanos = OptionalLong.of(nowNanos);
                pollsAreDue.set(true);
                notifyListeners();
            }
        });
    }
}
