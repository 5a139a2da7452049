// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import java.util.List;
import java.util.function.Predicate;

/**
 * The two reasons why a call passes over a host. If the host rejects calls, fails or hangs, any later tier may take the call. If it is
 * slow, only its distant replicas may: the more distant hosts of the same preference and the same provider. Once calls queue at the host,
 * those of any provider count as replicas.
 */
final class SpillOver {

    /** A host whose failure rate exceeds a later tier's by more than this loses its calls, however fast it is. */
    private static final double FAILURES_TO_LOSE = 0.15;
    /** A replica whose failure rate exceeds a host's by more than this gains no calls by being fast. */
    private static final double FAILURES_TO_GAIN = 0.05;
    /** Such a replica only shortens a queue, and each of its further failures costs as much as this many calls take. */
    private static final double FAILURE_COST = 10;

    private SpillOver() {}

    /**
     * Returns whether a host rejects calls, fails or hangs.
     *
     * @param later the tiers after the host's own
     * @param sample a uniform random number from 0 to 1
     */
    static boolean isImpaired(
            TrackedHost host, List<HostSet.Tier> later, Predicate<TrackedHost> isEligible, double sample, long now) {
        if (host.isHanging(now) || host.isOverloaded(sample, now)) {
            return true;
        }
        double excess = host.failureShare() - FAILURES_TO_LOSE;
        if (excess <= 0 || host.hasAnsweredNewestCall() || sample < HostConcurrencyLimit.LIMIT_MIN) {
            return false; // only further calls can show that it has recovered
        }
        Predicate<TrackedHost> isBetter = other -> other.failureShare() < excess && !other.isSuspect(now);
        return later.stream().anyMatch(tier -> tier.shareOf(isEligible.and(isBetter)) > 0);
    }

    /** Returns whether a call should measure a distant replica. The slower the host has become, the more calls do. */
    static boolean shouldMeasure(TrackedHost host, double sample, long now) {
        double unexplained =
                1 - host.meanLatency().unqueuedNanos() / host.meanLatency().sustainedNanos(now);
        return 1 - sample < HostConcurrencyLimit.LIMIT_MIN * unexplained;
    }

    /**
     * Compares a host that has just answered with its distant replicas, and moves its limit accordingly.
     *
     * @param ahead the other calls that the host had in flight when this one was sent
     * @param wasAlone whether none of those has ended before this one, which then cannot have waited for them
     * @param pending the calls in flight, including this one
     */
    static void adjustLimit(
            TrackedHost host, HostSet hosts, int priority, int ahead, boolean wasAlone, int pending, long now) {
        double latencyNanos = host.meanLatency().sustainedNanos(now);
        List<HostSet.Tier> beyond = hosts.at(priority).tiersBeyond(host);
        if (!beyond.isEmpty()) {
            boolean isSlow = latencyNanos > host.meanLatency().unqueuedNanos();
            host.queue()
                    .record(
                            ahead,
                            host.meanLatency().lastNanos(),
                            pending,
                            isSlow,
                            pending * 2 >= host.limit().limit());
        }
        Predicate<TrackedHost> isReplica = hosts.replicasOf(host).and(other -> !other.isFailing());
        double toleratedNanos = Double.POSITIVE_INFINITY;
        boolean isUndecided = false;
        for (HostSet.Tier tier : beyond) {
            TrackedHost replica = tier.lastToRespond(isReplica.and(hosts.sameProviderAs(host)));
            if (replica != null && replica.isLatencyDoubtful()) {
                isUndecided = latencyNanos > host.meanLatency().unqueuedNanos();
            } else if (replica != null) {
                toleratedNanos = Math.min(toleratedNanos, toleratedNanos(host, replica));
            }
            // Another provider may simply be faster, so it takes only the calls that would queue.
            TrackedHost other =
                    tier.lastToRespond(isReplica.and(hosts.sameProviderAs(host).negate()));
            if (other != null && !other.isLatencyDoubtful()) {
                toleratedNanos = Math.min(
                        toleratedNanos, Math.max(host.meanLatency().unqueuedNanos(), toleratedNanos(host, other)));
            }
        }
        if (latencyNanos > toleratedNanos) {
            host.limit().recordSlowResponse();
            if (wasAlone && host.limit().limit() < 1) {
                host.queue().reset();
            }
            if (ahead == 0 && host.limit().limit() < 1) {
                host.resetLowestLatency(); // it is slow without a queue
            }
        } else if (isUndecided) {
            if (ahead == 0) {
                // Otherwise a replica that gives only errors would keep the calls that it has gained.
                host.resetLowestLatency();
            }
        } else if (host.meanLatency().lastNanos() <= toleratedNanos) {
            host.limit().recordFastResponse(ahead, pending, now);
        }
    }

    /** Returns the latency above which a host's calls are better served by a replica. */
    private static double toleratedNanos(TrackedHost host, TrackedHost replica) {
        MeanLatency near = host.meanLatency();
        MeanLatency distant = replica.meanLatency();
        // Time in a queue counts twice, because a call that waits also delays the calls behind it.
        double breakEvenNanos = distant.isKnown()
                ? Math.min(distant.expectedNanos(), (distant.expectedNanos() + near.lowestNanos()) / 2)
                        + MeanLatency.SLACK_NANOS
                : near.unqueuedNanos();
        double furtherFailures = replica.failureShare() - host.failureShare();
        return furtherFailures > FAILURES_TO_GAIN
                ? Math.max(breakEvenNanos, near.unqueuedNanos()) * (1 + FAILURE_COST * furtherFailures)
                : breakEvenNanos;
    }
}
