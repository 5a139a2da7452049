// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.eureka;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.server.edge.eureka.EurekaInstance.Action;
import io.tagbahn.server.service.gateway.MirroredInstance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The instances of a namespace, and the log of recent changes from which deltas are served. Thread-safe; only the
 * writes and {@link #snapshot} take the lock, so event loops never wait for a large change.
 *
 * <p>A delta has no cursor: it is the latest change of each instance within {@link #WINDOW}. A client that applies an
 * incomplete one may not notice, so there is none until the log covers a whole window.
 */
final class EurekaIndex {

    static final Duration WINDOW = Duration.ofMinutes(3);
    static final int CHANGES_MAX = 50_000;

    record Change(EurekaInstance instance, Action action, long atNanos) {}

    /**
     * The instances and the changes that led to them, at one moment.
     *
     * @param changes empty if the log does not cover a whole window
     */
    record Snapshot(List<EurekaInstance> instances, Optional<List<Change>> changes) {}

    /** An instance's identity for Eureka's clients. */
    private record Key(String app, String id) {
        static Key of(EurekaInstance instance) {
            return new Key(instance.app(), instance.id());
        }
    }

    /** @param oldestNanos the time of the oldest change in the log, if there is one */
    private record LogState(long version, OptionalLong oldestNanos) {}

    private final LongSupplier ticker;
    private final LongSupplier mirrorCompleteAtNanos;

    private final Map<InstanceId, EurekaInstance> instances = new ConcurrentHashMap<>();

    private final Map<String, Set<InstanceId>> idsByApp = new ConcurrentHashMap<>();

    /** For each concept's name in upper case, the number of each application's instances that offer it. */
    private final Map<String, Map<String, Integer>> appsByConcept = new HashMap<>();

    private final EurekaWeights weights = new EurekaWeights();

    /** Oldest first. */
    private final Map<Key, Change> log = new LinkedHashMap<>();

    private final AtomicLong version = new AtomicLong();
    private volatile LogState logState = new LogState(0, OptionalLong.empty());
    private volatile long logCompleteAtNanos;

    /** @param mirrorCompleteAtNanos when the last gap in the mirror's changes leaves the window */
    EurekaIndex(LongSupplier ticker, LongSupplier mirrorCompleteAtNanos) {
        this.ticker = ticker;
        this.mirrorCompleteAtNanos = mirrorCompleteAtNanos;
        this.logCompleteAtNanos = ticker.getAsLong();
    }

    /** Notes that changes up to now may be missing from the log. */
    synchronized void markGap() {
        log.clear();
        logCompleteAtNanos = ticker.getAsLong() + WINDOW.toNanos();
        logChanged();
    }

    synchronized void apply(List<MirroredInstance> published, List<InstanceId> removed) {
        long nowNanos = ticker.getAsLong();
        expire(nowNanos);
        // A change of the ontologies publishes every instance again.
        List<MirroredInstance> updated = published.stream()
                .filter(each -> !get(each.registration().instance().id())
                        .map(EurekaInstance::mirrored)
                        .equals(Optional.of(each)))
                .toList();
        Set<String> addedOrGoneApps = new HashSet<>();
        for (MirroredInstance each : updated) {
            InstanceId id = each.registration().instance().id();
            String app = EurekaInstance.appOf(each);
            join(app, id, addedOrGoneApps);
            count(each, 1);
            get(id).ifPresent(old -> {
                count(old.mirrored(), -1);
                if (!old.app().equals(app)) {
                    leave(old.app(), id, addedOrGoneApps);
                }
            });
        }
        for (InstanceId id : removed) {
            EurekaInstance old = instances.remove(id);
            if (old != null) {
                count(old.mirrored(), -1);
                leave(old.app(), id, addedOrGoneApps);
                record(old, Action.DELETED, nowNanos);
            }
        }
        Set<String> outdatedApps = new HashSet<>(weights.update());
        updated.forEach(each -> put(each, nowNanos));
        // An application's name hides the concept of that name.
        addedOrGoneApps.forEach(app ->
                outdatedApps.addAll(appsByConcept.getOrDefault(app, Map.of()).keySet()));
        outdatedApps.stream().flatMap(this::instancesOf).forEach(each -> put(each.mirrored(), nowNanos));
        version.incrementAndGet();
        logChanged();
    }

    private void join(String app, InstanceId id, Set<String> addedOrGoneApps) {
        if (!idsByApp.containsKey(app)) {
            addedOrGoneApps.add(app);
        }
        idsByApp.computeIfAbsent(app, first -> ConcurrentHashMap.newKeySet(1)).add(id);
    }

    private void leave(String app, InstanceId id, Set<String> addedOrGoneApps) {
        if (idsByApp.computeIfPresent(app, (same, ids) -> ids.remove(id) && ids.isEmpty() ? null : ids) == null) {
            addedOrGoneApps.add(app);
        }
    }

    /** @param by 1 for an instance that is added, and -1 for one that is removed */
    private void count(MirroredInstance mirrored, int by) {
        weights.count(mirrored, by);
        String app = EurekaInstance.appOf(mirrored);
        for (String concept : mirrored.concepts()) {
            appsByConcept.compute(EurekaRegistration.upperCase(concept), (same, known) -> {
                Map<String, Integer> apps = known == null ? new HashMap<>(2) : known;
                apps.merge(app, by, (count, more) -> count + more == 0 ? null : count + more);
                return apps.isEmpty() ? null : apps;
            });
        }
    }

    private void put(MirroredInstance mirrored, long nowNanos) {
        String app = EurekaInstance.appOf(mirrored);
        EurekaInstance instance =
                EurekaInstance.of(mirrored, idsByApp::containsKey).withScaled(weights.isScaled(app));
        EurekaInstance old = instances.put(instance.instance().id(), instance);
        if (old == null) {
            record(instance, Action.ADDED, nowNanos);
        } else if (!Key.of(old).equals(Key.of(instance))) {
            record(old, Action.DELETED, nowNanos);
            record(instance, Action.ADDED, nowNanos);
        } else if (!old.equals(instance)) {
            record(instance, Action.MODIFIED, nowNanos);
        }
    }

    private void record(EurekaInstance instance, Action action, long nowNanos) {
        Key key = Key.of(instance);
        Change earlier = log.remove(key);
        // A client that missed the deletion still has the old instance, and eureka-js-client would keep it on ADDED.
        boolean returns = earlier != null && action == Action.ADDED;
        log.put(key, new Change(instance, returns ? Action.MODIFIED : action, nowNanos));
        if (log.size() > CHANGES_MAX) {
            markGap();
        }
    }

    private void expire(long nowNanos) {
        int before = log.size();
        Iterator<Change> oldest = log.values().iterator();
        while (oldest.hasNext() && nowNanos - oldest.next().atNanos() > WINDOW.toNanos()) {
            oldest.remove();
        }
        if (log.size() < before) {
            logChanged();
        }
    }

    private void logChanged() {
        logState = new LogState(
                logState.version() + 1,
                log.values().stream().mapToLong(Change::atNanos).findFirst());
    }

    boolean isLogComplete() {
        long nowNanos = ticker.getAsLong();
        return nowNanos - logCompleteAtNanos >= 0 && nowNanos - mirrorCompleteAtNanos.getAsLong() >= 0;
    }

    boolean isEmpty() {
        return instances.isEmpty();
    }

    /** Returns a number that rises with every change of the instances. */
    long version() {
        return version.get();
    }

    /** Returns a number that also rises when a change is due to leave the log. */
    long deltaVersion() {
        LogState state = logState;
        boolean expires = state.oldestNanos().isPresent()
                && ticker.getAsLong() - state.oldestNanos().getAsLong() > WINDOW.toNanos();
        return state.version() + (expires ? 1 : 0);
    }

    synchronized Snapshot snapshot() {
        expire(ticker.getAsLong());
        return new Snapshot(
                new ArrayList<>(instances.values()),
                isLogComplete() ? Optional.of(new ArrayList<>(log.values())) : Optional.empty());
    }

    Optional<EurekaInstance> get(InstanceId id) {
        return Optional.ofNullable(instances.get(id));
    }

    /** Returns the instances of an application. */
    Stream<EurekaInstance> instancesOf(String app) {
        return idsByApp.getOrDefault(app, Set.of()).stream()
                .flatMap(id -> get(id).stream())
                .filter(each -> each.app().equals(app));
    }

    /** Finds an instance by the names that Eureka's clients know it by. */
    Optional<EurekaInstance> find(String app, String id) {
        String service = EurekaRegistration.lowerCase(app);
        return find(EurekaIds.fallback(service, id), app, id)
                .or(() -> find(EurekaIds.usual(service, id), app, id))
                .or(() -> find(id, app, id));
    }

    private Optional<EurekaInstance> find(String nativeId, String app, String id) {
        try {
            return get(new InstanceId(nativeId))
                    .filter(found -> Key.of(found).equals(new Key(EurekaRegistration.upperCase(app), id)));
        } catch (InvalidArgument e) {
            return Optional.empty();
        }
    }
}
