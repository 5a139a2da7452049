// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.peers;

import io.tagbahn.bench.harness.Program;
import io.tagbahn.bench.paired.PairedRounds;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Parameters of the comparison with other registries.
 *
 * @param peers Consul, etcd or both; one that is not installed is left out with a note
 * @param nodes the cluster sizes, measured in turn
 * @param services each has three instances
 * @param connections concurrent HTTP requests
 * @param multiTagInstances the number of instances that {@link PeerRow#MULTI_TAG} registers
 * @param launchers the {@code tagbahn} script of each build by name, starting with this build
 */
public record PeersPlan(
        List<Program> peers,
        Set<PeerRow> rows,
        List<Integer> nodes,
        int services,
        int connections,
        Deployment deployment,
        int multiTagInstances,
        PairedRounds rounds,
        Map<String, Path> launchers) {

    /** The size of the service in {@link PeerRow#DEPLOYMENT}, and the number of clients that watch it. */
    public record Deployment(int instances, int watchers) {}
}
