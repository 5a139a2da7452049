// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.overload;

import java.time.Duration;
import java.util.List;

/**
 * Parameters of the overload benchmark.
 *
 * @param nodes the cluster size
 * @param replicas owners per entry; at most {@code nodes}
 * @param hotReadsPerSecond the read rate of an entry above which a node rotates among its owners; 0 disables this
 * @param skew the n-th tag is requested in proportion to 1 / n^skew; 0 for uniform
 * @param times offered loads, as multiples of capacity
 * @param peersPerTag instances per requested tag, which sets the response size
 * @param leases leases that are renewed throughout
 * @param deadline the deadline of each call
 * @param length the length of each load
 * @param after how long half of the capacity is offered after each load
 * @param rounds repetitions of each load when both nodes and callers follow the contract
 */
public record OverloadPlan(
        int nodes,
        int replicas,
        int hotReadsPerSecond,
        double skew,
        List<Double> times,
        int peersPerTag,
        int leases,
        Duration deadline,
        Duration warmUp,
        Duration length,
        Duration after,
        int rounds) {

    static final int TAGS = 20;
    static final int CONNECTIONS = 16;
    private static final int HOT_READS_USUAL = 200;
    static final Duration LEASE = Duration.ofSeconds(6);

    public OverloadPlan {
        times = List.copyOf(times);
        within("nodes", nodes, 1, 16);
        within("replicas", replicas, 1, nodes);
        within("hot-reads", hotReadsPerSecond, 0, 1_000_000);
        if (!(skew >= 0 && skew <= 5)) {
            throw new IllegalArgumentException("skew must be between 0 and 5, got " + skew);
        }
        within("peers-per-tag", peersPerTag, 1, 1_000);
        within("rounds", rounds, 1, 99);
        within("leases", leases, 1, 100_000);
        if (times.isEmpty() || times.stream().anyMatch(each -> !(each > 0 && each <= 100))) {
            throw new IllegalArgumentException(
                    "times must be one or more values above 0 and at most 100, got " + times);
        }
        if (deadline.compareTo(Duration.ofMillis(10)) < 0 || deadline.compareTo(Duration.ofSeconds(10)) > 0) {
            throw new IllegalArgumentException(
                    "deadline must be between 10 and 10000 ms, got " + deadline.toMillis() + " ms");
        }
    }

    /** The full run, used for the figures in the documentation. */
    public static OverloadPlan full() {
        return new OverloadPlan(
                1,
                1,
                HOT_READS_USUAL,
                0,
                List.of(0.5, 1.0, 2.0, 5.0, 10.0),
                250,
                1_000,
                Duration.ofMillis(500),
                Duration.ofSeconds(12),
                Duration.ofSeconds(8),
                Duration.ofSeconds(3),
                3);
    }

    /** A quick run that shows the trends. */
    public static OverloadPlan quick() {
        return new OverloadPlan(
                1,
                1,
                HOT_READS_USUAL,
                0,
                List.of(0.5, 2.0, 10.0),
                250,
                300,
                Duration.ofMillis(500),
                Duration.ofSeconds(2),
                Duration.ofSeconds(2),
                Duration.ofSeconds(1),
                1);
    }

    private static void within(String name, int value, int min, int max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(name + " must be between " + min + " and " + max + ", got " + value);
        }
    }
}
