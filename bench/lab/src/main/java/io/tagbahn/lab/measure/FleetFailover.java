// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.lab.measure;

import io.tagbahn.bench.process.LocalCluster;
import io.tagbahn.bench.process.NodeProcess;
import io.tagbahn.bench.process.Waiting;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Kills one node of a cluster under a fleet, and then restarts all nodes in turn. Checks that no lease is lost, that no result
 * lacks an instance, and that the watches spread over the nodes again.
 */
final class FleetFailover {

    /** Longer than a lease, so that a lease that is no longer renewed expires meanwhile. */
    private static final Duration OUTAGE = Duration.ofSeconds(35);

    private static final Duration SPREAD_MAX = Duration.ofMinutes(2);
    private static final Duration SPREAD_INTERVAL = Duration.ofSeconds(3);

    /** How far a node's share of the watches may be from an even one, relative to that. */
    private static final double SPREAD_TOLERANCE = 0.2;

    private static final String POLLS_METRIC = "tagbahn_watch_readers";

    private final LocalCluster cluster;
    private final Fleet fleet;
    private final List<Integer> httpPorts;
    private final List<String> failures = new ArrayList<>();
    private Fleet.Counts reported;

    FleetFailover(LocalCluster cluster, Fleet fleet, List<Integer> httpPorts) {
        this.cluster = cluster;
        this.fleet = fleet;
        this.httpPorts = httpPorts;
        this.reported = fleet.counts();
    }

    /** Returns the checks that failed. */
    List<String> run() throws IOException {
        System.out.println("watches per node at first: " + watchesPerNode());
        NodeProcess killed = cluster.node(0);
        long sinceNanos = System.nanoTime();
        killed.kill();
        Waiting.pause(OUTAGE);
        start(killed);
        report(killed.id() + " was killed and started again", sinceNanos);
        // The node that has just started comes last.
        for (int i = cluster.size() - 1; i >= 0; i--) {
            NodeProcess node = cluster.node(i);
            sinceNanos = System.nanoTime();
            node.stop();
            start(node);
            report(node.id() + " was restarted", sinceNanos);
        }
        sinceNanos = System.nanoTime();
        awaitSpread(sinceNanos);
        Waiting.pause(OUTAGE.minusNanos(System.nanoTime() - sinceNanos));
        report("the end", sinceNanos);
        return failures;
    }

    /** Waits until the node is ready and all nodes list it, as an operator would before taking the next one. */
    private void start(NodeProcess node) {
        node.start();
        cluster.awaitReady();
    }

    private void report(String event, long sinceNanos) {
        Fleet.Counts now = fleet.counts();
        Fleet.Counts counts = now.minus(reported);
        reported = now;
        System.out.printf("%s, after %.1f s: %s%n", event, (System.nanoTime() - sinceNanos) / 1e9, counts);
        if (counts.lostLeases() > 0) {
            failures.add(event + ": leases were lost");
        }
        if (counts.incompleteResults() + counts.drops() > 0) {
            failures.add(event + ": watches lacked live instances");
        }
    }

    private void awaitSpread(long sinceNanos) throws IOException {
        List<Long> watches = watchesPerNode();
        System.out.println("watches per node after the restarts: " + watches);
        while (!isEven(watches) && System.nanoTime() - sinceNanos < SPREAD_MAX.toNanos()) {
            Waiting.pause(SPREAD_INTERVAL);
            watches = watchesPerNode();
        }
        System.out.printf("watches per node %.0f s later: %s%n", (System.nanoTime() - sinceNanos) / 1e9, watches);
        if (!isEven(watches)) {
            failures.add("the watches have not all returned, or have not spread over the nodes");
        }
    }

    /** A few watches are always between two polls. */
    private boolean isEven(List<Long> watches) {
        double mean = watches.stream().mapToLong(Long::longValue).average().orElseThrow();
        return mean * watches.size() >= 0.98 * fleet.watches()
                && watches.stream().allMatch(count -> Math.abs(count - mean) < SPREAD_TOLERANCE * mean);
    }

    private List<Long> watchesPerNode() throws IOException {
        List<Long> watches = new ArrayList<>();
        for (int port : httpPorts) {
            try (InputStream metrics =
                    URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
                String line = new String(metrics.readAllBytes(), StandardCharsets.UTF_8)
                        .lines()
                        .filter(each -> each.startsWith(POLLS_METRIC))
                        .findFirst()
                        .orElseThrow(() -> new IOException("the node has no metric " + POLLS_METRIC));
                watches.add((long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)));
            }
        }
        return watches;
    }
}
