// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * Publishes the meters of a {@link Caller}, as {@code tagbahn.caller.*}. They read the caller's counters, so they add no
 * work to a call. Needs {@code io.micrometer:micrometer-core} on the class path. Thread-safe.
 *
 * <pre>{@code
 * new CallerMetrics(cards, "cards").bindTo(meterRegistry);
 * }</pre>
 */
public final class CallerMetrics implements MeterBinder, AutoCloseable {

    private static final String PREFIX = "tagbahn.caller.";
    private static final List<String> DISTANCES = List.of("node", "zone", "region", "other");
    private static final List<String> HOST_STATES = List.of("available", "breaker_open", "ejected");
    private static final Map<String, ToLongFunction<CallCounters>> OUTCOMES = Map.of(
            "answered", CallCounters::answered,
            "failed", CallCounters::failed,
            "outcome_unknown", CallCounters::outcomeUnknown,
            "not_sent", CallCounters::notSent,
            "host_rejected", CallCounters::hostRejected,
            "no_hosts", CallCounters::noHosts,
            "deadline_exceeded", CallCounters::deadlineExceeded,
            "bulkhead_full", CallCounters::bulkheadFull,
            "breakers_open", CallCounters::breakersOpen,
            "throttled", CallCounters::throttled);

    private final Caller caller;
    private final Tags tags;
    /** Guarded by this. */
    private final List<Runnable> removals = new ArrayList<>();

    /** @param name the value of the tag {@code name}, which tells the callers of one process apart */
    public CallerMetrics(Caller caller, String name) {
        this.caller = caller;
        this.tags = Tags.of("name", name);
    }

    @Override
    public synchronized void bindTo(MeterRegistry registry) {
        OUTCOMES.forEach(
                (outcome, value) -> count(registry, "calls", "Finished calls", tags.and("outcome", outcome), value));
        for (String distance : DISTANCES) {
            int index = DISTANCES.indexOf(distance);
            count(
                    registry,
                    "attempts",
                    "Attempts, by the distance of the host",
                    tags.and("distance", distance),
                    counters -> counters.attemptsByDistance().get(index));
        }
        count(registry, "backup.attempts", "Attempts on the backups of a selector", tags, CallCounters::backupAttempts);
        count(registry, "retries", "Attempts other than the first of a call", tags, CallCounters::retries);
        count(registry, "retries.refused", "Retries denied by the retry budget", tags, CallCounters::budgetSpent);
        count(registry, "breakers.opened", "Times a circuit breaker opened", tags, CallCounters::breakersOpened);
        count(registry, "ejections", "Times a host was ejected as an outlier", tags, CallCounters::ejections);
        for (String state : HOST_STATES) {
            Meter hosts = Gauge.builder(PREFIX + "hosts", caller, each -> hostsIn(state, each))
                    .description("Known hosts")
                    .tags(tags.and("state", state))
                    .register(registry);
            removals.add(() -> registry.remove(hosts));
        }
    }

    private void count(
            MeterRegistry registry, String name, String description, Tags all, ToLongFunction<CallCounters> value) {
        Meter counter = FunctionCounter.builder(
                        PREFIX + name, caller, each -> (double) value.applyAsLong(each.counters()))
                .description(description)
                .tags(all)
                .register(registry);
        removals.add(() -> registry.remove(counter));
    }

    private static double hostsIn(String state, Caller caller) {
        return (double) caller.hosts().stream()
                .map(CallerMetrics::stateOf)
                .filter(state::equals)
                .count();
    }

    private static String stateOf(HostView host) {
        if (host.ejected()) {
            return "ejected";
        }
        return host.breaker().equals("CLOSED") ? "available" : "breaker_open";
    }

    /** Removes the meters, so that another caller can use the name. Does not close the caller. */
    @Override
    public synchronized void close() {
        removals.forEach(Runnable::run);
        removals.clear();
    }
}
