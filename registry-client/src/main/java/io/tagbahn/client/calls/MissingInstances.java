// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryInventory;
import io.tagbahn.client.Watches;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.concurrent.Jitter;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.model.Unauthorized;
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

    private final RegistryClient registry;
    private final long graceNanos;
    private final Consumer<Set<InstanceId>> onWithdrawn;

    @GuardedBy("this")
    private Collection<Instance> listed = List.of();
    /** The namespace of the last list that was not empty, and so of the missing instances. */
    @GuardedBy("this")
    private Namespace origin = Namespace.DEFAULT;
    /** When each instance went missing. The one that was asked about longest ago comes first. */
    @GuardedBy("this")
    private final Map<InstanceId, Long> missingSinceNanos = new LinkedHashMap<>();

    @GuardedBy("this")
    private OptionalLong failedAtNanos = OptionalLong.empty();

    @GuardedBy("this")
    private State state = State.IDLE;

    private enum State {
        IDLE,
        POLLING,
        CLOSED
    }

    /** @param onWithdrawn runs on the callback executor of {@code registry} */
    MissingInstances(RegistryClient registry, Consumer<Set<InstanceId>> onWithdrawn) {
        this.registry = registry;
        this.graceNanos = Math.max(
                InstanceListGuard.GRACE_PERIOD.toNanos(),
                Watches.raw(registry).refillTime().toNanos());
        this.onWithdrawn = onWithdrawn;
    }

    synchronized void unavailable() {
        failedAtNanos = OptionalLong.of(registry.ticker().getAsLong());
    }

    synchronized void listed(Collection<Instance> instances, boolean complete) {
        long nowNanos = registry.ticker().getAsLong();
        // Allow for the time until the first list after an outage, and for the grace period that follows it.
        boolean suspect =
                !complete || (failedAtNanos.isPresent() && nowNanos - failedAtNanos.getAsLong() < 2 * graceNanos);
        Namespace listOrigin =
                instances.isEmpty() ? origin : instances.iterator().next().namespace();
        if (!listOrigin.equals(origin)) {
            origin = listOrigin;
            missingSinceNanos.clear(); // callers keep nothing from the previous namespace
        } else if (suspect) {
            listed.forEach(instance -> missingSinceNanos.putIfAbsent(instance.id(), nowNanos));
        }
        if (!missingSinceNanos.isEmpty()) {
            instances.forEach(instance -> missingSinceNanos.remove(instance.id()));
        }
        listed = instances;
        if (state == State.IDLE && !missingSinceNanos.isEmpty()) {
            state = State.POLLING;
            registry.schedule(Duration.ZERO, this::poll);
        }
    }

    private void poll() {
        List<InstanceId> ids;
        Namespace asked;
        synchronized (this) {
            ids = nextBatch();
            asked = origin;
        }
        if (!ids.isEmpty()) {
            Watches.raw(registry)
                    .withdrawn(asked, ids)
                    .whenComplete((withdrawn, error) -> polled(asked, withdrawn, error));
        }
    }

    @GuardedBy("this")
    private List<InstanceId> nextBatch() {
        long nowNanos = registry.ticker().getAsLong();
        missingSinceNanos.values().removeIf(since -> nowNanos - since >= graceNanos);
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

    private void polled(Namespace asked, @Nullable List<InstanceId> withdrawn, @Nullable Throwable error) {
        Set<InstanceId> stillMissing = new HashSet<>();
        synchronized (this) {
            if (withdrawn != null && asked.equals(origin)) {
                for (InstanceId id : withdrawn) {
                    if (missingSinceNanos.remove(id) != null) {
                        stillMissing.add(id);
                    }
                }
            } else if (error != null && asked.equals(origin) && isFinal(Futures.cause(error))) {
                missingSinceNanos.clear();
            }
        }
        registry.schedule(Jitter.shorten(POLL, Caller.RANDOM), this::poll);
        if (!stillMissing.isEmpty()) {
            onWithdrawn.accept(stillMissing);
        }
    }

    /**
     * A node of an earlier release cannot tell, and a token need not be allowed to read a fallback directly. An unknown token
     * or namespace is not final, because a restore brings both back.
     */
    private static boolean isFinal(Throwable error) {
        return (error instanceof Unauthorized denied && denied.reason() != Unauthorized.Reason.BAD_TOKEN)
                || (error instanceof RegistryFault fault && fault.isUnknownMethod());
    }

    synchronized void close() {
        state = State.CLOSED;
    }
}
