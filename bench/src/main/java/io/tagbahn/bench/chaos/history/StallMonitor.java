// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.chaos.history;

import io.tagbahn.bench.chaos.fixture.Lanes;
import io.tagbahn.bench.chaos.history.Testbed.Host;
import io.tagbahn.bench.process.NodeClients;
import io.tagbahn.bench.process.Waiting;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.history.History;
import io.tagbahn.model.RegistryException;
import java.time.Duration;

/**
 * Notices when an overloaded machine starves a node, even one that is starting or stopping. Other nodes then time out on it and it misses writes, so
 * the history allows those writes time to arrive. Pauses that the scenario injects get no such allowance.
 */
public final class StallMonitor implements AutoCloseable {

    private static final Duration PING_INTERVAL = Duration.ofMillis(100);

    /** With the interval, safely less than {@code cluster.peer-timeout}. */
    private static final Duration STALL_MIN = Duration.ofMillis(700);

    private final Lanes lanes;
    private final History history;
    private long stalls;
    private long relaxedNanos;
    private long relaxedUntilNanos = System.nanoTime();

    public StallMonitor(Testbed testbed, History history) {
        this.history = history;
        this.lanes = new Lanes("chaos-ping", testbed.hosts().size());
        testbed.hosts().forEach(host -> lanes.begin(() -> ping(host)));
    }

    private void ping(Host host) {
        try (RegistryClient client = NodeClients.of(host.address)) {
            while (!Thread.currentThread().isInterrupted()) {
                Waiting.pause(PING_INTERVAL);
                if (host.isRunning()) {
                    long startNanos = System.nanoTime();
                    try {
                        client.status();
                    } catch (RegistryException e) {
                        // Only the time matters.
                    }
                    Duration took = Duration.ofNanos(System.nanoTime() - startNanos);
                    if (took.compareTo(STALL_MIN) >= 0 && !host.wasPausedSince(startNanos)) {
                        stalled(took.plus(PING_INTERVAL));
                    }
                }
            }
        }
    }

    private synchronized void stalled(Duration lasted) {
        history.stall(lasted, FaultInjector.CONVERGENCE);
        long nowNanos = System.nanoTime();
        long untilNanos = nowNanos + FaultInjector.CONVERGENCE.toNanos();
        relaxedNanos += Math.min(untilNanos - relaxedUntilNanos, untilNanos - nowNanos + lasted.toNanos());
        relaxedUntilNanos = untilNanos;
        stalls++;
    }

    public synchronized long count() {
        return stalls;
    }

    /** Returns for how long stalls have relaxed the checks so far. */
    public synchronized Duration relaxed() {
        return Duration.ofNanos(relaxedNanos - Math.max(0, relaxedUntilNanos - System.nanoTime()));
    }

    @Override
    public void close() {
        lanes.close();
    }
}
