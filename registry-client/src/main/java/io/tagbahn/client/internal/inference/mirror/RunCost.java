// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.mirror;

import io.tagbahn.client.internal.watches.ClientContext;
import java.util.function.Supplier;

/** The CPU time of one run of the reasoner or a query. It is measured on the run's thread, and charged afterwards. */
final class RunCost {

    private final ClientContext client;
    private final long beganNanos;
    private volatile long cpuNanos;

    RunCost(ClientContext client) {
        this.client = client;
        this.beganNanos = client.nanos().getAsLong();
    }

    /** Measures a run, even if it fails. */
    <T> T measure(Supplier<T> run) {
        long beforeNanos = client.threadCpuNanos();
        try {
            return run.get();
        } finally {
            // The clock jumps if the JVM's measurement of CPU time is switched on or off during the run.
            long elapsedNanos = client.nanos().getAsLong() - beganNanos;
            cpuNanos = Math.max(0, Math.min(client.threadCpuNanos() - beforeNanos, elapsedNanos));
        }
    }

    void chargeTo(ReasonerPace pace) {
        pace.charge(beganNanos, cpuNanos);
    }
}
