// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.calls.EjectionConfig;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/**
 * Finds the hosts whose failure rate or latency is so much worse than the others' that they should be ejected. Medians are
 * weighted, so that canaries do not set the norm.
 */
final class OutlierDetector {

    /** Smaller latency differences are ignored. */
    private static final double LATENCY_NANOS_MIN = 5e6;

    private final EjectionConfig config;

    OutlierDetector(EjectionConfig config) {
        this.config = config;
    }

    /**
     * A host's statistics for the last interval.
     *
     * @param tier latencies are compared only between hosts that are equally preferred and equally near
     * @param latencyNanos mean response time; 0 if there was no response
     */
    record Stats(int calls, int failures, int tier, int weight, double latencyNanos) {

        double failureShare() {
            return calls == 0 ? 0 : (double) failures / calls;
        }
    }

    /**
     * Returns the indexes of the hosts to eject, worst first.
     *
     * @param hosts the hosts that are not ejected
     * @param out number of hosts already ejected
     */
    List<Integer> of(List<Stats> hosts, int out) {
        int all = hosts.size() + out;
        int most = Math.min(all - 1, Math.max(1, (int) (all * config.shareMax()))) - out;
        if (config.shareMax() == 0 || most <= 0) {
            return List.of();
        }
        // Of two equal hosts, the one with fewer failures is the norm, but so is the slower one.
        double usualShare = median(
                hosts.stream().filter(host -> host.calls() >= config.callsMin()).toList(), Stats::failureShare);
        Map<Integer, Double> usualNanos = hosts.stream()
                .filter(host -> host.latencyNanos() > 0)
                .collect(Collectors.groupingBy(
                        Stats::tier,
                        Collectors.collectingAndThen(
                                Collectors.toList(), near -> -median(near, host -> -host.latencyNanos()))));
        List<Integer> found = new ArrayList<>();
        for (int i = 0; i < hosts.size(); i++) {
            Stats host = hosts.get(i);
            if (host.calls() >= config.callsMin()
                    && (host.failureShare() > usualShare + config.failureShareAbove()
                            || isSlow(host, usualNanos.getOrDefault(host.tier(), 0.0)))) {
                found.add(i);
            }
        }
        found.sort(Comparator.comparingDouble((Integer i) -> -hosts.get(i).failureShare())
                .thenComparingDouble(i -> -hosts.get(i).latencyNanos()));
        return found.subList(0, Math.min(most, found.size()));
    }

    private boolean isSlow(Stats host, double usualNanos) {
        return host.latencyNanos() > usualNanos * config.latencyTimes()
                && host.latencyNanos() > usualNanos + LATENCY_NANOS_MIN;
    }

    /** Returns the lower weighted median, or 0 if there are no hosts. */
    private static double median(List<Stats> hosts, ToDoubleFunction<Stats> value) {
        long total = hosts.stream().mapToLong(Stats::weight).sum();
        long sum = 0;
        for (Stats host :
                hosts.stream().sorted(Comparator.comparingDouble(value)).toList()) {
            sum += host.weight();
            if (2 * sum >= total) {
                return value.applyAsDouble(host);
            }
        }
        return 0;
    }
}
