// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.leases;

import io.tagbahn.client.internal.transport.Timing;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.LeaseRef;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends deregistrations, and tracks them so that a closing client can wait for them. Call it on the timer thread. */
final class Deregistrations {

    /** All messages about registrations use one logger. */
    private static final Logger log = LoggerFactory.getLogger(LeaseKeeper.class);

    private final RegisteringCalls calls;
    private final Timing timing;
    private final Set<CompletionStage<Void>> inFlight = ConcurrentHashMap.newKeySet();

    Deregistrations(RegisteringCalls calls, Timing timing) {
        this.calls = calls;
        this.timing = timing;
    }

    CompletionStage<Void> send(LeaseState lease, Duration timeout) {
        if (lease.generationSent == 0) {
            return CompletableFuture.completedFuture(null);
        }
        // Use the highest generation sent, so that a request still in flight cannot resurrect the instance.
        CompletionStage<Void> call = calls.deregister(new LeaseRef(lease.id, lease.generationSent), timeout);
        inFlight.add(call);
        return call.whenComplete((nothing, error) -> inFlight.remove(call));
    }

    /**
     * Deregisters the leases of a closing client, a limited number at a time.
     *
     * @param done completes once these and all earlier deregistrations have succeeded or failed
     */
    void sendAll(List<LeaseState> leases, Duration timeout, CompletableFuture<Void> done) {
        deregisterNext(new ArrayDeque<>(leases), new int[] {0}, timing.nowNanos() + timeout.toNanos(), done);
    }

    private void deregisterNext(
            Queue<LeaseState> rest, int[] running, long deadlineNanos, CompletableFuture<Void> done) {
        while (!rest.isEmpty() && running[0] < LeaseKeeper.DEREGISTERING_MAX) {
            LeaseState lease = rest.remove();
            running[0]++;
            Duration left = Duration.ofNanos(Math.max(1, deadlineNanos - timing.nowNanos()));
            send(lease, left)
                    .whenComplete((nothing, error) -> timing.post(() -> {
                        if (error != null) {
                            log.warn(
                                    "cannot deregister {}; its lease will expire: {}",
                                    lease.id.value(),
                                    Futures.cause(error).getMessage());
                        }
                        running[0]--;
                        deregisterNext(rest, running, deadlineNanos, done);
                    }));
        }
        if (rest.isEmpty() && running[0] == 0) {
            Futures.all(List.copyOf(inFlight)).thenRun(() -> done.complete(null));
        }
    }
}
