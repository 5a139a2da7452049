// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.ownership;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.Backoff;
import io.tagbahn.model.MemberState;
import io.tagbahn.server.cluster.view.ClusterMember;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.protocol.ReplicaStatus;
import io.tagbahn.server.store.Buckets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings {@linkplain ClusterView#returning() returning} members up to date, so that this node can read from them again.
 *
 * <p>Once such a member sees the same rings, this node sends it its share of the local records. Other nodes hold the remaining
 * records, so the member counts as merged only when none of them is still sending. Both sides of a partition do this, and neither
 * gives up its own data meanwhile. A node that was only paused has seen nobody return, and so sends nothing.
 */
final class PartitionMerge {

    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(20), Duration.ofMillis(500));

    private static final Logger log = LoggerFactory.getLogger(PartitionMerge.class);

    private final ClusterContext context;
    private final Consumer<Set<String>> listener;
    private volatile @Nullable Run current;

    /** @param listener gets the members that have been merged, on the scheduler */
    PartitionMerge(ClusterContext context, Consumer<Set<String>> listener) {
        this.context = context;
        this.listener = listener;
    }

    /** Starts, restarts or ends the merge. Calls must not overlap. */
    void viewChanged(ClusterView view) {
        Run run = current;
        if (receivers(view).isEmpty()) {
            current = null;
        } else if (run == null || !run.isFor(view)) {
            Run next = new Run(view);
            current = next;
            context.timer().execute(() -> next.poll(0));
        }
    }

    /** Returns true while other nodes should wait for this node's records to arrive. Any thread may call it. */
    boolean isSending() {
        ClusterView view = context.view();
        Run run = current;
        return !view.returning().isEmpty() && (run == null || !run.isFor(view) || run.isSending());
    }

    /** Leaves out suspected members, which may still be cut off. */
    private static Set<String> receivers(ClusterView view) {
        return view.all().stream()
                .filter(member -> view.returning().contains(member.id()) && member.state() != MemberState.SUSPECT)
                .map(ClusterMember::id)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The merge for one view. Its steps run on the scheduler, and stop once it has been replaced. */
    private final class Run {
        private final ClusterView view;
        private final Set<String> receivers;
        private final Set<String> started = new HashSet<>();
        private final Set<String> delivered = ConcurrentHashMap.newKeySet();
        private volatile long progressNanos = context.nowNanos();

        Run(ClusterView view) {
            this.view = view;
            this.receivers = receivers(view);
        }

        boolean isFor(ClusterView other) {
            return view.layout() == other.layout()
                    && view.returning().equals(other.returning())
                    && receivers.equals(receivers(other));
        }

        boolean isSending() {
            return !delivered.containsAll(view.returning())
                    && context.nowNanos() - progressNanos < ReturningMembers.PATIENCE.toNanos();
        }

        private void schedule(Duration delay, Runnable step) {
            context.timer().after(delay, () -> {
                if (equals(current) && !context.isClosed()) {
                    step.run();
                }
            });
        }

        /** Asks all nodes, including this one, for their status. */
        void poll(int polls) {
            Map<String, ReplicaStatus> statuses = new ConcurrentHashMap<>();
            List<CompletionStage<Void>> calls = context.replicas(view).stream()
                    .map(node ->
                            node.hello(context.callDeadline()).thenAccept(status -> statuses.put(node.id(), status)))
                    .toList();
            Futures.all(calls).thenRun(() -> schedule(Duration.ZERO, () -> proceed(statuses, polls)));
        }

        private void proceed(Map<String, ReplicaStatus> statuses, int polls) {
            if (!delivered.isEmpty() && haveAllSent(statuses)) {
                log.info(
                        "this node has merged its data with that of the returning members {}",
                        new TreeSet<>(delivered));
                listener.accept(Set.copyOf(delivered));
                return;
            }
            for (String node : receivers) {
                ReplicaStatus status = statuses.get(node);
                // Until its own state transfer ends, this node may lack records, or hold some that have been deleted.
                if (status != null
                        && view.hasSameRings(status)
                        && context.ownership().isBootstrapped()
                        && started.add(node)) {
                    deliver(node, 0, 0);
                }
            }
            schedule(BACKOFF.bound(polls), () -> poll(polls + 1));
        }

        /** Every home sends its records, so all but one of a record's homes may be silent. */
        private boolean haveAllSent(Map<String, ReplicaStatus> statuses) {
            long silent = view.reachable().keySet().stream()
                    .filter(node ->
                            !statuses.containsKey(node) && !view.returning().contains(node))
                    .count();
            return silent < ClusterView.HOMES
                    && statuses.values().stream().allMatch(status -> view.hasSameRings(status) && !status.merging());
        }

        private void deliver(String node, int bucket, int failures) {
            if (bucket == Buckets.COUNT) {
                delivered.add(node);
                return;
            }
            context.peers()
                    .get(node, view)
                    .ifPresent(receiver -> new ShareOffer(context, view, receiver)
                            .deliverPage(bucket)
                            .whenComplete((nextBucket, error) -> {
                                if (error == null) {
                                    progressNanos = context.nowNanos();
                                    schedule(Duration.ZERO, () -> deliver(node, nextBucket, 0));
                                } else {
                                    log.debug("could not send records to node {}; will retry", node, error);
                                    schedule(BACKOFF.bound(failures), () -> deliver(node, bucket, failures + 1));
                                }
                            }));
        }
    }
}
