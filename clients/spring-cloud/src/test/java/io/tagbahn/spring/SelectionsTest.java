// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.Registration;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.semantics.Description;
import io.tagbahn.server.node.RegistryCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.context.ConfigurableApplicationContext;

/** Service ids that stand for what Jena selects. */
@Tag("extended")
class SelectionsTest {

    private static final String QUERY = """
            PREFIX : <https://shop.example/ns#>
            SELECT ?provider { ?provider a :payment ; :settlementDays ?d ; :fee ?fee FILTER (?d <= ?maxDays) }
            ORDER BY ?fee LIMIT 1
            """;
    private static final String RULES = """
            @prefix : <https://shop.example/ns#> .
            [fast: (?method :settlementDays ?days) le(?days, 2) -> (?method rdfs:subClassOf :fast-payment)]
            """;

    @TempDir
    private static Path folder;

    private static RegistryCluster cluster;
    private static Path query;

    /** Starts much faster than an application with all of Spring's automatic configuration. */
    @ImportAutoConfiguration({TagbahnAutoConfiguration.class, TagbahnDiscoveryAutoConfiguration.class})
    static class OnlyDiscovery {}

    @BeforeAll
    static void start() throws IOException {
        cluster = RegistryCluster.start(folder, 1);
        query = Files.writeString(folder.resolve("cheapest.rq"), QUERY);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Registration provide(RegistryClient registry, String name, int days, int fee) {
        String facts = "@prefix : <https://shop.example/ns#> . :%s a :payment ; :settlementDays %d ; :fee %d ."
                .formatted(name, days, fee);
        Description description = Description.read("facts.ttl", facts.getBytes(StandardCharsets.UTF_8));
        return registry.register(
                Instance.of(new ServiceName(name), HostPort.parse(name + ".example:80")), description.tags());
    }

    @Test
    void loadBalancerFollowsSelectionsFromItsFirstRequest() throws IOException {
        Path settings = Files.writeString(folder.resolve("shop.yaml"), """
                tagbahn.discovery.services-max: 1
                tagbahn.discovery.selections:
                  fast-payment: {concept: 'https://shop.example/ns#fast-payment', reasoner: '%s'}
                  cheapest: {sparql: '%s', bind: {maxDays: 2}}
                """.formatted(
                        Files.writeString(folder.resolve("fast.rules"), RULES), query));
        try (RegistryClient registry = TestClients.connect(cluster.addresses())) {
            Registration acme = provide(registry, "acme", 1, 2);
            provide(registry, "giro", 2, 3);
            provide(registry, "slow", 9, 1);
            try (ConfigurableApplicationContext application = Shop.consumer(
                    cluster.addresses(), "--spring.config.import=file:" + settings, "--tagbahn.read-timeout=1m")) {
                LoadBalancerClient balancer = application.getBean(LoadBalancerClient.class);
                DiscoveryClient discovery = application.getBean(DiscoveryClient.class);
                assertThat(application.getBean(WatchedServices.class).instancesAsync("cheapest"))
                        .isCompleted();
                assertThat(balancer.choose("cheapest").getHost()).isEqualTo("acme.example");
                assertThat(discovery.getInstances("fast-payment"))
                        .extracting(ServiceInstance::getHost)
                        .containsExactlyInAnyOrder("acme.example", "giro.example");
                assertThat(discovery.getServices()).contains("cheapest", "fast-payment");

                acme.close();
                await().until(() -> balancer.choose("cheapest").getHost().equals("giro.example"));
            }
        }
    }

    @Test
    void loadBalancerLeavesTheBestProviderWhenItsCertificateExpires() throws IOException {
        Path certified = Files.writeString(
                folder.resolve("certified.rq"),
                "SELECT ?provider { ?provider <urn:cost> ?cost ; <urn:until> ?until FILTER (NOW() < ?until) } ORDER BY ?cost");
        try (RegistryClient registry = TestClients.connect(cluster.addresses())) {
            certify(registry, "dear", 2, Instant.now().plus(Duration.ofDays(1)));
            try (ConfigurableApplicationContext application = Shop.consumer(
                    cluster.addresses(),
                    "--tagbahn.discovery.selections.certified.sparql=" + certified,
                    "--tagbahn.read-timeout=1m")) {
                LoadBalancerClient balancer = application.getBean(LoadBalancerClient.class);
                AtomicReference<Instant> expiry = new AtomicReference<>();
                // A busy machine may not see a certificate before it expires, so each attempt gets a new one.
                await().pollInterval(Duration.ofSeconds(1)).until(() -> {
                    if (balancer.choose("certified").getHost().equals("cheap.example")) {
                        return true;
                    }
                    Instant until = Instant.now().plusSeconds(3);
                    expiry.set(until);
                    certify(registry, "cheap", 1, until);
                    return false;
                });

                await().until(() -> Instant.now().isAfter(expiry.get())
                        && balancer.choose("certified").getHost().equals("dear.example"));
                assertThat(registry.discover("cheap").instances()).hasSize(1);
            }
        }
    }

    private static void certify(RegistryClient registry, String name, int cost, Instant until) {
        String facts =
                "<urn:%s> a <urn:Supplier> ; <urn:cost> %d ; <urn:until> '%s'^^<http://www.w3.org/2001/XMLSchema#dateTime> ."
                        .formatted(name, cost, until);
        registry.advertise(new RegisterRequest(
                Instance.of(new ServiceName(name), HostPort.parse(name + ".example:80")),
                Description.read("facts.ttl", facts.getBytes(StandardCharsets.UTF_8))
                        .tags(),
                Optional.of(Duration.ofHours(1)),
                RegisterMode.REPLACE,
                OptionalLong.empty()));
    }

    @Test
    void lastInstanceStaysAfterItsLeaseHasExpired() {
        try (RegistryClient registry = TestClients.connect(cluster.addresses());
                ConfigurableApplicationContext application = Shop.consumer(
                        cluster.addresses(), "--tagbahn.read-timeout=1m", "--tagbahn.discovery.timeout=1m")) {
            Instance stock = Instance.of(new ServiceName("stock"), HostPort.parse("stock.example:80"));
            Consumer<Duration> register = lease -> registry.advertise(new RegisterRequest(
                    stock, List.of(), Optional.of(lease), RegisterMode.REPLACE, OptionalLong.empty()));
            register.accept(Duration.ofHours(1));

            LoadBalancerClient balancer = application.getBean(LoadBalancerClient.class);
            await().until(() -> balancer.choose("stock") != null);

            register.accept(Duration.ofSeconds(1));
            await().untilAsserted(() ->
                    assertThatThrownBy(() -> registry.discover("stock")).isInstanceOf(NoPeersAvailable.class));

            await().during(Duration.ofSeconds(1)).until(() -> balancer.choose("stock") != null);
        }
    }

    @Test
    void badSelectionFailsTheStartAndNamesItsProperty() {
        Map.of(
                        List.of("sparql=classpath:none.rq"), "selections.pay.sparql: classpath:none.rq: cannot read it",
                        List.of("sparql=" + query), "selections.pay.bind: ",
                        List.of("concept=payment", "reasoner=classpath:two-providers.ttl"), "selections.pay.reasoner: ",
                        List.of("concept=payment", "resoner=owl"), "selections.pay.resoner] were left unbound",
                        List.of("concept=payment", "bind.days=2"), "bind applies only to sparql",
                        List.of("concept=payment", "ties=true"), "ties applies only to sparql",
                        List.of("reasoner=owl"), "exactly one of concept and sparql")
                .forEach((keys, error) -> {
                    String[] arguments = keys.stream()
                            .map("--tagbahn.discovery.selections.pay."::concat)
                            .toArray(String[]::new);
                    assertThatThrownBy(() -> Shop.run(
                                    OnlyDiscovery.class,
                                    WebApplicationType.NONE,
                                    cluster.addresses(),
                                    "none",
                                    arguments))
                            .hasStackTraceContaining(error);
                });
    }
}
