// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.model.Instance;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Picks the host for an attempt by the power of two choices, in the nearest tier (node, zone, region, rest) that has
 * spare capacity. If no tier has any, load is spread over all hosts.
 *
 * <p>Of two random hosts, one that is not stalled wins, then one with at most half the expected latency. Otherwise
 * weighted turns decide, because randomness or moving averages alone load equal hosts unevenly. A host's turn advances
 * with each call, less so for a higher weight, and survives changes of the list. Two candidates are enough: the best of
 * all hosts would be the same for every caller and would be overloaded.
 *
 * <p>Capacity is learned ({@link HostConcurrencyLimit}) because weights do not reveal it. Latency times pending calls
 * would penalize hosts that serve many calls at once, and Envoy-style zone shares require knowing where the callers
 * are.
 *
 * <p>Open breakers are ignored while too few hosts are available ({@link BreakerConfig#panicThreshold}), as in Envoy's
 * panic mode. Unlike there, available hosts with spare capacity still come first, and unreachable hosts stay excluded.
 */
final class HostPicker {

    /** Random draws before falling back to a linear scan. */
    private static final int DRAWS = 3;
    /** A host wins outright if the other's expected latency is this many times higher. */
    private static final double CLEARLY = 2;

    /** The most hosts that are inspected to estimate the available share. */
    private static final int SAMPLED_MAX = 64;

    private final double panicThreshold;
    private final boolean pickRandomly;
    private final boolean spillOver;
    private final int perHostMax;
    private final LongSupplier nanos;
    private final RandomGenerator random;

    HostPicker(CallerConfig config, int perHostMax, LongSupplier nanos, RandomGenerator random) {
        SpreadConfig spread = config.spread();
        this.panicThreshold =
                config.breaker().map(BreakerConfig::panicThreshold).orElse(0.0);
        this.pickRandomly = spread.choice() == SpreadConfig.Choice.RANDOM;
        this.spillOver = spread.spillOver();
        this.perHostMax = perHostMax;
        this.nanos = nanos;
        this.random = random;
    }

    /** A host and a permit from its circuit breaker. */
    record Chosen(TrackedHost host, long permit) {}

    /** Returns a host, or empty if none may be called. Hosts already tried come last. */
    Optional<Chosen> choose(HostSet hosts, List<TrackedHost> tried) {
        long now = nanos.getAsLong();
        // Another thread may take a probe slot between the check and the acquire, so try a few times.
        for (int i = 0; i < DRAWS; i++) {
            Query query = new Query(hosts, tried, now, random.nextDouble());
            TrackedHost best = query.best();
            if (best == null) {
                return query.early();
            }
            long permit = query.bypasses(best) ? best.acquireAnyway(now) : best.acquire(now);
            if (permit != CircuitBreaker.REFUSED) {
                return Optional.of(new Chosen(best, permit));
            }
        }
        return Optional.empty();
    }

    /** Returns an untried host even if it was unreachable a moment ago, for a call that would otherwise be refused. */
    Optional<Chosen> chooseAny(HostSet hosts, List<TrackedHost> tried) {
        long now = nanos.getAsLong();
        return new Query(hosts, tried, now, 0).scan(host -> host.acquireAnyway(now));
    }

    /** One search for a host. */
    private final class Query {
        private final HostSet hosts;
        private final List<TrackedHost> tried;
        private final long now;
        private final double sample;
        private boolean needsCapacity = true;
        private boolean avoidSuspects;
        private boolean allowTried;
        /** The share of the hosts that are available, or -1 until it is needed. */
        private double availableShare = -1;

        Query(HostSet hosts, List<TrackedHost> tried, long now, double sample) {
            this.hosts = hosts;
            this.tried = tried;
            this.now = now;
            this.sample = sample;
        }

        @Nullable
        TrackedHost best() {
            // A retry has few attempts left, so it avoids hosts that may not have recovered.
            avoidSuspects = !tried.isEmpty() && !pickRandomly;
            TrackedHost best = untried();
            if (best == null && avoidSuspects) {
                avoidSuspects = false;
                best = untried();
            }
            if (best == null) {
                best = draw(hosts.ejected(), null, true);
            }
            if (best == null && !tried.isEmpty()) {
                allowTried = true;
                best = untried();
            }
            return best;
        }

        /**
         * Probes a host early if all breakers are open. Simultaneous failures usually have one short-lived cause, such
         * as a pause of the caller. With a single host, its breaker decides as usual.
         */
        Optional<Chosen> early() {
            return hosts.all().size() < 2 ? Optional.empty() : scan(host -> host.acquireEarly(now));
        }

        /** Returns the first untried host that gives a permit, starting at a random one. */
        Optional<Chosen> scan(ToLongFunction<TrackedHost> acquire) {
            int size = hosts.all().size();
            int first = random.nextInt(size);
            for (int i = 0; i < size; i++) {
                TrackedHost host = hosts.all().host((first + i) % size);
                if (!isTried(host) && host.pending() < perHostMax && host.isPauseOver(now)) {
                    long permit = acquire.applyAsLong(host);
                    if (permit != CircuitBreaker.REFUSED) {
                        return Optional.of(new Chosen(host, permit));
                    }
                }
            }
            return Optional.empty();
        }

        private @Nullable TrackedHost untried() {
            needsCapacity = false;
            if (pickRandomly) {
                return draw(hosts.all(), null, true);
            }
            needsCapacity = spillOver;
            for (HostSet.Tier tier : hosts.tiers()) {
                TrackedHost best = of(tier);
                if (best != null) {
                    return best;
                }
            }
            // No host has spare capacity: spread the load evenly instead of overloading the nearest.
            needsCapacity = false;
            return spillOver ? of(hosts.all()) : null;
        }

        private @Nullable TrackedHost of(HostSet.Tier tier) {
            TrackedHost one = draw(tier, null, true);
            TrackedHost other = one == null ? null : draw(tier, one, tier.size() <= DRAWS);
            if (one == null) {
                return null;
            }
            AtomicLong turn = tier.turn();
            TrackedHost best = other == null ? one : better(one, other, turn.get());
            turn.accumulateAndGet(best.takeTurn(turn.get(), now), Math::max);
            return best;
        }

        private @Nullable TrackedHost draw(HostSet.Tier tier, @Nullable TrackedHost but, boolean thorough) {
            int size = tier.size();
            if (size > DRAWS) {
                for (int i = 0; i < DRAWS; i++) {
                    TrackedHost host = tier.host(random.nextInt(size));
                    if (host != but && isEligible(host)) {
                        return host;
                    }
                }
            }
            if (!thorough || size == 0) {
                return null;
            }
            int first = random.nextInt(size);
            for (int i = 0; i < size; i++) {
                TrackedHost host = tier.host((first + i) % size);
                if (host != but && isEligible(host)) {
                    return host;
                }
            }
            return null;
        }

        private boolean isEligible(TrackedHost host) {
            int pending = host.pending();
            return (allowTried || !isTried(host))
                    && pending < perHostMax
                    && (host.isAvailable(now) || (!needsCapacity && bypasses(host)))
                    && !(avoidSuspects && host.isSuspect(now))
                    && (!needsCapacity || host.limit().admits(pending, sample));
        }

        /** Returns whether the host takes calls although its breaker would refuse them. */
        boolean bypasses(TrackedHost host) {
            return !host.isAvailable(now)
                    && host.isReachable()
                    && host.isPauseOver(now)
                    && availableShare() < panicThreshold;
        }

        private double availableShare() {
            if (availableShare < 0) {
                HostSet.Tier all = hosts.all();
                int sampled = Math.min(all.size(), SAMPLED_MAX);
                int available = 0;
                for (int i = 0; i < sampled; i++) {
                    available += all.host(i * all.size() / sampled).isAvailable(now) ? 1 : 0;
                }
                availableShare = (double) available / sampled;
            }
            return availableShare;
        }

        private boolean isTried(TrackedHost host) {
            for (int i = 0; i < tried.size(); i++) {
                if (tried.get(i) == host) {
                    return true;
                }
            }
            return false;
        }

        private TrackedHost better(TrackedHost one, TrackedHost other, long turn) {
            boolean oneStalls = one.isStalled(now);
            if (oneStalls != other.isStalled(now)) {
                (oneStalls ? one : other).recordDiverted();
                return oneStalls ? other : one;
            }
            double oneLatency = one.latencyNanos(now);
            double otherLatency = other.latencyNanos(now);
            boolean known = oneLatency > 0 && otherLatency > 0;
            double oneCost = queue(one) * (known ? oneLatency : 1);
            double otherCost = queue(other) * (known ? otherLatency : 1);
            // A host in slow start is idle, but must still get calls only in its turn.
            if (oneCost * CLEARLY <= otherCost && !one.inSlowStart()) {
                return one;
            }
            if (otherCost * CLEARLY <= oneCost && !other.inSlowStart()) {
                return other;
            }
            return one.turn(turn, now) - other.turn(turn, now) <= 0 ? one : other;
        }

        /**
         * Returns the queue length including the new call. Weight scales only the pending calls; between idle hosts,
         * turns give each its share.
         */
        private double queue(TrackedHost host) {
            return 1 + host.pending() * Instance.WEIGHT_DEFAULT / host.share(now);
        }
    }
}
