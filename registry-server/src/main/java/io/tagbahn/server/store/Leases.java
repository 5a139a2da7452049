// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.StoreKeys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The leases of a node. Each namespace has a {@link LeaseTable} of its own, so that its silent leases neither pause expiry in
 * another namespace nor hide a mass loss there.
 */
final class Leases {

    private final SelfPreservationConfig config;
    private final ListeningClock listening;
    private final HeldLeases held;
    private final Map<Namespace, LeaseTable> tables = new LinkedHashMap<>();
    private volatile Map<Namespace, ExpiryPause> pauses = Map.of();

    private volatile Predicate<InstanceId> isCurrentHome = id -> true;

    /** When a lapsed lease of each namespace was last found to be still undecided. */
    private final Map<Namespace, Long> overdueNanos = new HashMap<>();

    private volatile Set<Namespace> overdue = Set.of();

    /** The number of the recheck interval in which the held leases were last announced. */
    private long announcedRound;

    Leases(SelfPreservationConfig config, ListeningClock listening, HeldLeases held) {
        this.listening = listening;
        this.held = held;
        this.config = config;
    }

    /** Returns the table for an instance's lease. It is valid until the next {@link #due}. */
    LeaseTable of(StoredInstance instance) {
        return tables.computeIfAbsent(
                StoreKeys.namespace(instance.id()),
                first -> new LeaseTable(config, listening, id -> isCurrentHome.test(id)));
    }

    /** Returns the namespaces in which self-preservation has paused expiry. Thread-safe. */
    Map<Namespace, ExpiryPause> pauses() {
        return pauses;
    }

    void currentHomeOf(Predicate<InstanceId> instances) {
        isCurrentHome = instances;
    }

    /** Keeps a lease that is {@link #due} until its next check. */
    void keepLapsed(StoredInstance instance, long nowNanos) {
        of(instance).extend(instance, nowNanos + RegistrationStore.RECHECK_INTERVAL.toNanos());
        if (!instance.isEnding()) {
            instance.markEnding(nowNanos);
        } else if (isCurrentHome.test(instance.id())) {
            overdueNanos.put(StoreKeys.namespace(instance.id()), nowNanos);
            held.add(instance.id());
        }
    }

    /** Updates {@link #overdue} at the end of a tick, and returns the announcements of held leases that are due. */
    List<List<InstanceId>> publishHeld(long nowNanos) {
        long intervalNanos = RegistrationStore.RECHECK_INTERVAL.toNanos();
        overdueNanos.values().removeIf(since -> nowNanos - since > 2 * intervalNanos);
        Set<Namespace> marked = held.heldElsewhere(nowNanos);
        marked.addAll(overdueNanos.keySet());
        overdue = Set.copyOf(marked);
        if (nowNanos / intervalNanos == announcedRound) {
            return List.of();
        }
        announcedRound = nowNanos / intervalNanos;
        tables.values().stream()
                .flatMap(table -> table.sampleRetained(HeldLeases.SAMPLE_MAX).stream())
                .map(StoredInstance::id)
                .filter(isCurrentHome)
                .forEach(held::add);
        return held.takeAnnouncements();
    }

    /** Returns the namespaces in which a lapsed lease has recently outlasted its first check, or is held by another node. Thread-safe. */
    Set<Namespace> overdue() {
        return overdue;
    }

    int size() {
        return tables.values().stream().mapToInt(LeaseTable::size).sum();
    }

    /** See {@link LeaseTable#due}. */
    List<StoredInstance> due(int max, long nowNanos) {
        tables.values().removeIf(table -> table.size() == 0);
        List<StoredInstance> due = new ArrayList<>();
        Map<Namespace, ExpiryPause> paused = new HashMap<>();
        tables.forEach((namespace, table) -> {
            if (due.size() < max) {
                due.addAll(table.due(max - due.size(), nowNanos));
            }
            table.expiryPause().ifPresent(pause -> paused.put(namespace, pause));
        });
        pauses = Map.copyOf(paused);
        return due;
    }
}
