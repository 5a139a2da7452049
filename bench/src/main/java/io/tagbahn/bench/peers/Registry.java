// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.peers;

import io.tagbahn.bench.harness.HttpConnection;
import io.tagbahn.bench.paired.Contender;
import io.tagbahn.bench.paired.Sample;
import io.tagbahn.bench.process.ChildProcess;
import io.tagbahn.bench.process.ChildProcesses;
import io.tagbahn.bench.process.ProcessUsage;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * A running cluster of one of the compared programs.
 *
 * @param httpPorts one per node
 * @param dnsPorts one per node, or none
 */
record Registry(
        String name,
        Contender.Role role,
        RegistryApi api,
        List<ChildProcess> processes,
        List<Integer> httpPorts,
        List<Integer> dnsPorts) {

    /** Starts a new cluster of one program. */
    interface Starter {
        Registry start(ChildProcesses children, int nodes) throws IOException, InterruptedException;
    }

    /** Reads the mean resident memory of the nodes, in MiB. */
    Sample memory() throws IOException {
        double bytes = 0;
        for (ChildProcess process : processes) {
            OptionalLong resident = ProcessUsage.residentBytes(process.pid());
            bytes += resident.isPresent() ? (double) resident.getAsLong() : Double.NaN;
        }
        return Sample.of(bytes / processes.size() / (1 << 20));
    }

    Contender contender(Contender.Load load) {
        return new Contender(
                name, role, processes.stream().map(ChildProcess::pid).toList(), load);
    }

    /** Returns this cluster as seen through another API. */
    Registry through(RegistryApi other) {
        return new Registry(name, role, other, processes, httpPorts, dnsPorts);
    }

    /** Waits until the response of every node to a request meets a condition. */
    Registry await(ChildProcesses children, HttpConnection.Request request, Predicate<String> body)
            throws IOException, InterruptedException {
        for (int port : httpPorts) {
            children.await(
                    name + " to start",
                    processes,
                    () -> body.test(HttpConnection.call(port, request)
                            .require(List.of())
                            .body()));
        }
        return this;
    }
}
