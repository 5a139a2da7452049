// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.harness;

import io.tagbahn.model.HostPort;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.RegistryCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Starts clusters in this process. */
public final class TestingClusters implements ClusterStarter {

    private final Path folder;
    private int started;

    public TestingClusters(Path folder) {
        this.folder = folder;
    }

    /** The number of clusters started. */
    public int started() {
        return started;
    }

    @Override
    public RunningCluster start(int count, int replicas, List<String> jvm) {
        Path own = folder.resolve("cluster-" + ++started);
        Map<String, String> settings = Map.of(
                "cluster.replicas",
                Integer.toString(replicas),
                "cluster.handover",
                "1ms",
                "http.listen",
                "127.0.0.1:0");
        return new Started(RegistryCluster.start(own, count, settings).nodes(), own);
    }

    private record Started(List<Node> running, Path folder) implements RunningCluster {

        @Override
        public List<RunningNode> nodes() {
            return running.stream().map(this::asSeen).toList();
        }

        private RunningNode asSeen(Node node) {
            HostPort address = node.advertised();
            return new RunningNode(address, ProcessHandle.current().pid(), folder);
        }

        @Override
        public void close() {
            running.forEach(Node::close);
        }
    }
}
