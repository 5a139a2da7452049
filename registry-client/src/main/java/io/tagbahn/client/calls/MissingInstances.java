// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryInventory;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.RegistryFault;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Follows the instances that have dropped out of a list that is incomplete or follows an outage.
 *
 * <p>Callers keep such instances for a grace period, because a restarted registry may merely have lost them. This class
 * asks the registry which of them were deregistered or drained, so that those get no further calls.
 */
final class MissingInstances {

    private static final Duration POLL = Duration.ofMillis(500);

    /** The time until the first list after an outage, and the grace period that follows it. */
    private static final long SUSPECT_NANOS =
            InstanceListGuard.GRACE_PERIOD.multipliedBy(2).toNanos();

    private final RegistryClient registry;
    private final Consumer<Set<InstanceId>> onWithdrawn;

    // Guarded by this.
    private Collection<Instance> listed = List.of();
    /** When each instance went missing. The one that was asked about longest ago comes first. */
    private final Map<InstanceId, Long> missingSinceNanos = new LinkedHashMap<>();

    private OptionalLong failedAtNanos = OptionalLong.empty();
    private State state = State.IDLE;

    private enum State {
        IDLE,
        POLLING,
        CLOSED
    }

    /** @param onWithdrawn runs on the client's callback thread */
    MissingInstances(RegistryClient registry, Consumer<Set<InstanceId>> onWithdrawn) {
        this.registry = registry;
        this.onWithdrawn = onWithdrawn;
    }

    synchronized void unavailable() {
        failedAtNanos = OptionalLong.of(registry.nanos().getAsLong());
    }

    synchronized void listed(Collection<Instance> instances, boolean complete) {
        long nowNanos = registry.nanos().getAsLong();
        boolean suspect =
                !complete || (failedAtNanos.isPresent() && nowNanos - failedAtNanos.getAsLong() < SUSPECT_NANOS);
        if (suspect) {
            listed.forEach(instance -> missingSinceNanos.putIfAbsent(instance.id(), nowNanos));
        }
        if (!missingSinceNanos.isEmpty()) {
            instances.forEach(instance -> missingSinceNanos.remove(instance.id()));
        }
        listed = instances;
        if (state == State.IDLE && !missingSinceNanos.isEmpty()) {
            state = State.POLLING;
            registry.after(Duration.ZERO, this::poll);
        }
    }

    private void poll() {
        List<InstanceId> ids = nextBatch();
        if (!ids.isEmpty()) {
            registry.inventory().withdrawnAsync(ids).whenComplete(this::polled);
        }
    }

    private synchronized List<InstanceId> nextBatch() {
        long nowNanos = registry.nanos().getAsLong();
        missingSinceNanos.values().removeIf(since -> nowNanos - since >= InstanceListGuard.GRACE_PERIOD.toNanos());
        if (state == State.CLOSED) {
            return List.of();
        }
        List<InstanceId> ids = missingSinceNanos.keySet().stream()
                .limit(RegistryInventory.WITHDRAWN_IDS_MAX)
                .toList();
        ids.forEach(id -> missingSinceNanos.put(id, missingSinceNanos.remove(id)));
        state = ids.isEmpty() ? State.IDLE : State.POLLING;
        return ids;
    }

    private void polled(@Nullable List<InstanceId> withdrawn, @Nullable Throwable error) {
        Set<InstanceId> stillMissing = new HashSet<>();
        synchronized (this) {
            if (withdrawn != null) {
                withdrawn.stream()
                        .filter(id -> missingSinceNanos.remove(id) != null)
                        .forEach(stillMissing::add);
            } else if (error != null
                    && Futures.cause(error) instanceof RegistryFault fault
                    && fault.isUnknownMethod()) {
                missingSinceNanos.clear(); // a node of an earlier release cannot tell
            }
        }
        registry.after(POLL, this::poll);
        if (!stillMissing.isEmpty()) {
            onWithdrawn.accept(stillMissing);
        }
    }

    synchronized void close() {
        state = State.CLOSED;
    }
}
