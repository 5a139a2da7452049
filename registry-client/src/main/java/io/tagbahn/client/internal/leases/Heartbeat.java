// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.leases;

import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.internal.transport.RegistryCalls;
import io.tagbahn.client.internal.transport.Timing;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.Criticality;
import io.tagbahn.model.HeartbeatResult;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.text.Causes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews all leases of a client together, at the shortest heartbeat interval granted to any of them.
 *
 * <p>Each delay is a random 80 to 100% of the interval, so that clients that started together drift apart. After a
 * failure it is 0 to 50%. When the client learns that the registry has restarted, or moves to the majority, the next heartbeat
 * goes out at once, so that lost leases are registered again early. Confined to the timer thread.
 *
 * <p>A registration on standby uses the same calls to probe whether its instance id is free. A probe has generation 0,
 * so it renews nothing. The registry reports it as unknown only if no other process holds the id.
 */
public final class Heartbeat {

    /** Leases per call. Further leases go in parallel calls. */
    public static final int LEASES_PER_CALL_MAX = 1_000;

    private static final long PROBE_GENERATION = 0;
    private static final Duration INTERVAL_MIN = Duration.ofMillis(10);
    private static final Duration EARLY_RENEWAL = Duration.ofSeconds(2);

    /** Limits the immediate renewals that a process with many names causes. */
    private static final Duration CONFIRMATION_PAUSE = Duration.ofSeconds(1);

    private static final Logger log = LoggerFactory.getLogger(Heartbeat.class);

    private final RegistryCalls calls;
    private final RegistryClientConfig config;
    private final Timing timing;
    private final ActiveLeases leases;
    private final Registrar registrar;

    private final Runnable lossListener = this::onPossibleLoss;

    private Optional<Scheduler.Scheduled> next = Optional.empty();
    private long nextAtNanos;
    private long confirmedAddressNanos;
    private int callsInFlight;
    private boolean failed;
    private boolean failing;
    private boolean stopped;
    private boolean dueNow;
    private boolean dueSoon;
    private boolean early;

    Heartbeat(
            RegistryCalls calls, RegistryClientConfig config, Timing timing, ActiveLeases leases, Registrar registrar) {
        this.calls = calls;
        this.config = config;
        this.timing = timing;
        this.leases = leases;
        this.registrar = registrar;
        this.confirmedAddressNanos = timing.nowNanos() - CONFIRMATION_PAUSE.toNanos();
    }

    /** Ensures a heartbeat within the interval of a newly granted lease, even if the next one was due later. */
    void scheduleFor(LeaseGrant grant) {
        calls.restarts().addListener(lossListener);
        if (callsInFlight == 0) { // otherwise it is scheduled when the current heartbeat ends
            schedule(randomFraction(interval(grant), 0.5, 1.0));
        }
    }

    /** Adds one heartbeat within two seconds, for a registration that some of its replicas have missed. */
    void beatSoon() {
        if (!dueSoon) {
            dueSoon = true;
            timing.timer().after(randomFraction(EARLY_RENEWAL, 0.5, 0.9), () -> {
                dueSoon = false;
                beatEarly();
            });
        }
    }

    /**
     * Renews the leases if a new registration has the address of an earlier one. Callers that were refused a connection there would otherwise
     * conclude that the earlier instance has crashed, and that another service has taken its address. A client with more leases than fit
     * into one call registers for other processes, and is exempt.
     */
    void confirmSharersOf(LeaseData added) {
        if (leases.size() > LEASES_PER_CALL_MAX
                || leases.all().stream()
                        .flatMap(lease -> lease.accepted.stream())
                        .noneMatch(earlier -> earlier.mayShareAddressWith(added))) {
            return;
        }
        if (timing.nowNanos() - confirmedAddressNanos < CONFIRMATION_PAUSE.toNanos()) {
            beatSoon();
        } else {
            confirmedAddressNanos = timing.nowNanos();
            beatEarly();
            if (callsInFlight == 0) {
                schedule(Duration.ZERO); // so that the registry has it as soon as the registration
            }
        }
    }

    private void beatEarly() {
        early = true;
        beatNow();
    }

    /** Sends the next heartbeat as soon as the current one has ended. */
    void beatNow() {
        dueNow = true;
        if (callsInFlight == 0) {
            schedule(INTERVAL_MIN);
        }
    }

    private void onPossibleLoss() {
        try {
            timing.timer().execute(this::beatEarly);
        } catch (RejectedExecutionException e) {
            log.debug("client closed before an early heartbeat", e);
        }
    }

    void stop() {
        calls.restarts().removeListener(lossListener);
        stopped = true;
        next.ifPresent(Scheduler.Scheduled::cancel);
        next = Optional.empty();
    }

    private void beat() {
        next = Optional.empty();
        long now = timing.nowNanos();
        List<LeaseRef> refs = new ArrayList<>();
        Duration interval = config.call().writeTimeout();
        for (LeaseState lease : leases.all()) {
            if (lease.known) {
                LeaseGrant grant = lease.grant.orElseThrow();
                refs.add(new LeaseRef(
                        grant.instanceId(), lease.accepted.orElseThrow().generation()));
                lease.recordCall(now, early ? grant.heartbeat() : Duration.ZERO);
                interval = min(interval, interval(grant));
                if (now - lease.renewedAtNanos > grant.lease().toNanos()) {
                    registrar.markLost(lease);
                }
            } else if (lease.isProbing()) {
                refs.add(new LeaseRef(lease.id, PROBE_GENERATION));
                interval = min(interval, interval(lease.grant.orElseThrow()));
            }
        }
        dueNow = false;
        early = false;
        failed = false;
        for (int from = 0; from < refs.size(); from += LEASES_PER_CALL_MAX) {
            callsInFlight++;
            call(List.copyOf(refs.subList(from, Math.min(refs.size(), from + LEASES_PER_CALL_MAX))), interval, now);
        }
    }

    private void call(List<LeaseRef> refs, Duration interval, long sentAtNanos) {
        Duration timeout = min(config.call().writeTimeout(), interval.dividedBy(2));
        CompletionStage<HeartbeatResult> response =
                calls.call(timeout, Criticality.CRITICAL, (node, context) -> node.heartbeat(refs, context));
        response.whenComplete((result, error) -> {
            try {
                timing.timer().execute(() -> {
                    if (error == null) {
                        applyResponse(refs, result, sentAtNanos);
                    } else {
                        recordFailure(Causes.describe(error));
                    }
                    finishCall();
                });
            } catch (RejectedExecutionException e) {
                log.debug("client closed while a heartbeat was in flight", e);
            }
        });
    }

    private void applyResponse(List<LeaseRef> refs, HeartbeatResult result, long sentAtNanos) {
        Set<LeaseRef> unknown = new HashSet<>(result.unknown());
        Set<LeaseRef> superseded = new HashSet<>(result.superseded());
        for (LeaseRef ref : refs) {
            if (ref.generation() == PROBE_GENERATION) {
                if (unknown.contains(ref)) {
                    registrar.onIdFree(ref.instanceId());
                }
            } else if (superseded.contains(ref)) {
                registrar.onSuperseded(ref);
            } else if (unknown.contains(ref)) {
                registrar.onUnknown(ref);
            } else {
                registrar.onRenewed(ref, sentAtNanos);
            }
        }
    }

    private void recordFailure(String reason) {
        failed = true;
        if (!failing) {
            failing = true;
            log.warn("heartbeats are failing: {}", reason);
        }
    }

    /** Schedules the next heartbeat once the last call of this one has completed. */
    private void finishCall() {
        callsInFlight--;
        if (callsInFlight > 0) {
            return;
        }
        if (!failed && failing) {
            failing = false;
            log.info("heartbeats have recovered");
        }
        Optional<Duration> interval = leases.all().stream()
                .filter(lease -> lease.known || lease.isProbing())
                .map(lease -> interval(lease.grant.orElseThrow()))
                .reduce(Heartbeat::min);
        if (dueNow) {
            schedule(INTERVAL_MIN);
        }
        interval.ifPresent(
                length -> schedule(failed ? randomFraction(length, 0.0, 0.5) : randomFraction(length, 0.8, 1.0)));
    }

    private void schedule(Duration delay) {
        long atNanos = timing.nowNanos() + delay.toNanos();
        if (stopped || (next.isPresent() && nextAtNanos - atNanos <= 0)) {
            return;
        }
        next.ifPresent(Scheduler.Scheduled::cancel);
        nextAtNanos = atNanos;
        next = Optional.of(timing.timer().after(delay, this::beat));
    }

    private Duration randomFraction(Duration interval, double from, double to) {
        return Duration.ofNanos((long)
                (interval.toNanos() * (from + (to - from) * timing.random().nextDouble())));
    }

    private static Duration interval(LeaseGrant grant) {
        return grant.heartbeat().compareTo(INTERVAL_MIN) < 0 ? INTERVAL_MIN : grant.heartbeat();
    }

    private static Duration min(Duration one, Duration other) {
        return one.compareTo(other) <= 0 ? one : other;
    }
}
