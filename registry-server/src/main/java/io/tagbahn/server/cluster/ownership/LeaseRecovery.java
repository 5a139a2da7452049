// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.ownership;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.ImportMetadata;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.cluster.replica.LeaseCheckpoint;
import io.tagbahn.server.cluster.replica.LocalStore;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.Checkpoint;
import io.tagbahn.server.protocol.PersistentCopy;
import io.tagbahn.server.protocol.RecoveryStatus;
import io.tagbahn.server.protocol.RestoredLeases;
import io.tagbahn.text.Plural;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a starting node restores its checkpoint, and how long results are marked afterwards. Thread-safe.
 *
 * <p>After its state transfer, the node asks the members that already serve:
 *
 * <ul>
 *   <li>If one of them is not recovering, the cluster has kept running, and the node discards its checkpoint.
 *   <li>If there are none, the node restores it and is <em>recovering</em> for one default lease. Its results are incomplete
 *       meanwhile, because only heartbeats can reveal the registrations that no checkpoint has.
 *   <li>If all are recovering, the node adds its checkpoint to theirs, and its recovery ends with theirs.
 * </ul>
 *
 * <p>The recovery begins to run out only once the node has met a majority, so a node that starts early cannot make the others
 * discard newer checkpoints. Like a lease, it runs only while the node is {@linkplain LocalStore#listening listening}.
 *
 * <p>A restored lease may belong to a deregistered instance, so it marks the results that hold it until it is renewed or expires.
 * A complete checkpoint on a single node needs no recovery, and marks only the leases that were still unconfirmed.
 *
 * <p>The node may only have been cut off from a running cluster. If serving members appear that it has never seen, it takes the
 * restored leases out of its store before they can spread, and decides again.
 */
final class LeaseRecovery {

    private static final Duration RETRY = Duration.ofMillis(20);
    private static final Duration POLL_INTERVAL_MAX = Duration.ofSeconds(1);
    private static final int POLLS_PER_RECOVERY_MIN = 10;

    /** If all serving members are silent for this long, they are taken to have kept running. */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(30);

    private static final Duration REPLAY_MAX = Duration.ofMinutes(2);

    private static final Logger log = LoggerFactory.getLogger(LeaseRecovery.class);

    private final LocalStore local;
    private final BooleanSupplier metMajority;
    private final LongSupplier ticker;
    private final long leaseNanos;
    private final boolean checkpointLost;

    /** What each other member last reported as {@link RecoveryStatus#restored}, unless that was nothing. */
    @GuardedBy("this")
    private final Map<String, RestoredLeases> restoredByMember = new HashMap<>();

    /** What awaits the decision, if anything. */
    @GuardedBy("this")
    private @Nullable Checkpoint held;

    @GuardedBy("this")
    private boolean decided;

    @GuardedBy("this")
    private boolean polling;

    /** The part of the listening clock's missed time by which the recovery has already been extended. */
    @GuardedBy("this")
    private long missedNanos;

    private volatile @Nullable Started started;

    /** The number of the current decision. The steps of earlier ones stop. */
    private final AtomicInteger decision = new AtomicInteger();

    private volatile boolean starting;
    private volatile boolean recovering;
    private volatile long recoveredNanos;
    private volatile boolean forgetful;

    /** @param features whether the node has its ontologies and the tables of the reachable members */
    private record Started(ClusterContext context, BooleanSupplier features) {}

    LeaseRecovery(LocalStore local, BooleanSupplier metMajority, LongSupplier ticker) {
        this.metMajority = metMajority;
        this.local = local;
        this.ticker = ticker;
        this.leaseNanos = local.leaseDefault().toNanos();
        this.held = local.checkpoint().flatMap(LeaseCheckpoint::takeLoaded).orElse(null);
        this.starting = held != null;
        this.checkpointLost = held != null && held.lost();
    }

    void start(ClusterContext context, BooleanSupplier features) {
        started = new Started(context, features);
        if (starting) {
            decideSoon(decision.get(), ticker.getAsLong());
        } else if (local.hasRestartedWithoutCheckpoint()
                && serving(context.view()).isEmpty()) {
            forgetful = true;
            context.timer().after(local.leaseDefault(), () -> forgetful = false);
        }
    }

    private ClusterContext context() {
        return Objects.requireNonNull(started).context();
    }

    /** Returns true until the node has restored or discarded its checkpoint. It must not serve before that. */
    boolean isStarting() {
        return starting;
    }

    /** Returns true while registrations may be missing. */
    boolean isIncomplete() {
        return starting || recovering;
    }

    /** Returns true for one default lease after this node has restarted with neither a checkpoint nor a running cluster. */
    boolean hasForgottenLeases() {
        return forgetful;
    }

    /** Returns true during a recovery for which the checkpoint was damaged or too old. */
    boolean isRecoveringWithoutCheckpoint() {
        return checkpointLost && isIncomplete();
    }

    RecoveryStatus status() {
        if (!isIncomplete()) {
            return RecoveryStatus.NONE;
        }
        long leftNanos = starting || !metMajority.getAsBoolean() ? leaseNanos : recoveredNanos - ticker.getAsLong();
        return new RecoveryStatus(
                (int) Math.max(1, TimeUnit.NANOSECONDS.toMillis(leftNanos)),
                RestoredLeases.NONE,
                !starting && local.listening().isReached());
    }

    /** Takes note of a response to {@code hello}. A node without a checkpoint learns from it that its cluster may be recovering. */
    synchronized void heard(String member, RecoveryStatus status) {
        ClusterView view = context().view();
        if (status.isRecovering() && !decided && !starting && view.isJoining(view.self())) {
            held = new Checkpoint(List.of(), Map.of(), false);
            starting = true;
            decideSoon(decision.incrementAndGet(), ticker.getAsLong());
        }
        if (status.reached()) {
            local.listening().reachedElsewhere();
        }
        if (status.restored().isEmpty()) {
            restoredByMember.remove(member);
        } else {
            restoredByMember.put(member, status.restored());
            startPolling();
        }
        publishRestored(view);
    }

    @GuardedBy("this")
    private void publishRestored(ClusterView view) {
        restoredByMember.keySet().retainAll(view.reachable().keySet());
        local.restored().elsewhere(RestoredLeases.union(restoredByMember.values()));
    }

    /** The withdrawal is queued at once, so that it precedes the new members' requests for copies. */
    void viewChanged(ClusterView before, ClusterView view) {
        if ((isIncomplete() || !local.restoredIn().isEmpty())
                && serving(view).stream().anyMatch(member -> !before.knows(member))) {
            withdraw(decision.incrementAndGet());
        }
    }

    private void withdraw(int number) {
        local.write(
                        context().deadlineAfter(SILENCE_MAX),
                        (store, now) -> store.checkpointed().withdraw(now))
                .whenComplete((withdrawn, error) -> {
                    if (error == null) {
                        context().timer().execute(() -> hold(withdrawn, number));
                    } else if (!context().isClosed()) {
                        context().timer().after(RETRY, () -> withdraw(number));
                    }
                });
    }

    private synchronized void hold(List<Change> withdrawn, int number) {
        Checkpoint before = held;
        held = before == null ? new Checkpoint(withdrawn, epochs(), false) : before.plus(withdrawn);
        decideSoon(number, ticker.getAsLong());
    }

    private Map<Namespace, Long> epochs() {
        return local.checkpoint().map(LeaseCheckpoint::epochs).orElse(Map.of());
    }

    private static List<String> serving(ClusterView view) {
        return view.reachable().keySet().stream()
                .filter(member -> !member.equals(view.self()) && !view.isJoining(member))
                .toList();
    }

    // ------------------------------------------------------------ the decision

    private boolean isCurrent(int number) {
        return decision.get() == number && !context().isClosed();
    }

    private void decideSoon(int number, long sinceNanos) {
        context().timer().after(RETRY, () -> {
            if (!isCurrent(number)) {
                return;
            }
            if (!context().ownership().isBootstrapped()) {
                decideSoon(number, ticker.getAsLong());
                return;
            }
            List<String> members = serving(context().view());
            ask(members)
                    .thenAcceptAsync(
                            statuses -> decide(number, sinceNanos, members, statuses),
                            context().timer());
        });
    }

    /** Returns the statuses of the members that respond. */
    private CompletionStage<Collection<RecoveryStatus>> ask(Collection<String> members) {
        long askedNanos = ticker.getAsLong();
        Queue<RecoveryStatus> statuses = new ConcurrentLinkedQueue<>();
        List<CompletionStage<?>> calls = new ArrayList<>();
        for (String member : members) {
            calls.add(context()
                    .peers()
                    .call(member, context().view(), peer -> peer.hello(context().callDeadline()))
                    .thenAcceptAsync(
                            status -> {
                                statuses.add(status.recovery());
                                heard(member, status.recovery());
                                if (status.bootstrapped()) {
                                    endNoEarlierThan(status.recovery(), askedNanos);
                                }
                            },
                            context().timer()));
        }
        return Futures.all(calls).thenApply(done -> statuses);
    }

    private synchronized void decide(
            int number, long sinceNanos, List<String> members, Collection<RecoveryStatus> statuses) {
        Checkpoint checkpoint = held;
        if (!isCurrent(number) || checkpoint == null) {
            return;
        }
        long nowNanos = ticker.getAsLong();
        boolean awaited = statuses.size() < members.size() && nowNanos - sinceNanos <= SILENCE_MAX.toNanos();
        boolean allSilent = statuses.isEmpty() && !members.isEmpty();
        if (!statuses.stream().allMatch(RecoveryStatus::isRecovering) || (allSilent && !awaited)) {
            discard(number, checkpoint);
        } else if (awaited
                || !members.equals(serving(context().view()))
                || !Objects.requireNonNull(started).features().getAsBoolean()) {
            decideSoon(number, sinceNanos);
        } else {
            OptionalLong endNanos = statuses.stream()
                    .mapToLong(status -> nowNanos + TimeUnit.MILLISECONDS.toNanos(status.leftMillis()))
                    .max();
            restore(number, checkpoint, endNanos);
        }
    }

    @GuardedBy("this")
    private void discard(int number, Checkpoint checkpoint) {
        if (!checkpoint.changes().isEmpty()) {
            log.info("discarding the checkpoint of leases, because the cluster has kept running");
        }
        if (!restoredByMember.isEmpty()) {
            // The others have recovered without this checkpoint, and may have restored instances that it knows to be
            // deregistered.
            List<Change> removals = applicable(checkpoint, false)
                    .filter(Change.Removal.class::isInstance)
                    .toList();
            replay(number, removals.iterator(), context().deadlineAfter(REPLAY_MAX));
        }
        local.listening().reachedElsewhere();
        recovering = false;
        finish();
    }

    private CompletionStage<Boolean> replay(int number, Iterator<Change> changes, long stopNanos) {
        return new CheckpointReplay(context(), () -> isCurrent(number) && stopNanos - ticker.getAsLong() > 0)
                .run(changes);
    }

    /** @param endNanos when the recovery of the serving members ends, if there are any */
    private void restore(int number, Checkpoint checkpoint, OptionalLong endNanos) {
        boolean complete = checkpoint.complete() && context().view().isAlone();
        AtomicLong leases = new AtomicLong();
        Iterator<Change> changes = applicable(checkpoint, complete)
                .peek(change -> leases.addAndGet(change instanceof Change.RecordCopy ? 1 : 0))
                .iterator();
        long beganNanos = ticker.getAsLong();
        // The other nodes must learn of the restored leases before they stop marking their results.
        long stopNanos = starting && endNanos.isPresent()
                ? endNanos.getAsLong() - leaseNanos / 3
                : beganNanos + REPLAY_MAX.toNanos();
        if (starting) {
            local.listening().restarted(checkpoint.expectsHeartbeats());
        }
        replay(number, changes, stopNanos).thenAccept(whole -> {
            if (!isCurrent(number)) {
                return;
            }
            long count = leases.get();
            if (count > 0) {
                log.info(
                        "restored {}{} from the checkpoint in {} ms",
                        whole ? "" : "only some of ",
                        Plural.of(count, "lease"),
                        TimeUnit.NANOSECONDS.toMillis(ticker.getAsLong() - beganNanos));
            }
            if (isIncomplete() && !(complete && whole)) {
                recoverUntil(endNanos.orElse(ticker.getAsLong() + leaseNanos));
            }
            finish();
        });
    }

    /** Omits what belongs to an earlier namespace of the same name, and what could delete a persistent registration. */
    private Stream<Change> applicable(Checkpoint checkpoint, boolean complete) {
        Map<Namespace, Long> epochs = epochs();
        return checkpoint.changes().stream()
                .filter(change -> {
                    Namespace namespace = StoreKeys.namespace(change.id());
                    Long epoch = epochs.get(namespace);
                    return namespace.isDefault()
                            || (epoch != null
                                    && epoch.equals(checkpoint.epochs().get(namespace)));
                })
                .filter(change -> local.findPersistent(change.id())
                        .filter(PersistentCopy::isLive)
                        .isEmpty())
                // The source of an imported copy may have failed while this node was down.
                .map(change -> change instanceof Change.RecordCopy record
                        ? record.withRestored(
                                !complete || record.restored() || ImportMetadata.isCopy(record.instance()))
                        : change);
    }

    private synchronized void finish() {
        held = null;
        decided = true;
        starting = false;
        local.checkpoint().ifPresent(LeaseCheckpoint::resume);
    }

    // ------------------------------------------------------------ the marks

    private synchronized void recoverUntil(long endNanos) {
        if (!recovering) {
            log.warn(
                    "the latest registrations before the restart may be missing; results are marked degraded until a majority of the"
                            + " nodes has received heartbeats for {} s",
                    TimeUnit.NANOSECONDS.toSeconds(leaseNanos));
            missedNanos = local.listening().missedNanos(ticker.getAsLong());
        }
        recoveredNanos = recovering ? Math.max(recoveredNanos, endNanos) : endNanos;
        recovering = true;
        startPolling();
    }

    /** Counting from the request keeps two members from extending each other's recovery by the delay between them. */
    private synchronized void endNoEarlierThan(RecoveryStatus other, long askedNanos) {
        long endNanos = askedNanos + TimeUnit.MILLISECONDS.toNanos(other.leftMillis());
        // A member whose time is up reports one millisecond.
        if (recovering && other.leftMillis() > 1 && endNanos - recoveredNanos > 0) {
            recoveredNanos = endNanos;
        }
    }

    /** Extends the recovery by the time that did not count, and returns what is left of it. */
    private synchronized long updateTimeLeft() {
        long nowNanos = ticker.getAsLong();
        long missedBeforeNanos = missedNanos;
        missedNanos = local.listening().missedNanos(nowNanos);
        long leftNanos = metMajority.getAsBoolean()
                ? Math.min(leaseNanos, recoveredNanos - nowNanos + missedNanos - missedBeforeNanos)
                : leaseNanos;
        recoveredNanos = nowNanos + leftNanos;
        return leftNanos;
    }

    @GuardedBy("this")
    private void startPolling() {
        if (!polling) {
            polling = true;
            context().timer().execute(this::poll);
        }
    }

    /** Follows the restored leases of the other members, whose postings this node may have. Also ends the recovery. */
    private void poll() {
        ClusterView view = context().view();
        boolean last = ticker.getAsLong() - recoveredNanos >= 0;
        List<String> others = view.reachable().keySet().stream()
                .filter(member -> !member.equals(view.self()))
                .toList();
        ask(others).thenRunAsync(() -> polled(last), context().timer());
    }

    /** @param last whether the round began after the end of the recovery, so that it has seen all restored leases */
    private synchronized void polled(boolean last) {
        long leftNanos = updateTimeLeft();
        publishRestored(context().view());
        if (recovering && last && leftNanos <= 0 && held == null) {
            recovering = false;
            log.info("the recovery has ended: every instance has had the time to register again");
        }
        polling = !context().isClosed()
                && (recovering
                        || !restoredByMember.isEmpty()
                        || !local.restoredIn().isEmpty());
        if (polling) {
            long intervalNanos = Math.min(POLL_INTERVAL_MAX.toNanos(), leaseNanos / POLLS_PER_RECOVERY_MIN);
            long delayNanos = recovering && leftNanos > 0 ? Math.min(intervalNanos, leftNanos) : intervalNanos;
            context().timer().after(Duration.ofNanos(delayNanos), this::poll);
        }
    }
}
