// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.client.calls.FailureKind;
import io.tagbahn.client.internal.calls.HostBreaker;
import io.tagbahn.client.internal.calls.ProbeSchedule;
import io.tagbahn.client.internal.calls.ProbeSchedule.Prospect;
import io.tagbahn.client.internal.hosts.RefusedHosts;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.scheduler.Schedulers;

/**
 * What the outcomes of requests say about one host. Spring does not retry by default, so a request that probed a dead host would be
 * lost. An unreachable host is therefore probed with a bare connection. Thread-safe.
 */
final class HostHealth {

    private static final Logger log = LoggerFactory.getLogger(HostHealth.class);

    /** The pause between bare connections, and their timeout. */
    private static final Duration CONNECT_INTERVAL = Duration.ofSeconds(1);

    /** After this time a request is tried anyway, because the application may reach the host only through a proxy. */
    private static final Duration UNREACHABLE_MAX = Duration.ofMinutes(1);

    /** A request without a timeout never ends at a host that hangs. This is the router's default timeout. */
    private static final Duration OVERDUE_AFTER = Duration.ofSeconds(30);

    private final HostPort address;
    private final RefusedHosts refused;
    private final LongSupplier nanos;
    private final ProbeSchedule probes;

    // Written only under this object's lock.
    private volatile HostBreaker breaker;
    private volatile boolean isUnreachable;
    private volatile long unreachableSinceNanos;
    private volatile long probedNanos;

    // Guarded by this.
    private long nextConnectNanos;
    /** Whether the last bare connection has failed. */
    private boolean isDown;
    /** The probe that the host's next request stands for. */
    private Optional<ProbeSchedule.Probe> reserved = Optional.empty();

    HostHealth(HostPort address, RefusedHosts refused, LongSupplier nanos, ProbeSchedule probes) {
        this.refused = refused;
        this.address = address;
        this.nanos = nanos;
        this.probes = probes;
        this.breaker = new HostBreaker(nanos);
        this.nextConnectNanos = nanos.getAsLong();
        this.probedNanos = nextConnectNanos;
    }

    /** Returns whether the host takes requests without a scheduled probe. */
    boolean isAvailable() {
        return isReachable() && !breaker.isFailing() && breaker.admits();
    }

    /** Also tries a bare connection if one is due. */
    boolean isReachable() {
        if (isUnreachable) {
            connectIfDue();
        }
        return !isUnreachable;
    }

    /** Returns whether a request should find out if the host has recovered. */
    boolean needsProbe() {
        return isUnreachable
                ? nanos.getAsLong() - unreachableSinceNanos >= UNREACHABLE_MAX.toNanos()
                : breaker.isFailing() && breaker.admits();
    }

    long probedNanos() {
        return probedNanos;
    }

    /** Makes the host's next request a probe, unless its provider has to wait. */
    synchronized boolean tryReserveProbe(String provider) {
        Optional<ProbeSchedule.Probe> probe = probes.tryStart(provider, this, Prospect.FAILING);
        if (probe.isPresent()) {
            reserved = probe;
            probedNanos = nanos.getAsLong();
        }
        return probe.isPresent();
    }

    private synchronized void connectIfDue() {
        long now = nanos.getAsLong();
        if (now - nextConnectNanos >= 0) {
            nextConnectNanos = now + CONNECT_INTERVAL.toNanos();
            Schedulers.boundedElastic().schedule(() -> recordConnection(canConnect()));
        }
    }

    private boolean canConnect() {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address.host().toString(), address.port()), (int)
                    CONNECT_INTERVAL.toMillis());
            return true;
        } catch (IOException e) {
            log.debug("{} is still unreachable", address, e);
            return false;
        }
    }

    private synchronized void recordConnection(boolean isConnected) {
        if (isConnected) {
            if (isDown) { // it has probably restarted, and so counts as a new host
                breaker = new HostBreaker(nanos);
                probes.forget(this);
            }
            isUnreachable = false;
        }
        isDown = !isConnected;
    }

    /**
     * Records the start of a request.
     *
     * @param usesBreaker whether other failures than those to connect count against the host
     */
    synchronized Attempt start(Instance instance, String provider, boolean usesBreaker) {
        Attempt attempt = new Attempt(instance, provider, usesBreaker, reserved);
        reserved = Optional.empty();
        return attempt;
    }

    /** A request in flight. */
    final class Attempt {
        private final long startNanos = nanos.getAsLong();
        private final HostBreaker.Call call = breaker.start();
        private final Instance instance;
        private final String provider;
        private final boolean usesBreaker;
        private final Optional<ProbeSchedule.Probe> probe;
        private volatile boolean isOverdue;

        private Attempt(
                Instance instance, String provider, boolean usesBreaker, Optional<ProbeSchedule.Probe> scheduled) {
            this.instance = instance;
            this.provider = provider;
            this.usesBreaker = usesBreaker;
            this.probe = scheduled.or(() -> call.isProbe()
                    ? probes.tryStart(provider, HostHealth.this, Prospect.RECOVERING)
                    : Optional.empty());
        }

        /** Counts the request as abandoned if it is overdue. The schedule has its own timeout for probes. */
        void checkOverdue() {
            if (usesBreaker
                    && probe.isEmpty()
                    && !isOverdue
                    && nanos.getAsLong() - startNanos >= OVERDUE_AFTER.toNanos()) {
                isOverdue = true;
                call.ended(FailureKind.CALLER_FAILED);
            }
        }

        void ended(FailureKind outcome) {
            if (usesBreaker && (!isOverdue || outcome == FailureKind.ANSWERED)) {
                call.ended(outcome);
            }
            if (outcome == FailureKind.NOT_SENT) {
                refused.refused(instance);
            } else if (outcome == FailureKind.ANSWERED) {
                refused.answered(instance);
            }
            recordReachability(outcome, startNanos);
            if (probe.isPresent() && outcome == FailureKind.ANSWERED) {
                probes.succeeded(provider);
            } else {
                probe.ifPresent(lost -> lost.end(true));
            }
        }
    }

    /** Returns whether the host had counted as reachable. */
    synchronized boolean markUnreachable() {
        boolean wasReachable = !isUnreachable;
        unreachableSinceNanos = nanos.getAsLong();
        isUnreachable = true;
        return wasReachable;
    }

    private synchronized void recordReachability(FailureKind outcome, long startNanos) {
        if (outcome == FailureKind.NOT_SENT) {
            markUnreachable();
        } else if (outcome == FailureKind.ANSWERED && startNanos - unreachableSinceNanos > 0) {
            isUnreachable = false;
        }
    }
}
