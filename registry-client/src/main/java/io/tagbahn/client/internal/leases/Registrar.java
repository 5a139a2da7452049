// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.leases;

import io.tagbahn.client.RegistrationState;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.transport.RegistryCalls;
import io.tagbahn.client.internal.transport.Timing;
import io.tagbahn.model.Backoff;
import io.tagbahn.model.ErrorCause;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Registrant;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Signal;
import io.tagbahn.model.StaleGeneration;
import io.tagbahn.model.TagWarning;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.model.Unreachable;
import io.tagbahn.text.Plural;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves registrations between their {@linkplain RegistrationState states}: sends their data, retries after failures,
 * and registers them again when the {@link Heartbeat} reports them lost.
 *
 * <p>Confined to the timer thread. Each registration has at most one register call in flight. That call carries the
 * newest data, and updates made in the meantime are sent as soon as it completes.
 */
final class Registrar {

    private static final int RAISES_MAX = 3;
    private static final Duration RETRY_MIN = Duration.ofMillis(100);
    /** Maximum retry delay of a registration whose heartbeat interval is not known yet. */
    private static final Duration RETRY_MAX = Duration.ofSeconds(5);

    /** Window over which lost leases are registered again: its minimum, and its length per registration. */
    private static final Duration SPREAD_MIN = Duration.ofSeconds(1);

    private static final Duration SPREAD_PER_LEASE = Duration.ofMillis(50);

    /** All messages about registrations use one logger. */
    private static final Logger log = LoggerFactory.getLogger(LeaseKeeper.class);

    private final ActiveLeases leases;
    private final Generations generations;
    private final RegistryClientConfig config;
    private final Timing timing;
    private final boolean hasFixedToken;
    private final RegisteringCalls calls;
    private final Heartbeat heartbeat;
    private boolean clampReported;

    Registrar(
            ActiveLeases leases,
            Generations generations,
            RegistryClientConfig config,
            Timing timing,
            boolean hasFixedToken,
            RegistryCalls registryCalls) {
        this.leases = leases;
        this.generations = generations;
        this.config = config;
        this.timing = timing;
        this.hasFixedToken = hasFixedToken;
        this.calls = new RegisteringCalls(registryCalls, config, timing);
        this.heartbeat = new Heartbeat(registryCalls, config, timing, leases, this);
    }

    /** Changes the data of a registration, and completes the result when the registry has responded. */
    void update(LeaseState lease, Function<LeaseData, LeaseData> change, CompletableFuture<LeaseGrant> result) {
        if (lease.state.isFinal()) {
            result.completeExceptionally(endedError(lease));
            return;
        }
        LeaseData wanted = change.apply(lease.wanted);
        if (lease.state == RegistrationState.STANDBY) {
            // A generation from the clock would displace the successor.
            lease.wanted = wanted.withGeneration(lease.wanted.generation());
            lease.publish();
            result.completeExceptionally(supersession(lease.id, lease.wanted.generation()));
            return;
        }
        if (!lease.await(wanted.generation(), result)) {
            result.completeExceptionally(new Overloaded(
                    LeaseState.UPDATES_WAITING_MAX + " updates of " + lease.id + " are already pending; retry later",
                    Signal.RETRY_AFTER,
                    Optional.of(RETRY_MIN)));
            return;
        }
        lease.wanted = wanted;
        lease.publish();
        send(lease);
    }

    void stopHeartbeat() {
        heartbeat.stop();
    }

    // ------------------------------------------------------------ registering

    /** Sends a new registration. */
    void start(LeaseState lease) {
        heartbeat.confirmSharersOf(lease.wanted);
        send(lease);
    }

    /** Sends the newest data, unless a call is in flight or the registration has ended. */
    void send(LeaseState lease) {
        lease.cancelRetry();
        if (lease.inFlight || lease.state.isFinal()) {
            return;
        }
        LeaseData sent = lease.wanted;
        lease.inFlight = true;
        lease.recordSent(sent.generation());
        long sentAtNanos = timing.nowNanos();
        // Axioms are checked only once, so that a registry that has lost an ontology takes the instance back.
        LeaseData data = lease.accepted.filter(sent::hasAxiomsOf).isPresent() ? sent.withoutAxioms() : sent;
        calls.register(data, registrant(lease, sent))
                .whenComplete((grant, error) -> timing.post(() -> {
                    lease.inFlight = false;
                    if (lease.state.isFinal()) {
                        return;
                    }
                    if (error == null) {
                        onGranted(lease, sent, sentAtNanos, grant);
                    } else {
                        onFailure(lease, sent, Failures.of(error));
                    }
                }));
    }

    /** A registry that has lost an instance takes it back from the same process unchecked, so only accepted facts are sent that way. */
    private static Registrant registrant(LeaseState lease, LeaseData sent) {
        return lease.accepted
                .map(accepted -> sent.hasStatementsOf(accepted) ? Registrant.SAME_PROCESS : Registrant.UNKNOWN)
                .orElse(Registrant.NEW_PROCESS);
    }

    private static boolean lacksCopies(LeaseGrant grant) {
        return grant.copiesMade() < grant.copiesWanted();
    }

    private void onGranted(LeaseState lease, LeaseData sent, long sentAtNanos, LeaseGrant grant) {
        RegistrationState before = lease.state;
        // If the replicas keep missing a registration, early renewals must not become a loop.
        boolean isRepeat =
                !lease.known && lease.grant.filter(Registrar::lacksCopies).isPresent();
        if (lacksCopies(grant) && !isRepeat) {
            heartbeat.beatSoon();
        }
        logNewWarnings(lease, grant);
        lease.accepted = Optional.of(sent);
        lease.generationSent = Math.max(lease.generationSent, sent.generation());
        lease.generationKnown = sent.generation();
        lease.grant = Optional.of(grant);
        lease.known = true;
        lease.lastCallAtNanos = sentAtNanos;
        lease.renewedAtNanos = sentAtNanos;
        lease.failures = 0;
        lease.raises = 0;
        lease.state = RegistrationState.REGISTERED;
        lease.publish();
        lease.complete(sent.generation(), grant);
        lease.firstGrant().complete(grant);
        if (before == RegistrationState.REGISTERING) {
            log.info(
                    "registered {} with {}",
                    lease.id.value(),
                    Plural.of(sent.tags().size(), "tag"));
            lease.events.execute(() -> lease.handle.onRegistered(grant));
        } else if (before == RegistrationState.LOST || before == RegistrationState.STANDBY) {
            log.info("registered {} again", lease.id.value());
            lease.events.execute(lease.handle::onReregistered);
        }
        if (before == RegistrationState.STANDBY && !lease.wanted.equals(sent)) {
            lease.wanted = lease.wanted.withGeneration(generations.next());
        }
        if (lease.wanted.generation() > sent.generation()) {
            send(lease);
        }
        heartbeat.scheduleFor(grant);
        long requestedMillis = config.lease().duration().toMillis();
        if (grant.lease().toMillis() != requestedMillis && !clampReported) {
            clampReported = true;
            log.warn(
                    "lease.duration is {} ms, but the registry grants {} ms",
                    requestedMillis,
                    grant.lease().toMillis());
        }
    }

    /** The registry repeats its warnings whenever the same tags are registered, for example with another weight. */
    private static void logNewWarnings(LeaseState lease, LeaseGrant grant) {
        List<TagWarning> logged = lease.grant.map(LeaseGrant::warnings).orElse(List.of());
        grant.warnings().stream()
                .filter(warning -> !logged.contains(warning))
                .forEach(warning -> log.warn("{}: {}: {}", grant.instanceId(), warning.tag(), warning.message()));
    }

    private void onFailure(LeaseState lease, LeaseData sent, RegistryException error) {
        if (error instanceof StaleGeneration stale) {
            onStaleGeneration(lease, sent, stale);
        } else if (error instanceof InvalidArgument invalid
                && invalid.field().equals("generation")
                && lease.lowerGeneration(sent.generation())) {
            send(lease);
        } else if (Failures.isInvalidRequest(error) || error instanceof InvalidServiceName) {
            onInvalidRequest(lease, sent, error);
        } else if (lease.accepted.isEmpty()
                && (error instanceof Unauthorized denied
                        ? !awaitsToken(denied)
                        : error.isDueTo(ErrorCause.UNENCRYPTED_TOKEN))) {
            refuse(lease, error);
        } else {
            lease.fail(sent.generation(), error);
            tryAgainLater(lease, sent, error);
        }
    }

    /** Returns whether the token is missing or invalid, and its source may yet supply another. */
    private boolean awaitsToken(Unauthorized denied) {
        return denied.reason() != Unauthorized.Reason.NOT_ALLOWED && !hasFixedToken;
    }

    private void onStaleGeneration(LeaseState lease, LeaseData sent, StaleGeneration stale) {
        boolean newerWaits = lease.wanted.generation() > Math.max(sent.generation(), stale.current());
        // A starting process supersedes any existing registration, whatever the clocks say. An established registration
        // yields to a higher generation, but not to an equal one, which is its own retry or its own deregistration.
        boolean ours = lease.accepted.isEmpty() || stale.current() <= lease.generationSent;
        if (newerWaits) {
            send(lease);
        } else if (ours && lease.raises < RAISES_MAX) {
            lease.raises++;
            lease.generationKnown = Math.max(lease.generationKnown, stale.current());
            generations.raise(stale.current());
            lease.wanted = lease.wanted.withGeneration(generations.next());
            send(lease);
        } else if (ours) {
            lease.fail(sent.generation(), stale);
            tryAgainLater(lease, sent, stale);
        } else if (config.lease().standby()) {
            // The newer generation may belong to a successor that has ended since, which only a probe can tell.
            standBy(lease, stale);
            lease.wanted = lease.wanted.withGeneration(stale.current());
            heartbeat.beatNow();
        } else {
            markSuperseded(lease, stale);
        }
    }

    private void onInvalidRequest(LeaseState lease, LeaseData sent, RegistryException error) {
        lease.fail(sent.generation(), error);
        if (lease.wanted.generation() > sent.generation()) {
            send(lease);
        } else if (lease.accepted.isEmpty()) {
            refuse(lease, error);
        } else if (sent.instance().equals(lease.accepted.get().instance())
                && sent.tags().equals(lease.accepted.get().tags())
                && sent.hasAxiomsOf(lease.accepted.get())) {
            tryAgainLater(lease, sent, error); // the registry has accepted the same data before
        } else {
            // Roll back with a call: if the tags were sent in parts, the first parts may have been applied.
            lease.wanted = lease.accepted.get().withGeneration(generations.next());
            lease.publish();
            send(lease);
        }
    }

    private void tryAgainLater(LeaseState lease, LeaseData sent, RegistryException error) {
        if (lease.wanted.generation() > sent.generation()) {
            send(lease);
            return;
        }
        Duration max = lease.grant.map(LeaseGrant::heartbeat).orElse(RETRY_MAX);
        Backoff backoff = new Backoff(RETRY_MIN, max.compareTo(RETRY_MIN) > 0 ? max : RETRY_MIN);
        Duration delay = retryAfter(error).plus(backoff.pause(lease.failures, timing.random()));
        if (lease.failures++ == 0) {
            log.warn("cannot register {}; retrying: {}", lease.id.value(), error.getMessage());
        }
        scheduleRetry(lease, delay);
    }

    private void scheduleRetry(LeaseState lease, Duration delay) {
        lease.cancelRetry();
        try {
            lease.retry = Optional.of(timing.timer().after(delay, () -> send(lease)));
        } catch (RejectedExecutionException e) {
            log.debug("client closed while {} was waiting to register", lease.id, e);
        }
    }

    private static Duration retryAfter(RegistryException error) {
        if (error instanceof Overloaded overloaded) {
            return overloaded.retryAfter().orElse(Duration.ZERO);
        }
        return error instanceof NotReady notReady ? notReady.retryAfter().orElse(Duration.ZERO) : Duration.ZERO;
    }

    private void refuse(LeaseState lease, RegistryException error) {
        log.warn("registration of {} was rejected: {}", lease.id.value(), error.getMessage());
        finish(lease, RegistrationState.REFUSED, error);
        lease.events.execute(() -> lease.handle.onRefused(error));
    }

    private void markSuperseded(LeaseState lease, StaleGeneration stale) {
        log.warn("{} was superseded by another process", lease.id.value());
        finish(lease, RegistrationState.SUPERSEDED, stale);
        lease.events.execute(lease.handle::onSuperseded);
    }

    private void standBy(LeaseState lease, StaleGeneration stale) {
        boolean isNew = lease.state != RegistrationState.STANDBY;
        lease.cancelRetry();
        lease.known = false;
        lease.generationSent = 0;
        lease.state = RegistrationState.STANDBY;
        lease.publish();
        lease.fail(Long.MAX_VALUE, stale);
        if (isNew) {
            log.info("another process has registered {}; standing by", lease.id.value());
            lease.events.execute(lease.handle::onStandby);
        }
    }

    private static StaleGeneration supersession(InstanceId id, long generation) {
        return new StaleGeneration(id + " was superseded by another process", generation + 1);
    }

    /** Puts a registration into a final state, and fails the callers that wait for it. */
    void finish(LeaseState lease, RegistrationState state, RegistryException reason) {
        lease.cancelRetry();
        lease.known = false;
        lease.state = state;
        lease.publish();
        lease.fail(Long.MAX_VALUE, reason);
        lease.firstGrant().completeExceptionally(reason);
        leases.remove(lease);
    }

    private static RegistryException endedError(LeaseState lease) {
        return lease.state == RegistrationState.SUPERSEDED
                ? supersession(lease.id, lease.generationSent)
                : new Unreachable("the registration has ended: " + lease.state);
    }

    // ------------------------------------------------------------ heartbeat results

    /** Records that a call sent at the given time renewed a lease. */
    void onRenewed(LeaseRef ref, long sentAtNanos) {
        LeaseState lease = leaseFor(ref);
        if (lease == null || !lease.known) {
            return;
        }
        lease.renewedAtNanos = sentAtNanos;
        boolean wasLost = lease.state == RegistrationState.LOST;
        lease.state = RegistrationState.REGISTERED;
        lease.publish();
        if (wasLost) {
            lease.events.execute(lease.handle::onReregistered);
        }
    }

    /** Handles a lease that the registry does not know: registers its instance again after a random delay. */
    void onUnknown(LeaseRef ref) {
        LeaseState lease = leaseFor(ref);
        if (lease == null || !lease.known) {
            return;
        }
        lease.known = false;
        markLost(lease);
        if (!lease.inFlight && lease.retry.isEmpty()) {
            scheduleRetry(lease, Duration.ofNanos((long)
                    (spreadNanos(lease) * timing.random().nextDouble())));
        }
    }

    /**
     * Returns the longest delay before a lost lease is registered again. The time spent waiting for the heartbeat is
     * subtracted, because it has already spread the clients apart. A client with many leases gets a longer window.
     */
    private double spreadNanos(LeaseState lease) {
        long intervalNanos = lease.grant.orElseThrow().heartbeat().toNanos();
        long leftNanos = Math.max(0, intervalNanos - lease.callGapNanos) + SPREAD_MIN.toNanos();
        return Math.min(intervalNanos * config.lease().reregisterSpread(), (double)
                Math.max(leftNanos, leases.size() * SPREAD_PER_LEASE.toNanos()));
    }

    /** Yields to a newer generation that the registry has, unless this client sent that generation. */
    void onSuperseded(LeaseRef ref) {
        LeaseState lease = leaseFor(ref);
        if (lease == null || ref.generation() != lease.generationSent) {
            return;
        }
        if (config.lease().standby()) {
            standBy(lease, supersession(ref.instanceId(), ref.generation()));
        } else {
            markSuperseded(lease, supersession(ref.instanceId(), ref.generation()));
        }
    }

    /**
     * Registers a standby whose id is free. Its generation only counts up, so that it cannot displace a process that has
     * taken the id since the probe.
     */
    void onIdFree(InstanceId id) {
        LeaseState lease = leases.get(id);
        if (lease != null && lease.isProbing()) {
            long generation = lease.wanted.generation() + 1;
            generations.raise(generation);
            lease.wanted = lease.wanted.withGeneration(generation);
            send(lease);
        }
    }

    /** Marks a lease as lost: it expired without renewal, or the registry does not know it. */
    void markLost(LeaseState lease) {
        if (lease.state == RegistrationState.REGISTERED) {
            lease.state = RegistrationState.LOST;
            lease.publish();
            log.warn("lost the lease of {}; registering again", lease.id.value());
            lease.events.execute(lease.handle::onLost);
        }
    }

    /** Returns the lease that a response refers to, or null if it has ended or has a newer generation by now. */
    private @Nullable LeaseState leaseFor(LeaseRef ref) {
        LeaseState lease = leases.get(ref.instanceId());
        return lease != null
                        && lease.accepted.isPresent()
                        && lease.accepted.get().generation() == ref.generation()
                ? lease
                : null;
    }
}
