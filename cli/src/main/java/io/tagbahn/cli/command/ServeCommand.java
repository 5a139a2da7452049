// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.console.HelpGroup;
import io.tagbahn.cli.console.HelpGroup.Section;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.NotReady;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.node.config.ClusterSettings;
import io.tagbahn.server.node.config.NodeSettings;
import io.tagbahn.text.FileState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code tagbahn serve}. */
@Command(
        name = "serve",
        description = {
            "Run a registry node.",
            "",
            "Prints 'ready HOST:PORT' when it serves requests. SIGTERM or SIGINT shuts it down gracefully."
                    + " SIGHUP reloads its certificates and keys."
        },
        footer = {
            "",
            "docs/reference/settings.md lists the settings. Options override --set, which overrides the file.",
            "The node also serves HTTP, by default on 127.0.0.1:8500. To change that address, set http.listen.",
            "Exits with 2 if a setting is invalid, and with 3 if the port or the data directory is",
            "unavailable.",
            "",
            "Examples:",
            "  tagbahn serve --listen 0.0.0.0:21300 --set tls.cert=node.pem --set tls.key=node.key",
            "  tagbahn serve --listen 127.0.0.1:21310 --seed 127.0.0.1:21300"
        })
public final class ServeCommand implements Callable<Integer> {

    private static final Duration READY_POLL = Duration.ofMillis(20);

    private static final Logger log = LoggerFactory.getLogger(ServeCommand.class);

    private final Environment environment;

    @HelpGroup(Section.CLUSTER)
    @Option(
            names = "--id",
            paramLabel = "ID",
            description =
                    "Use this unique node id. Default: generated at first start and stored in the data directory.")
    private @Nullable String id;

    @Option(
            names = "--listen",
            paramLabel = "HOST:PORT",
            description = "Serve Thrift clients on this address; port 0 picks a free port. Default: 127.0.0.1:21300.")
    private @Nullable String listen;

    @HelpGroup(Section.CLUSTER)
    @Option(
            names = "--advertise",
            paramLabel = "HOST:PORT",
            description = "Advertise this address to others. Default: the listen address.")
    private @Nullable String advertise;

    @HelpGroup(Section.CLUSTER)
    @Option(
            names = "--seed",
            paramLabel = "HOST:PORT",
            description = "Join the cluster of the node at this Thrift address. Repeatable. Default: "
                    + "rejoin the previous cluster, or start a new one.")
    private List<HostPort> seeds = new ArrayList<>();

    @HelpGroup(Section.CLUSTER)
    @Option(
            names = "--replicas",
            paramLabel = "K",
            description =
                    "Store each entry on this many nodes, or on 'all'. A new value applies once every node has it. Default: 3.")
    private @Nullable String replicas;

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description = "Keep persistent state in DIR. Default: tagbahn/PORT in $XDG_STATE_HOME or ~/.local/state.")
    private @Nullable String dataDirectory;

    @HelpGroup(Section.CLUSTER)
    @Option(
            names = "--keys",
            paramLabel = "DIR",
            description = "Secure traffic between nodes with these keys (see 'tagbahn keys'). "
                    + "Default: none, which is safe only on loopback.")
    private @Nullable String keys;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "Read settings from this file, one key=value per line.")
    private @Nullable Path file;

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "Set one setting. Repeatable.")
    private List<String> settings = new ArrayList<>();

    public ServeCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        NodeConfig config = NodeConfigLoader.read(file, settings, options(), environment);
        environment.runAsDaemon();
        Optional<FileState> loaded = Optional.ofNullable(file).map(FileState::of);
        try (Node node = Node.start(config, environment.stop()::isRaised)) {
            environment.stop().onReload(() -> reload(node, loaded));
            // This does not wait for a majority, because a script may start the next node only after this line.
            while (!node.hasJoined()) {
                if (environment.stop().await(READY_POLL)) {
                    return ExitCode.DONE;
                }
            }
            environment.out().line("ready " + node.advertised());
            environment.out().flush();
            returnMemoryUntilStopped(node);
        } catch (NotReady e) {
            if (!environment.stop().isRaised()) {
                throw e;
            }
        }
        return ExitCode.DONE;
    }

    private void reload(Node node, Optional<FileState> loaded) {
        node.reload();
        if (!Optional.ofNullable(file).map(FileState::of).equals(loaded)) {
            log.warn("{} has changed; restart the node to apply its settings", file);
        }
    }

    /** Closed connections are garbage in the old generation, which G1 would keep until the heap is nearly full. */
    private void returnMemoryUntilStopped(Node node) {
        ConnectionBursts bursts = new ConnectionBursts();
        HeapShrinking shrinking = new HeapShrinking();
        while (!environment.stop().await(ConnectionBursts.INTERVAL)) {
            if (bursts.endedRecently(node.connectionsOpen())) {
                shrinking.start();
            } else {
                shrinking.finish();
            }
        }
    }

    private Map<String, String> options() {
        Map<String, String> options = new LinkedHashMap<>();
        put(options, NodeSettings.ID.key(), id);
        put(options, NodeSettings.LISTEN.key(), listen);
        put(options, NodeSettings.ADVERTISE.key(), advertise);
        if (!seeds.isEmpty()) {
            options.put(
                    ClusterSettings.SEEDS.key(),
                    seeds.stream().map(HostPort::toString).collect(Collectors.joining(",")));
        }
        put(options, ClusterSettings.REPLICAS.key(), replicas);
        put(options, ClusterSettings.KEYS_DIR.key(), keys);
        put(options, NodeSettings.DATA_DIR.key(), dataDirectory);
        return options;
    }

    private static void put(Map<String, String> options, String key, @Nullable String value) {
        if (value != null) {
            options.put(key, value);
        }
    }
}
