// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.client.calls.FailureKind;
import io.tagbahn.client.calls.HostBreaker;
import io.tagbahn.model.HostPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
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

    /** Also the timeout of a probe. */
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);

    /** After this time a request is tried anyway, because the application may reach the host only through a proxy. */
    private static final Duration UNREACHABLE_MAX = Duration.ofMinutes(1);

    private final HostPort address;
    private final LongSupplier nanos;
    private final HostBreaker breaker;
    private volatile long unreachableUntilNanos;
    /** Guarded by this. */
    private long nextProbeNanos;

    HostHealth(HostPort address, LongSupplier nanos) {
        this.address = address;
        this.nanos = nanos;
        this.breaker = new HostBreaker(nanos);
        this.unreachableUntilNanos = nanos.getAsLong();
        this.nextProbeNanos = unreachableUntilNanos;
    }

    boolean isAvailable() {
        return isReachable() && breaker.admits();
    }

    /** Also starts a probe if one is due. */
    boolean isReachable() {
        if (unreachableUntilNanos - nanos.getAsLong() <= 0) {
            return true;
        }
        probeIfDue();
        return false;
    }

    private synchronized void probeIfDue() {
        long now = nanos.getAsLong();
        if (now - nextProbeNanos >= 0) {
            nextProbeNanos = now + PROBE_INTERVAL.toNanos();
            Schedulers.boundedElastic().schedule(this::probe);
        }
    }

    private void probe() {
        try (Socket socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(address.host().toString(), address.port()), (int) PROBE_INTERVAL.toMillis());
            unreachableUntilNanos = nanos.getAsLong();
        } catch (IOException e) {
            log.debug("{} is still unreachable", address, e);
        }
    }

    void started() {
        breaker.started();
    }

    void ended(FailureKind outcome) {
        breaker.ended(outcome);
        if (outcome == FailureKind.NOT_SENT) {
            unreachableUntilNanos = nanos.getAsLong() + UNREACHABLE_MAX.toNanos();
        }
    }
}
