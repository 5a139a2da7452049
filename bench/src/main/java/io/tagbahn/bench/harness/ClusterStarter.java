// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.harness;

import java.util.List;

/** Starts clusters with one process per node, as in production. */
@FunctionalInterface
public interface ClusterStarter {

    /**
     * Starts an empty cluster and returns when all nodes are ready and see each other.
     *
     * @param jvm additional JVM arguments for each node; {@code %FOLDER%} is replaced with the node's folder
     */
    RunningCluster start(int nodes, int replicas, List<String> jvm);
}
