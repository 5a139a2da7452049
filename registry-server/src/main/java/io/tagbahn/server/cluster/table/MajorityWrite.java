// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.table;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.NotReady;
import io.tagbahn.server.cluster.ownership.ClusterContext;
import io.tagbahn.server.cluster.ownership.Ownership;
import io.tagbahn.server.cluster.replica.Replica;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.view.Quorum;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends a write to all nodes, and succeeds once a majority has it on disk.
 *
 * <p>It also waits for the other responsive nodes, so that their lookups show the write, but no longer than a peer
 * timeout. Anti-entropy reaches the rest.
 */
public final class MajorityWrite {

    public static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final String subject;
    private final Quorum quorum;
    private final CompletableFuture<Integer> written = new CompletableFuture<>();

    @GuardedBy("this")
    private final Set<String> awaited;

    @GuardedBy("this")
    private final Set<String> pending = new HashSet<>();

    @GuardedBy("this")
    private final Set<String> diskFailed = new TreeSet<>();

    @GuardedBy("this")
    private final Set<String> durable = new HashSet<>();

    /**
     * @param subject what is written, for error messages
     * @param responsive the nodes to wait for even if a majority has responded
     */
    public MajorityWrite(String subject, Quorum quorum, Collection<String> responsive) {
        this.subject = subject;
        this.quorum = quorum;
        this.awaited = new HashSet<>(responsive);
    }

    /** Starts a write, unless this node may not know all members or the request waited during a pause. */
    public static <T> CompletionStage<T> unlessOutdated(ClusterContext context, Supplier<CompletionStage<T>> write) {
        ClusterView view = context.view();
        if (view.memberCount() > 1 && view.isJoining(view.self())) {
            return CompletableFuture.failedFuture(Ownership.refusalWhileJoining());
        }
        if (view.memberCount() > 1 && context.ownership().isResuming()) {
            return CompletableFuture.failedFuture(Ownership.refusalAfterPause());
        }
        return write.get();
    }

    /**
     * Checks the quorum read that precedes a write. It has seen every acknowledged write only if a majority responded.
     *
     * @param changed what the write changes, such as "a status override"
     * @throws NotReady if the read is too old or did not reach a majority
     */
    public static void checkRead(
            ClusterContext context, Quorum quorum, Set<String> responded, String changed, long deadlineNanos) {
        if (context.nowNanos() - deadlineNanos >= 0) {
            throw new NotReady(
                    "the deadline has passed, so the change was not made; retry the call", Optional.of(RETRY_AFTER));
        }
        if (!quorum.allowsWrite(responded)) {
            throw new NotReady(
                    quorum.tooFew(responded) + " responded, and a change of " + changed
                            + " needs a majority, so it was not made" + quorum.advice(),
                    Optional.of(RETRY_AFTER));
        }
    }

    /**
     * @param store completes with true if the node has the write on disk
     * @return the number of nodes that have it on disk
     */
    public CompletionStage<Integer> execute(
            ClusterContext context,
            List<Replica> nodes,
            Function<Replica, CompletionStage<Boolean>> store,
            long deadlineNanos) {
        synchronized (this) {
            nodes.forEach(node -> pending.add(node.id()));
        }
        Scheduler timer = context.timer();
        Scheduler.Scheduled patience = timer.after(context.config().peerTimeout(), () -> update(this::awaitNone));
        Scheduler.Scheduled deadline = timer.after(
                Duration.ofNanos(Math.max(0, deadlineNanos - context.nowNanos())), () -> update(this::giveUp));
        for (Replica node : nodes) {
            store.apply(node).whenComplete((saved, error) -> update(() -> count(node, saved)));
        }
        return written.whenComplete((done, error) -> {
            patience.cancel();
            deadline.cancel();
        });
    }

    private synchronized void awaitNone() {
        awaited.clear();
    }

    private synchronized void giveUp() {
        pending.clear();
    }

    /** @param saved null if the node did not respond */
    private synchronized void count(Replica node, @Nullable Boolean saved) {
        pending.remove(node.id());
        if (saved != null && saved) {
            durable.add(node.id());
        } else if (saved != null) {
            diskFailed.add(node.id());
        }
    }

    /** Changes the state, and completes the write if that decides it. Continuations run outside the lock. */
    private void update(Runnable change) {
        int copies;
        NotReady failure;
        synchronized (this) {
            change.run();
            boolean majority = quorum.allowsWrite(durable);
            if (!pending.isEmpty() && (!majority || !Collections.disjoint(pending, awaited))) {
                return;
            }
            copies = durable.size();
            failure = majority ? null : failure();
        }
        if (failure == null) {
            written.complete(copies);
        } else {
            written.completeExceptionally(failure);
        }
    }

    @GuardedBy("this")
    private NotReady failure() {
        String outcome =
                subject + " may be in effect, but " + quorum.tooFew(durable) + " have it on disk, so it may be lost; ";
        String advice = diskFailed.isEmpty()
                ? "retry the call"
                : "check the free space and the logs of " + String.join(", ", diskFailed);
        return new NotReady(outcome + advice, Optional.of(RETRY_AFTER));
    }
}
