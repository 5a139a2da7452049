// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.micrometer.core.instrument.MeterRegistry;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryInventory;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.internal.calls.DeclaredSelection;
import io.tagbahn.client.internal.calls.Relay;
import io.tagbahn.client.internal.runtime.Demand;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.Diagnostic;
import io.tagbahn.model.Diagnostics;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.ServicesQuery;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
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

    /** The memory of an instance in a target, apart from its metadata. */
    private static final int HOST_BYTES = 2 << 10;

    private static final int METADATA_ENTRY_BYTES = 128;

    /** Long, because only a cached target can be routed to while the registry is down. */
    static final Duration IDLE_MAX = Duration.ofHours(1);

    /** As long as a registry poll, which outlives its watch. */
    static final Duration EMPTY_IDLE_MAX = Duration.ofSeconds(30);

    /** Short, because a former selection may hold a copy. Each listener replaces its routes in its own time, so it is not zero. */
    static final Duration SELECTION_IDLE_MAX = Duration.ofSeconds(5);

    private static final ServicesQuery ONE_SERVICE = new ServicesQuery("", "name", OptionalInt.of(1), Optional.empty());

    private static final Logger log = LoggerFactory.getLogger(TargetCache.class);

    private record Key(Protocol protocol, Destination destination) {
        boolean isSelection() {
            return destination.selection().isPresent();
        }
    }

    /** A cached target. */
    static final class Entry {
        final String name;
        final Relay relay;
        final TargetMeters meters;
        private volatile @Nullable ValueAdmission admission;
        private final Demand demand;
        private final AtomicInteger calls = new AtomicInteger();
        private volatile long usedNanos;
        private volatile @Nullable Instance sample;

        /** The latest check of {@link TargetCache#isOnlyIsolated}. Guarded by the cache. */
        private CompletableFuture<Boolean> isolation = CompletableFuture.completedFuture(false);

        private Entry(String name, Relay relay, TargetMeters meters, Demand demand, long nowNanos) {
            this.demand = demand;
            this.name = name;
            this.relay = relay;
            this.meters = meters;
            this.usedNanos = nowNanos;
        }

        /** Created on first use, because most targets take no values. A race loses only the memory of one request. */
        ValueAdmission admission() {
            ValueAdmission known = admission;
            if (known == null) {
                known = new ValueAdmission();
                admission = known;
            }
            return known;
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

        /** Notes an instance of the target, which stands for all of them in {@link #hostBytes}. */
        void sample(Instance instance) {
            if (sample == null) {
                sample = instance;
            }
        }

        private long hostBytes() {
            Instance typical = sample;
            long metadataBytes = typical == null
                    ? 0
                    : typical.metadata().entrySet().stream()
                            .mapToLong(each -> METADATA_ENTRY_BYTES
                                    + each.getKey().length()
                                    + each.getValue().length())
                            .sum();
            return relay.hostCount() * (HOST_BYTES + metadataBytes);
        }

        /** Returns whether the registry has refused the target, for example for an unknown concept or namespace. */
        private boolean isRefused() {
            return relay.registryError()
                    .filter(error -> error instanceof InvalidArgument || error instanceof NotFound)
                    .isPresent();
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
    private final long hostBytesMax;
    /** Read without a lock, and changed under this. */
    private final Map<Key, Entry> entries = new ConcurrentHashMap<>();

    @GuardedBy("this")
    private final Set<Key> pinned = new HashSet<>();

    @GuardedBy("this")
    private final Set<Key> refusalLogged = new HashSet<>(); // a subset of pinned

    @GuardedBy("this")
    private final Map<Destination.CopyKey, SemanticCopy> copies = new HashMap<>();

    @GuardedBy("this")
    private boolean closed;

    /** @param hostBytesMax the estimated memory of all instances at which callers may name no further target */
    TargetCache(
            RegistryClient registry,
            CallerConfig config,
            MeterRegistry meters,
            Scheduler timer,
            LongSupplier nanos,
            long hostBytesMax) {
        this.registry = registry;
        this.config = config;
        this.meters = meters;
        this.timer = timer;
        this.nanos = nanos;
        this.hostBytesMax = hostBytesMax;
    }

    /**
     * Returns the entry of a target, and starts watching it if necessary.
     *
     * @throws TooManyTargets if the target is new and the cache is full
     */
    Entry get(Protocol protocol, Destination destination) {
        Key key = new Key(protocol, destination);
        Entry entry = entries.get(key);
        return entry != null ? entry : add(key);
    }

    private synchronized Entry add(Key key) {
        if (!entries.containsKey(key) && !pinned.contains(key)) {
            checkRoom();
        }
        return entries.computeIfAbsent(key, this::open);
    }

    private synchronized void checkRoom() {
        if (entries.size() - pinned.size() >= UNPINNED_MAX) {
            throw new TooManyTargets(
                    "the router already watches " + UNPINNED_MAX + " targets; add a route for this one");
        }
        if (entries.values().stream().mapToLong(Entry::hostBytes).sum() >= hostBytesMax) {
            throw new TooManyTargets(
                    "the instances of the watched targets have reached their share of the router's heap; add a route for this target, or raise the heap with -Xmx");
        }
    }

    private Entry open(Key key) {
        Demand demand = new Demand(nanos);
        Destination destination = key.destination();
        Relay relay = relay(key.protocol(), destination, demand);
        String name = unusedName(key);
        TargetMeters series = new TargetMeters(meters, key.protocol(), name);
        series.observe(relay);
        return new Entry(name, relay, series, demand, nanos.getAsLong());
    }

    /** Selections that differ only in a hidden value have one label, as after an edit of a route, but must not share their meters. */
    private String unusedName(Key key) {
        String label = key.destination().label();
        if (!key.isSelection()) {
            return label;
        }
        Set<String> used = new HashSet<>();
        entries.forEach((other, entry) -> {
            if (other.protocol().equals(key.protocol())) {
                used.add(entry.name);
            }
        });
        String name = label;
        for (int number = 2; used.contains(name); number++) {
            name = label + " (" + number + ")";
        }
        return name;
    }

    /** A selection stays a caller while it is idle, because the registry would otherwise judge drains by an outdated report. */
    private synchronized Relay relay(Protocol protocol, Destination destination, Demand demand) {
        if (destination.selection().isEmpty()) {
            return Relay.of(
                    registry.withDemand(demand).engine(), destination.target(), config, protocol.speaks(), timer);
        }
        DeclaredSelection selection = destination.selection().get();
        SemanticCopy copy = copies.computeIfAbsent(
                destination.copyKey().orElseThrow(), key -> SemanticCopy.of(clientOf(key), selection.reasoning()));
        return Relay.of(copy.engine(), selection, config, protocol.speaks(), timer);
    }

    /** See {@link Dispatcher#prepare}. */
    synchronized boolean prepare(Protocol protocol, Collection<Destination> destinations) {
        if (closed) {
            return false;
        }
        boolean isReady = true;
        for (Destination destination : destinations) {
            Key key = new Key(protocol, destination);
            if (key.isSelection() && !pinned.contains(key)) {
                Entry entry = entries.computeIfAbsent(key, this::open);
                entry.usedNanos = nanos.getAsLong();
                RegistryException error = entry.relay.registryError().orElse(null);
                if (error instanceof InvalidArgument || error instanceof NotFound || error instanceof Unauthorized) {
                    throw new InvalidArgument(entry.name, String.valueOf(error.getMessage()));
                }
                // A registry that has just restarted may lack the hosts that the old routes still retain.
                boolean isLoaded = entry.relay.isListed()
                        && (entry.relay.hostCount() > 0
                                || !entry.relay.mayBeIncomplete()
                                || (error == null && isOnlyIsolated(key, entry)));
                if (isLoaded && entry.relay.hostCount() == 0) {
                    requireKnownTerms(key, entry);
                }
                isReady &= isLoaded;
            }
        }
        return isReady;
    }

    /**
     * Returns whether the registry has said that its results are incomplete only because nodes are cut off, and asks it otherwise.
     * That lasts for as long as a node is down, so a reload does not wait for its end.
     */
    private synchronized boolean isOnlyIsolated(Key key, Entry entry) {
        if (entry.isolation.getNow(false)) {
            return true;
        }
        if (entry.isolation.isDone()) {
            RegistryInventory inventory =
                    clientOf(key.destination().copyKey().orElseThrow()).inventory();
            entry.isolation = inventory
                    .servicesAsync(ONE_SERVICE)
                    .thenCombine(
                            inventory.ignoringIsolation().servicesAsync(ONE_SERVICE),
                            (marked, unmarked) -> marked.mayBeIncomplete() && !unmarked.mayBeIncomplete())
                    .exceptionally(_ -> false)
                    .toCompletableFuture();
        }
        return false;
    }

    private RegistryClient clientOf(Destination.CopyKey key) {
        return key.namespace().map(registry::inNamespace).orElse(registry);
    }

    /** An empty selection with an unknown term is probably misspelt, and would fail every request of its route. */
    private synchronized void requireKnownTerms(Key key, Entry entry) {
        DeclaredSelection selection = key.destination().selection().orElseThrow();
        for (Diagnostic warning : Diagnostics.from(entry.relay.termWarnings()).entries()) {
            if (warning.kind() == Diagnostic.Kind.UNKNOWN_TERM
                    && (!selection.takesValues() || ((SparqlSelector) selection.query()).needs(warning.term()))) {
                if (entry.calls.get() == 0) {
                    entries.remove(key); // the next reload checks the terms again
                    entry.close();
                }
                throw new InvalidArgument(
                        entry.name,
                        "selects nothing. Correct the query, or send SIGHUP once an ontology or a provider has its terms: "
                                + warning.text());
            }
        }
    }

    /** Replaces the pinned targets of a protocol. */
    synchronized void pin(Protocol protocol, Collection<Destination> destinations) {
        pinned.stream().filter(Key::isSelection).forEach(key -> add(key).usedNanos = nanos.getAsLong());
        pinned.removeIf(key -> key.protocol().equals(protocol));
        refusalLogged.clear();
        for (Destination destination : destinations) {
            Key key = new Key(protocol, destination);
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

    /** Drops idle targets, and logs once why the registry refuses a route's target. */
    synchronized void sweep() {
        long now = nanos.getAsLong();
        entries.forEach((key, entry) -> {
            Duration idleMax =
                    key.isSelection() ? SELECTION_IDLE_MAX : entry.relay.hostCount() == 0 ? EMPTY_IDLE_MAX : IDLE_MAX;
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
            if (idle && !pinned.contains(key)) {
                entries.remove(key);
                entry.close();
            }
        });
        pinned.forEach(this::add);
        closeUnusedCopies();
    }

    private synchronized void closeUnusedCopies() {
        Map<Destination.CopyKey, SemanticCopy> unused = new HashMap<>(copies);
        entries.keySet().forEach(key -> key.destination().copyKey().ifPresent(unused::remove));
        copies.keySet().removeAll(unused.keySet());
        unused.values().forEach(SemanticCopy::close);
    }

    int size() {
        return entries.size();
    }

    @Override
    public synchronized void close() {
        closed = true;
        pinned.clear();
        entries.values().forEach(Entry::close);
        entries.clear();
        closeUnusedCopies();
    }
}
