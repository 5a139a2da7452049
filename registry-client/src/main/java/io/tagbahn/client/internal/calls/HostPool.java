// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.client.calls.BreakerConfig;
import io.tagbahn.client.calls.BulkheadConfig;
import io.tagbahn.client.calls.CallEvent;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.EjectionConfig;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What one caller knows about each host: its breaker, its latency and whether it is an outlier. A host keeps all that while any
 * {@link HostRoster} lists it, whether as a selected host or as a backup. Thread-safe; takes no roster's lock.
 */
final class HostPool {

    /** A host that is listed again within this time keeps its statistics and does not count as new. */
    private static final Duration REMEMBERED_FOR = Duration.ofSeconds(3);

    private static final int EJECTIONS_MAX = 10;
    private static final Logger log = LoggerFactory.getLogger(HostPool.class);

    private record Key(InstanceId id, HostPort address, Namespace namespace) {
        Key(Instance instance) {
            this(instance.id(), instance.address(), instance.namespace());
        }
    }

    /** @param uses how often rosters list the host */
    private record Listed(TrackedHost host, int uses) {}

    private record Gone(TrackedHost host, long atNanos) {}

    private final CallerConfig config;
    private final LongSupplier nanos;
    private final LongSupplier pausedNanos;
    private final CallerCounters counters;
    private final ProbeSchedule probes;
    private final Map<Integer, AtomicLong> turns = new ConcurrentHashMap<>();
    private final AtomicLong turnOfAll = new AtomicLong();

    @GuardedBy("this")
    private final Map<Key, Listed> listed = new HashMap<>();

    /** At most {@link HostRoster#HOSTS_MAX}, oldest first. */
    @GuardedBy("this")
    private final Map<Key, Gone> gone = new LinkedHashMap<>();

    HostPool(CallerConfig config, LongSupplier nanos, LongSupplier pausedNanos, CallerCounters counters) {
        this.pausedNanos = pausedNanos;
        this.config = config;
        this.nanos = nanos;
        this.counters = counters;
        this.probes = new ProbeSchedule(config.breaker().orElseGet(BreakerConfig::defaults), nanos);
    }

    ProbeSchedule probes() {
        return probes;
    }

    /** Rosters share their turns, so that new ones do not all begin with the same host. */
    AtomicLong turnOf(int tier) {
        return turns.computeIfAbsent(tier, first -> new AtomicLong());
    }

    AtomicLong turnOfAll() {
        return turnOfAll;
    }

    /**
     * Returns the host of an instance, which must later be released.
     *
     * @param isLate whether a new host joins others, and so needs a slow start
     */
    synchronized TrackedHost acquire(Instance instance, boolean isLate, long now) {
        forgetGone(now);
        Key key = new Key(instance);
        Listed known = listed.get(key);
        if (known == null) {
            Gone before = gone.remove(key);
            if (before != null && !before.host().isReachable()) {
                probes.forget(before.host()); // its process had stopped, so this is another
                before = null;
            }
            known = new Listed(before == null ? track(instance, isLate, now) : before.host(), 0);
        }
        listed.put(key, new Listed(known.host(), known.uses() + 1));
        known.host().update(instance, config.spread().here().distanceTo(instance.locality()));
        return known.host();
    }

    synchronized void release(TrackedHost host, long now) {
        forgetGone(now);
        Key key = new Key(host.instance());
        Listed rest = listed.computeIfPresent(
                key, (same, known) -> known.uses() == 1 ? null : new Listed(host, known.uses() - 1));
        if (rest == null && gone.size() < HostRoster.HOSTS_MAX) {
            gone.put(key, new Gone(host, now));
        } else if (rest == null) {
            probes.forget(host);
        }
    }

    synchronized void forgetGone(long now) {
        Iterator<Gone> oldest = gone.values().iterator();
        while (oldest.hasNext()) {
            Gone next = oldest.next();
            if (now - next.atNanos() < REMEMBERED_FOR.toNanos()) {
                return;
            }
            probes.forget(next.host());
            oldest.remove();
        }
    }

    private TrackedHost track(Instance instance, boolean isLate, long now) {
        int limitMax = config.bulkhead().map(BulkheadConfig::perHostMax).orElse(HostRoster.HOSTS_MAX);
        AtomicReference<TrackedHost> tracked = new AtomicReference<>();
        Optional<CircuitBreaker> breaker = config.breaker()
                .map(each -> new CircuitBreaker(
                        each, nanos, (from, to) -> breakerChanged(Objects.requireNonNull(tracked.get()), from, to)));
        TrackedHost host =
                new TrackedHost(instance, breaker, limitMax, config.spread().slowStart(), pausedNanos, now);
        tracked.set(host);
        if (isLate) {
            host.beginSlowStart(now);
        }
        return host;
    }

    private void breakerChanged(TrackedHost host, CircuitBreaker.State from, CircuitBreaker.State to) {
        Instance instance = host.instance();
        if (to == CircuitBreaker.State.OPEN) {
            counters.count(CallerCounters.Count.BREAKERS_OPENED);
        }
        Optional<HostFailure> cause = host.lastFailure();
        if (from == CircuitBreaker.State.CLOSED && cause.isPresent()) {
            log.warn("circuit breaker of {}: {} -> {}; last failure: {}", instance.address(), from, to, cause.get());
        } else if (from == CircuitBreaker.State.CLOSED || to == CircuitBreaker.State.CLOSED) {
            log.info("circuit breaker of {}: {} -> {}", instance.address(), from, to);
        }
        counters.publishLater(new CallEvent.BreakerChanged(instance, from.name(), to.name()));
    }

    /** Restores the hosts whose ejection is over, and ejects the outliers of each group. Returns whether it did either. */
    synchronized boolean ejectOutliers(List<List<TrackedHost>> peerGroups) {
        if (config.ejection().isEmpty()) {
            return false;
        }
        EjectionConfig ejection = config.ejection().get();
        long now = nanos.getAsLong();
        boolean changed = false;
        Map<TrackedHost, OutlierDetector.Stats> stats = new HashMap<>();
        for (List<TrackedHost> peers : peerGroups) {
            for (TrackedHost host : peers) {
                if (host.restoreIfDue(now)) {
                    host.beginSlowStart(now);
                    counters.publishLater(new CallEvent.Returned(host.instance()));
                    changed = true;
                }
                stats.computeIfAbsent(host, TrackedHost::takeStats);
            }
            changed |= ejectAmong(peers, stats, ejection, now);
        }
        stats.forEach((host, interval) -> {
            if (!host.isEjected() && interval.calls() >= ejection.callsMin()) {
                host.decayEjections();
            }
        });
        return changed;
    }

    private boolean ejectAmong(
            List<TrackedHost> peers, Map<TrackedHost, OutlierDetector.Stats> stats, EjectionConfig ejection, long now) {
        List<TrackedHost> active =
                peers.stream().filter(host -> !host.isEjected()).toList();
        List<Integer> found = new OutlierDetector(ejection)
                .of(active.stream().map(stats::get).toList(), peers.size() - active.size());
        for (int index : found) {
            TrackedHost host = active.get(index);
            Duration outFor = host.eject(ejection.ejectFor(), EJECTIONS_MAX, now);
            counters.count(CallerCounters.Count.EJECTIONS);
            log.info("ejected {} for {} ms: {}", host.instance().address(), outFor.toMillis(), stats.get(host));
            counters.publishLater(new CallEvent.Ejected(host.instance(), outFor));
        }
        return !found.isEmpty();
    }
}
