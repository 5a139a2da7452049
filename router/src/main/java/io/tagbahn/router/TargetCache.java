// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.micrometer.core.instrument.MeterRegistry;
import io.tagbahn.client.Demand;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.Relay;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.Unauthorized;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One {@link Relay}, and thus one registry watch, for each target in use. Targets of routes are pinned. Those that
 * callers name are bounded in number and dropped when idle. A full cache refuses new targets instead of evicting, so that
 * a caller who invents names cannot displace the targets of others. Thread-safe.
 */
final class TargetCache implements AutoCloseable {

    /** Leaves room for the routes within the 1,024 calls that a registry connection may have in flight. */
    static final int UNPINNED_MAX = 512;

    /** Long, because only a cached target can be routed to while the registry is down. */
    static final Duration IDLE_MAX = Duration.ofHours(1);

    /** As long as a registry poll, which outlives its watch. */
    static final Duration EMPTY_IDLE_MAX = Duration.ofSeconds(30);

    private static final Logger log = LoggerFactory.getLogger(TargetCache.class);

    private record Key(Protocol protocol, CallTarget target) {}

    /** A cached target. */
    static final class Entry {
        final String name;
        final Relay relay;
        final TargetMeters meters;
        private final Demand demand;
        private final AtomicInteger calls = new AtomicInteger();
        private volatile long usedNanos;

        private Entry(String name, Relay relay, TargetMeters meters, Demand demand, long nowNanos) {
            this.demand = demand;
            this.name = name;
            this.relay = relay;
            this.meters = meters;
            this.usedNanos = nowNanos;
        }

        /** Keeps the entry in the cache until {@link #release}. */
        void retain() {
            calls.incrementAndGet();
            demand.used();
        }

        void release(long nowNanos) {
            usedNanos = nowNanos;
            calls.decrementAndGet();
        }

        /** Returns whether the registry has refused the target, for example for an unknown concept or namespace. */
        private boolean isRefused() {
            return relay.registryError()
                    .filter(error -> error instanceof InvalidArgument || error instanceof NotFound)
                    .isPresent();
        }

        /** Returns whether the watch has given up. It keeps trying only for a concept name that does not resolve. */
        private boolean isDead() {
            return relay.registryError().orElse(null) instanceof InvalidArgument invalid
                    && !invalid.field().equals("pattern");
        }

        private void close() {
            relay.close();
            meters.close();
        }
    }

    private final RegistryClient registry;
    private final CallerConfig config;
    private final MeterRegistry meters;
    private final Scheduler timer;
    private final LongSupplier nanos;
    /** Read without a lock, and changed under this. */
    private final Map<Key, Entry> entries = new ConcurrentHashMap<>();

    @GuardedBy("this")
    private final Set<Key> pinned = new HashSet<>();

    @GuardedBy("this")
    private final Set<Key> refusalLogged = new HashSet<>(); // a subset of pinned

    TargetCache(
            RegistryClient registry, CallerConfig config, MeterRegistry meters, Scheduler timer, LongSupplier nanos) {
        this.registry = registry;
        this.config = config;
        this.meters = meters;
        this.timer = timer;
        this.nanos = nanos;
    }

    /**
     * Returns the entry of a target, and starts watching it if necessary.
     *
     * @throws TooManyTargets if the target is new and the cache is full
     */
    Entry get(Protocol protocol, CallTarget target) {
        Key key = new Key(protocol, target);
        Entry entry = entries.get(key);
        return entry != null ? entry : add(key);
    }

    private synchronized Entry add(Key key) {
        if (entries.size() - pinned.size() >= UNPINNED_MAX && !entries.containsKey(key) && !pinned.contains(key)) {
            throw new TooManyTargets(UNPINNED_MAX);
        }
        return entries.computeIfAbsent(key, this::open);
    }

    private Entry open(Key key) {
        Demand demand = new Demand(nanos);
        Relay relay = Relay.of(
                demand.viewOf(registry), key.target(), config, key.protocol().speaks(), timer);
        String name = Targets.label(key.target());
        TargetMeters series = new TargetMeters(meters, key.protocol(), name);
        series.observe(relay);
        return new Entry(name, relay, series, demand, nanos.getAsLong());
    }

    /** Replaces the pinned targets of a protocol. */
    synchronized void pin(Protocol protocol, Collection<CallTarget> targets) {
        pinned.removeIf(key -> key.protocol().equals(protocol));
        refusalLogged.clear();
        for (CallTarget target : targets) {
            Key key = new Key(protocol, target);
            pinned.add(key);
            add(key);
        }
    }

    /**
     * Returns whether the registry has listed or refused every pinned target.
     *
     * @throws Unauthorized if the client may not watch one
     */
    synchronized boolean isWarm() {
        for (Key key : pinned) {
            if (add(key).relay.registryError().orElse(null) instanceof Unauthorized denied) {
                throw denied;
            }
        }
        return pinned.stream().map(this::add).allMatch(entry -> entry.relay.isListed() || entry.isRefused());
    }

    /** Drops idle targets, and dead ones so that they are tried again: a new ontology may make a name valid. */
    synchronized void sweep() {
        long now = nanos.getAsLong();
        entries.forEach((key, entry) -> {
            Duration idleMax = entry.relay.hostCount() == 0 ? EMPTY_IDLE_MAX : IDLE_MAX;
            boolean idle = entry.calls.get() == 0 && now - entry.usedNanos >= idleMax.toNanos();
            if (entry.isRefused() && pinned.contains(key) && refusalLogged.add(key)) {
                log.warn(
                        "cannot route to {}: {}",
                        entry.name,
                        entry.relay
                                .registryError()
                                .map(error -> error instanceof InvalidArgument invalid
                                        ? invalid.reason()
                                        : error.getMessage())
                                .orElse(""));
            }
            if (entry.isDead() || (idle && !pinned.contains(key))) {
                entries.remove(key);
                entry.close();
            }
        });
        pinned.forEach(this::add);
    }

    int size() {
        return entries.size();
    }

    @Override
    public synchronized void close() {
        pinned.clear();
        entries.values().forEach(Entry::close);
        entries.clear();
    }
}
