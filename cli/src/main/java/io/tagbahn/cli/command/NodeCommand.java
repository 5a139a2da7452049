// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import com.google.gson.JsonObject;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.console.JsonOption;
import io.tagbahn.cli.console.Output;
import io.tagbahn.cli.console.UsageError;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.internal.config.ClientVariables;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.NodeReport;
import io.tagbahn.model.NodeStatus;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.RegistryException;
import io.tagbahn.text.Durations;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code tagbahn node}. */
@Command(
        name = "node",
        description = {
            "Show a node's status.",
            "",
            "Exits with 0 if the node is ready. To check one node, name it: of several, the first that responds answers."
        },
        footer = {"", "Example:", "  tagbahn node 10.0.0.1:21300"})
public final class NodeCommand implements Callable<Integer> {

    private static final double MEBIBYTE = 1 << 20;

    private final Environment environment;

    @Mixin
    private RegistryOptions registry = new RegistryOptions();

    @Mixin
    private JsonOption json = new JsonOption();

    @Parameters(
            arity = "0..1",
            paramLabel = "[HOST:PORT]",
            description = "Ask only the node at this Thrift address. Default: any in --registry.")
    private @Nullable String address;

    public NodeCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        NodeReport report;
        RegistryClientConfig config = registry.apply(environment);
        if (address != null) {
            List<HostPort> named = ClientVariables.parseRegistries("HOST:PORT", address);
            if (named.size() > 1) {
                throw new UsageError("give the address of one node, or list several in --registry");
            }
            config = config.withRegistries(named);
        }
        try (RegistryClient client = RegistryClient.connect(config)) {
            report = client.engine().report();
        }
        NodeStatus status = report.status();
        if (config.registries().size() > 1) {
            environment.printWarning(
                    "only " + status.id() + " was checked; to check another node, run 'tagbahn node HOST:PORT'");
        }
        Output out = environment.out();
        if (json.isEnabled()) {
            JsonObject document = JsonOutput.of(status);
            report.memory().ifPresent(memory -> {
                document.addProperty("bytes", memory.bytes());
                document.addProperty("bytesMax", memory.bytesMax());
            });
            out.json(document);
        } else {
            out.line("id         " + status.id());
            out.line("version    " + status.version());
            out.line("ready      " + (status.ready() ? "yes" : "no"));
            out.line("replicas   " + status.replicas());
            out.line("entries    " + shown(status, status.tags()));
            out.line("instances  " + shown(status, status.instances()));
            report.memory().ifPresent(memory -> out.line("memory     " + describe(memory)));
            out.line("ontology   "
                    + shown(status, status.ontologyVersion().isEmpty() ? "none" : status.ontologyVersion()));
            out.line("uptime     " + Durations.format(status.uptime().truncatedTo(ChronoUnit.SECONDS)));
            status.hasMajority().ifPresent(has -> out.line("majority   " + (has ? "yes" : "no")));
            status.clusterId().ifPresent(id -> out.line("cluster    " + id));
        }
        if (!status.ready()) {
            environment.printHint(refusal(config)
                    .orElse("the node may be loading data, or waiting for a majority of its cluster; see its log"));
        }
        return status.ready() ? ExitCode.DONE : ExitCode.UNAVAILABLE;
    }

    private static String describe(NodeReport.Memory memory) {
        return String.format(
                Locale.ROOT,
                "%.1f of %.1f MiB for registrations (%d%%)",
                memory.bytes() / MEBIBYTE,
                memory.bytesMax() / MEBIBYTE,
                Math.round(100.0 * memory.bytes() / memory.bytesMax()));
    }

    /** A status has no reason, but the refusal of a request does. */
    private static Optional<String> refusal(RegistryClientConfig config) {
        int attempts = Math.min(config.registries().size(), config.call().attemptsMax());
        try (RegistryClient client =
                RegistryClient.connect(config.withCall(config.call().withAttemptsMax(attempts)))) {
            client.members();
            return Optional.empty();
        } catch (RegistryException e) {
            return Stream.of(e, e.getCause())
                    .filter(NotReady.class::isInstance)
                    .findFirst()
                    .map(Throwable::getMessage);
        }
    }

    /** A node withholds its counts and its ontologies together, also while it cannot check tokens yet. */
    private static String shown(NodeStatus status, Object value) {
        if (status.tags() >= 0) {
            return value.toString();
        }
        return status.ready() ? "hidden (requires a token with the read scope)" : "hidden (the node is not ready)";
    }
}
