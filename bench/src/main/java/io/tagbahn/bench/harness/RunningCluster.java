// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.harness;

import io.tagbahn.model.HostPort;
import java.nio.file.Path;
import java.util.List;

/** A running cluster. Closing it kills the nodes, so their data must not be reused. */
public interface RunningCluster extends AutoCloseable {

    List<RunningNode> nodes();

    @Override
    void close();

    /**
     * A node of the cluster.
     *
     * @param folder holds its data and logs
     */
    record RunningNode(HostPort address, long pid, Path folder) {}
}
