// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.bench.process.ChildProcess;
import io.tagbahn.bench.process.ChildProcesses;
import io.tagbahn.cli.command.DemoPayments.Payment;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.Folders;
import io.tagbahn.cli.console.JsonOption;
import io.tagbahn.cli.console.Table;
import io.tagbahn.cli.terms.TermExpander;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticIndex;
import io.tagbahn.client.calls.CallFailure;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.internal.description.Facts;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.node.config.ClusterSettings;
import io.tagbahn.server.node.config.NodeSettings;
import io.tagbahn.text.Durations;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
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
            "Run the payments example and the thesis's case study on three local nodes.",
            "",
            "Two provider processes register their fees. A checkout selects the cheapest with SPARQL and pays in two currencies."
                    + " The demo kills that provider, and pays its backup. It then searches for the case study's horror works."
                    + " With --json, it prints only the case study's matches."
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
            description =
                    "Keep the nodes and the providers running until interrupted, and print the console's address.")
    private boolean keep;

    public DemoCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() throws InterruptedException {
        environment.stop().enableGracefulStop();
        Path data = Folders.temporary();
        try (ChildProcesses children = new ChildProcesses(data, environment.stop()::check)) {
            return run(data, children);
        } catch (IOException e) {
            environment.stop().check(); // Ctrl-C reaches the providers too.
            throw new UncheckedIOException(e.getMessage(), e);
        } catch (CallFailure e) {
            environment.stop().check();
            throw e;
        } finally {
            Folders.remove(data);
        }
    }

    private int run(Path data, ChildProcesses children) throws IOException, InterruptedException {
        // The providers' JVMs start while the nodes form their cluster.
        List<ChildProcess> providers = new ArrayList<>();
        if (keep || !json.isEnabled()) {
            for (String name : DemoPayments.PROVIDERS) {
                providers.add(DemoPayments.startProvider(children, name));
            }
        }
        try (Node first = start(data, "node-1", "");
                Node second = start(data, "node-2", first.advertised().toString());
                Node third = start(data, "node-3", first.advertised().toString())) {
            List<Node> nodes = List.of(first, second, third);
            awaitReady(nodes);
            String addresses = listed(nodes.stream().map(Node::advertised).toList());
            narrate("Registry nodes run at " + addresses + ".");
            try (RegistryClient client = RegistryOptions.connect(DemoPayments.clientConfig(addresses))) {
                if (providers.isEmpty()) {
                    return showCaseStudy(client);
                }
                showTaxonomy(client);
                Map<String, ChildProcess> byAddress = showProviders(client, children, providers, addresses);
                try (DemoPayments checkout = new DemoPayments(addresses)) {
                    ChildProcess killed = showPayments(checkout, byAddress);
                    int exitCode = showCaseStudy(client);
                    if (keep) {
                        ChildProcess restarted = DemoPayments.startProvider(children, killed.name());
                        restarted.sendLine(addresses);
                        children.awaitReady(restarted);
                        providers.set(providers.indexOf(killed), restarted);
                        keepRunning(first, addresses, providers);
                    } else {
                        narrate(
                                "",
                                "Run 'tagbahn demo --keep' to leave the nodes and providers running, with a web console.");
                    }
                    return exitCode;
                }
            }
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

    private void showTaxonomy(RegistryClient client) {
        client.ontologies().put(DemoPayments.taxonomy());
        client.ontologies().put(DemoPayments.shapes());
        narrate("", "1. The taxonomy of examples/payments says that cards and wallets are kinds of payment:", "");
        quote(DemoPayments.excerpt(DemoPayments.TAXONOMY));
    }

    /** Lets the providers register, and returns them by their addresses. */
    private Map<String, ChildProcess> showProviders(
            RegistryClient client, ChildProcesses children, List<ChildProcess> providers, String nodes)
            throws IOException, InterruptedException {
        for (ChildProcess provider : providers) {
            provider.sendLine(nodes);
        }
        narrate("", "2. Two providers start as processes of their own, and register their descriptions in RDF:", "");
        Map<String, ChildProcess> byAddress = new LinkedHashMap<>();
        for (ChildProcess provider : providers) {
            byAddress.put(children.awaitReady(provider).getFirst(), provider);
            quote(DemoPayments.excerpt(provider.name() + ".ttl"));
        }
        showOwners(client, providers.getFirst().name());
        showRefusal(client, byAddress.keySet().iterator().next());
        return byAddress;
    }

    private void showRefusal(RegistryClient client, String address) {
        Instance instance = Instance.of(new ServiceName("acme"), HostPort.parse(address));
        try {
            client.registerPersistent(instance, DemoPayments.withFeeInCents().tags());
            throw new IllegalStateException("the registry has accepted a fee in cents");
        } catch (InvalidArgument refusal) {
            narrate("", "The example's SHACL shapes refuse a new version with a fee in cents:");
            quote(refusal.reason().replace(": ", ":\n"));
        }
    }

    private void showOwners(RegistryClient client, String provider) {
        narrate(
                "",
                "Each statement becomes a tag, which a consistent hashing ring gives to two nodes. These are "
                        + provider + "'s:",
                "");
        show(DemoPayments.description(provider).tags().stream()
                .filter(tag -> tag instanceof Statement statement && !Facts.isLinkToOriginal(statement))
                .map(Tag::spelling)
                .map(tag -> List.of(
                        "  " + DiscoveryReport.shown(tag, DemoPayments.TERMS), String.join(", ", client.owners(tag))))
                .toList());
    }

    /** Pays in two currencies, kills the cheapest provider of euros, and pays again. Returns the killed provider. */
    private ChildProcess showPayments(DemoPayments checkout, Map<String, ChildProcess> byAddress)
            throws InterruptedException {
        narrate("", "3. A checkout runs this query with Jena, and sends each payment to the cheapest provider:", "");
        quote(DemoPayments.excerpt(DemoPayments.QUERY));
        narrate("");
        checkout.awaitReady();
        Payment inEuros = pay(checkout, "EUR");
        pay(checkout, "USD");

        ChildProcess cheapest = Objects.requireNonNull(byAddress.get(inEuros.address()), inEuros.address());
        cheapest.kill();
        narrate(
                "",
                "4. The demo kills " + cheapest.name()
                        + " with SIGKILL, so it cannot deregister. The next payment reaches its backup:",
                "");
        pay(checkout, "EUR");
        return cheapest;
    }

    private Payment pay(DemoPayments checkout, String currency) {
        environment.stop().check();
        Payment payment = checkout.pay(currency);
        narrate(String.format(
                Locale.ROOT,
                "  %s  %-11s  fee %.2f  %s responds \"%s\"",
                currency,
                DemoPayments.TERMS.abbreviate(new Iri(payment.provider()).ntriples()),
                payment.fee(),
                payment.address(),
                payment.receipt()));
        return payment;
    }

    private int showCaseStudy(RegistryClient client) {
        environment.stop().check();
        CaseStudy study = CaseStudy.load();
        register(client, study);
        return ask(client, study);
    }

    private void register(RegistryClient client, CaseStudy study) {
        client.ontologies().put(CaseStudy.ontology());
        narrate(
                "",
                "5. Tagbahn builds on a thesis, whose case study is in Portuguese. Its hosts offer works (Obra), such as",
                "   books (Livro) and films (Filme), and each work has a genre (temUmGenero):",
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

    private void keepRunning(Node first, String addresses, List<ChildProcess> providers) {
        environment.out().flush();
        environment.runAsDaemon();
        first.httpAddress()
                .ifPresent(
                        http -> environment.printStatus("the console is at http://127.0.0.1:" + http.getPort() + "/"));
        environment.printStatus("both providers are running again: "
                + providers.stream()
                        .map(provider -> provider.name() + " has pid " + provider.pid())
                        .collect(Collectors.joining(", and ")));
        environment.printStatus("everything keeps running until you press Ctrl-C; in another terminal, try:");
        for (String command : List.of(
                "discover --sparql examples/payments/cheapest.rq --bind currency=:EUR",
                "discover --concept payment --explain",
                "callers",
                "describe acme-1",
                "ontology list",
                "discover --concept :Obra --prefix =http://example.org/obras# --explain")) {
            environment.err().println("  tagbahn " + command + " --registry " + addresses);
        }
        environment.stop().await();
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
            environment.out().flush();
        }
    }
}
