// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.read;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.InstanceId;
import io.tagbahn.server.changes.ChangeLogs;
import io.tagbahn.server.cluster.ownership.Ownership;
import io.tagbahn.server.cluster.replica.Replicas;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.protocol.LogPosition;
import io.tagbahn.server.protocol.LoggedChanges;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Long-polls the log of changed records on every reachable node. Confined to one scheduler. */
final class RecordLogs {

    private static final Duration WAIT = Duration.ofSeconds(20);
    private static final Duration RETRY = Duration.ofMillis(250);
    private static final int CHANGES_MAX = 10_000;

    private final Ownership ownership;
    private final Replicas peers;
    private final Duration peerTimeout;
    private final Scheduler thread;
    private final LongSupplier ticker;
    private final Consumer<List<InstanceId>> changed;
    private final Runnable missed;
    private final Map<String, Follower> followers = new HashMap<>();

    /** @param missed signals a gap: any record may have changed */
    RecordLogs(
            Ownership ownership,
            Replicas peers,
            Duration peerTimeout,
            Scheduler thread,
            LongSupplier ticker,
            Consumer<List<InstanceId>> changed,
            Runnable missed) {
        this.ownership = ownership;
        this.peers = peers;
        this.peerTimeout = peerTimeout;
        this.thread = thread;
        this.ticker = ticker;
        this.changed = changed;
        this.missed = missed;
    }

    /** Adjusts the followed nodes to a view. */
    void follow(ClusterView view) {
        followers.keySet().retainAll(view.reachable().keySet());
        for (String node : view.reachable().keySet()) {
            if (!followers.containsKey(node)) {
                Follower follower = new Follower(node);
                followers.put(node, follower);
                follower.poll();
            }
        }
    }

    /** Returns true if at least one home of every instance is being followed. */
    boolean isComplete(ClusterView view) {
        return followers.values().stream().filter(follower -> !follower.live).count() < view.homesWanted();
    }

    /** Reads every log without waiting. When the stage completes, the changes made so far have been passed on. */
    CompletionStage<Void> drain() {
        List<CompletionStage<?>> reads = new ArrayList<>();
        for (Follower follower : followers.values()) {
            if (follower.live) {
                reads.add(follower.read(Duration.ZERO).thenAcceptAsync(this::deliver, thread));
            }
        }
        return Futures.all(reads);
    }

    private void deliver(LoggedChanges page) {
        if (page.reset()) {
            missed.run();
        } else if (!page.changes().isEmpty()) {
            changed.accept(page.changes().stream()
                    .map(change -> new InstanceId(change.entry()))
                    .toList());
        }
    }

    /** Follows one node. */
    private final class Follower {
        private final String node;
        private Optional<LogPosition> position = Optional.empty();
        private boolean live;

        Follower(String node) {
            this.node = node;
        }

        CompletionStage<LoggedChanges> read(Duration wait) {
            long deadlineNanos = ticker.getAsLong() + wait.plus(peerTimeout).toNanos();
            return peers.get(node, ownership.view())
                    .filter(replica -> !replica.isStalled())
                    .map(replica -> replica.changes(ChangeLogs.Log.RECORDS, position, CHANGES_MAX, wait, deadlineNanos))
                    .orElseGet(() -> CompletableFuture.failedFuture(ReadGap.NO_RESPONSE.error()));
        }

        void poll() {
            if (followers.get(node) == this) {
                // After a failure, an immediate response shows that the node is back.
                read(live ? WAIT : Duration.ZERO).whenCompleteAsync((page, error) -> polled(page), thread);
            }
        }

        private void polled(@Nullable LoggedChanges page) {
            live = page != null;
            if (page == null) {
                thread.after(RETRY, this::poll);
                return;
            }
            boolean first = position.isEmpty();
            position = Optional.of(page.next());
            if (first) {
                missed.run();
            }
            deliver(page);
            poll();
        }
    }
}
