// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.Folders;
import io.tagbahn.cli.console.JsonOption;
import io.tagbahn.cli.console.Table;
import io.tagbahn.cli.terms.TermExpander;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.SemanticIndex;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.internal.description.Facts;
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
            "Run an example shop and the thesis's case study on three local nodes.",
            "",
            "Finds the shop's payment services by concept, shows which nodes store each tag, and lets Jena in the client"
                    + " select a new provider by the facts that it registers. Then searches for the case study's horror works."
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
    public Integer call() throws InterruptedException {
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
            RegistryClientConfig config = RegistryOptions.configOf(addresses);
            try (RegistryClient client = RegistryOptions.connect(config);
                    DemoShop shop = new DemoShop(client, config)) {
                if (keep || !json.isEnabled()) {
                    showConcepts(client, shop);
                    showFacts(client, shop);
                }
                register(client, study);
                int exitCode = ask(client, study);
                if (keep) {
                    shop.startCallers();
                    keepRunning(first, addresses);
                } else {
                    narrate("", "Run 'tagbahn demo --keep' to leave the nodes running and open their console.");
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
                // With the default of three replicas, each node would store every tag.
                ClusterSettings.REPLICAS.key(),
                "2",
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

    private void showConcepts(RegistryClient client, DemoShop shop) {
        shop.open();
        narrate("", "1. A shop's services register by name. A few lines of YAML say what each one offers:", "");
        quote(DemoShop.taxonomy());
        narrate("", "Which services take payments? Query: tagbahn discover --concept payment", "");
        show(SemanticReport.of(client, MatchQuery.parse("payment"), Optional.empty()));
    }

    private void showFacts(RegistryClient client, DemoShop shop) throws InterruptedException {
        List<Tag> tags = new ArrayList<>(Tag.parseAll("services", DemoShop.SERVICES));
        narrate("", "2. Two new providers, which the YAML does not name, describe themselves in Turtle:", "");
        for (Description each : List.of(shop.addProvider("acme-pay", 1), shop.addProvider("slow-pay", 30))) {
            quote(each.toString().replaceAll("@prefix.*", "").strip());
            each.tags().stream()
                    .filter(tag -> tag instanceof Statement statement && !Facts.isLinkToOriginal(statement))
                    .forEach(tags::add);
        }
        narrate(
                "",
                "Each statement becomes a tag. A consistent hashing ring gives each name and tag to two of the three nodes:",
                "");
        show(tags.stream()
                .map(Tag::spelling)
                .map(tag -> List.of(
                        "  " + DiscoveryReport.shown(tag, DemoShop.TERMS), String.join(", ", client.owners(tag))))
                .toList());

        narrate(
                "",
                "3. The checkout wants its money within two days. Its client runs this Jena rule over all tags:",
                "");
        quote(DemoShop.rule());
        narrate("", "Which providers are fast? Query in the client: :fast-payment", "");
        show(shop.selectFastProviders());
    }

    private void register(RegistryClient client, CaseStudy study) {
        client.ontologies().put(CaseStudy.ontology());
        narrate(
                "",
                "4. In the thesis's case study, hosts offer works (Obra), such as books (Livro) and films (Filme):",
                "");
        List<List<String>> rows = new ArrayList<>();
        study.entries().forEach((instance, tags) -> {
            client.register(instance, tags);
            for (Tag tag : tags) {
                rows.add(List.of("  " + instance.address(), study.terms().abbreviate(tag.spelling())));
            }
        });
        show(rows);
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

    private void keepRunning(Node first, List<HostPort> addresses) {
        environment.out().flush();
        environment.runAsDaemon();
        first.httpAddress()
                .ifPresent(
                        http -> environment.printStatus("the console is at http://127.0.0.1:" + http.getPort() + "/"));
        environment.printStatus("the nodes keep running until you press Ctrl-C; in another terminal, try:");
        for (String command : List.of(
                "discover --concept payment --explain",
                "callers",
                "describe acme-pay-1",
                "owners cards",
                "concepts",
                "names",
                "ontology list",
                "discover --concept :Obra --prefix =http://example.org/obras# --explain")) {
            environment.err().println("  tagbahn " + command + " --registry " + listed(addresses));
        }
        environment.stop().await();
    }

    private void show(DiscoveryReport report) {
        if (!json.isEnabled()) {
            report.print(environment, DemoShop.TERMS, Namespace.DEFAULT);
        }
    }

    private void show(List<List<String>> rows) {
        if (!json.isEnabled()) {
            Table.print(environment.out(), rows);
        }
    }

    private void quote(String text) {
        text.lines().forEach(line -> narrate("  " + line));
    }

    private void narrate(String... lines) {
        if (!json.isEnabled()) {
            for (String line : lines) {
                environment.out().line(line);
            }
        }
    }
}
