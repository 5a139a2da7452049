// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/** Finds the hosts whose failure rate or latency is so much worse than the others' that they should be ejected. */
final class OutlierDetector {

    /** Hosts needed to compare latencies. With only two, either could be the normal one. */
    private static final int COMPARED_MIN = 3;
    /** Smaller latency differences are ignored. */
    private static final double LATENCY_NANOS_MIN = 5e6;

    private final EjectionConfig config;

    OutlierDetector(EjectionConfig config) {
        this.config = config;
    }

    /**
     * A host's statistics for the last interval.
     *
     * @param distance latencies are compared only at the same distance
     * @param latencyNanos mean response time; 0 if there was no response
     */
    record Stats(int calls, int failures, int distance, double latencyNanos) {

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
        double usualShare = median(hosts.stream()
                .filter(host -> host.calls() >= config.callsMin())
                .mapToDouble(Stats::failureShare)
                .toArray());
        List<Integer> found = new ArrayList<>();
        for (int i = 0; i < hosts.size(); i++) {
            Stats host = hosts.get(i);
            if (host.calls() >= config.callsMin()
                    && (host.failureShare() > usualShare + config.failureShareAbove() || isSlow(host, hosts))) {
                found.add(i);
            }
        }
        found.sort(Comparator.comparingDouble((Integer i) -> -hosts.get(i).failureShare())
                .thenComparingDouble(i -> -hosts.get(i).latencyNanos()));
        return found.subList(0, Math.min(most, found.size()));
    }

    private boolean isSlow(Stats host, List<Stats> hosts) {
        double[] near = hosts.stream()
                .filter(other -> other.distance() == host.distance()
                        && other.calls() >= config.callsMin()
                        && other.latencyNanos() > 0)
                .mapToDouble(Stats::latencyNanos)
                .toArray();
        double usual = median(near);
        return near.length >= COMPARED_MIN
                && host.latencyNanos() > usual * config.latencyTimes()
                && host.latencyNanos() > usual + LATENCY_NANOS_MIN;
    }

    /** Returns the lower median, so that of two hosts the better one is the norm. */
    private static double median(double[] values) {
        Arrays.sort(values);
        return values.length == 0 ? 0 : values[(values.length - 1) / 2];
    }
}
