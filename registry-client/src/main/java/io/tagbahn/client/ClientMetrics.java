// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.tagbahn.client.internal.runtime.ClientRuntime;
import io.tagbahn.client.internal.transport.Callbacks;
import io.tagbahn.client.internal.transport.ClientCounters;
import io.tagbahn.client.internal.transport.ClientCounters.Lease;
import io.tagbahn.client.internal.transport.CoalescingTask;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * Publishes the meters of a {@link RegistryClient} and all its views, as {@code tagbahn.client.*}. Only this class and
 * {@code CallerMetrics} need {@code io.micrometer:micrometer-core} on the class path. Thread-safe.
 *
 * <pre>{@code
 * new ClientMetrics(registry, "shop").bindTo(meterRegistry);
 * }</pre>
 *
 * <p>A registration has a gauge until it is closed. If it is refused or superseded, the gauge stays at 0 until then.
 */
public final class ClientMetrics implements MeterBinder, AutoCloseable {

    private static final String PREFIX = "tagbahn.client.";

    private record Key(Optional<Namespace> namespace, InstanceId id) {}

    private final ClientRuntime runtime;
    private final ClientCounters counters;
    private final Tags tags;
    /** Guarded by this. */
    private final List<Binding> bindings = new ArrayList<>();

    /** @param name the value of the tag {@code name}, which tells the clients of one process apart */
    public ClientMetrics(RegistryClient client, String name) {
        this.runtime = client.runtime().root();
        this.counters = runtime.calls().counters();
        this.tags = Tags.of("name", name);
    }

    @Override
    public synchronized void bindTo(MeterRegistry registry) {
        Binding binding = new Binding(registry);
        bindings.add(binding);
        counters.observers.add(binding);
        runtime.forEachRegistration(binding::opened);
    }

    /** Removes the meters, so that another client can use the name. Does not close the client. */
    @Override
    public synchronized void close() {
        counters.observers.removeAll(bindings);
        bindings.forEach(Binding::close);
        bindings.clear();
    }

    /** The meters in one registry. */
    private final class Binding implements ClientCounters.Observer {
        private final MeterRegistry registry;
        private final List<Meter> meters = new ArrayList<>();
        private final Timer staleAge;
        private final Map<Key, Lease> registrations = new ConcurrentHashMap<>();
        /** Guarded by this. */
        private final Map<Key, Gauge> aliveGauges = new HashMap<>();
        /** Runs on a callback thread, because adding a meter runs the application's meter filters. */
        private final CoalescingTask updating = runtime.callbacks().coalesced(runtime.timer(), this::updateAliveGauges);

        Binding(MeterRegistry registry) {
            this.registry = registry;
            this.staleAge = Timer.builder(PREFIX + "stale.age")
                    .description("The age of each stale result that a lookup returned")
                    .tags(tags)
                    .register(registry);
            meters.add(staleAge);
            addCounters();
            addGauges();
        }

        private void addCounters() {
            String calls = "Finished calls to the registry";
            count("calls", calls, tags.and("outcome", "succeeded"), counters.succeeded);
            count("calls", calls, tags.and("outcome", "failed"), counters.failed);
            count("attempts", "Requests sent to a node", tags, counters.attempts);
            count("retries", "Attempts other than the first of a call", tags, counters.retries);
            count("rejected", "Attempts that an overloaded node rejected", tags, counters.rejected);
            count("throttled", "Attempts dropped by client-side throttling", tags, counters.throttled);
            count("cache.writes.failed", "Failed attempts to save the cache file", tags, counters.cacheWritesFailed);
        }

        private void count(String name, String description, Tags all, LongAdder value) {
            meters.add(FunctionCounter.builder(PREFIX + name, value, LongAdder::doubleValue)
                    .description(description)
                    .tags(all)
                    .register(registry));
        }

        private void addGauges() {
            meters.add(Gauge.builder(
                            PREFIX + "nodes", runtime, each -> each.counters().nodes())
                    .description("Nodes that calls may go to")
                    .tags(tags)
                    .register(registry));
            meters.add(Gauge.builder(PREFIX + "watches.stale", counters.staleWatches, Map::size)
                    .description("Watches whose last poll failed")
                    .tags(tags)
                    .register(registry));
            meters.add(Gauge.builder(PREFIX + "reasoners.failing", counters.failingReasoners, Set::size)
                    .description("Reasoners that have failed on the current ontologies or facts")
                    .tags(tags)
                    .register(registry));
            meters.add(TimeGauge.builder(PREFIX + "watches.stale.age", this, TimeUnit.NANOSECONDS, Binding::staleNanos)
                    .description("The longest time for which an open watch has been failing")
                    .tags(tags)
                    .register(registry));
        }

        private double staleNanos() {
            long now = runtime.nanos().getAsLong();
            return counters.staleWatches.values().stream()
                    .mapToDouble(sinceNanos -> (double) Math.max(0, now - sinceNanos))
                    .max()
                    .orElse(0);
        }

        @Override
        public void servedStale(Duration age) {
            Callbacks.guarded(() -> staleAge.record(age));
        }

        @Override
        public void opened(Optional<Namespace> namespace, Lease registration) {
            registrations.put(new Key(namespace, registration.instance().id()), registration);
            if (registration.state() == RegistrationState.CLOSED) {
                closed(namespace, registration); // the two events may come from different threads
            }
            updating.request();
        }

        @Override
        public void closed(Optional<Namespace> namespace, Lease registration) {
            registrations.remove(new Key(namespace, registration.instance().id()), registration);
            updating.request();
        }

        private synchronized void updateAliveGauges() {
            Map.copyOf(aliveGauges).forEach((key, gauge) -> {
                if (!registrations.containsKey(key)) {
                    aliveGauges.remove(key);
                    registry.remove(gauge);
                }
            });
            if (counters.observers.contains(this)) {
                registrations.forEach((key, registration) ->
                        aliveGauges.computeIfAbsent(key, first -> aliveGauge(key, registration)));
            }
        }

        private Gauge aliveGauge(Key key, Lease registration) {
            return Gauge.builder(PREFIX + "registration.alive", this, binding -> binding.isAlive(key) ? 1 : 0)
                    .description("1 if the instance is registered and its lease has not run out, otherwise 0")
                    .tags(tags)
                    .tag("namespace", key.namespace().map(Namespace::name).orElse(""))
                    .tag("service", registration.instance().serviceName().value())
                    .tag("id", key.id().value())
                    .register(registry);
        }

        private boolean isAlive(Key key) {
            Lease registration = registrations.get(key);
            return registration != null && registration.state() == RegistrationState.REGISTERED;
        }

        synchronized void close() {
            updating.end();
            aliveGauges.values().forEach(registry::remove);
            aliveGauges.clear();
            meters.forEach(registry::remove);
        }
    }
}
