// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.thesis;

import io.tagbahn.model.Tag;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * What is to be measured.
 *
 * @param nodes sizes of clusters
 * @param replicas nodes that hold each entry; more than a cluster has are all of them
 * @param runs with each pair of them; each on a cluster of its own
 * @param samplesPerRun times that each run takes of every experiment, after its warm-up
 * @param warmUp how long clusters are used before anything is measured: a JVM compiles what it runs often
 * @param tags that are registered; their first hundred are looked up
 */
public record ThesisPlan(
        List<Integer> nodes, List<Integer> replicas, int runs, int samplesPerRun, Duration warmUp, List<Tag> tags) {

    public static final int NODES_MAX = 20;
    public static final int RUNS_MAX = 1_000;

    /** Registrations of single names in flight at once; nodes read no more from one connection. */
    public static final int TAGS_MAX = 1_000;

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

    /** A kind of cluster. */
    record Setup(int nodes, int replicas) {

        /** The same cluster whatever is asked for beyond its size. */
        static Setup of(int nodes, int replicas) {
            return new Setup(nodes, Math.min(nodes, replicas));
        }
    }

    /** Each kind once. */
    Set<Setup> setups() {
        Set<Setup> setups = new LinkedHashSet<>();
        nodes.forEach(count -> replicas.forEach(copies -> setups.add(Setup.of(count, copies))));
        return setups;
    }

    /** The largest with the fewest and with the most copies: between them they run all the code that any does. */
    List<Setup> warming() {
        int most = Collections.max(nodes);
        return List.of(Setup.of(most, Collections.min(replicas)), Setup.of(most, Collections.max(replicas)));
    }

    int clusters() {
        return setups().size() * runs;
    }
}
