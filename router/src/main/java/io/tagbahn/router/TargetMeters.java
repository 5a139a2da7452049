// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.tagbahn.client.calls.CallCounters;
import io.tagbahn.client.internal.calls.Relay;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/** The metrics of one target and protocol. They are removed with the target, which bounds their number. */
final class TargetMeters implements AutoCloseable {

    private static final List<String> DISTANCES = List.of("node", "zone", "region", "other");
    private static final Duration[] BUCKETS = IntStream.of(1, 2, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 10_000)
            .mapToObj(Duration::ofMillis)
            .toArray(Duration[]::new);

    private final MeterRegistry registry;
    private final Tags tags;
    private final Timer duration;
    private final Map<String, Counter> byStatus = new ConcurrentHashMap<>();
    private final List<Meter> all = new CopyOnWriteArrayList<>();

    @GuardedBy("this")
    private boolean closed;

    TargetMeters(MeterRegistry registry, Protocol protocol, String target) {
        this.registry = registry;
        this.tags = Tags.of("protocol", protocol.name(), "target", target);
        this.duration = Timer.builder("tagbahn.router.request.duration")
                .description("Time from the start of a request to the end of its response")
                .tags(tags)
                .serviceLevelObjectives(BUCKETS)
                .register(registry);
        all.add(duration);
    }

    /** Adds the metrics that are read from the relay. */
    void observe(Relay relay) {
        all.add(Gauge.builder("tagbahn.router.instances", relay, Relay::hostCount)
                .description("Instances that take calls")
                .tags(tags)
                .register(registry));
        all.add(Gauge.builder(
                        "tagbahn.router.term.warnings",
                        relay,
                        each -> each.termWarnings().size())
                .description("Terms of the target that are deprecated, mean nothing, or have lost their concept")
                .tags(tags)
                .register(registry));
        count(relay, "retries", "Attempts other than the first of a request", tags, CallCounters::retries);
        count(relay, "backup.attempts", "Attempts on the backups of a selection", tags, CallCounters::backupAttempts);
        count(relay, "breakers.opened", "Times a circuit breaker opened", tags, CallCounters::breakersOpened);
        for (String distance : DISTANCES) {
            int index = DISTANCES.indexOf(distance);
            count(
                    relay,
                    "attempts",
                    "Attempts, by the distance of the instance",
                    tags.and("distance", distance),
                    counters -> counters.attemptsByDistance().get(index));
        }
    }

    private void count(Relay relay, String name, String help, Tags labels, ToLongFunction<CallCounters> value) {
        all.add(FunctionCounter.builder(
                        "tagbahn.router." + name, relay, each -> (double) value.applyAsLong(each.counters()))
                .description(help)
                .tags(labels)
                .register(registry));
    }

    void record(String status, long nanos) {
        Counter counter = byStatus.get(status);
        if (counter != null) {
            counter.increment();
        } else {
            recordFirst(status);
        }
        duration.record(nanos, TimeUnit.NANOSECONDS);
    }

    /** A call may end after its target was dropped, and nothing would remove a series that it added then. */
    private synchronized void recordFirst(String status) {
        if (!closed) {
            byStatus.computeIfAbsent(status, this::requests).increment();
        }
    }

    private Counter requests(String status) {
        Counter counter = Counter.builder("tagbahn.router.requests")
                .description("Requests that have ended")
                .tags(tags.and("status", status))
                .register(registry);
        all.add(counter);
        return counter;
    }

    @Override
    public synchronized void close() {
        closed = true;
        all.forEach(registry::remove);
    }
}
