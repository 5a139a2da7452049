// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health.cluster;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.HealthCheck;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.server.cluster.ownership.Ownership;
import io.tagbahn.server.cluster.replica.LocalStore;
import io.tagbahn.server.cluster.replica.PeerLookup;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.cluster.write.WriteCoordinator;
import io.tagbahn.server.health.HealthChecks;
import io.tagbahn.server.health.HealthEffect;
import io.tagbahn.server.health.HealthStats;
import io.tagbahn.server.health.ProbeResult;
import io.tagbahn.server.health.probe.Prober;
import io.tagbahn.server.protocol.CheckResponse;
import io.tagbahn.server.store.CheckedInstance;
import io.tagbahn.server.store.InstanceSnapshot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's part of the checks of instances: it checks those whose first home it is on the ring that is read, and
 * tells the others, as any change of a record is told, when one begins to fail or works again.
 *
 * <p>As another home of an instance it checks that once when it is asked to, by its own record of it: who asks can name
 * no other address.
 */
public final class HealthChecker implements HealthPeer, AutoCloseable {

    /** How often it looks which instances it is to check. */
    static final Duration SYNC = Duration.ofMillis(500);

    private static final Duration TICK = Duration.ofMillis(50);

    private static final Duration WRITE_DEADLINE = Duration.ofSeconds(5);

    /** A wave holds a verdict back after every check; the log tells of it no more often than this. */
    private static final Duration WAVE_WARNING = Duration.ofMinutes(1);

    private static final Logger log = LoggerFactory.getLogger(HealthChecker.class);

    private final HealthChecks checks;
    private final Prober prober;
    private final LocalStore replica;
    private final Ownership state;
    private final PeerLookup<HealthPeer> peers;
    private final WriteCoordinator coordinator;
    private final Duration peerTimeout;
    private final Scheduler timer;
    private final LongSupplier ticker;

    private @Nullable ClusterView seen;
    private long seenVersion = -1;
    private long warnedOfHeld;
    private long warnedNanos;
    private volatile boolean closed;

    /** @param peers the other nodes, without the stalled ones */
    public HealthChecker(
            HealthChecks checks,
            Prober prober,
            LocalStore replica,
            Ownership state,
            PeerLookup<HealthPeer> peers,
            WriteCoordinator coordinator,
            Duration peerTimeout,
            Scheduler timer,
            LongSupplier ticker) {
        this.checks = checks;
        this.prober = prober;
        this.replica = replica;
        this.state = state;
        this.peers = peers;
        this.coordinator = coordinator;
        this.peerTimeout = peerTimeout;
        this.timer = timer;
        this.ticker = ticker;
    }

    public void start() {
        timer.after(SYNC, this::sync);
        timer.after(TICK, this::tick);
    }

    public HealthStats figures() {
        synchronized (checks) {
            return checks.figures();
        }
    }

    @Override
    public void close() {
        closed = true;
    }

    // ------------------------------------------------------------ what is to be checked

    /** What the store said, and when. */
    private record Listed(long version, List<CheckedInstance> instances) {}

    private void sync() {
        if (closed) {
            return;
        }
        warnOfWave();
        ClusterView view = state.view();
        long known = view == seen ? seenVersion : -1;
        replica.write(ticker.getAsLong() + WRITE_DEADLINE.toNanos(), (store, now) -> {
                    long version = store.checkedVersion();
                    return version == known
                            ? Optional.<Listed>empty()
                            : Optional.of(new Listed(version, store.checkedInstances()));
                })
                .whenComplete((listed, error) -> {
                    // A store that is too busy is asked again; what is checked goes on to be.
                    if (error == null && listed.isPresent()) {
                        take(view, listed.get());
                    }
                    if (!closed) {
                        timer.after(SYNC, this::sync);
                    }
                });
    }

    private void warnOfWave() {
        long held = figures().heldByWave();
        long nowNanos = ticker.getAsLong();
        if (held > warnedOfHeld && (warnedOfHeld == 0 || nowNanos - warnedNanos >= WAVE_WARNING.toNanos())) {
            log.warn(
                    "{} verdicts held back: so many instances fail their checks at once that the fault may be this"
                            + " node's, and no other home can say",
                    held - warnedOfHeld);
            warnedOfHeld = held;
            warnedNanos = nowNanos;
        }
    }

    private void take(ClusterView view, Listed listed) {
        List<HealthChecks.Subject> own = new ArrayList<>();
        for (CheckedInstance each : listed.instances()) {
            if (view.isFirstHome(each.instance().id())) {
                own.add(new HealthChecks.Subject(each.instance(), each.verdict()));
            }
        }
        List<HealthEffect> effects;
        synchronized (checks) {
            int before = checks.figures().left();
            effects = checks.watch(own, ticker.getAsLong());
            int left = checks.figures().left();
            if (before == 0 && left > 0) {
                log.warn("{} instances more than this node may check (health.instances) go unchecked", left);
            }
            seen = view;
            // It looks again until all that goes unchecked has ceased to fail.
            seenVersion = effects.isEmpty() ? listed.version() : -1;
        }
        carryOut(effects);
    }

    // ------------------------------------------------------------ what is to be done

    private void tick() {
        if (closed) {
            return;
        }
        List<HealthEffect> effects;
        synchronized (checks) {
            effects = checks.tick(ticker.getAsLong());
        }
        carryOut(effects);
        timer.after(TICK, this::tick);
    }

    private void carryOut(List<HealthEffect> effects) {
        for (HealthEffect effect : effects) {
            if (effect instanceof HealthEffect.Probe probe) {
                prober.probe(probe.instance()).thenAccept(finding -> found(probe, finding));
            } else if (effect instanceof HealthEffect.Ask ask) {
                ask(ask);
            } else if (effect instanceof HealthEffect.Declare declare) {
                declare(declare);
            }
        }
    }

    private void found(HealthEffect.Probe probe, ProbeResult finding) {
        List<HealthEffect> effects;
        synchronized (checks) {
            effects = checks.found(probe, finding, ticker.getAsLong());
        }
        carryOut(effects);
    }

    private void ask(HealthEffect.Ask ask) {
        InstanceId id = ask.instance().id();
        ClusterView view = state.view();
        List<HealthPeer> others = new ArrayList<>();
        for (String home : view.homes(id)) {
            if (!home.equals(view.self())) {
                peers.get(home, view).ifPresent(others::add);
            }
        }
        Duration timeout = ask.instance().check().map(HealthCheck::timeout).orElse(Duration.ZERO);
        Duration lookup = ask.instance().host().address().isPresent() ? Duration.ZERO : timeout;
        Duration each = lookup.plus(timeout).plus(peerTimeout);
        CompletionStage<List<CheckResponse.Outcome>> answers =
                ask.everyone() ? askAll(others, id, each) : askFirst(others, 0, id, each);
        answers.thenAccept(outcomes -> {
            List<HealthEffect> effects;
            synchronized (checks) {
                effects = checks.confirmed(ask, outcomes, ticker.getAsLong());
            }
            carryOut(effects);
        });
    }

    private CompletionStage<List<CheckResponse.Outcome>> askAll(
            List<HealthPeer> others, InstanceId id, Duration timeout) {
        List<CompletableFuture<CheckResponse.Outcome>> asked = others.stream()
                .map(other -> ask(other, id, timeout).toCompletableFuture())
                .toList();
        return Futures.all(asked)
                .thenApply(done -> asked.stream().map(CompletableFuture::join).toList());
    }

    private CompletionStage<List<CheckResponse.Outcome>> askFirst(
            List<HealthPeer> others, int index, InstanceId id, Duration timeout) {
        if (index == others.size()) {
            return CompletableFuture.completedFuture(List.of());
        }
        return ask(others.get(index), id, timeout)
                .thenCompose(outcome -> outcome == CheckResponse.Outcome.UNKNOWN
                        ? askFirst(others, index + 1, id, timeout)
                        : CompletableFuture.completedFuture(List.of(outcome)));
    }

    /** One that doesn't answer, or is of a version that checks nothing, can't say. */
    private CompletionStage<CheckResponse.Outcome> ask(HealthPeer other, InstanceId id, Duration timeout) {
        return other.check(id, ticker.getAsLong() + timeout.toNanos())
                .handle((checked, error) -> error == null ? checked.outcome() : CheckResponse.Outcome.UNKNOWN);
    }

    private void declare(HealthEffect.Declare declare) {
        Instance instance = declare.instance();
        long deadlineNanos = ticker.getAsLong() + WRITE_DEADLINE.toNanos();
        replica.write(
                        deadlineNanos,
                        (store, now) -> store.setVerdict(instance, declare.failing(), declare.reason(), now))
                .whenComplete((held, error) -> {
                    // Where it could not be kept, the next check says the same again.
                    if (error == null && held.isPresent()) {
                        kept(declare, held.get(), deadlineNanos);
                    }
                });
    }

    private void kept(HealthEffect.Declare declare, InstanceSnapshot held, long deadlineNanos) {
        if (declare.failing()) {
            log.info("instance {} fails its checks: {}", held.id(), declare.reason());
        } else {
            log.info("instance {} no longer counts as failing", held.id());
        }
        synchronized (checks) {
            checks.declared(declare, held.verdict(), ticker.getAsLong());
        }
        // Nodes that miss it get it through hinted handoff, or through anti-entropy at the latest.
        coordinator.replicate(held, deadlineNanos).exceptionally(error -> {
            log.debug("not all have heard of instance {}", held.id(), error);
            return null;
        });
    }

    // ------------------------------------------------------------ as another home

    @Override
    public CompletionStage<CheckResponse> check(InstanceId id, long deadlineNanos) {
        return once(id, deadlineNanos)
                .thenApply(result -> new CheckResponse(state.node(), result.outcome(), result.reason()));
    }

    /** Checks an instance once; nothing is known of one whose record isn't here. */
    private CompletionStage<ProbeResult> once(InstanceId id, long deadlineNanos) {
        return replica.write(
                        deadlineNanos,
                        (store, now) -> store.held(id, now)
                                .filter(InstanceSnapshot::home)
                                .map(InstanceSnapshot::instance)
                                .filter(instance -> instance.check().isPresent()))
                .thenCompose(instance -> instance.isPresent()
                        ? prober.probe(instance.get())
                        : CompletableFuture.completedFuture(
                                ProbeResult.unknown("no record of the instance with a check")));
    }
}
