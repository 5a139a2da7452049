// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.thesis;

import io.tagbahn.model.Tag;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The clusters and the input to measure, and the number of warm runs.
 *
 * @param nodes cluster sizes
 * @param replicas replica counts; a count above the cluster size means all nodes
 * @param runs warm runs per size and replica count, each on a new cluster
 * @param samplesPerRun timings of each experiment per run, after a first one that is reported separately
 * @param warmUp how long the JVMs run the experiments before the first measurement
 * @param tags the tags to register; the first hundred are also looked up
 */
public record ThesisPlan(
        List<Integer> nodes, List<Integer> replicas, int runs, int samplesPerRun, Duration warmUp, List<Tag> tags) {

    public static final int NODES_MAX = 20;
    public static final int RUNS_MAX = 1_000;

    /** Single names are registered in parallel, and a node accepts no more pending calls per connection. */
    public static final int TAGS_MAX = 1_000;

    /** Rough duration of one warm run. */
    static final Duration PER_CLUSTER = Duration.ofSeconds(3);

    public ThesisPlan {
        nodes = List.copyOf(nodes);
        replicas = List.copyOf(replicas);
        tags = List.copyOf(tags);
        if (nodes.isEmpty() || nodes.stream().anyMatch(count -> count < 1 || count > NODES_MAX)) {
            throw new IllegalArgumentException("nodes " + nodes);
        }
        if (replicas.isEmpty() || replicas.stream().anyMatch(count -> count < 1)) {
            throw new IllegalArgumentException("replicas " + replicas);
        }
        if (runs < 1 || runs > RUNS_MAX || samplesPerRun < 1) {
            throw new IllegalArgumentException("runs " + runs + ", samples " + samplesPerRun);
        }
        if (tags.isEmpty() || tags.size() > TAGS_MAX) {
            throw new IllegalArgumentException(tags.size() + " tags");
        }
    }

    /** A cluster size and replica count. */
    record Setup(int nodes, int replicas) {

        /** Caps the replica count at the cluster size, so that equivalent clusters are measured once. */
        static Setup of(int nodes, int replicas) {
            return new Setup(nodes, Math.min(nodes, replicas));
        }

        String label() {
            return nodes + (nodes == 1 ? " node" : " nodes") + ", k = " + replicas;
        }
    }

    /** All experiments, except the consumer flow if it would find nothing among the tags. */
    List<Experiment> experiments() {
        return Stream.of(Experiment.values())
                .filter(each -> each != Experiment.CONSUMER_FLOW || ConsumerFlow.appliesTo(tags))
                .toList();
    }

    /** The distinct setups, in the order given. */
    Set<Setup> setups() {
        Set<Setup> setups = new LinkedHashSet<>();
        nodes.forEach(count -> replicas.forEach(copies -> setups.add(Setup.of(count, copies))));
        return setups;
    }

    /** The largest cluster with the fewest and the most replicas. Together they cover every code path. */
    List<Setup> warming() {
        int most = Collections.max(nodes);
        return List.of(Setup.of(most, Collections.min(replicas)), Setup.of(most, Collections.max(replicas)));
    }

    /** A rough duration of the warm-up and the warm runs, for progress estimates. */
    public Duration estimatedTime() {
        return warmUp.plus(PER_CLUSTER.multipliedBy((long) setups().size() * runs));
    }
}
