// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health.cluster;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.HealthCheck;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.cluster.ownership.ClusterContext;
import io.tagbahn.server.cluster.replica.PeerLookup;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.write.WriteCoordinator;
import io.tagbahn.server.health.CheckKey;
import io.tagbahn.server.health.CheckTimers;
import io.tagbahn.server.health.HealthChecks;
import io.tagbahn.server.health.HealthEffect;
import io.tagbahn.server.health.HealthStats;
import io.tagbahn.server.health.NamedProbes;
import io.tagbahn.server.health.ProbeResult;
import io.tagbahn.server.health.probe.Prober;
import io.tagbahn.server.protocol.CheckResponse;
import io.tagbahn.server.protocol.CheckResult;
import io.tagbahn.server.protocol.CheckStatus;
import io.tagbahn.server.protocol.HealthVerdict;
import io.tagbahn.server.protocol.NamedCheck;
import io.tagbahn.server.protocol.NamedChecks;
import io.tagbahn.server.protocol.ProbeOptions;
import io.tagbahn.server.store.CheckedInstance;
import io.tagbahn.server.store.InstanceSnapshot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the health checks of the instances whose first home this node is on the current ring, and replicates each new
 * verdict like any other change of the record. Thread-safe.
 *
 * <p>There is no election. While views differ, two nodes or none may check an instance, and both are harmless.
 *
 * <p>It also probes an instance once when another home asks for confirmation. It uses its own record for that, so the
 * requester cannot name an arbitrary address.
 */
public final class HealthChecker implements HealthPeer, AutoCloseable {

    /** How often the set of instances to check is refreshed. */
    static final Duration SYNC = Duration.ofMillis(500);

    private static final Duration TICK = Duration.ofMillis(50);

    private static final Duration WRITE_DEADLINE = Duration.ofSeconds(5);

    /** Minimum time between two warnings about a mass failure, which withholds a verdict after every probe. */
    private static final Duration MASS_FAILURE_WARNING = Duration.ofMinutes(1);

    private static final Logger log = LoggerFactory.getLogger(HealthChecker.class);

    private final HealthChecks checks;
    private final Prober prober;
    private final NamedCheckResults named;
    private final ClusterContext context;
    private final PeerLookup<HealthPeer> peers;
    private final WriteCoordinator coordinator;

    private @Nullable ClusterView seen;
    private long seenVersion = -1;
    private long warnedOfWithheld;
    private long warnedNanos;
    private volatile HealthStats lastStats = HealthStats.NONE;
    private volatile boolean closed;

    /** @param peers the other nodes, without the stalled ones */
    public HealthChecker(
            HealthChecks checks,
            Prober prober,
            ClusterContext context,
            PeerLookup<HealthPeer> peers,
            WriteCoordinator coordinator) {
        this.checks = checks;
        this.prober = prober;
        this.context = context;
        this.peers = peers;
        this.coordinator = coordinator;
        this.named = new NamedCheckResults(context, peers.withLocal(this), coordinator);
    }

    public void start() {
        context.timer().after(SYNC, this::sync);
        context.timer().after(TICK, this::tick);
    }

    public HealthStats stats() {
        synchronized (checks) {
            return checks.stats();
        }
    }

    /** Returns the statistics as of the last {@linkplain #SYNC refresh}. Takes no lock. */
    public HealthStats lastStats() {
        return lastStats;
    }

    @Override
    public void close() {
        closed = true;
    }

    // ------------------------------------------------------------ selecting instances

    /** The instances with a check, and the store version they were read at. */
    private record Listed(long version, List<CheckedInstance> instances) {}

    private void sync() {
        if (closed) {
            return;
        }
        lastStats = stats();
        warnOfMassFailure();
        // To the timers, omitted ticks are a pause, after which every TTL starts again.
        if (context.local().listening().isListening()) {
            named.tick();
        }
        ClusterView view = context.view();
        long known = view == seen ? seenVersion : -1;
        context.local()
                .write(context.deadlineAfter(WRITE_DEADLINE), (store, now) -> {
                    long version = store.checkedVersion();
                    return version == known
                            ? Optional.<Listed>empty()
                            : Optional.of(new Listed(version, store.checkedInstances()));
                })
                .whenComplete((listed, error) -> {
                    // If the store is too busy, the current checks continue until the next refresh.
                    if (error == null && listed.isPresent()) {
                        updateSubjects(view, listed.get());
                    }
                    if (!closed) {
                        context.timer().after(SYNC, this::sync);
                    }
                });
    }

    private void warnOfMassFailure() {
        long withheld = lastStats.heldByWave();
        long nowNanos = context.nowNanos();
        if (withheld > warnedOfWithheld
                && (warnedOfWithheld == 0 || nowNanos - warnedNanos >= MASS_FAILURE_WARNING.toNanos())) {
            log.warn(
                    "health verdicts withheld ({}): so many instances are unreachable at once that this node's "
                            + "network may be at fault, and no other home can confirm",
                    withheld - warnedOfWithheld);
            warnedOfWithheld = withheld;
            warnedNanos = nowNanos;
        }
    }

    private void updateSubjects(ClusterView view, Listed listed) {
        List<HealthChecks.Subject> own = new ArrayList<>();
        List<CheckTimers.Subject> timed = new ArrayList<>();
        for (CheckedInstance each : listed.instances()) {
            if (!view.isFirstHome(each.instance().id())) {
                continue;
            }
            if (each.instance().check().isPresent()) {
                own.add(new HealthChecks.Subject(each.instance(), each.verdict()));
            } else {
                addNamedChecks(each.instance(), each.verdict(), own, timed);
            }
        }
        named.watch(view, timed);
        List<HealthEffect> effects;
        synchronized (checks) {
            int before = checks.stats().left();
            effects = checks.watch(own, context.nowNanos());
            int left = checks.stats().left();
            if (before == 0 && left > 0) {
                log.warn(
                        "some instances ({}) are not health-checked because this node has "
                                + "reached its limit; raise health.instances",
                        left);
            }
            seen = view;
            // Refresh again until every unchecked instance is marked as such.
            seenVersion = effects.isEmpty() ? listed.version() : -1;
        }
        execute(effects);
    }

    private void addNamedChecks(
            Instance instance,
            HealthVerdict verdict,
            List<HealthChecks.Subject> probed,
            List<CheckTimers.Subject> timed) {
        boolean failing = false;
        for (NamedCheck check : NamedChecks.of(instance).all()) {
            CheckResult result = NamedChecks.result(check, verdict);
            failing |= result.status() == CheckStatus.CRITICAL;
            timed.add(new CheckTimers.Subject(instance.id(), check, result));
            if (check.kind() instanceof NamedCheck.Probed kind) {
                probed.add(new HealthChecks.Subject(
                        kind.target(instance), check.id(), NamedProbes.verdict(check.id(), verdict)));
            }
        }
        if (failing != verdict.failing()) {
            named.reconcile(instance.id());
        }
    }

    // ------------------------------------------------------------ executing effects

    private void tick() {
        if (closed) {
            return;
        }
        List<HealthEffect> effects;
        synchronized (checks) {
            effects = checks.tick(context.nowNanos());
        }
        execute(effects);
        context.timer().after(TICK, this::tick);
    }

    private void execute(List<HealthEffect> effects) {
        for (HealthEffect effect : effects) {
            switch (effect) {
                case HealthEffect.Probe probe ->
                    prober.probe(probe.instance()).thenAccept(probed -> found(probe, probed));
                case HealthEffect.Confirm ask -> ask(ask);
                case HealthEffect.Declare declare -> declare(declare);
                case HealthEffect.Explain explain -> explain(explain);
            }
        }
    }

    private void found(HealthEffect.Probe probe, ProbeResult probed) {
        List<HealthEffect> effects;
        synchronized (checks) {
            effects = checks.onProbeResult(probe, NamedProbes.counted(probe.checkId(), probed), context.nowNanos());
        }
        execute(effects);
    }

    private void ask(HealthEffect.Confirm ask) {
        InstanceId id = ask.instance().id();
        ClusterView view = context.view();
        List<HealthPeer> others = new ArrayList<>();
        for (String home : view.homes(id)) {
            if (!home.equals(view.self())) {
                peers.get(home, view).ifPresent(others::add);
            }
        }
        Duration timeout = ProbeOptions.of(ask.instance())
                .timeout()
                .or(() -> ask.instance().check().map(HealthCheck::timeout))
                .orElse(Duration.ZERO);
        Duration lookup = ask.instance().host().address().isPresent() ? Duration.ZERO : timeout;
        Duration each = lookup.plus(timeout).plus(context.config().peerTimeout());
        CompletionStage<List<CheckResponse.Outcome>> responses =
                ask.everyone() ? askAll(others, ask.key(), each) : askFirst(others, 0, ask.key(), each);
        responses.thenAccept(outcomes -> {
            List<HealthEffect> effects;
            synchronized (checks) {
                effects = checks.onConfirmation(ask, outcomes, context.nowNanos());
            }
            execute(effects);
        });
    }

    private CompletionStage<List<CheckResponse.Outcome>> askAll(
            List<HealthPeer> others, CheckKey key, Duration timeout) {
        List<CompletableFuture<CheckResponse.Outcome>> asked = others.stream()
                .map(other -> ask(other, key, timeout).toCompletableFuture())
                .toList();
        return Futures.all(asked)
                .thenApply(done -> asked.stream().map(CompletableFuture::join).toList());
    }

    private CompletionStage<List<CheckResponse.Outcome>> askFirst(
            List<HealthPeer> others, int index, CheckKey key, Duration timeout) {
        if (index == others.size()) {
            return CompletableFuture.completedFuture(List.of());
        }
        return ask(others.get(index), key, timeout)
                .thenCompose(outcome -> outcome == CheckResponse.Outcome.UNKNOWN
                        ? askFirst(others, index + 1, key, timeout)
                        : CompletableFuture.completedFuture(List.of(outcome)));
    }

    /** Asks another home to probe. A node that does not respond, or whose version has no checks, counts as UNKNOWN. */
    private CompletionStage<CheckResponse.Outcome> ask(HealthPeer other, CheckKey key, Duration timeout) {
        return other.check(key, context.deadlineAfter(timeout))
                .handle((checked, error) -> error == null ? checked.outcome() : CheckResponse.Outcome.UNKNOWN);
    }

    /**
     * Stores the result of a named probe, unless the check has changed since.
     *
     * @param stored receives the check's part of the instance's verdict, under the lock of the checks
     */
    private void storeNamed(HealthEffect effect, boolean failing, String reason, Consumer<HealthVerdict> stored) {
        named.update(effect.key(), (instance, check, result, version) -> {
                    boolean same = check.kind() instanceof NamedCheck.Probed kind
                            && kind.target(instance).isCheckedAs(effect.instance());
                    boolean outdated = effect instanceof HealthEffect.Explain
                            && failing != (result.status() == CheckStatus.CRITICAL);
                    return same && !outdated ? NamedProbes.result(result, failing, reason, version) : result;
                })
                .thenAccept(written -> written.ifPresent(verdict -> {
                    synchronized (checks) {
                        stored.accept(NamedProbes.verdict(effect.checkId(), verdict));
                    }
                }));
    }

    private void declare(HealthEffect.Declare declare) {
        if (!declare.checkId().equals(CheckKey.OWN)) {
            storeNamed(
                    declare,
                    declare.failing(),
                    declare.reason(),
                    verdict -> checks.onDeclared(declare, verdict, context.nowNanos()));
            return;
        }
        Instance instance = declare.instance();
        long deadlineNanos = context.deadlineAfter(WRITE_DEADLINE);
        context.local()
                .write(
                        deadlineNanos,
                        (store, now) -> store.setVerdict(instance, declare.failing(), declare.reason(), now))
                .whenComplete((stored, error) -> {
                    // If the verdict could not be stored, the next probe produces it again.
                    if (error == null && stored.isPresent()) {
                        onStored(declare, stored.get(), deadlineNanos);
                    }
                });
    }

    private void onStored(HealthEffect.Declare declare, InstanceSnapshot stored, long deadlineNanos) {
        String instance = StoreKeys.describe(stored.id());
        if (declare.failing()) {
            log.info("instance {} is failing its health check: {}", instance, declare.reason());
        } else if (declare.reason().isEmpty()) {
            log.info("instance {} is passing its health check", instance);
        } else {
            log.info("instance {} relies on its heartbeats; {}", instance, declare.reason());
        }
        synchronized (checks) {
            checks.onDeclared(declare, stored.verdict(), context.nowNanos());
        }
        replicate(stored, deadlineNanos);
    }

    private void explain(HealthEffect.Explain explain) {
        if (!explain.checkId().equals(CheckKey.OWN)) {
            storeNamed(
                    explain,
                    explain.verdict().failing(),
                    explain.reason(),
                    verdict -> checks.onExplained(explain, verdict));
            return;
        }
        InstanceId id = explain.instance().id();
        long deadlineNanos = context.deadlineAfter(WRITE_DEADLINE);
        context.local()
                .write(
                        deadlineNanos,
                        (store, now) -> store.explainVerdict(id, explain.verdict(), explain.reason(), now))
                .thenAccept(stored -> stored.ifPresent(snapshot -> {
                    synchronized (checks) {
                        checks.onExplained(explain, snapshot.verdict());
                    }
                    replicate(snapshot, deadlineNanos);
                }));
    }

    private void replicate(InstanceSnapshot stored, long deadlineNanos) {
        // Nodes that miss it get it through hinted handoff, or through anti-entropy at the latest.
        coordinator.replicate(stored, deadlineNanos).exceptionally(error -> {
            log.debug("could not replicate the health verdict of instance {}", stored.id(), error);
            return null;
        });
    }

    // ------------------------------------------------------------ TTL checks

    /**
     * Passes the report of a TTL check to the instance's first home that responds.
     *
     * @return false if no home has the check; fails with {@link io.tagbahn.model.NotReady} if none responds
     */
    public CompletionStage<Boolean> route(CheckKey key, CheckStatus status, String output, long deadlineNanos) {
        return named.route(key, status, output, deadlineNanos);
    }

    @Override
    public CompletionStage<Boolean> report(CheckKey key, CheckStatus status, String output, long deadlineNanos) {
        return named.accept(key, status, output);
    }

    // ------------------------------------------------------------ confirming for another home

    @Override
    public CompletionStage<CheckResponse> check(CheckKey key, long deadlineNanos) {
        return context.local()
                .write(
                        deadlineNanos,
                        (store, now) -> store.snapshot(key.instance(), now)
                                .filter(InstanceSnapshot::home)
                                .map(InstanceSnapshot::instance))
                .thenCompose(instance -> instance.flatMap(known -> probeOnce(known, key))
                        .orElseGet(() -> CompletableFuture.completedFuture(ProbeResult.unknown(
                                "this node has no record of the instance, or the record has no such check"))))
                .thenApply(
                        result -> new CheckResponse(context.ownership().status(), result.outcome(), result.reason()));
    }

    /** Runs a check once. Returns empty if the instance does not have it. */
    private Optional<CompletionStage<ProbeResult>> probeOnce(Instance instance, CheckKey key) {
        if (key.checkId().equals(CheckKey.OWN)) {
            return instance.check().map(check -> prober.probe(instance));
        }
        return NamedChecks.of(instance)
                .find(key.checkId())
                .map(check -> check.kind() instanceof NamedCheck.Probed kind
                        ? prober.probe(kind.target(instance))
                                .thenApply(probed -> NamedProbes.counted(check.id(), probed))
                        : CompletableFuture.completedFuture(
                                named.isReported(key) ? ProbeResult.PASSED : ProbeResult.failed("no report")));
    }
}
