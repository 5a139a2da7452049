// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health.cluster;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.cluster.ownership.ClusterContext;
import io.tagbahn.server.cluster.replica.PeerLookup;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.write.WriteCoordinator;
import io.tagbahn.server.health.CheckKey;
import io.tagbahn.server.health.CheckTimers;
import io.tagbahn.server.protocol.CheckResponse;
import io.tagbahn.server.protocol.CheckResult;
import io.tagbahn.server.protocol.CheckStatus;
import io.tagbahn.server.protocol.HealthVerdict;
import io.tagbahn.server.protocol.NamedCheck;
import io.tagbahn.server.protocol.NamedChecks;
import io.tagbahn.server.store.InstanceSnapshot;
import io.tagbahn.server.store.Now;
import io.tagbahn.server.store.RegistrationStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores and replicates the results of named checks, receives the reports of TTL checks, and acts on
 * {@link CheckTimers}. Thread-safe.
 *
 * <p>A report goes to the first home that responds, and costs a write only if it changes the result. As with leases,
 * the first home asks the other homes before it lets a TTL expire. A node that reaches only a minority of the cluster
 * runs no timers: the reports go to the other side, and its verdicts would win when the partition heals.
 */
final class NamedCheckResults {

    private static final Duration WRITE_DEADLINE = Duration.ofSeconds(5);
    private static final String EXPIRED = "TTL expired";

    private static final Logger log = LoggerFactory.getLogger(NamedCheckResults.class);

    private final CheckTimers timers;
    private final ClusterContext context;
    private final PeerLookup<HealthPeer> peers;
    private final WriteCoordinator coordinator;

    NamedCheckResults(ClusterContext context, PeerLookup<HealthPeer> peers, WriteCoordinator coordinator) {
        this.timers = new CheckTimers(context.nowNanos());
        this.context = context;
        this.peers = peers;
        this.coordinator = coordinator;
    }

    /** Computes a check's next result from the stored one, on the store's writer. */
    interface Update {
        CheckResult apply(Instance instance, NamedCheck check, CheckResult stored, long version);
    }

    /** Updates one result. Completes with the instance's verdict, or empty if this node has no such check. */
    CompletionStage<Optional<HealthVerdict>> update(CheckKey key, Update update) {
        return write(
                        key.instance(),
                        (instance, check, stored, version) -> check.id().equals(key.checkId())
                                ? update.apply(instance, check, stored, version)
                                : stored)
                .thenApply(verdict -> verdict.filter(known -> known.checks().stream()
                        .anyMatch(result -> result.checkId().equals(key.checkId()))));
    }

    /** Rewrites a verdict that does not fit the checks, because it was written while they changed or was lost. */
    void reconcile(InstanceId id) {
        write(id, (instance, check, stored, version) -> stored);
    }

    /** @param verdict lists every check, even if the stored verdict does not */
    private record Written(HealthVerdict verdict, Optional<InstanceSnapshot> changed) {}

    private CompletionStage<Optional<HealthVerdict>> write(InstanceId id, Update update) {
        long deadlineNanos = context.deadlineAfter(WRITE_DEADLINE);
        return context.local()
                .write(
                        id,
                        0,
                        deadlineNanos,
                        (store, now) -> store.snapshot(id, now)
                                .filter(stored -> stored.home()
                                        && stored.instance().check().isEmpty())
                                .map(stored -> apply(stored, update, store, now)))
                .thenCompose(written -> {
                    Optional<HealthVerdict> verdict = written.map(Written::verdict);
                    // Nodes that miss the change get it through hinted handoff or anti-entropy.
                    return written.flatMap(Written::changed)
                            .map(changed -> coordinator
                                    .replicate(changed, deadlineNanos)
                                    .handle((done, error) -> verdict))
                            .orElseGet(() -> CompletableFuture.completedFuture(verdict));
                });
    }

    private static Written apply(InstanceSnapshot stored, Update update, RegistrationStore store, Now now) {
        HealthVerdict before = stored.verdict();
        long version = store.clock().after(before.version(), now);
        List<CheckResult> results = new ArrayList<>();
        boolean changed = false;
        for (NamedCheck check : NamedChecks.of(stored.instance()).all()) {
            CheckResult old = NamedChecks.result(check, before);
            CheckResult result = update.apply(stored.instance(), check, old, version);
            if (result.status() != old.status()) {
                log.info(
                        "check {} of instance {} is {}",
                        check.id(),
                        StoreKeys.describe(stored.id()),
                        result.status().text());
            }
            changed |= !result.equals(old);
            results.add(result);
        }
        HealthVerdict verdict = HealthVerdict.of(results, version);
        return changed || verdict.failing() != before.failing()
                ? new Written(verdict, store.setVerdict(stored.id(), verdict, now))
                : new Written(HealthVerdict.of(results, before.version()), Optional.empty());
    }

    // ------------------------------------------------------------ reports

    /** Sends a report to the homes in turn. Completes with false if none has the TTL check. */
    CompletionStage<Boolean> route(CheckKey key, CheckStatus status, String output, long deadlineNanos) {
        ClusterView view = context.view();
        CompletionStage<Optional<Boolean>> outcome = CompletableFuture.completedFuture(Optional.empty());
        for (String home : view.homes(key.instance())) {
            Optional<HealthPeer> peer = peers.get(home, view);
            outcome = outcome.thenCompose(known -> {
                if (known.orElse(false) || peer.isEmpty()) {
                    return CompletableFuture.completedFuture(known);
                }
                long nowNanos = context.nowNanos();
                long untilNanos = nowNanos
                        + Math.min(
                                deadlineNanos - nowNanos,
                                2 * context.config().peerTimeout().toNanos());
                return peer.get()
                        .report(key, status, output, untilNanos)
                        .handle((accepted, error) -> error == null ? Optional.of(accepted) : known);
            });
        }
        return outcome.thenApply(known -> known.orElseThrow(() -> new NotReady(
                "no home of instance " + key.instance() + " could be reached", Optional.of(Duration.ofSeconds(1)))));
    }

    /** Accepts a report on this node. Completes with false if it has no such TTL check. */
    CompletionStage<Boolean> accept(CheckKey key, CheckStatus status, String output) {
        context.local().listening().heard();
        AtomicBoolean accepted = new AtomicBoolean();
        return update(key, (instance, check, stored, version) -> {
                    if (!(check.kind() instanceof NamedCheck.Ttl kind)) {
                        return stored;
                    }
                    accepted.set(true);
                    CheckResult reported = stored.next(status, output, version);
                    synchronized (timers) {
                        return timers.report(key, kind.ttl(), stored, reported, context.nowNanos()) ? reported : stored;
                    }
                })
                .thenApply(verdict -> accepted.get());
    }

    boolean isReported(CheckKey key) {
        synchronized (timers) {
            return timers.isReported(key, context.nowNanos());
        }
    }

    // ------------------------------------------------------------ timers

    /**
     * A deregistration cannot be undone, so it needs a majority. Half of the listed members may expire TTLs, or two nodes would
     * not survive losing one, and a node that stays alone would keep dead instances passing for ever.
     */
    private boolean hasQuorum(ClusterView view, CheckTimers.Subject subject) {
        return subject.deregisters()
                ? context.quorum().isReachable()
                : 2 * view.reachable().size() >= view.memberCount();
    }

    void watch(ClusterView view, List<CheckTimers.Subject> subjects) {
        List<CheckTimers.Subject> timed =
                subjects.stream().filter(subject -> hasQuorum(view, subject)).toList();
        synchronized (timers) {
            timers.watch(timed, context.nowNanos());
        }
    }

    /** Acts on the timers that fire. A timer fires again if the action fails. */
    void tick() {
        List<CheckTimers.Subject> fired;
        synchronized (timers) {
            fired = timers.tick(context.nowNanos());
        }
        ClusterView view = context.view();
        for (CheckTimers.Subject subject : fired) {
            if (!hasQuorum(view, subject)) {
                continue; // the view has changed since the timers were set
            }
            if (subject.deregisters()) {
                deregister(subject);
            } else {
                expire(view, subject);
            }
        }
    }

    private void expire(ClusterView view, CheckTimers.Subject subject) {
        CheckKey key = subject.key();
        long deadlineNanos = context.callDeadline();
        List<CompletableFuture<CheckResponse.Outcome>> asked = new ArrayList<>();
        for (String home : view.homes(key.instance())) {
            if (!home.equals(view.self())) {
                asked.add(peers.get(home, view)
                        .map(peer -> peer.check(key, deadlineNanos)
                                .handle((response, error) ->
                                        error == null ? response.outcome() : CheckResponse.Outcome.UNKNOWN)
                                .toCompletableFuture())
                        .orElseGet(() -> CompletableFuture.completedFuture(CheckResponse.Outcome.UNKNOWN)));
            }
        }
        Futures.all(asked).thenRun(() -> {
            List<CheckResponse.Outcome> outcomes =
                    asked.stream().map(CompletableFuture::join).toList();
            if (outcomes.isEmpty()
                    || (outcomes.contains(CheckResponse.Outcome.FAILED)
                            && !outcomes.contains(CheckResponse.Outcome.PASSED))) {
                update(
                        key,
                        (instance, check, stored, version) ->
                                stored.since() == subject.result().since() && !isReported(key)
                                        ? stored.next(CheckStatus.CRITICAL, EXPIRED, version)
                                        : stored);
            }
        });
    }

    private void deregister(CheckTimers.Subject subject) {
        long deadlineNanos = context.deadlineAfter(WRITE_DEADLINE);
        InstanceId id = subject.instance();
        context.local()
                .write(deadlineNanos, (store, now) -> store.snapshot(id, now))
                .thenAccept(found -> found.filter(stored -> stored.home()
                                && NamedChecks.result(subject.check(), stored.verdict())
                                        .equals(subject.result()))
                        .ifPresent(stored -> coordinator
                                .deregister(new LeaseRef(id, stored.generation()), deadlineNanos)
                                .thenRun(() -> log.info(
                                        "instance {} is deregistered: check {} was critical for {} s",
                                        StoreKeys.describe(id),
                                        subject.check().id(),
                                        subject.check()
                                                .deregisterAfter()
                                                .orElseThrow()
                                                .toSeconds()))));
    }
}
