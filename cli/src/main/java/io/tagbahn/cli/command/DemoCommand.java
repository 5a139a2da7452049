// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.Folders;
import io.tagbahn.cli.console.JsonOption;
import io.tagbahn.cli.console.Table;
import io.tagbahn.cli.terms.TermExpander;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticIndex;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.node.config.ClusterSettings;
import io.tagbahn.server.node.config.NodeSettings;
import io.tagbahn.text.Durations;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tagbahn demo}. */
@Command(
        name = "demo",
        description = {
            "Run the thesis's case study and an example shop on three local nodes.",
            "",
            "Registers five tags, searches for horror works in the registry and with Jena in the client, and explains"
                    + " the matches. Then registers the services of a shop, and finds those that take payments."
                    + " With --json, prints only the case study's matches."
        },
        footer = {"", "Example:", "  tagbahn demo --keep"})
public final class DemoCommand implements Callable<Integer> {

    private static final Duration READY_MAX = Duration.ofSeconds(30);
    private static final Duration READY_POLL = Duration.ofMillis(20);

    private final Environment environment;

    @Mixin
    private JsonOption json = new JsonOption();

    @Option(
            names = "--keep",
            description = "Keep the nodes running until interrupted, and print the console's address.")
    private boolean keep;

    public DemoCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        environment.stop().enableGracefulStop();
        CaseStudy study = CaseStudy.load();
        Path data = Folders.temporary();
        try (Node first = start(data, "node-1", "");
                Node second = start(data, "node-2", first.advertised().toString());
                Node third = start(data, "node-3", first.advertised().toString())) {
            List<Node> nodes = List.of(first, second, third);
            List<HostPort> addresses = nodes.stream().map(Node::advertised).toList();
            awaitReady(nodes);
            narrate("Registry nodes run at " + listed(addresses) + ".");
            try (RegistryClient client = RegistryOptions.connect(RegistryOptions.configOf(addresses))) {
                client.ontologies().put(CaseStudy.ontology());
                narrate("Uploaded the ontology " + CaseStudy.ontology().iri() + ".");
                register(client, study);
                int exitCode = ask(client, study);
                if (keep || !json.isEnabled()) {
                    showShop(client);
                }
                if (keep) {
                    keepRunning(first, addresses);
                }
                return exitCode;
            }
        } finally {
            Folders.remove(data);
        }
    }

    private static Node start(Path data, String id, String seed) {
        return Node.start(NodeConfig.parse(Map.of(
                NodeSettings.ID.key(),
                id,
                NodeSettings.LISTEN.key(),
                "127.0.0.1:0",
                ClusterSettings.SEEDS.key(),
                seed,
                // All nodes stop together, so there is no node to hand data over to.
                ClusterSettings.HANDOVER.key(),
                "1ms",
                NodeSettings.DATA_DIR.key(),
                data.resolve(id).toString())));
    }

    private void awaitReady(List<Node> nodes) {
        long endNanos = environment.nanos().getAsLong() + READY_MAX.toNanos();
        while (!nodes.stream().allMatch(node -> node.status().ready())) {
            if (environment.nanos().getAsLong() - endNanos > 0) {
                throw new NotReady(
                        "the nodes did not form a cluster within " + Durations.format(READY_MAX), Optional.empty());
            }
            if (environment.stop().await(READY_POLL)) {
                throw new NotReady("stopped while the nodes were starting", Optional.empty());
            }
        }
    }

    private static String listed(List<HostPort> addresses) {
        return addresses.stream().map(HostPort::toString).collect(Collectors.joining(","));
    }

    private void register(RegistryClient client, CaseStudy study) {
        narrate("", "Services register with tags that describe what they offer:", "");
        List<List<String>> rows = new ArrayList<>();
        study.entries().forEach((instance, tags) -> {
            client.register(instance, tags);
            for (Tag tag : tags) {
                rows.add(List.of("  " + instance.address(), study.terms().abbreviate(tag.spelling())));
            }
        });
        if (!json.isEnabled()) {
            Table.print(environment.out(), rows);
        }
    }

    private int ask(RegistryClient client, CaseStudy study) {
        TermExpander terms = study.terms();
        narrate("", "Which services offer horror works? Query: " + study.question(), "");
        MatchQuery query = MatchQuery.of(study.pattern()).explained();
        DiscoveryReport found = SemanticReport.of(client, query, Optional.empty());
        if (json.isEnabled()) {
            environment.out().json(found.json());
        } else {
            found.print(environment, terms, Namespace.DEFAULT);
            narrate("", "The registry inferred these matches.");
            DiscoveryReport local = SemanticReport.of(SemanticIndex.over(client, Reasoning.rdfs()), query);
            boolean same = local.matches().equals(found.matches());
            narrate("The client then listed all tags, ran Jena's RDFS reasoner, and found "
                    + (same ? "the same hosts." : "a different result: " + local.json()));
        }
        return found.exitCode();
    }

    private void showShop(RegistryClient client) {
        DemoShop.open(client);
        if (json.isEnabled()) {
            return;
        }
        narrate("", "Next, a shop. Its services register by name alone: " + String.join(", ", DemoShop.SERVICES) + ".");
        narrate("A few lines of YAML say what each one offers:", "");
        DemoShop.taxonomy().lines().forEach(line -> narrate("  " + line));
        narrate("", "Which services take payments? Query: tagbahn discover --concept payment", "");
        SemanticReport.of(client, MatchQuery.parse("payment"), Optional.empty())
                .print(environment, new TermExpander(Map.of(), Optional.empty()), Namespace.DEFAULT);
        if (!keep) {
            narrate("", "Run 'tagbahn demo --keep' to leave the nodes running and open their console.");
        }
    }

    private void keepRunning(Node first, List<HostPort> addresses) {
        environment.out().flush();
        environment.runAsDaemon();
        first.httpAddress()
                .ifPresent(
                        http -> environment.printStatus("the console is at http://127.0.0.1:" + http.getPort() + "/"));
        environment.printStatus("the nodes keep running until you press Ctrl-C; in another terminal, try:");
        for (String command : List.of(
                "discover --concept payment --explain",
                "concepts",
                "names",
                "ontology list",
                "discover --concept :Obra --prefix =http://example.org/obras# --explain")) {
            environment.err().println("  tagbahn " + command + " --registry " + listed(addresses));
        }
        environment.stop().await();
    }

    private void narrate(String... lines) {
        if (!json.isEnabled()) {
            for (String line : lines) {
                environment.out().line(line);
            }
        }
    }
}
