// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.bench.process.Launcher;
import io.tagbahn.bench.process.LocalCluster;
import io.tagbahn.bench.process.NodeProcess;
import io.tagbahn.bench.process.Ports;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.console.Folders;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.MemberState;
import io.tagbahn.model.RegistryException;
import io.tagbahn.server.node.config.ClusterSettings;
import io.tagbahn.server.security.KeyFolder;
import io.tagbahn.text.Durations;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code tagbahn cluster}. */
@Command(
        name = "cluster",
        description = {
            "Run a local cluster, one process per node.",
            "",
            "Prints 'node ID PID HOST:PORT' for each node, and 'ready HOST:PORT,...' when "
                    + "the cluster has formed. SIGTERM or SIGINT stops the nodes one at a time. A "
                    + "node that dies is reported but not restarted."
        },
        footer = {
            "",
            "A node with Thrift port P also uses P+1 for other nodes and P+3 for HTTP.",
            "",
            "Examples:",
            "  tagbahn cluster --nodes 3 --data-dir nodes",
            "  tagbahn cluster --nodes 3 --keys keys"
        })
public final class ClusterCommand implements Callable<Integer> {

    private static final int NODES_MAX = 200;
    private static final int PORT_STEP = 10;
    private static final int HTTP_PORT_ABOVE = 3;
    private static final int PORT_MAX = 65_535 - HTTP_PORT_ABOVE;
    private static final Duration POLL = Duration.ofMillis(50);
    private static final Duration READY_MAX = Duration.ofMinutes(3);

    /** Longer than a node's handover and shutdown. */
    private static final Duration STOP_MAX = Duration.ofSeconds(50);

    /**
     * A wrapper that makes a node ignore SIGINT. Ctrl-C reaches all processes of the terminal at once, and nodes that
     * leave together cannot hand over their data. This command stops them one at a time instead.
     */
    private static final List<String> IGNORE_SIGINT = List.of("/bin/sh", "-c", "trap '' INT; exec \"$@\"", "tagbahn");

    private final Environment environment;
    private final List<NodeProcess> nodes = new ArrayList<>();
    private final List<HostPort> addresses = new ArrayList<>();
    private final Set<String> reported = new HashSet<>();

    @Option(names = "--nodes", paramLabel = "N", required = true, description = "Start this many nodes.")
    private int count;

    @Option(
            names = "--replicas",
            paramLabel = "K",
            description = "Store each entry on this many nodes, or on 'all'. Default: 3.")
    private @Nullable String replicas;

    @Option(
            names = "--base-port",
            paramLabel = "P",
            defaultValue = "21300",
            description = "Use ports P, P+10, P+20 and so on. Default: 21300.")
    private int basePort;

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description = "Keep each node's data in a subdirectory of DIR. Default: a temporary directory.")
    private @Nullable Path directory;

    @Option(
            names = "--keys",
            paramLabel = "DIR",
            description = "Encrypt traffic between nodes with the keys in DIR, creating them "
                    + "if it does not exist (see 'tagbahn keys').")
    private @Nullable Path keys;

    public ClusterCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        check();
        environment.runAsDaemon();
        Path named = directory;
        Path data = named == null ? Folders.temporary() : named;
        boolean graceful = false;
        try {
            int exitCode = run(data);
            graceful = exitCode == ExitCode.DONE;
            return exitCode;
        } finally {
            graceful &= stopAll();
            if (named == null && graceful) {
                Folders.remove(data);
            }
        }
    }

    private void check() {
        if (count < 1 || count > NODES_MAX) {
            throw new UsageError("--nodes must be between 1 and " + NODES_MAX + ", got " + count);
        }
        long last = basePort + (long) PORT_STEP * (count - 1);
        if (basePort < 1 || last > PORT_MAX) {
            throw new UsageError(
                    "--base-port " + basePort + ": the ports of " + count + " nodes must be between 1 and " + PORT_MAX);
        }
        if (replicas != null) {
            ClusterSettings.REPLICAS.parse(replicas);
        }
    }

    private int run(Path data) {
        Optional<KeyFolder> folder = Optional.ofNullable(keys).map(KeysCommand::openOrCreate);
        LocalCluster cluster = new LocalCluster(
                Launcher.own().sharingMemory(count),
                data,
                replicas == null ? List.of() : List.of("--replicas", replicas),
                List.of());
        for (int i = 0; i < count; i++) {
            HostPort address = Ports.loopback(basePort + PORT_STEP * i);
            String id = cluster.nextId();
            List<String> options =
                    new ArrayList<>(List.of("--set", "http.listen=127.0.0.1:" + (address.port() + HTTP_PORT_ABOVE)));
            folder.ifPresent(keyFolder ->
                    options.addAll(List.of("--keys", keyFolder.of(id).toString())));
            NodeProcess node = cluster.add(address, IGNORE_SIGINT, options.toArray(String[]::new));
            node.start();
            nodes.add(node);
            addresses.add(address);
            environment.out().line("node " + id + " " + node.pid() + " " + address);
            environment.out().flush();
        }
        if (!awaitCluster()) {
            return environment.stop().isRaised() ? ExitCode.DONE : ExitCode.UNAVAILABLE;
        }
        environment
                .out()
                .line("ready " + addresses.stream().map(HostPort::toString).collect(Collectors.joining(",")));
        environment.out().flush();
        return watch();
    }

    /** Waits until every node sees all others. Returns false on a failure or an interrupt. */
    private boolean awaitCluster() {
        long endNanos = environment.nanos().getAsLong() + READY_MAX.toNanos();
        List<HostPort> waiting = new ArrayList<>(addresses);
        while (!waiting.isEmpty()) {
            if (environment.stop().await(POLL)) {
                return false;
            }
            if (reportExits()) {
                environment.printStatus("not all nodes have started");
                return false;
            }
            if (environment.nanos().getAsLong() - endNanos > 0) {
                environment.printStatus("the nodes did not form a cluster within " + Durations.format(READY_MAX));
                return false;
            }
            if (nodes.stream().allMatch(NodeProcess::isReady)) {
                waiting.removeIf(address -> seesAll(address, count));
            }
        }
        return true;
    }

    /** Returns whether the node at this address sees exactly {@code count} live members. */
    private static boolean seesAll(HostPort address, int count) {
        try (RegistryClient client = RegistryClient.connect(RegistryOptions.configOf(List.of(address)))) {
            return client.members().stream()
                            .filter(member -> member.state() == MemberState.ALIVE)
                            .count()
                    == count;
        } catch (RegistryException e) {
            return false; // the caller polls
        }
    }

    /** Reports nodes that have exited, and returns whether any have. */
    private boolean reportExits() {
        for (NodeProcess node : nodes) {
            if (!node.isRunning() && !environment.stop().isRaised() && reported.add(node.id())) {
                environment.printStatus(node.exitSummary());
            }
        }
        return !reported.isEmpty();
    }

    private int watch() {
        while (!environment.stop().isRaised()) {
            reportExits();
            List<NodeProcess> alive =
                    nodes.stream().filter(NodeProcess::isRunning).toList();
            if (alive.isEmpty()) {
                environment.printStatus("all nodes have exited");
                return ExitCode.UNAVAILABLE;
            }
            environment
                    .stop()
                    .awaitOr(CompletableFuture.anyOf(
                            alive.stream().map(NodeProcess::onExit).toArray(CompletableFuture[]::new)));
        }
        return ExitCode.DONE;
    }

    /** Stops the nodes one at a time, so that each can hand over its data. Returns false if any had to be killed. */
    private boolean stopAll() {
        boolean graceful = true;
        for (int i = nodes.size() - 1; i >= 0; i--) {
            NodeProcess node = nodes.get(i);
            if (!node.stop(STOP_MAX)) {
                environment.printStatus(
                        "node " + node.id() + " did not stop within " + Durations.format(STOP_MAX) + " and was killed");
                graceful = false;
            }
        }
        return graceful;
    }
}
