// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.NameResolverRegistry;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.tagbahn.client.LeaseConfig;
import io.tagbahn.client.OntologyFile;
import io.tagbahn.client.Registration;
import io.tagbahn.client.RegistrationListener;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.TestClients;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.Iri;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.server.node.RegistryCluster;
import io.tagbahn.testing.SteadyCalls;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** gRPC channels to registered services, over real sockets. */
class TagbahnNameResolverTest {

    private static final Logger log = LoggerFactory.getLogger(TagbahnNameResolverTest.class);
    private static final Duration DRAIN = Duration.ofSeconds(1);

    @TempDir
    private Path folder;

    private RegistryCluster cluster;
    private RegistryClient registry;
    private final List<AutoCloseable> opened = new ArrayList<>();

    @BeforeEach
    void start() {
        cluster = RegistryCluster.start(folder, 1);
        registry = RegistryClient.connect(TestClients.config()
                .withRegistries(cluster.addresses())
                .withLease(LeaseConfig.defaults().withDuration(Duration.ofSeconds(3))));
        System.setProperty("tagbahn.registry", cluster.addresses());
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
        registry.close();
        cluster.close();
        System.clearProperty("tagbahn.registry");
    }

    private RegisteredServer serve(String service, String name, List<Tag> tags, Map<String, String> metadata) {
        Server server = WhoService.start(name);
        opened.add(server::shutdownNow);
        Instance instance = Instance.of(new ServiceName(service), HostPort.parse("127.0.0.1:" + server.getPort()))
                .withMetadata(metadata);
        RegisteredServer registered = RegisteredServer.of(registry, server, instance, tags, DRAIN);
        registered.registration().registered().toCompletableFuture().join();
        return registered;
    }

    private ManagedChannel channel(String target) {
        return channel(target, "round_robin");
    }

    private ManagedChannel channel(String target, String policy) {
        ManagedChannel channel = Grpc.newChannelBuilder(target, InsecureChannelCredentials.create())
                .defaultLoadBalancingPolicy(policy)
                .build();
        opened.add(0, () -> channel.shutdownNow().awaitTermination(5, TimeUnit.SECONDS));
        return channel;
    }

    private static Set<String> answering(ManagedChannel channel, int calls) {
        Set<String> servers = new HashSet<>();
        for (int i = 0; i < calls; i++) {
            servers.add(WhoService.ask(channel));
        }
        return servers;
    }

    private RegisteredServer serveWithFee(String name, int fee) {
        String facts = "<urn:shop:%s> a <urn:shop:payment> ; <urn:shop:fee> %d .".formatted(name, fee);
        return serve(
                name,
                name,
                Description.read("facts.ttl", facts.getBytes(StandardCharsets.UTF_8))
                        .tags(),
                Map.of());
    }

    private ManagedChannel channel(String target, TagbahnSelection selection) {
        ManagedChannel channel = Grpc.newChannelBuilder(target, InsecureChannelCredentials.create())
                .defaultLoadBalancingPolicy("tagbahn_weighted")
                .setNameResolverArg(TagbahnSelection.KEY, selection)
                .build();
        opened.add(0, () -> channel.shutdownNow().awaitTermination(5, TimeUnit.SECONDS));
        return channel;
    }

    @org.junit.jupiter.api.Tag("extended")
    @Test
    void channelFollowsASelectionAndLosesNoCallWhenTheCheapestProviderLeaves() throws InterruptedException {
        RegisteredServer acme = serveWithFee("acme", 1);
        serveWithFee("giro", 2);
        SemanticCopy copy = SemanticCopy.of(registry, Reasoning.rdfs().withTags());
        copy.awaitReady(Duration.ofMinutes(1));
        TagbahnSelection cheapest = TagbahnSelection.of(
                copy, SparqlSelector.parse("SELECT ?provider { ?provider <urn:shop:fee> ?fee } ORDER BY ?fee LIMIT 1"));
        ManagedChannel byQuery = channel("tagbahn:///payment", cheapest);
        ManagedChannel byConcept =
                channel("tagbahn:///payment", TagbahnSelection.of(copy, MatchQuery.parse("<urn:shop:payment>")));
        await().until(() -> answering(byConcept, 10).equals(Set.of("acme", "giro")));
        assertThat(answering(byQuery, 10)).containsExactly("acme");

        CompletableFuture<Void> left = CompletableFuture.runAsync(acme.registration()::close);
        await().pollInterval(Duration.ofMillis(1))
                .until(() -> answering(byQuery, 20).equals(Set.of("giro")));
        left.join();

        for (String target : List.of(TagbahnTarget.concept("payment"), "tagbahn:///payment?namespace=prod")) {
            assertThatThrownBy(() -> channel(target, cheapest)).hasMessageContaining("use the target tagbahn:///NAME");
        }
    }

    @org.junit.jupiter.api.Tag("extended")
    @Test
    void channelLeavesTheBestProviderWhenItsCertificateExpires() {
        serveWithFee("acme", 1);
        serveWithFee("giro", 2);
        Instant expiry = Instant.now().plusSeconds(2);
        SparqlSelector certified = SparqlSelector.parse(
                        "SELECT ?provider { ?provider <urn:shop:fee> ?fee FILTER (?fee > 1 || NOW() < ?until) } ORDER BY ?fee")
                .with("until", expiry);
        SemanticCopy copy = SemanticCopy.of(registry, Reasoning.rdfs().withTags());
        ManagedChannel channel = channel("tagbahn:///payment", TagbahnSelection.of(copy, certified));

        await().until(() -> answering(channel, 4).contains("giro"));

        assertThat(Instant.now()).isAfter(expiry);
        assertThat(answering(channel, 4)).containsExactly("giro");
    }

    @Test
    void callsByNameReachTheCurrentInstances() {
        serve("books", "a", List.of(), Map.of());
        ManagedChannel channel = channel("tagbahn:///books");
        assertThat(answering(channel, 4)).containsExactly("a");

        serve("books", "b", List.of(), Map.of());
        await().until(() -> answering(channel, 6).equals(Set.of("a", "b")));
    }

    @org.junit.jupiter.api.Tag("extended")
    @Test
    void lastInstanceGetsCallsAfterItsLeaseHasExpired() {
        Server server = WhoService.start("a");
        opened.add(server::shutdownNow);
        Instance books = Instance.of(new ServiceName("books"), HostPort.parse("127.0.0.1:" + server.getPort()));
        Consumer<Duration> register = lease -> registry.advertise(
                new RegisterRequest(books, List.of(), Optional.of(lease), RegisterMode.REPLACE, OptionalLong.empty()));
        register.accept(Duration.ofHours(1));

        ManagedChannel channel = channel("tagbahn:///books");
        assertThat(answering(channel, 1)).containsExactly("a");

        register.accept(Duration.ofSeconds(1));
        await().untilAsserted(() ->
                assertThatThrownBy(() -> registry.discover("books")).isInstanceOf(NoPeersAvailable.class));

        await().during(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(answering(channel, 1)).containsExactly("a"));
    }

    @Test
    void weightedPolicyGivesEachConnectedInstanceItsShare() {
        serve("books", "stable", List.of(), Map.of());
        Server server = WhoService.start("canary");
        opened.add(server::shutdownNow);
        Instance canary = Instance.of(new ServiceName("books"), HostPort.parse("127.0.0.1:" + server.getPort()));
        var registration = registry.register(canary.withWeight(25), List.of());
        ManagedChannel channel = channel("tagbahn:///books", "tagbahn_weighted");
        await().untilAsserted(() -> assertThat(canaryCalls(channel)).isBetween(17L, 23L));

        registration.update(canary.withWeight(300));
        await().untilAsserted(() -> assertThat(canaryCalls(channel)).isBetween(72L, 78L));

        server.shutdownNow();
        await().ignoreExceptions().until(() -> canaryCalls(channel) == 0);
    }

    private static long canaryCalls(ManagedChannel channel) {
        return Stream.generate(() -> WhoService.ask(channel))
                .limit(100)
                .filter("canary"::equals)
                .count();
    }

    @org.junit.jupiter.api.Tag("extended")
    @Test
    void serviceIsCalledByConcept() throws Exception {
        Path works = Files.writeString(
                folder.resolve("works.ttl"),
                "<http://example.org/Book> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <http://example.org/#Work> .",
                StandardCharsets.UTF_8);
        registry.ontologies().put(OntologyFile.read(new Iri("http://example.org/works"), works));
        serve("bookshop", "a", List.of(Tag.parse("http://example.org/Book")), Map.of());
        serve("other", "b", List.of(Tag.parse("http://example.org/Other")), Map.of());

        assertThat(answering(channel(TagbahnTarget.concept("http://example.org/#Work")), 4))
                .containsExactly("a");
        assertThat(answering(channel("tagbahn:///?concept=http://example.org/%23Work"), 4))
                .containsExactly("a");
    }

    @Test
    void serviceWithoutInstancesIsUnavailableWithAReason() {
        ManagedChannel channel = channel("tagbahn://" + cluster.addresses() + "/nobody");
        assertThatThrownBy(() -> WhoService.ask(channel)).isInstanceOfSatisfying(StatusRuntimeException.class, e -> {
            assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
            assertThat(e.getStatus().getDescription()).contains("no live instance of nobody");
        });
    }

    @Test
    void callsFailWhileNoInstanceIsListedAndResumeWhenOneReturns() throws Exception {
        Registration a = serve("books", "a", List.of(), Map.of()).registration();
        List<ManagedChannel> channels = List.of(
                channel("tagbahn:///books", "round_robin"),
                channel("tagbahn:///books", "tagbahn_weighted"),
                channel("tagbahn:///books", "pick_first"));
        channels.forEach(channel -> awaitOutcome(channel, "a"));

        a.updateAsync(a.instance().withStatus(InstanceStatus.DRAINING))
                .toCompletableFuture()
                .join();
        channels.forEach(channel -> awaitOutcome(channel, "UNAVAILABLE: no live instance of books"));
        a.updateAsync(a.instance().withStatus(InstanceStatus.UP))
                .toCompletableFuture()
                .join();
        channels.forEach(channel -> awaitOutcome(channel, "a"));

        a.close(); // the server keeps running
        channels.forEach(channel -> awaitOutcome(channel, "UNAVAILABLE: no live instance of books"));
        List<Future<String>> waiting =
                channels.stream().map(WhoService::askWhenReady).toList();
        serve("books", "b", List.of(), Map.of());
        for (Future<String> call : waiting) {
            assertThat(call.get()).isEqualTo("b");
        }
    }

    @Test
    void noPolicyCallsAnInstanceOfWeightZero() {
        Registration a = serve("books", "a", List.of(), Map.of()).registration();
        List<ManagedChannel> channels = Stream.of("round_robin", "tagbahn_weighted", "pick_first")
                .map(policy -> channel("tagbahn:///books", policy))
                .toList();
        channels.forEach(channel -> awaitOutcome(channel, "a"));

        a.update(a.instance().withWeight(0));
        channels.forEach(channel -> awaitOutcome(channel, "UNAVAILABLE: every live instance of books has weight 0"));

        serve("books", "b", List.of(), Map.of());
        for (ManagedChannel channel : channels) {
            awaitOutcome(channel, "b");
            assertThat(answering(channel, 10)).containsExactly("b");
        }
    }

    /** Waits for less than the 30 s for which a suspect list retains its instances. */
    private static void awaitOutcome(ManagedChannel channel, String expected) {
        await().atMost(Duration.ofSeconds(20))
                .untilAsserted(() -> assertThat(outcome(channel)).isEqualTo(expected));
    }

    private static String outcome(ManagedChannel channel) {
        try {
            return WhoService.ask(channel);
        } catch (StatusRuntimeException e) {
            return String.valueOf(e.getMessage());
        }
    }

    @Test
    void callsFailIfTheRegistryWasNeverReachedButSurviveAnOutage() {
        RegisteredServer server = serve("books", "a", List.of(), Map.of());
        ManagedChannel known = channel("tagbahn:///books");
        assertThat(answering(known, 2)).containsExactly("a");

        cluster.kill(0);
        assertThat(answering(known, 20)).containsExactly("a");
        assertThatThrownBy(() -> WhoService.ask(channel("tagbahn:///books")))
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        e -> assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE));

        cluster.start(0);
        await().ignoreExceptions().until(() -> !registry.discover("books").degraded());
        assertThat(answering(known, 20)).containsExactly("a");
        server.close();
    }

    @Test
    void channelUsesTheInstancesServiceConfig() {
        // No call can meet this timeout.
        String config = "{\"methodConfig\":[{\"name\":[{\"service\":\"Who\"}],\"timeout\":\"0.000000001s\"}]}";
        serve("slow", "a", List.of(), Map.of("grpc.service-config", config));
        assertThatThrownBy(() -> WhoService.ask(channel("tagbahn:///slow")))
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        e -> assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED));
    }

    @org.junit.jupiter.api.Tag("extended")
    @Test
    void noCallFailsWhileServersComeAndGo() {
        RegisteredServer running = serve("books", "v0", List.of(), Map.of());
        ManagedChannel channel = channel("tagbahn:///books");
        try (SteadyCalls calls = new SteadyCalls(() -> WhoService.ask(channel))) {
            for (int version = 1; version <= 4; version++) {
                String name = "v" + version;
                RegisteredServer next = serve("books", name, List.of(), Map.of());
                await().until(() -> calls.answersByServer().containsKey(name));
                running.close();
                running = next;
            }
            log.info("servers were replaced four times: {}", calls.summary());
            assertThat(calls.failures()).isEmpty();
            assertThat(calls.answers()).isGreaterThan(100);
        }
    }

    @Test
    void outOfServiceInstanceIsNoLongerCalled() {
        RegisteredServer a = serve("books", "a", List.of(), Map.of());
        serve("books", "b", List.of(), Map.of());
        ManagedChannel channel = channel("tagbahn:///books");
        await().until(() -> answering(channel, 6).equals(Set.of("a", "b")));

        registry.setStatus(a.registration().id(), InstanceStatus.OUT_OF_SERVICE, Optional.of("a test"));
        await().until(() -> answering(channel, 6).equals(Set.of("b")));
    }

    @Test
    void instanceIsCalledOnItsNamedPort() {
        Server server = WhoService.start("a");
        opened.add(server::shutdownNow);
        Instance instance = Instance.of(new ServiceName("mixed"), HostPort.parse("127.0.0.1:1"))
                .withNamedPorts(Map.of("grpc", server.getPort()));
        registry.register(instance, List.of(), RegistrationListener.NONE);
        assertThat(answering(channel("tagbahn:///mixed"), 2)).containsExactly("a");
    }

    @Test
    void targetsWithoutASchemeAreLeftToDns() {
        NameResolverRegistry resolvers = NameResolverRegistry.getDefaultRegistry();
        TagbahnNameResolverProvider given = TagbahnNameResolverProvider.of(registry);
        resolvers.register(given);
        opened.add(() -> resolvers.deregister(given));

        assertThat(resolvers.getDefaultScheme()).isEqualTo("dns");
        assertThat(resolvers.getProviderForScheme("tagbahn")).isSameAs(given);
    }

    @Test
    void hostNamesAreResolvedAgainAfterFailureAndOnRefresh() {
        for (String address : List.of("a.test:1", "b.test:1")) {
            Instance instance = Instance.of(new ServiceName("named"), HostPort.parse(address));
            registry.register(instance, List.of(), RegistrationListener.NONE)
                    .registered()
                    .toCompletableFuture()
                    .join();
        }
        Map<String, String> dns = new ConcurrentHashMap<>(Map.of("a.test", "10.0.0.1"));
        try (TestingChannel channel = new TestingChannel(cluster.addresses(), "tagbahn:///named", dns)) {
            assertThat(channel.nextAddresses()).containsExactly("/10.0.0.1:1");

            dns.put("b.test", "10.0.0.2");
            channel.passTime();
            assertThat(channel.nextAddresses()).containsExactly("/10.0.0.1:1", "/10.0.0.2:1");

            channel.refresh(); // unchanged addresses are not reported again
            dns.put("b.test", "10.0.0.3");
            channel.refresh();
            assertThat(channel.nextAddresses()).containsExactly("/10.0.0.1:1", "/10.0.0.3:1");

            dns.clear();
            channel.refresh();
            assertThat(channel.nextError().getDescription()).contains("cannot resolve the host name");
        }
    }
}
