// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.calls.BreakerConfig;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.SpreadConfig;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Picks the host for an attempt: first a tier (node, zone, region, rest), and then a host of that tier by weight.
 *
 * <p>Hosts take weighted turns. A host that is slow, stalled or overloaded passes its turn on, so the others share its
 * calls by weight. Hosts are judged against those that hold most of the tier's weight. Within a tier, no host gains calls by being fast
 * or idle, because a broken release that skips its work is both.
 *
 * <p>If {@link SpillOver} passes over most of a tier's weight, the call goes to the next tier that has spare capacity and at least as
 * much weight, or else to any tier by weight. Capacity is learned because weights do not reveal it, and Envoy-style zone shares
 * require knowing where the callers are.
 *
 * <p>Open breakers are ignored while too few hosts are available ({@link BreakerConfig#panicThreshold}), as in Envoy's
 * panic mode. Unlike there, available hosts with spare capacity still come first, and unreachable hosts stay excluded.
 *
 * <p>All that happens among the hosts of one priority. A backup is considered only if no better host is eligible. If those are
 * merely at the limits of the {@link Bulkhead}, a patient call gets no host, and waits for them.
 *
 * <p>While another host can take a call, the {@link ProbeSchedule} decides whether that call may probe a failing host.
 */
final class HostPicker {

    /** Attempts to get a permit. */
    private static final int ACQUIRES = 3;
    /** Draws before falling back to a linear scan. */
    private static final int DRAWS = 16;

    /** The most hosts that are inspected to estimate the available share. */
    private static final int SAMPLED_MAX = 64;

    private static final Pass[] ALL_PASSES = Pass.values();
    private static final Pass[] PASSES_WITHOUT_BACKUPS = {Pass.PREFERRED, Pass.ANY};

    private final double panicThreshold;
    private final boolean pickRandomly;
    private final boolean spillOver;
    private final Bulkhead bulkhead;
    private final ProbeSchedule probes;
    private final LongSupplier nanos;
    private final RandomGenerator random;
    /** Differs between callers, so that they do not all call the same host at once. */
    private final long firstTurn;

    HostPicker(
            CallerConfig config, Bulkhead bulkhead, ProbeSchedule probes, LongSupplier nanos, RandomGenerator random) {
        SpreadConfig spread = config.spread();
        this.panicThreshold =
                config.breaker().map(BreakerConfig::panicThreshold).orElse(0.0);
        this.pickRandomly = spread.choice() == SpreadConfig.Choice.RANDOM;
        this.spillOver = spread.spillOver();
        this.bulkhead = bulkhead;
        this.probes = probes;
        this.nanos = nanos;
        this.random = random;
        this.firstTurn = random.nextLong();
    }

    /**
     * A host and a permit from its circuit breaker.
     *
     * @param priority 0 unless the host is a backup
     * @param probe present if the attempt is a scheduled probe
     */
    record Chosen(TrackedHost host, long permit, int priority, Optional<ProbeSchedule.Probe> probe) {}

    /** The hosts that a search accepts. Each pass covers all priorities before the next one begins. */
    private enum Pass {
        /**
         * Those that have not refused the call, and that their breakers, the probe schedule and the bulkhead's reserve admit. If there are no
         * backups, panic mode can override the breakers.
         */
        PREFERRED,
        /** Also those that are held back in favour of others, and those that panic mode admits. */
        PANIC,
        /** Also those that have refused the call. */
        ANY
    }

    /** Returns a host, or empty if none may be called. Among those of one priority, hosts already tried come last. */
    Optional<Chosen> choose(HostSet hosts, HostWait call) {
        Optional<Chosen> chosen = search(hosts, call);
        chosen.ifPresent(each -> each.host().recordChosenAmong(hosts.size()));
        return chosen;
    }

    private Optional<Chosen> search(HostSet hosts, HostWait call) {
        List<TrackedHost> tried = call.tried();
        long now = nanos.getAsLong();
        int lastPriority = hosts.backups().size();
        for (Pass pass : lastPriority == 0 ? PASSES_WITHOUT_BACKUPS : ALL_PASSES) {
            boolean isCrowded = pass == Pass.PREFERRED && bulkhead.isCrowded();
            for (int priority = 0; priority <= lastPriority; priority++) {
                boolean hasShare = !isCrowded || !bulkhead.hasUsedItsShare(hosts, priority);
                // Another thread may take a probe slot between the check and the acquire, so try a few times.
                for (int i = 0; hasShare && i < ACQUIRES; i++) {
                    Query query = new Query(hosts, priority, pass, call, now, isCrowded && lastPriority == 0);
                    TrackedHost best = query.best();
                    if (best == null) {
                        break;
                    }
                    Optional<Chosen> chosen = query.acquire(best);
                    if (chosen.isPresent()) {
                        return chosen;
                    }
                }
                if (call.isPatientWith(hosts, priority, _ -> true, now)) {
                    return Optional.empty();
                }
            }
            if (pass == Pass.PREFERRED && tried.isEmpty() && !hosts.anyMatch(host -> !host.isFailing())) {
                probes.endWaits(provider -> hosts.hasProvider(provider, 0, lastPriority));
            }
        }
        // An idle backup has had no call that could close its breaker, which is no reason to refuse an overflow.
        boolean isOverflow = panicThreshold > 0 && hosts.anyMatch(host -> !bulkhead.hasRoom(host) && !host.isFailing());
        return scan(
                hosts,
                call,
                host -> isOverflow && host.isOnProbation()
                        ? host.acquireAnyway(now)
                        : probeEarly(host, hosts.size(), now));
    }

    /** Returns a permit, or {@link CircuitBreaker#REFUSED}, for a call that finds all breakers open. */
    private static long probeEarly(TrackedHost host, int hosts, long now) {
        // A successor often registers before it listens, and its predecessor leaves as soon as it does listen.
        if (!host.isReachable() && hosts < host.lastChosenAmong()) {
            return host.acquireAtOnce(now);
        }
        // Simultaneous failures usually have one short-lived cause, such as a pause of the caller.
        // With a single host, its breaker decides as usual.
        return hosts < 2 ? CircuitBreaker.REFUSED : host.acquireEarly(now);
    }

    /** Returns an untried host even if it was unreachable a moment ago, for a call that would otherwise be refused. */
    Optional<Chosen> chooseAny(HostSet hosts, HostWait call) {
        return scan(hosts, call, host -> host.acquireAnyway(nanos.getAsLong()));
    }

    /** Returns the first untried host that gives a permit, starting at a random one of each priority. */
    private Optional<Chosen> scan(HostSet hosts, HostWait call, ToLongFunction<TrackedHost> acquire) {
        long now = nanos.getAsLong();
        for (int priority = 0; priority <= hosts.backups().size(); priority++) {
            HostSet.Tier all = hosts.at(priority).all();
            int first = random.nextInt(Math.max(1, all.size()));
            for (int i = 0; i < all.size(); i++) {
                TrackedHost host = all.host((first + i) % all.size());
                if (!call.tried().contains(host) && mayTake(host, hosts, call, now) && host.isPauseOver(now)) {
                    long permit = acquire.applyAsLong(host);
                    if (permit != CircuitBreaker.REFUSED) {
                        return Optional.of(new Chosen(host, permit, priority, Optional.empty()));
                    }
                }
            }
        }
        return Optional.empty();
    }

    private boolean mayTake(TrackedHost host, HostSet hosts, HostWait call, long now) {
        return call.failover().permits(host, hosts.ranking())
                && bulkhead.hasRoom(host)
                && !call.hasGivenUpOn(host, bulkhead, now);
    }

    /** One search among the hosts of one priority. */
    private final class Query {
        private final HostSet allPriorities;
        private final HostSet hosts;
        private final int priority;
        private final Pass pass;
        private final List<TrackedHost> tried;
        private final HostWait call;
        private final long now;
        private final double sample = random.nextDouble();
        /** Whether the rest of the bulkhead is reserved for the hosts that respond. */
        private boolean avoidSilent;

        private boolean allowBypass;
        private boolean avoidSuspects;
        private boolean allowTried;
        /** Narrows the search to the replicas of one host. */
        private Predicate<TrackedHost> scope = any -> true;
        /** The share of the hosts that are available, or -1 until it is needed. */
        private double availableShare = -1;

        Query(HostSet allPriorities, int priority, Pass pass, HostWait call, long now, boolean avoidSilent) {
            this.allPriorities = allPriorities;
            this.hosts = allPriorities.at(priority);
            this.pass = pass;
            this.call = call;
            this.tried = call.tried();
            this.now = now;
            this.priority = priority;
            this.avoidSilent = avoidSilent;
        }

        /** Returns a permit for the result of {@link #best}, or for the replica whose turn it is to be probed. */
        Optional<Chosen> acquire(TrackedHost best) {
            TrackedHost host = best;
            Optional<ProbeSchedule.Probe> probe = Optional.empty();
            if (pass == Pass.PREFERRED && best.isFailing() && best.isAvailable(now)) {
                host = leastRecentlyProbed(best);
                probe = probes.tryStart(allPriorities.providerOf(host), host, host.prospect());
                if (probe.isEmpty()) {
                    return Optional.empty();
                }
            }
            long permit = bypasses(host) ? host.acquireAnyway(nanos.getAsLong()) : host.acquire(nanos.getAsLong());
            if (permit == CircuitBreaker.REFUSED) {
                probe.ifPresent(unused -> unused.end(false));
                return Optional.empty();
            }
            return Optional.of(new Chosen(host, permit, priority, probe));
        }

        private TrackedHost leastRecentlyProbed(TrackedHost candidate) {
            if (!isUnproven(candidate)) {
                return candidate;
            }
            String provider = allPriorities.providerOf(candidate);
            TrackedHost oldest = candidate;
            for (int i = 0; i < hosts.all().size(); i++) {
                TrackedHost host = hosts.all().host(i);
                if (isUnproven(host)
                        && host.calledNanos() - oldest.calledNanos() < 0
                        && allPriorities.providerOf(host).equals(provider)
                        && host.isAvailable(now)
                        && isEligible(host)) {
                    oldest = host;
                }
            }
            return oldest;
        }

        private static boolean isUnproven(TrackedHost host) {
            return host.isFailing() && host.prospect() != ProbeSchedule.Prospect.RECOVERING;
        }

        /** Returns whether a host gets the call only in a later pass. */
        private boolean isHeldBack(TrackedHost host) {
            if (pass != Pass.PREFERRED) {
                return false;
            }
            // A call makes one probe, because several connect timeouts would leave no time for a healthy host.
            if (isUnproven(host)
                    && (tried.stream().anyMatch(TrackedHost::isFailing)
                            || probes.holds(allPriorities.providerOf(host), host.prospect()))) {
                return true;
            }
            return (allowTried && host.isRefusing() && tried.contains(host)) || (avoidSilent && host.isSilent(now));
        }

        @Nullable
        TrackedHost best() {
            // A retry has few attempts left, so it avoids hosts that may not have recovered.
            avoidSuspects = !tried.isEmpty() && !pickRandomly;
            TrackedHost best = untried();
            if (best == null && (avoidSuspects || avoidSilent)) {
                avoidSuspects = false;
                avoidSilent = false;
                best = untried();
            }
            if (best == null && !prefersToWait()) {
                best = any(hosts.ejected());
            }
            if (best == null && !tried.isEmpty()) {
                allowTried = true;
                best = untried();
            }
            return best;
        }

        private @Nullable TrackedHost untried() {
            allowBypass = pickRandomly || !spillOver;
            if (pickRandomly) {
                return any(hosts.all());
            }
            long impairedWeight = 0;
            List<HostSet.Tier> tiers = hosts.tiers();
            for (int index = 0; index < tiers.size(); index++) {
                HostSet.Tier tier = tiers.get(index);
                if (tier.weight() < impairedWeight) {
                    continue; // a canary that is alone in its zone must not get the overflow of a whole zone
                }
                List<HostSet.Tier> later = tiers.subList(index + 1, tiers.size());
                if (spillOver && isSaturated(tier, host -> isImpaired(host, later))) {
                    impairedWeight = tier.weight();
                    continue;
                }
                TrackedHost best = of(tier);
                if (best != null) {
                    return spillOver ? orDistantReplica(best, tier) : best;
                }
            }
            // Spread the load over all hosts instead of overloading the nearest.
            allowBypass = !prefersToWait();
            return spillOver ? of(hosts.all()) : null;
        }

        /** Returns whether the call waits for a working host that is at its limit, rather than going to one that fails. */
        private boolean prefersToWait() {
            return call.isPatientWith(allPriorities, priority, host -> !bulkhead.hasRoom(host), now);
        }

        /** Returns a host of this tier, unless calls queue at its provider there, or this call should measure a distant replica. */
        private TrackedHost orDistantReplica(TrackedHost near, HostSet.Tier tier) {
            List<HostSet.Tier> beyond = hosts.tiersBeyond(near);
            if (beyond.isEmpty()) {
                return near;
            }
            Predicate<TrackedHost> isReplica = allPriorities.replicasOf(near);
            scope = isReplica;
            TrackedHost replica = null;
            if (isSaturated(tier, host -> host.isQueueing(sample, now))) {
                replica = withRoom(beyond, tier.weight() * tier.shareOf(isReplica));
            } else if (tried.isEmpty() && SpillOver.shouldMeasure(near, sample, now)) {
                replica = any(beyond.get(random.nextInt(beyond.size())));
            }
            scope = any -> true;
            return replica == null ? near : replica;
        }

        /** Returns a host of the first tier that has spare capacity and at least this weight, or else any host by weight. */
        private @Nullable TrackedHost withRoom(List<HostSet.Tier> tiers, double weight) {
            for (HostSet.Tier tier : tiers) {
                if (Math.round(tier.weight() * tier.shareOf(scope)) >= Math.round(weight)
                        && !isSaturated(tier, host -> host.isQueueing(sample, now) || isImpaired(host, List.of()))) {
                    TrackedHost best = of(tier);
                    if (best != null) {
                        return best;
                    }
                }
            }
            return any(hosts.all());
        }

        private boolean isImpaired(TrackedHost host, List<HostSet.Tier> later) {
            return SpillOver.isImpaired(host, later, this::isEligible, sample, now);
        }

        private boolean isSaturated(HostSet.Tier tier, Predicate<TrackedHost> isFull) {
            double full = tier.shareOf(
                    host -> isFull.test(host) && scope.test(host) && host.isAvailable(now) && !isHeldBack(host));
            return full > 0 && full > tier.shareOf(host -> !isFull.test(host) && isEligible(host));
        }

        /** Returns the next eligible host that does not pass its turn on, or failing that, any eligible host. */
        private @Nullable TrackedHost of(HostSet.Tier tier) {
            TrackedHost passed = null;
            for (int i = 0; i < DRAWS && tier.size() > 1; i++) {
                TrackedHost host = tier.next(firstTurn);
                if (isEligible(host)) {
                    if (!passesTurn(host, tier)) {
                        return host;
                    }
                    passed = host;
                }
            }
            return passed != null ? passed : weightedScan(tier);
        }

        /** Returns an eligible host by weight alone. */
        private @Nullable TrackedHost any(HostSet.Tier tier) {
            for (int i = 0; i < DRAWS && tier.size() > 1; i++) {
                TrackedHost host = tier.next(random.nextLong());
                if (isEligible(host)) {
                    return host;
                }
            }
            return weightedScan(tier);
        }

        /** Samples one of the eligible hosts by weight, in a single pass (reservoir sampling). */
        private @Nullable TrackedHost weightedScan(HostSet.Tier tier) {
            TrackedHost chosen = null;
            long weights = 0;
            for (int i = 0; i < tier.size(); i++) {
                TrackedHost host = tier.host(i);
                if (isEligible(host)) {
                    int weight = host.instance().weight();
                    weights += weight;
                    if (chosen == null || random.nextDouble() * weights < weight) {
                        chosen = host;
                    }
                }
            }
            return chosen;
        }

        private boolean passesTurn(TrackedHost host, HostSet.Tier tier) {
            if (isStrained(host) && !tier.isMost(tier.shareOf(this::isStrained))) {
                if (host.isStalled(now)) {
                    host.recordDiverted();
                }
                return true;
            }
            return (host.inSlowStart() && random.nextDouble() >= host.ramp(now)) || isSlow(host, tier);
        }

        private boolean isStrained(TrackedHost host) {
            return host.isStalled(now) || host.isOverloaded(sample, now);
        }

        /**
         * Returns whether most of the weight is much faster. The threshold is random, so that a host that is {@code n}
         * times slower keeps {@code (2 / n)²} of its turns, and its recovery is noticed.
         */
        private boolean isSlow(TrackedHost host, HostSet.Tier tier) {
            double latencyNanos = host.meanLatency().sustainedNanos(now);
            if (latencyNanos <= MeanLatency.SLACK_NANOS) {
                return false;
            }
            double fastNanos =
                    (latencyNanos - MeanLatency.SLACK_NANOS) / MeanLatency.SLOW_TIMES * Math.sqrt(random.nextDouble());
            double faster = tier.shareOf(other -> other.meanLatency().nanos() < fastNanos);
            // If neither side holds most of the weight, as with two equal hosts, the one that has changed is slow.
            return tier.isMost(faster) || (faster >= 0.5 && host.limit().isDegraded(latencyNanos));
        }

        private boolean isEligible(TrackedHost host) {
            return scope.test(host)
                    && (allowTried || !tried.contains(host))
                    && mayTake(host, allPriorities, call, now)
                    && (pass == Pass.ANY || !call.failover().refusers().contains(host))
                    && (host.isAvailable(now) || (allowBypass && bypasses(host)))
                    && !(avoidSuspects && host.isSuspect(now))
                    && !isHeldBack(host);
        }

        /** Returns whether the host takes calls although its breaker would refuse them. */
        private boolean bypasses(TrackedHost host) {
            return (pass != Pass.PREFERRED || allPriorities.backups().isEmpty())
                    && !host.isAvailable(now)
                    && host.isReachable()
                    && host.isPauseOver(now)
                    && ((pass != Pass.PREFERRED && host.isLastResort()) || availableShare() < panicThreshold);
        }

        private double availableShare() {
            if (availableShare < 0) {
                int size = allPriorities.size();
                int sampled = Math.min(size, SAMPLED_MAX);
                int available = 0;
                for (int i = 0; i < sampled; i++) {
                    available += allPriorities.host(i * size / sampled).isAvailable(now) ? 1 : 0;
                }
                availableShare = (double) available / sampled;
            }
            return availableShare;
        }
    }
}
