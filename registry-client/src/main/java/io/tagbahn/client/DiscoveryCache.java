// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.model.Freshness;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.OutcomeUnknown;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.model.Unreachable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches the last good result of each discovery query and serves it while the registry is unavailable. If
 * {@code kept.refreshEvery} is set, serves all calls from the cache and refreshes it in the background.
 *
 * <p>A complete result, even an empty one, replaces the cached result. A failure does not. A result that lacks cached
 * instances is merged with the cached result for {@code kept.refillTime} in two cases: if it is marked degraded, and
 * after an outage, because a restarted registry knows only the instances that have registered again. Trying a dead
 * instance is cheaper than having none to call.
 *
 * <p>Refreshes run on a fixed interval, not on a miss: sooner after a failure, but never sooner if the registry is
 * overloaded. The load on the registry therefore does not depend on how often results are read, whether before, during
 * or after an outage.
 *
 * <p>Caffeine is not used, because a service without Jena would have to add it for one bounded map.
 */
final class DiscoveryCache {

    /** After an outage, failed queries are refreshed within this fraction of the interval. */
    private static final double SOON = 0.8;

    private static final Logger log = LoggerFactory.getLogger(DiscoveryCache.class);

    /** The cache entry of one query. Guarded by the cache's lock. */
    private static final class Kept<A> {
        private final LookupQuery<A> question;
        /** The last complete result. */
        private Optional<A> good = Optional.empty();

        private long goodAtNanos;
        /** The result that is served: the last complete one, or that merged with a newer, partial one. */
        private Optional<A> shown = Optional.empty();

        /** Present if the registry reported no instances. */
        private Optional<NoPeersAvailable> none = Optional.empty();
        /** Whether the entry is being refreshed in the background, and so may be served without a call. */
        private boolean followed;

        /** Whether the served result contains data that the registry has not confirmed. */
        private boolean doubted;

        private int failures;
        /** Sequence number of the last scheduled refresh. Earlier ones are ignored. */
        private int turn;

        /** When the next refresh is due; empty while one is in flight. */
        private OptionalLong dueAtNanos = OptionalLong.empty();

        private long usedAtNanos;
        private long bytes;
        private boolean evicted;
        private Optional<CompletableFuture<A>> underWay = Optional.empty();

        Kept(LookupQuery<A> question) {
            this.question = question;
        }
    }

    /** The outcome of a call: a result, possibly stale, or an error. */
    private record Outcome<A>(Optional<A> answer, Optional<RegistryException> error, boolean stale) {
        static <A> Outcome<A> of(A answer) {
            return new Outcome<>(Optional.of(answer), Optional.empty(), false);
        }

        static <A> Outcome<A> stale(A answer) {
            return new Outcome<>(Optional.of(answer), Optional.empty(), true);
        }

        static <A> Outcome<A> of(RegistryException error) {
            return new Outcome<>(Optional.empty(), Optional.of(error), false);
        }
    }

    private final PollingContext loops;
    private final KeptConfig config;
    private final ClientCounters tally;
    /** In least-recently-used order. Guarded by this, as are the fields below. */
    private final Map<LookupQuery<?>, Kept<?>> byQuestion = new LinkedHashMap<>(16, 0.75f, true);

    private long bytes;
    private boolean gone;
    private boolean refilling;
    private long backAtNanos;
    private long version;

    DiscoveryCache(PollingContext loops, KeptConfig config, ClientCounters tally) {
        this.loops = loops;
        this.config = config;
        this.tally = tally;
    }

    /** Resolves a query. The future fails only with a {@link RegistryException}. */
    <A> CompletableFuture<A> answer(LookupQuery<A> question) {
        if (config.entriesMax() == 0) {
            return asked(question);
        }
        if (config.refreshEvery().isZero()) {
            return asked(question)
                    .handle((answer, error) -> settled(question, answer, error))
                    .thenCompose(this::handOut);
        }
        return fromMemory(question);
    }

    private <A> CompletableFuture<A> handOut(Outcome<A> outcome) {
        if (outcome.stale()) {
            tally.staleAnswers.increment();
        }
        return outcome.error()
                .<CompletableFuture<A>>map(CompletableFuture::failedFuture)
                .orElseGet(
                        () -> CompletableFuture.completedFuture(outcome.answer().orElseThrow()));
    }

    private <A> CompletableFuture<A> asked(LookupQuery<A> question) {
        return loops.guard().read(question::ask);
    }

    // ------------------------------------------------------------ background refresh

    private <A> CompletableFuture<A> fromMemory(LookupQuery<A> question) {
        CompletableFuture<A> first;
        synchronized (this) {
            long now = loops.nanos().getAsLong();
            Kept<A> kept = kept(question);
            kept.usedAtNanos = now;
            if (kept.followed) {
                return handOut(remembered(kept, now));
            }
            if (kept.underWay.isPresent()) {
                return kept.underWay.get().copy();
            }
            first = new CompletableFuture<>();
            kept.underWay = Optional.of(first);
        }
        CompletionStage<A> stage = asked(question);
        stage.whenComplete((answer, error) -> {
            Outcome<A> outcome = settled(question, answer, error);
            synchronized (this) {
                Kept<A> kept = kept(question);
                kept.underWay = Optional.empty();
                if (kept.shown.isEmpty() && kept.none.isEmpty()) {
                    forget(kept);
                } else if (!kept.followed) {
                    kept.followed = true;
                    follow(kept, part(0.2));
                }
            }
            CompletionStage<A> handedOut = handOut(outcome);
            handedOut.whenComplete((handed, failure) -> {
                if (failure == null) {
                    first.complete(handed);
                } else {
                    first.completeExceptionally(failure);
                }
            });
        });
        return first.copy();
    }

    private <A> Outcome<A> remembered(Kept<A> kept, long now) {
        if (kept.none.isPresent()) {
            return Outcome.of(kept.none.get());
        }
        boolean stale = kept.failures > 0 || kept.doubted;
        A shown = kept.shown.orElseThrow();
        boolean degraded = stale || kept.question.isDegraded(shown);
        A aged = kept.question.aged(shown, degraded, new Freshness(age(kept, now), stale));
        return stale ? Outcome.stale(aged) : Outcome.of(aged);
    }

    private static Duration age(Kept<?> kept, long now) {
        return Duration.ofNanos(Math.max(0, now - kept.goodAtNanos));
    }

    /** Schedules the next periodic refresh, superseding any that was scheduled before. */
    private void follow(Kept<?> kept, Duration delay) {
        int turn;
        synchronized (this) {
            turn = ++kept.turn;
            kept.dueAtNanos = OptionalLong.of(loops.nanos().getAsLong() + delay.toNanos());
        }
        loops.after(delay, () -> refresh(kept, turn));
    }

    private <A> void refresh(Kept<A> kept, int turn) {
        synchronized (this) {
            if (turn != kept.turn) {
                return;
            }
            kept.dueAtNanos = OptionalLong.empty();
            long idleNanos = loops.nanos().getAsLong() - kept.usedAtNanos;
            boolean wanted = !kept.evicted && idleNanos < config.idleAfter().toNanos();
            if (!wanted || loops.isClosed().getAsBoolean()) {
                kept.followed = false;
                return;
            }
        }
        tally.refreshes.increment();
        CompletionStage<A> stage = loops.guard().refresh(kept.question::ask);
        stage.whenComplete((answer, error) -> {
            Duration delay = part(0.8);
            try {
                refreshed(kept, answer, error);
                delay = next(kept, error);
            } catch (RuntimeException e) {
                log.warn("cannot cache a discovery result", e); // the refresh is still rescheduled
            } finally {
                follow(kept, delay);
            }
        });
    }

    private synchronized <A> void refreshed(Kept<A> kept, @Nullable A answer, @Nullable Throwable error) {
        if (!kept.evicted) {
            settled(kept.question, answer, error);
        }
    }

    private Duration next(Kept<?> kept, @Nullable Throwable error) {
        int failures;
        synchronized (this) {
            failures = kept.failures;
        }
        if (failures == 0) {
            return part(0.8);
        }
        tally.refreshesFailed.increment();
        if (error != null && Failures.of(error) instanceof Overloaded overloaded) {
            Duration asked = overloaded
                    .retryAfter()
                    .map(each -> each.compareTo(RetryAfterWindows.MAX) < 0 ? each : RetryAfterWindows.MAX)
                    .orElse(Duration.ZERO);
            return asked.compareTo(config.refreshEvery()) > 0 ? asked : part(0.8);
        }
        long interval = config.refreshEvery().toNanos();
        long cap = Math.min(interval, (interval / 4) << Math.min(failures - 1, 10));
        return Duration.ofNanos((long) (cap * (0.8 + 0.2 * loops.random().nextDouble())));
    }

    /** Returns a random fraction of the refresh interval, between {@code from} and 1. */
    private Duration part(double from) {
        double part = from + (1 - from) * loops.random().nextDouble();
        return Duration.ofNanos((long) (config.refreshEvery().toNanos() * part));
    }

    // ------------------------------------------------------------ applying responses

    private synchronized <A> Outcome<A> settled(
            LookupQuery<A> question, @Nullable A answer, @Nullable Throwable error) {
        long now = loops.nanos().getAsLong();
        if (answer != null) {
            back(now);
            return answered(kept(question), answer, now);
        }
        RegistryException cause =
                Failures.of(error == null ? new IllegalStateException("the call completed without a result") : error);
        if (cause instanceof NoPeersAvailable nothing) {
            back(now);
            return nothing(kept(question), nothing, now);
        }
        if (!isOutage(cause)) {
            back(now);
            Kept<?> refused = byQuestion.get(question);
            if (refused != null) {
                refused.doubted = true; // the cached result was not confirmed
            }
            return Outcome.of(cause);
        }
        gone |= !(cause instanceof Overloaded || cause instanceof RegistryFault);
        Kept<A> kept = kept(question);
        kept.failures++;
        if (kept.good.isEmpty()) {
            if (kept.none.isEmpty()) {
                forget(kept); // nothing to fall back on
            }
            return Outcome.of(cause);
        }
        return standIn(kept, now);
    }

    private static boolean isOutage(RegistryException cause) {
        return cause instanceof Unreachable
                || cause instanceof OutcomeUnknown
                || cause instanceof NotReady
                || cause instanceof Overloaded
                || cause instanceof RegistryFault;
    }

    private void back(long now) {
        if (gone) {
            gone = false;
            refilling = true;
            backAtNanos = now;
            refreshWhatFailed(now);
        }
        refilling &= now - backAtNanos < config.refillTime().toNanos();
    }

    /** Spreads the refreshes of queries that failed during the outage over the next interval. */
    private void refreshWhatFailed(long now) {
        for (Kept<?> kept : byQuestion.values()) {
            if (kept.followed && kept.failures > 0 && kept.dueAtNanos.isPresent()) {
                double part = SOON * loops.random().nextDouble();
                Duration delay = Duration.ofNanos((long) (config.refreshEvery().toNanos() * part));
                if (now + delay.toNanos() - kept.dueAtNanos.getAsLong() < 0) {
                    follow(kept, delay);
                }
            }
        }
    }

    private <A> Outcome<A> standIn(Kept<A> kept, long now) {
        A good = kept.good.orElseThrow();
        kept.shown = kept.good;
        kept.doubted = true;
        return Outcome.stale(kept.question.aged(good, true, new Freshness(age(kept, now), true)));
    }

    private <A> Outcome<A> answered(Kept<A> kept, A answer, long now) {
        LookupQuery<A> question = kept.question;
        kept.failures = 0;
        kept.none = Optional.empty();
        boolean young = now - kept.goodAtNanos < config.refillTime().toNanos();
        boolean doubtful = refilling || (question.isDegraded(answer) && young);
        if (kept.good.isEmpty() || !doubtful || question.covers(answer, kept.good.get())) {
            take(kept, answer, now);
            return Outcome.of(answer);
        }
        A both = question.united(answer, kept.good.get());
        kept.shown = Optional.of(both);
        kept.doubted = true;
        return Outcome.stale(question.aged(both, true, new Freshness(age(kept, now), true)));
    }

    private <A> Outcome<A> nothing(Kept<A> kept, NoPeersAvailable nothing, long now) {
        kept.failures = 0;
        if (refilling && kept.good.isPresent()) {
            return standIn(kept, now);
        }
        kept.good = Optional.empty();
        kept.shown = Optional.empty();
        kept.doubted = false;
        kept.none = Optional.of(nothing);
        version++;
        weigh(kept, 0);
        return Outcome.of(nothing);
    }

    private <A> void take(Kept<A> kept, A answer, long now) {
        kept.good = Optional.of(answer);
        kept.shown = kept.good;
        kept.doubted = false;
        kept.goodAtNanos = now;
        version++;
        weigh(kept, kept.question.bytes(answer));
    }

    // ------------------------------------------------------------ eviction

    /** Returns the entry of a query, creating it if needed, and marks it most recently used. */
    @SuppressWarnings("unchecked") // an entry has the result type of its query
    private <A> Kept<A> kept(LookupQuery<A> question) {
        Kept<A> known = (Kept<A>) byQuestion.get(question);
        if (known != null) {
            return known;
        }
        Kept<A> fresh = new Kept<>(question);
        fresh.usedAtNanos = loops.nanos().getAsLong();
        byQuestion.put(question, fresh);
        makeRoom();
        return fresh;
    }

    private void forget(Kept<?> kept) {
        if (kept.underWay.isEmpty()) {
            evict(kept);
        }
    }

    private void evict(Kept<?> kept) {
        if (!kept.evicted) {
            byQuestion.remove(kept.question);
            bytes -= kept.bytes;
            kept.evicted = true;
        }
    }

    private void weigh(Kept<?> kept, long newBytes) {
        if (newBytes > config.bytesMax()) {
            evict(kept); // it would evict everything else and still not fit
        } else if (!kept.evicted) {
            bytes += newBytes - kept.bytes;
            kept.bytes = newBytes;
            makeRoom();
        }
    }

    private void makeRoom() {
        Iterator<Kept<?>> oldest = byQuestion.values().iterator();
        while (oldest.hasNext() && (byQuestion.size() > config.entriesMax() || bytes > config.bytesMax())) {
            Kept<?> kept = oldest.next();
            bytes -= kept.bytes;
            kept.bytes = 0;
            kept.evicted = true;
            oldest.remove();
        }
    }

    synchronized int size() {
        return byQuestion.size();
    }

    synchronized long bytes() {
        return bytes;
    }

    // ------------------------------------------------------------ persistence

    /** A complete result and its age. */
    record Good<A>(LookupQuery<A> question, A answer, Duration age) {}

    /** Increases whenever a complete result changes. */
    synchronized long version() {
        return version;
    }

    /** Returns all complete results, least recently used first. */
    synchronized List<Good<?>> good() {
        long now = loops.nanos().getAsLong();
        List<Good<?>> good = new ArrayList<>();
        byQuestion.values().forEach(kept -> addGood(kept, now, good));
        return good;
    }

    private static <A> void addGood(Kept<A> kept, long now, List<Good<?>> good) {
        kept.good.ifPresent(answer -> good.add(new Good<>(kept.question, answer, age(kept, now))));
    }

    /** Loads results saved by an earlier process. They serve as fallbacks until the registry responds. */
    synchronized void restore(List<Good<?>> good) {
        long now = loops.nanos().getAsLong();
        good.forEach(each -> restore(each, now));
    }

    private <A> void restore(Good<A> good, long now) {
        if (!byQuestion.containsKey(good.question())) {
            take(kept(good.question()), good.answer(), now - good.age().toNanos());
        }
    }
}
