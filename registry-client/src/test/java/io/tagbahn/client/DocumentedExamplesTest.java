// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.client.calls.InstanceWatch;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Locality;
import io.tagbahn.model.MatchMode;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagPattern;
import io.tagbahn.model.TagPeers;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyReader;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.jena.rdf.model.Model;
import org.apache.jena.vocabulary.RDF;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the examples of the manual's pages about Java, and checks that those contain the code between the markers. */
@org.junit.jupiter.api.Tag("extended")
class DocumentedExamplesTest {

    private static final Path SHOP_ONTOLOGY = Path.of("..", "examples", "shop", "shop.ttl");

    @TempDir
    private Path folder;

    private Node node;

    @BeforeEach
    void start() {
        node = TestNodes.start(folder);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private String registryAddress() {
        return TestNodes.address(node);
    }

    @Test
    void quickStart() {
        String address = registryAddress();
        // [quick start]
        try (RegistryClient registry = RegistryClient.connect(address)) {
            registry.register(
                    "cards",
                    "10.0.0.5:8080",
                    "https://shop.example/ns#card-payment",
                    "<https://shop.example/ns#card-payment> <https://shop.example/ns#accepts>"
                            + " <https://shop.example/ns#EUR>");

            for (Instance instance : registry.discover("cards").instances()) {
                System.out.println("cards at " + instance.address());
            }
            TagPeers peers = registry.tagDiscover("https://shop.example/ns#card-payment");
            System.out.println("card payments at " + peers.instances());
        }
        // [end]
        assertThat(ServedCalls.of(node)).isEqualTo(4);
        assertThat(node.status().instances()).isZero();
    }

    @Test
    void configuration() {
        String address = registryAddress();
        // [configuration]
        RegistryClientConfig config = RegistryClientConfig.defaults()
                .withRegistries(address, "127.0.0.1:21310,127.0.0.1:21320")
                .withCaller("shop")
                .withCall(CallConfig.defaults().withReadTimeout(Duration.ofSeconds(3)))
                .withLease(LeaseConfig.defaults().withDuration(Duration.ofSeconds(10)));
        RegistryClient registry = RegistryClient.connect(config);
        // [end]
        try (registry) {
            assertThat(registry.status().id()).isEqualTo(node.id());
        }
    }

    @Test
    void registering() {
        try (RegistryClient registry = RegistryClient.connect(TestClients.patient(node))) {
            // [registering]
            Instance instance = Instance.of(new ServiceName("cards"), HostPort.parse("10.0.0.5:8080"))
                    .withLocality(new Locality(Optional.of("node7"), Optional.of("zone-a"), Optional.of("north")))
                    .withNamedPorts(Map.of("admin", 9090))
                    .withMetadata(Map.of("version", "1.4"))
                    .withWeight(50);
            List<Tag> tags = List.of(Tag.parse("https://shop.example/ns#card-payment"));

            Registration registration = registry.register(instance, tags, new RegistrationListener() {
                @Override
                public void onSuperseded(Registration ended) {
                    System.out.println("another process registered " + ended.id());
                }
            });

            registration.updateTags("https://shop.example/ns#card-payment", "https://shop.example/ns#wallet-payment");
            registration.update(registration.instance().withStatus(InstanceStatus.DRAINING));
            registration.deregister();
            // [end]
            assertThat(registration.state()).isEqualTo(RegistrationState.CLOSED);
        }
    }

    @Test
    void registeringBeforeTheRegistryIsThere() throws Exception {
        try (RegistryClient registry = RegistryClient.connect(TestClients.patient(node))) {
            Instance instance = SimulatedClient.instance("cards", 8080);
            // [later]
            Registration registration = registry.keepRegistered(instance, List.of(), RegistrationListener.NONE);
            registration.registered().thenAccept(grant -> System.out.println("registered: " + grant));
            // [end]
            assertThat(registration.registered().toCompletableFuture().get(60, TimeUnit.SECONDS))
                    .isNotNull();
        }
    }

    @Test
    void nearest() {
        try (RegistryClient registry = RegistryClient.connect(TestClients.patient(node))) {
            registry.register(
                    SimulatedClient.instance("cards", 1)
                            .withLocality(new Locality(Optional.empty(), Optional.of("zone-b"), Optional.empty())),
                    List.of());
            registry.register(
                    SimulatedClient.instance("cards", 2)
                            .withLocality(new Locality(Optional.empty(), Optional.of("zone-a"), Optional.empty())),
                    List.of());
            Locality here = new Locality(Optional.empty(), Optional.of("zone-a"), Optional.empty());
            List<Instance> nearestFirst =
                    registry.near(here).order(registry.discover("cards").instances());
            assertThat(nearestFirst).extracting(Instance::port).containsExactly(2, 1);
        }
    }

    @Test
    void asynchronous() throws Exception {
        try (RegistryClient registry = RegistryClient.connect(TestClients.patient(node))) {
            registry.register("cards", "10.0.0.5:8080");
            CompletionStage<Integer> count = registry.discoverAsync("cards")
                    .thenApply(peers -> peers.instances().size())
                    .exceptionally(error -> 0);
            assertThat(count.toCompletableFuture().get(60, TimeUnit.SECONDS)).isEqualTo(1);
        }
    }

    @Test
    void errors() {
        try (RegistryClient registry = RegistryClient.connect(TestClients.patient(node))) {
            List<Instance> instances;
            try {
                instances = registry.discover("wallet").instances();
            } catch (NoPeersAvailable e) {
                instances = List.of(); // no live instance
            } catch (RegistryException e) {
                throw new IllegalStateException("registry lookup failed", e);
            }
            assertThat(instances).isEmpty();
            assertThatThrownBy(() -> registry.tagDiscover("urn:ok", "<no good>"))
                    .isInstanceOf(InvalidArgument.class)
                    .hasMessageContaining("serviceTags[1]");
        }
    }

    @Test
    void byMeaning() throws IOException {
        Path file = SHOP_ONTOLOGY;
        try (RegistryClient registry = RegistryClient.connect(TestClients.patient(node))) {
            registry.register(
                    "wallet",
                    "10.0.0.6:8080",
                    "<https://shop.example/ns#wallet-payment> <https://shop.example/ns#accepts>"
                            + " <https://shop.example/ns#EUR>");
            Ontology shop = new OntologyReader().read(file).ontology();
            SemanticIndex index = SemanticIndex.over(registry, shop); // over(registry) uses the registry's ontologies

            SemanticAnswer answer = index.discover("<https://shop.example/ns#payment>"
                    + " <https://shop.example/ns#accepts> <https://shop.example/ns#EUR>");
            for (SemanticMatch match : answer.matches()) {
                System.out.println(match.degree() + " " + match.tag() + " because of " + match.explanation() + " at "
                        + match.instances());
            }

            MatchQuery anyDegree = MatchQuery.of(TagPattern.parse("https://shop.example/ns#payment"))
                    .inMode(MatchMode.ANY)
                    .withSubjects()
                    .limitedTo(100);
            SemanticAnswer more = index.discover(anyDegree);
            assertThat(answer.matches()).hasSize(1);
            assertThat(more.matches()).as("the statement, and the name wallet").hasSize(2);
        }
    }

    @Test
    void byMeaningInTheRegistry() throws IOException {
        Path file = SHOP_ONTOLOGY;
        try (RegistryClient registry = RegistryClient.connect(TestClients.patient(node))) {
            registry.register(
                    "wallet",
                    "10.0.0.6:8080",
                    "<https://shop.example/ns#wallet-payment> <https://shop.example/ns#accepts>"
                            + " <https://shop.example/ns#EUR>");
            // [registry]
            OntologyFile document = OntologyFile.read(new Iri("https://shop.example/ns"), file);
            registry.ontologies().put(document);

            SemanticAnswer inEuros = registry.semanticDiscover("<https://shop.example/ns#payment>"
                    + " <https://shop.example/ns#accepts> <https://shop.example/ns#EUR>");
            // [end]
            assertThat(inEuros.matches()).hasSize(1);
            watch(registry);
            assertThat(SemanticIndex.over(registry).discover("https://shop.example/ns#wallet-payment"))
                    .isNotNull();
        }
    }

    @Test
    void selectHostsWithJena() throws IOException, InterruptedException {
        Path shop = Path.of("..", "examples", "shop");
        try (RegistryClient registry = RegistryClient.connect(TestClients.patient(node))) {
            registry.ontologies().put(OntologyFile.read(new Iri("https://shop.example/ns"), shop.resolve("shop.ttl")));
            registry.ontologies()
                    .put(OntologyFile.read(new Iri("https://shop.example/methods"), shop.resolve("methods.ttl")));

            Instance current = Instance.of(new ServiceName("acme"), HostPort.parse("10.0.0.8:8080"));
            Description oneDay = Description.read(shop.resolve("acme.ttl"));
            registry.register(current, oneDay.tags());

            Instance canary = Instance.of(new ServiceName("acme"), HostPort.parse("10.0.0.9:8080"));
            Description fiveDays = Description.read(shop.resolve("acme-slow.ttl"));
            registry.register(canary, fiveDays.tags());

            SparqlSelector cheapest = SparqlSelector.read(shop.resolve("cheapest.rq"))
                    .with("days", 2)
                    .withTurtle("currency", ":EUR");
            SemanticCopy copy = SemanticCopy.of(registry, Reasoning.rdfs().withTags());
            Caller pay = Caller.of(copy, cheapest);
            assertThat(copy.awaitReady(Duration.ofMinutes(1))).isTrue();

            String receipt =
                    pay.call(Duration.ofSeconds(10), Idempotency.IDEMPOTENT, host -> "paid at " + host.address());

            pay.close();
            assertThat(receipt).isEqualTo("paid at 10.0.0.8:8080");
            callByRule(registry, shop);
        }
    }

    private static void callByRule(RegistryClient registry, Path shop) {
        // [rules]
        Reasoning reasoning = Reasoning.rules(shop.resolve("fast.rules")).withTags();
        SemanticCopy copy = SemanticCopy.of(registry, reasoning);
        Caller fast = Caller.of(copy, MatchQuery.parse("fast-payment"));
        // [end]
        try (copy;
                fast) {
            HostPort called = fast.call(
                    Duration.ofMinutes(1),
                    Idempotency.IDEMPOTENT,
                    host -> host.instance().address());
            assertThat(called).isEqualTo(HostPort.parse("10.0.0.8:8080"));
            assertThat(copy.discover("fast-payment").instances()).hasSize(1);
        }
    }

    @Test
    void inferWithoutANode() {
        Path shop = Path.of("..", "examples", "shop");
        Ontology ontology = new OntologyReader().read(shop.resolve("shop.ttl")).ontology();
        Description acme = Description.read(shop.resolve("acme.ttl"));
        Model model = Reasoning.rdfs().infer(List.of(ontology), List.of(acme));

        boolean isPayment = model.getResource(acme.provider().value())
                .hasProperty(RDF.type, model.getResource("https://shop.example/ns#payment"));
        assertThat(isPayment).isTrue();
    }

    private static void watch(RegistryClient registry) {
        // [watch]
        Watch watch = registry.watch(List.of("cards"), peers -> System.out.println(peers.instances()));
        // [end]
        watch.close();
    }

    @Test
    void instanceWatch() throws Exception {
        try (RegistryClient registry = RegistryClient.connect(TestClients.patient(node))) {
            registry.register("cards", "10.0.0.5:8080");
            // [instance watch]
            InstanceWatch cards = InstanceWatch.trustingEmptyLists(
                    registry, CallTarget.named("cards"), instances -> System.out.println("cards: " + instances));
            List<Instance> first = cards.first().toCompletableFuture().get(1, TimeUnit.MINUTES);
            // [end]
            cards.close();
            assertThat(first).extracting(Instance::address).containsExactly(HostPort.parse("10.0.0.5:8080"));
        }
    }

    @Test
    void operatorsCalls() {
        try (RegistryClient registry = RegistryClient.connect(TestClients.patient(node))) {
            registry.register("cards", "10.0.0.5:8080");
            Instance instance = registry.discover("cards").instances().get(0);
            registry.setStatus(instance.id(), InstanceStatus.OUT_OF_SERVICE, "disk is full");
            registry.deregister(instance.id());
            List<String> entries = registry.allNames().names();
            assertThat(entries).isEmpty();
        }
    }

    @Test
    void freshness() {
        try (RegistryClient registry = RegistryClient.connect(TestClients.patient(node))) {
            registry.register("cards", "10.0.0.5:8080");
            ServicePeers found = registry.discover("cards");
            if (found.freshness().stale()) {
                System.out.println("as of " + found.freshness().age().toSeconds() + " s ago");
            }
            assertThat(found.freshness().stale()).isFalse();
        }
    }

    @Test
    void memory() {
        String address = TestNodes.address(node);
        // [memory]
        KeptConfig cache = KeptConfig.defaults().withRefreshEvery(Duration.ofSeconds(3));
        RegistryClient registry = RegistryClient.connect(
                RegistryClientConfig.defaults().withRegistries(address).withKept(cache));
        // [end]
        registry.close();
    }

    @Test
    void documentHoldsTheseExamples() throws IOException {
        Path docs = Path.of("..", "docs");
        String document = withoutIndent(Files.readString(docs.resolve("guides/java.md"))
                + Files.readString(docs.resolve("guides/jena.md"))
                + Files.readString(docs.resolve("reference/selectors.md"))
                + Files.readString(docs.resolve("reference/java-client.md")));
        String source = withoutIndent(Files.readString(
                Path.of("src", "test", "java", "io", "tagbahn", "client", "DocumentedExamplesTest.java")));
        int examples = 0;
        for (String part : source.split("\n// \\[", -1)) {
            int end = part.indexOf("]\n");
            if (end > 0 && !part.startsWith("end]")) {
                assertThat(document).as("example %s", part.substring(0, end)).contains(part.substring(end + 2));
                examples++;
            }
        }
        assertThat(examples).isEqualTo(9);
    }

    private static String withoutIndent(String text) {
        return text.replaceAll("(?m)^ +", "").replace("\r", "");
    }
}
