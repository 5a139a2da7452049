// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.internal.hosts.Ranking;
import io.tagbahn.client.resilience.WeightedChoice;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the hosts that take calls. Immutable except for the turn counters, so calls read it without a lock.
 *
 * @param known whether a list has been received yet
 * @param tiers hosts by score or prefer terms met, and then by distance, best first; no tier is empty
 * @param all the hosts of all tiers
 * @param ejected the outliers, which take only calls that no other host can take
 * @param backups the hosts of each tier of the ranking's backups, best first; they are in none of the other groups
 */
record HostSet(boolean known, List<Tier> tiers, Tier all, Tier ejected, List<HostSet> backups, Ranking ranking) {

    /** The number of distances: node, zone, region, elsewhere. */
    static final int TIERS = 4;

    static final HostSet UNKNOWN = new HostSet(false, List.of(), Tier.NONE, Tier.NONE, List.of(), Ranking.NONE);

    HostSet {
        tiers = List.copyOf(tiers);
    }

    HostSet withBackups(List<HostSet> newBackups, Ranking newRanking) {
        return new HostSet(known, tiers, all, ejected, newBackups, newRanking);
    }

    /** Returns the number of hosts, with the backups but without the outliers. */
    int size() {
        int size = all.size();
        for (int i = 0; i < backups.size(); i++) {
            size += backups.get(i).size();
        }
        return size;
    }

    /** Returns one of the {@link #size} hosts. */
    TrackedHost host(int index) {
        int priority = 0;
        int rest = index;
        while (rest >= at(priority).all.size()) {
            rest -= at(priority++).all.size();
        }
        return at(priority).all.host(rest);
    }

    /** Returns this set for priority 0, and its backups from 1 on. */
    HostSet at(int priority) {
        return priority == 0 ? this : backups.get(priority - 1);
    }

    /** Returns the hosts with the outliers, but without the backups. */
    List<TrackedHost> members() {
        return Stream.concat(all.choice.items().stream(), ejected.choice.items().stream())
                .toList();
    }

    /** Returns whether any of the {@link #size} hosts matches. */
    boolean anyMatch(Predicate<TrackedHost> matches) {
        return anyOwn(matches) || backups.stream().anyMatch(backup -> backup.anyOwn(matches));
    }

    /** Like {@link #anyMatch}, but without the backups. */
    boolean anyOwn(Predicate<TrackedHost> matches) {
        return all.choice.items().stream().anyMatch(matches);
    }

    /** Like {@link #anyMatch}, but includes the outliers. */
    boolean anyMember(Predicate<TrackedHost> matches) {
        return anyOwn(matches)
                || ejected.choice.items().stream().anyMatch(matches)
                || backups.stream().anyMatch(backup -> backup.anyMember(matches));
    }

    /** Returns the last failure of the best host that is failing or refusing calls. */
    Optional<HostFailure> lastFailure() {
        return IntStream.range(0, size())
                .mapToObj(this::host)
                .filter(host -> host.isFailing() || host.isRefusing())
                .flatMap(host -> host.lastFailure().stream())
                .findFirst();
    }

    String providerOf(TrackedHost host) {
        return ranking.providerOf(host.instance());
    }

    /** Returns the test of whether a host may take the calls of this one: it has the same preference, and the same provider unless calls queue. */
    Predicate<TrackedHost> replicasOf(TrackedHost host) {
        Predicate<TrackedHost> isPreferredAlike = other -> other.preference() == host.preference();
        return host.queue().hasQueue() ? isPreferredAlike : isPreferredAlike.and(sameProviderAs(host));
    }

    Predicate<TrackedHost> sameProviderAs(TrackedHost host) {
        String provider = providerOf(host);
        return other -> providerOf(other).equals(provider);
    }

    /** Returns the tiers that are more distant than a host and equally preferred, nearest first. */
    List<Tier> tiersBeyond(TrackedHost host) {
        return tiers.size() < 2
                ? List.of()
                : tiers.stream().filter(tier -> tier.isBeyond(host)).toList();
    }

    /** Returns whether a provider has a host within an inclusive range of priorities. */
    boolean hasProvider(String provider, int fromPriority, int toPriority) {
        return IntStream.rangeClosed(fromPriority, toPriority)
                .mapToObj(this::at)
                .anyMatch(hosts -> hosts.all.providers(this).contains(provider)
                        || hosts.ejected.providers(this).contains(provider));
    }

    /** Returns a hash of the hosts and the backups, whatever their order and whether they are ejected. */
    long fingerprint() {
        long sum = all.fingerprint + ejected.fingerprint;
        for (int i = 0; i < backups.size(); i++) {
            sum += backups.get(i).fingerprint();
        }
        return sum;
    }

    /** Returns the calls in flight, without those of the backups. */
    int load() {
        return members().stream().mapToInt(TrackedHost::load).sum();
    }

    /** Hosts that are equally preferred and equally near. */
    static final class Tier {
        static final Tier NONE = new Tier(List.of(), new AtomicLong());

        /** The most hosts that one comparison inspects. A larger tier is sampled by weight. */
        private static final int SAMPLED_MAX = 128;
        /** The part of a sample that shows a majority. It exceeds a half by more than the sampling error. */
        private static final double MOST_OF_SAMPLE = 2.0 / 3;

        private final WeightedChoice<TrackedHost> choice;
        /** Counts the draws. Carries over when the hosts change. */
        private final AtomicLong turn;

        private final TrackedHost[] sample;
        private final int[] sampleWeights;
        private final long sampleWeight;
        private final long fingerprint;

        /** Null until a provider fails. */
        private volatile @Nullable Set<String> providers;

        Tier(List<TrackedHost> hosts, AtomicLong turn) {
            this.choice = new WeightedChoice<>(hosts, host -> host.instance().weight());
            this.turn = turn;
            this.sample = new TrackedHost[Math.min(hosts.size(), SAMPLED_MAX)];
            this.sampleWeights = new int[sample.length];
            boolean whole = sample.length == hosts.size();
            for (int i = 0; i < sample.length; i++) {
                sample[i] = whole ? hosts.get(i) : choice.at(i);
                sampleWeights[i] = whole ? sample[i].instance().weight() : 1;
            }
            this.sampleWeight = whole ? choice.totalWeight() : sample.length;
            this.fingerprint =
                    hosts.stream().mapToLong(System::identityHashCode).sum();
        }

        private Set<String> providers(HostSet owner) {
            Set<String> known = providers;
            if (known == null) {
                known = choice.items().stream().map(owner::providerOf).collect(Collectors.toSet());
                providers = known;
            }
            return known;
        }

        long fingerprint() {
            return fingerprint;
        }

        int size() {
            return choice.items().size();
        }

        TrackedHost host(int place) {
            return choice.items().get(place);
        }

        private boolean isBeyond(TrackedHost host) {
            return sample[0].preference() == host.preference() && sample[0].distance() > host.distance();
        }

        long weight() {
            return choice.totalWeight();
        }

        /** Returns the next host in weighted turns that begin at {@code firstTurn}. The tier must not be empty. */
        TrackedHost next(long firstTurn) {
            return choice.at(firstTurn + turn.getAndIncrement());
        }

        /** Returns the part of the weight, from 0 to 1, that the matching hosts hold. */
        double shareOf(Predicate<TrackedHost> matches) {
            long weight = 0;
            for (int i = 0; i < sample.length; i++) {
                weight += matches.test(sample[i]) ? sampleWeights[i] : 0;
            }
            return weight == 0 ? 0 : (double) weight / sampleWeight;
        }

        /** Returns the matching host with the newest response, among those that {@link #shareOf} inspects. */
        @Nullable
        TrackedHost lastToRespond(Predicate<TrackedHost> matches) {
            TrackedHost last = null;
            for (TrackedHost host : sample) {
                if ((last == null || host.respondedNanos() - last.respondedNanos() > 0) && matches.test(host)) {
                    last = host;
                }
            }
            return last;
        }

        /** Returns whether a result of {@link #shareOf} means more than half of the weight. */
        boolean isMost(double share) {
            return share > (sample.length == size() ? 0.5 : MOST_OF_SAMPLE);
        }
    }
}
