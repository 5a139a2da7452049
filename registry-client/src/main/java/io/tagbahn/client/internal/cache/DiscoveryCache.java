// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.cache;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.client.KeptConfig;
import io.tagbahn.client.internal.transport.ClientCounters;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.transport.LocalLimit;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.client.internal.transport.NodeCall;
import io.tagbahn.client.internal.transport.PollingContext;
import io.tagbahn.client.internal.transport.RetryAfterWindows;
import io.tagbahn.client.internal.transport.ScopedQuery;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.Backoff;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Freshness;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.RegistryFault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches the last good result of each discovery query and serves it while the registry is unavailable. If
 * {@code kept.refreshEvery} is set, serves all calls from the cache and refreshes it in the background.
 *
 * <p>A complete result, even an empty one, replaces the cached result. A failure does not. A result that lacks cached
 * instances is merged with the cached result for {@code kept.refillTime} in two cases: if it may be incomplete, and
 * after an outage or a restart, because a restarted registry knows only the instances that have registered again. Trying a dead
 * instance is cheaper than having none to call. Instances that were deregistered or drained are not retained,
 * and results from different namespaces are never merged.
 *
 * <p>Refreshes run on a fixed interval, not on a miss: sooner after a failure, but not if the registry is overloaded,
 * unless it has only just returned. The load on the registry therefore does not depend on how often results are read,
 * whether before, during or after an outage.
 *
 * <p>Caffeine is not used, because a service without Jena would have to add it for one bounded map.
 */
public final class DiscoveryCache {

    /**
     * How often a failed refresh is retried early. More failures indicate an outage, so the entry returns to the usual
     * interval, and the registry gets no burst of refreshes when it recovers.
     */
    private static final int EARLY_RETRIES = 2;

    private static final Logger log = LoggerFactory.getLogger(DiscoveryCache.class);

    /** The cache entry of one query. Guarded by the cache's lock. */
    private static final class Entry<A> {
        private final LookupQuery<A> query;
        private final Retainer<A> retainer;
        /** The last complete result, merged with the partial ones that have followed it. */
        private Optional<A> good = Optional.empty();

        private long goodAtNanos;

        /** Present if the registry reported no instances. */
        private Optional<NoPeersAvailable> none = Optional.empty();
        /** Whether the entry is being refreshed in the background, and so may be served without a call. */
        private boolean refreshing;

        /** Whether the served result contains data that the registry has not confirmed. */
        private boolean unconfirmed;

        private int failures;
        private long usedAtNanos;
        private long bytes;
        private boolean evicted;
        private Optional<CompletableFuture<A>> inFlight = Optional.empty();

        Entry(LookupQuery<A> query, Retainer<A> retainer) {
            this.retainer = retainer;
            this.query = query;
        }
    }

    /** The outcome of a call: a completed future with a result, possibly stale, or an error. */
    private record Outcome<A>(CompletableFuture<A> response, Optional<Duration> staleAge) {
        static <A> Outcome<A> of(A result) {
            return new Outcome<>(CompletableFuture.completedFuture(result), Optional.empty());
        }

        static <A> Outcome<A> of(RegistryException error) {
            return new Outcome<>(CompletableFuture.failedFuture(error), Optional.empty());
        }
    }

    private final PollingContext polling;
    private final KeptConfig config;
    private final ClientCounters counters;
    private final OutageProbe probe;
    private final MissingHosts missingHosts;
    /** In least-recently-used order. */
    @GuardedBy("this")
    private final Map<LookupQuery<?>, Entry<?>> entries = new LinkedHashMap<>(16, 0.75f, true);

    @GuardedBy("this")
    private long bytes;

    @GuardedBy("this")
    private boolean outage;

    @GuardedBy("this")
    private boolean inGracePeriod;

    @GuardedBy("this")
    private long recoveredAtNanos;

    @GuardedBy("this")
    private OptionalLong restartNanos = OptionalLong.empty();

    @GuardedBy("this")
    private long version;

    public DiscoveryCache(PollingContext polling, KeptConfig config, MissingHosts missingHosts) {
        this.polling = polling;
        this.config = config;
        this.counters = polling.calls().counters();
        this.probe = new OutageProbe(polling);
        this.missingHosts = missingHosts;
    }

    /** Returns the cached result of a query, without making a call. */
    public synchronized <A> Optional<CachedResult<A>> cached(LookupQuery<A> query) {
        return entries.containsKey(query) ? goodOf(entry(query), polling.nanos().getAsLong()) : Optional.empty();
    }

    /** Resolves a query. The future fails only with a {@link RegistryException}. */
    public <A> CompletableFuture<A> lookup(LookupQuery<A> query) {
        return config.entriesMax() == 0 || config.refreshEvery().isZero()
                ? lookup(query, query::send, () -> polling.calls().lookup(query))
                : lookUpInMemory(query);
    }

    /**
     * Fetches and caches a result, or substitutes the cached one. While the registry is silent, the cached result is
     * served at once.
     *
     * @param ping is repeated in the background until a silent registry responds again
     */
    public <A, P> CompletableFuture<A> lookup(
            LookupQuery<A> query, NodeCall<P> ping, Supplier<CompletableFuture<A>> fetch) {
        if (config.entriesMax() == 0) {
            return fetch.get();
        }
        Optional<Outcome<A>> stale = probe.isSilent() ? lastGood(query) : Optional.empty();
        return stale.map(this::toFuture)
                .orElseGet(() -> probe.observe(ping, fetch.get())
                        .handle((result, error) -> applyResponse(query, result, error))
                        .thenCompose(this::toFuture));
    }

    private synchronized <A> Optional<Outcome<A>> lastGood(LookupQuery<A> query) {
        return entries.containsKey(query) && entry(query).good.isPresent()
                ? Optional.of(serveStale(entry(query), polling.nanos().getAsLong()))
                : Optional.empty();
    }

    private <A> CompletableFuture<A> toFuture(Outcome<A> outcome) {
        if (outcome.staleAge().isPresent()) {
            counters.servedStale(outcome.staleAge().get());
        }
        return outcome.response();
    }

    // ------------------------------------------------------------ background refresh

    private <A> CompletableFuture<A> lookUpInMemory(LookupQuery<A> query) {
        CompletableFuture<A> first;
        synchronized (this) {
            long now = polling.nanos().getAsLong();
            Entry<A> entry = entry(query);
            entry.usedAtNanos = now;
            if (entry.refreshing) {
                return toFuture(cachedOutcome(entry, now));
            }
            if (entry.inFlight.isPresent()) {
                return entry.inFlight.get().copy();
            }
            first = new CompletableFuture<>();
            entry.inFlight = Optional.of(first);
        }
        CompletionStage<A> stage = polling.calls().lookup(query);
        stage.whenComplete((result, error) -> {
            Outcome<A> outcome = applyResponse(query, result, error);
            synchronized (this) {
                Entry<A> entry = entry(query);
                entry.inFlight = Optional.empty();
                if (entry.good.isEmpty() && entry.none.isEmpty()) {
                    forget(entry);
                } else if (!entry.refreshing) {
                    entry.refreshing = true;
                    polling.after(jitteredInterval(0.2), () -> refresh(entry));
                }
            }
            CompletionStage<A> handedOut = toFuture(outcome);
            handedOut.whenComplete((handed, failure) -> Futures.complete(first, handed, failure));
        });
        return first.copy();
    }

    private <A> Outcome<A> cachedOutcome(Entry<A> entry, long now) {
        if (entry.none.isPresent()) {
            return Outcome.of(entry.none.get());
        }
        A shown = entry.good.orElseThrow();
        if (entry.failures > 0 || entry.unconfirmed) {
            return markStale(entry, shown, now);
        }
        return Outcome.of(
                entry.query.aged(shown, entry.query.degradedReason(shown), new Freshness(age(entry, now), false)));
    }

    private static <A> Outcome<A> markStale(Entry<A> entry, A result, long now) {
        Duration age = age(entry, now);
        A marked = entry.query.aged(result, DegradedReason.INCOMPLETE, new Freshness(age, true));
        return new Outcome<>(CompletableFuture.completedFuture(marked), Optional.of(age));
    }

    private static Duration age(Entry<?> entry, long now) {
        return Duration.ofNanos(Math.max(0, now - entry.goodAtNanos));
    }

    private <A> void refresh(Entry<A> entry) {
        synchronized (this) {
            long idleNanos = polling.nanos().getAsLong() - entry.usedAtNanos;
            boolean wanted = !entry.evicted && idleNanos < config.idleAfter().toNanos();
            if (!wanted || polling.isClosed().getAsBoolean()) {
                entry.refreshing = false;
                return;
            }
        }
        counters.refreshes.increment();
        CompletionStage<A> stage = polling.calls().refresh(entry.query::send);
        stage.whenComplete((result, error) -> {
            Duration delay = jitteredInterval(0.8);
            try {
                applyRefresh(entry, result, error);
                delay = nextRefreshDelay(entry, error);
            } catch (RuntimeException e) {
                log.warn("cannot cache a discovery result", e); // the refresh is still rescheduled
            } finally {
                polling.after(delay, () -> refresh(entry));
            }
        });
    }

    private synchronized <A> void applyRefresh(Entry<A> entry, @Nullable A result, @Nullable Throwable error) {
        if (!entry.evicted) {
            applyResponse(entry.query, result, error);
        }
    }

    private Duration nextRefreshDelay(Entry<?> entry, @Nullable Throwable error) {
        int failures;
        boolean hasJustReturned;
        synchronized (this) {
            hasJustReturned = inGracePeriod
                    && polling.nanos().getAsLong() - recoveredAtNanos
                            < config.refreshEvery().toNanos();
            failures = entry.failures;
        }
        if (failures == 0) {
            return jitteredInterval(0.8);
        }
        counters.refreshesFailed.increment();
        if (error != null && Failures.of(error) instanceof Overloaded overloaded) {
            Duration retryAfter = overloaded
                    .retryAfter()
                    .map(each -> each.compareTo(RetryAfterWindows.MAX) < 0 ? each : RetryAfterWindows.MAX)
                    .orElse(Duration.ZERO);
            // Nodes that have just started shed load while they warm up, and the result is as old as the outage.
            Duration pause = jitteredInterval(0.8).dividedBy(hasJustReturned ? 2 : 1);
            return retryAfter.compareTo(pause) > 0 ? retryAfter : pause;
        }
        if (failures > EARLY_RETRIES) {
            return jitteredInterval(0.8);
        }
        Duration interval = config.refreshEvery();
        Duration first = Duration.ofNanos(Math.max(1, interval.toNanos() / 4));
        return new Backoff(first, interval).pauseAtLeastHalf(failures - 1, polling.random());
    }

    /** Returns a random fraction of the refresh interval, between {@code from} and 1. */
    private Duration jitteredInterval(double from) {
        double part = from + (1 - from) * polling.random().nextDouble();
        return Duration.ofNanos((long) (config.refreshEvery().toNanos() * part));
    }

    // ------------------------------------------------------------ applying responses

    private synchronized <A> Outcome<A> applyResponse(
            LookupQuery<A> query, @Nullable A result, @Nullable Throwable error) {
        long now = polling.nanos().getAsLong();
        if (result != null) {
            recordAvailable(now);
            return applyResult(entry(query), result, now);
        }
        RegistryException cause =
                Failures.of(error == null ? new IllegalStateException("the call completed without a result") : error);
        if (cause instanceof NoPeersAvailable nothing) {
            recordAvailable(now);
            return applyEmpty(entry(query), nothing, now);
        }
        if (!Failures.isOutage(cause)) {
            recordAvailable(now);
            Entry<?> refused = entries.get(query);
            if (refused != null && cause instanceof NotFound) {
                evict(refused); // the namespace has been deleted
                version++;
            } else if (refused != null) {
                refused.unconfirmed = true; // the cached result was not confirmed
            }
            return Outcome.of(cause);
        }
        recordFailure(cause);
        Entry<A> entry = entry(query);
        entry.failures++;
        if (entry.good.isEmpty()) {
            if (entry.none.isEmpty()) {
                forget(entry); // nothing to fall back on
            }
            return Outcome.of(cause);
        }
        return serveStale(entry, now);
    }

    /** Notes a failed call, and returns whether the last good result may be served instead. */
    public synchronized boolean recordFailure(RegistryException cause) {
        outage |= Failures.isOutage(cause)
                && !(cause instanceof Overloaded
                        || cause instanceof RegistryFault
                        || cause.getCause() instanceof LocalLimit);
        return Failures.isOutage(cause);
    }

    /** Notes that the registry has responded, and returns whether its results may still lack live instances. */
    public synchronized boolean isInGracePeriod() {
        recordAvailable(polling.nanos().getAsLong());
        return inGracePeriod;
    }

    @GuardedBy("this")
    private void recordAvailable(long now) {
        probe.responded();
        OptionalLong restart = polling.calls().restarts().lastRestartNanos();
        if (!restart.equals(restartNanos)) {
            restartNanos = restart;
            inGracePeriod = true;
            recoveredAtNanos = restart.orElseThrow();
        }
        if (outage) {
            outage = false;
            inGracePeriod = true;
            recoveredAtNanos = now;
            // The refreshes keep their schedule, because they are spread evenly. A refresh that still fails gets one
            // more early retry.
            entries.values().forEach(entry -> entry.failures = Math.min(entry.failures, EARLY_RETRIES - 1));
        }
        inGracePeriod &= now - recoveredAtNanos < config.refillTime().toNanos();
    }

    private <A> Outcome<A> serveStale(Entry<A> entry, long now) {
        entry.unconfirmed = true;
        return markStale(entry, entry.good.orElseThrow(), now);
    }

    @GuardedBy("this")
    private <A> Outcome<A> applyResult(Entry<A> entry, A result, long now) {
        entry.failures = 0;
        entry.none = Optional.empty();
        boolean young = now - entry.goodAtNanos < config.refillTime().toNanos();
        boolean isMarked = entry.retainer.observeMark(result, now, config.refillTime());
        boolean suspect = inGracePeriod || (isMarked && young);
        Optional<A> merged = entry.retainer.merge(result, entry.good.filter(known -> suspect));
        if (merged.isEmpty()) {
            store(entry, result, now);
            return Outcome.of(result);
        }
        store(entry, merged.get(), entry.goodAtNanos);
        return serveStale(entry, now);
    }

    @GuardedBy("this")
    private <A> Outcome<A> applyEmpty(Entry<A> entry, NoPeersAvailable nothing, long now) {
        entry.failures = 0;
        entry.good = entry.retainer.keep(inGracePeriod ? entry.good : Optional.empty());
        if (entry.good.isPresent()) {
            return serveStale(entry, now);
        }
        entry.unconfirmed = false;
        entry.none = Optional.of(nothing);
        version++;
        weigh(entry, 0);
        return Outcome.of(nothing);
    }

    @GuardedBy("this")
    private <A> void store(Entry<A> entry, A result, long now) {
        entry.good = Optional.of(result);
        entry.unconfirmed = false;
        entry.goodAtNanos = now;
        version++;
        weigh(entry, entry.query.bytes(result));
    }

    // ------------------------------------------------------------ eviction

    /** Returns the entry of a query, creating it if needed, and marks it most recently used. */
    @SuppressWarnings("unchecked") // an entry has the result type of its query
    @GuardedBy("this")
    private <A> Entry<A> entry(LookupQuery<A> query) {
        Entry<A> known = (Entry<A>) entries.get(query);
        if (known != null) {
            return known;
        }
        Entry<A> fresh = new Entry<>(query, new Retainer<>(query, missingHosts));
        fresh.usedAtNanos = polling.nanos().getAsLong();
        entries.put(query, fresh);
        evictOverflow();
        return fresh;
    }

    @GuardedBy("this")
    private void forget(Entry<?> entry) {
        if (entry.inFlight.isEmpty()) {
            evict(entry);
        }
    }

    @GuardedBy("this")
    private void evict(Entry<?> entry) {
        if (!entry.evicted) {
            entries.remove(entry.query);
            bytes -= entry.bytes;
            entry.evicted = true;
        }
    }

    @GuardedBy("this")
    private void weigh(Entry<?> entry, long newBytes) {
        if (newBytes > config.bytesMax()) {
            evict(entry); // it would evict everything else and still not fit
        } else if (!entry.evicted) {
            bytes += newBytes - entry.bytes;
            entry.bytes = newBytes;
            evictOverflow();
        }
    }

    @GuardedBy("this")
    private void evictOverflow() {
        while (!entries.isEmpty() && (entries.size() > config.entriesMax() || bytes > config.bytesMax())) {
            evict(entries.values().iterator().next());
        }
    }

    public synchronized void clear() {
        List.copyOf(entries.values()).forEach(this::evict);
        version++;
    }

    synchronized int size() {
        return entries.size();
    }

    synchronized long bytes() {
        return bytes;
    }

    // ------------------------------------------------------------ persistence

    /** A result and its age. */
    public record CachedResult<A>(LookupQuery<A> query, A result, Duration age) {
        public CachedResult<A> scoped(Optional<Namespace> namespace, boolean fallback) {
            return new CachedResult<>(ScopedQuery.of(namespace, fallback, query), result, age);
        }
    }

    /** Stores the result of a watch or of inference, unless the cache refreshes that query itself. */
    public synchronized <A> void put(CachedResult<A> cached) {
        Entry<A> entry = entry(cached.query());
        if (entry.refreshing || entry.inFlight.isPresent()) {
            return;
        }
        if (cached.query().isEmpty(cached.result())) {
            version += entry.good.isPresent() ? 1 : 0;
            evict(entry);
        } else {
            entry.none = Optional.empty();
            store(
                    entry,
                    cached.result(),
                    polling.nanos().getAsLong() - cached.age().toNanos());
        }
    }

    /** Increases whenever a result changes. */
    public synchronized long version() {
        return version;
    }

    /** Returns all results, least recently used first. */
    public synchronized List<CachedResult<?>> good() {
        long now = polling.nanos().getAsLong();
        List<CachedResult<?>> good = new ArrayList<>();
        entries.values().forEach(entry -> goodOf(entry, now).ifPresent(good::add));
        return good;
    }

    private static <A> Optional<CachedResult<A>> goodOf(Entry<A> entry, long now) {
        return entry.good.map(result -> new CachedResult<>(entry.query, result, age(entry, now)));
    }

    /** Loads results saved by an earlier process. They serve as fallbacks until the registry responds. */
    public synchronized void restore(List<CachedResult<?>> good) {
        long now = polling.nanos().getAsLong();
        good.forEach(each -> restore(each, now));
    }

    @GuardedBy("this")
    private <A> void restore(CachedResult<A> good, long now) {
        if (!entries.containsKey(good.query())) {
            store(entry(good.query()), good.result(), now - good.age().toNanos());
        }
    }
}
