// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.testing;

import io.tagbahn.server.node.RegistryCluster;
import io.tagbahn.testsupport.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A cluster with one process per node. Nodes keep their addresses and data across restarts. */
public final class RegistryProcesses implements AutoCloseable {

    private final Path folder;
    private final List<String> addresses;
    private final List<ChildProcess> nodes = new ArrayList<>();

    private RegistryProcesses(Path folder, List<String> addresses) {
        this.folder = folder;
        this.addresses = List.copyOf(addresses);
    }

    /** Starts a cluster and waits until all nodes are ready. */
    public static RegistryProcesses start(Path folder, int size) {
        RegistryProcesses cluster = new RegistryProcesses(
                folder,
                Stream.generate(() -> "127.0.0.1:" + FreePorts.next())
                        .limit(size)
                        .toList());
        try {
            for (int place = 0; place < size; place++) {
                cluster.nodes.add(cluster.run(place));
            }
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
        return cluster;
    }

    private ChildProcess run(int place) {
        List<String> seeds = IntStream.range(0, nodes.size())
                .filter(each -> each != place)
                .mapToObj(addresses::get)
                .toList();
        String[] settings = {
            RegistryCluster.dataDirectory(folder, place).toString(),
            "node.id=node-" + place,
            "node.listen=" + addresses.get(place),
            "node.drain=1s",
            "cluster.seeds=" + String.join(",", seeds),
            "cluster.settle=1s",
            "cluster.repair-interval=500ms",
            "cluster.handover=10s",
            "http.listen=off"
        };
        return ChildProcess.start(folder, "node-process-" + place, NodeProcess.class, settings);
    }

    /** Returns the comma-separated addresses of all nodes. */
    public String addresses() {
        return String.join(",", addresses);
    }

    /** Stops a node gracefully, starts it again, and waits until it is ready. */
    public void restart(int place) {
        nodes.get(place).stop();
        nodes.set(place, run(place));
    }

    @Override
    public void close() {
        nodes.forEach(ChildProcess::close);
    }
}
