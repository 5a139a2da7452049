// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.lab.measure;

import io.tagbahn.bench.harness.EchoProcess;
import io.tagbahn.bench.harness.LoopOutcome;
import io.tagbahn.bench.load.Catalogue;
import io.tagbahn.bench.load.LoadProcess;
import io.tagbahn.bench.load.Mix;
import io.tagbahn.bench.load.Operation;
import io.tagbahn.bench.load.Stage;
import io.tagbahn.bench.load.WorkerPlan;
import io.tagbahn.model.HostPort;
import io.tagbahn.rpc.RpcClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;

/**
 * Runs the lookups of {@link io.tagbahn.bench.load.LoadBench} for other benchmarks: one of 1,000 tags per call, over 16
 * connections, from a dedicated process, against a node or its echo.
 */
final class Lookups implements AutoCloseable {
    private static final int CONNECTIONS = 16;
    private static final int IN_FLIGHT = 16;
    private static final int TAGS = 1_000;

    private final LoadProcess process;

    private Lookups(LoadProcess process) {
        this.process = process;
    }

    /** Registers the tags through a client of the node, and starts the process. */
    static Lookups start(HostPort node, RpcClient client, EchoProcess echo) throws IOException {
        Catalogue catalogue = new Catalogue(TAGS, 1);
        catalogue.register(client);
        HostPort ofEcho = HostPort.parse("127.0.0.1:" + echo.address().getPort());
        Mix mix = new Mix(Map.of(Operation.TAG_DISCOVER, 1));
        return new Lookups(
                LoadProcess.start(new WorkerPlan(0, List.of(node), ofEcho, CONNECTIONS, mix, 1, 0, catalogue)));
    }

    /**
     * Runs lookups for the given duration.
     *
     * @param perSecond empty for a closed loop with 16 calls in flight per connection
     */
    LoopOutcome run(boolean onEcho, Duration length, OptionalDouble perSecond) throws IOException {
        process.begin(
                perSecond.isPresent()
                        ? new Stage.AtRate(onEcho, length, perSecond.getAsDouble())
                        : new Stage.InFlight(onEcho, length, IN_FLIGHT),
                1);
        return process.end();
    }

    @Override
    public void close() throws IOException {
        process.close();
    }
}
