// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.sun.net.httpserver.HttpServer;
import io.tagbahn.client.OntologyFile;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.Iri;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.RankedInstance;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.node.RegistryCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClient;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.http.MediaType;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientResponseException;
import org.springframework.web.reactive.function.client.WebClient;

/**
 * Spring Cloud's conventions, in a gateway that starts before its registry. Runs on Spring Boot 3 here, and on Spring
 * Boot 4 in the module spring-cloud-boot4-test.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
class ConventionsTest {

    /** Less than the 25 s between the balancer's health checks, and than the 35 s of its cache. */
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private static final List<String> BALANCERS =
            List.of("weighted", "same-instance-preference", "request-based-sticky-session", "subset", "health-check");

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final AtomicInteger healthChecks = new AtomicInteger();
    private RegistryCluster cluster;
    private RegistryClient registry;
    private ConfigurableApplicationContext gateway;
    private String healthWithoutRegistry;
    private Path settings;
    private String first;
    private String second;

    /** Records its registration events, and has a balancer of its own for one service. */
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @LoadBalancerClient(name = "custom", configuration = CustomBalancer.class)
    static class Application {
        private final List<String> events = new CopyOnWriteArrayList<>();

        @Bean
        @LoadBalanced
        RestClient.Builder balanced() {
            return RestClient.builder();
        }

        /** The balancer's health checks need this bean, which Spring Boot 4 provides only in a separate module. */
        @Bean
        WebClient.Builder healthChecks() {
            return WebClient.builder();
        }

        /** Injects the registry by its full type. */
        @Bean
        String registryType(ServiceRegistry<TagbahnRegistration> registrations) {
            return registrations.getClass().getSimpleName();
        }

        @EventListener
        void registering(InstancePreRegisteredEvent event) {
            events.add("registering " + event.getRegistration().getServiceId());
        }

        @EventListener(InstanceRegisteredEvent.class)
        void registered() {
            events.add("registered");
        }
    }

    static class CustomBalancer {
        @Bean
        ServiceInstanceListSupplier instances(ConfigurableApplicationContext context) {
            return ServiceInstanceListSupplier.builder()
                    .withDiscoveryClient()
                    .withCaching()
                    .withHints()
                    .build(context);
        }
    }

    @BeforeAll
    void start(@TempDir Path folder) throws IOException {
        first = startServer("first");
        second = startServer("second");
        cluster = open(RegistryCluster.start(folder, 1));
        cluster.stop(0);
        settings = Files.writeString(folder.resolve("gateway.properties"), "tagbahn.registration.enabled=true");
        List<String> arguments = new ArrayList<>(List.of(
                "--spring.main.sources=" + nettyServer(),
                "--tagbahn.token=",
                "--tagbahn.registration.service-name=gateway",
                "--tagbahn.discovery.timeout=500ms",
                "--spring.cloud.loadbalancer.clients.weighted-shares.configurations=weighted",
                "--tagbahn.discovery.heartbeat-interval=100ms",
                "--tagbahn.discovery.meanings.anything=http://example.org/Anything",
                "--management.endpoints.web.exposure.include=health,serviceregistry,refresh",
                "--spring.config.import=file:" + settings,
                "--tagbahn.registration.concepts=http://example.org/Entrance",
                "--spring.cloud.discovery.client.simple.instances.freight[0].uri=http://" + second,
                "--management.endpoint.health.show-details=always",
                "--spring.cloud.gateway.server.webflux.discovery.locator.enabled=true"));
        BALANCERS.forEach(name ->
                arguments.add("--spring.cloud.loadbalancer.clients.%s.configurations=%s".formatted(name, name)));
        gateway = open(Shop.run(
                Application.class,
                WebApplicationType.REACTIVE,
                cluster.addresses(),
                "none",
                arguments.toArray(String[]::new)));
        healthWithoutRegistry = routed("actuator/health");
        cluster.start(0);
        registry = open(TestClients.connect(cluster.addresses()));
        eventually(() -> assertThat(listed()).contains("gateway"));
    }

    /**
     * Returns the factory of the server that a gateway runs on. Spring Boot would prefer Tomcat, which other tests need. But Reactor may
     * interrupt the thread that writes the actuator's response, and Tomcat then drops the connection.
     */
    private static String nettyServer() {
        return SpringBootVersion.getVersion().startsWith("3.")
                ? "org.springframework.boot.web.embedded.netty.NettyReactiveWebServerFactory"
                : "org.springframework.boot.reactor.netty.NettyReactiveWebServerFactory";
    }

    /** Loads a concept, and registers the first server under a narrower one. */
    private void offer(String concept) throws IOException {
        String iri = "http://example.org/" + concept;
        Path file = Files.writeString(
                settings.resolveSibling(concept + ".ttl"),
                "<%s-by-air> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <%s> .".formatted(iri, iri));
        registry.ontologies().put(OntologyFile.read(new Iri(iri + "/ontology"), file));
        registry.register(concept + "-planes", first, iri + "-by-air");
    }

    private <T extends AutoCloseable> T open(T resource) {
        opened.push(resource);
        return resource;
    }

    private String startServer(String name) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            if (exchange.getRequestURI().getPath().equals("/actuator/health")) {
                healthChecks.incrementAndGet();
            }
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(name.getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        server.start();
        opened.push(() -> server.stop(0));
        return "127.0.0.1:" + server.getAddress().getPort();
    }

    @AfterAll
    void stop() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    @Test
    void gatewayAddsRoutesForServicesButNotForTags() {
        registry.register("ledger", first, "emea");

        eventually(() -> assertThat(routed("ledger/who")).isEqualTo("first"));
        assertThat(listed()).contains("ledger").doesNotContain("emea");
        assertThat(routed("emea/who")).isEqualTo("404");
    }

    @Test
    void upperCaseIdFindsAServiceInAnyCaseUnlessOneHasThatName() {
        registry.register("wallets", first);
        registry.register("GiftCards", first);
        registry.register("iban", first);
        registry.register("IBAN", second);

        eventually(() -> assertThat(balanced("WALLETS")).isEqualTo("first"));
        eventually(() -> assertThat(balanced("GIFTCARDS")).isEqualTo("first"));
        eventually(() -> assertThat(balanced("IBAN")).isEqualTo("second"));
        eventually(() -> assertThat(instances("Wallets")).isEmpty());
        assertThat(listed()).doesNotContain("WALLETS", "GIFTCARDS");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "weighted",
                "same-instance-preference",
                "request-based-sticky-session",
                "subset",
                "health-check",
                "custom"
            })
    void balancerLeavesADrainingInstanceAtOnce(String service) {
        var leaving = registry.register(service, first);
        eventually(() -> assertThat(instances(service)).hasSize(1));
        eventually(() -> assertThat(balanced(service)).isEqualTo("first"));

        registry.register(service, second);
        registry.setStatus(leaving.id(), InstanceStatus.DRAINING);
        eventually(() -> assertThat(instances(service))
                .extracting(instance -> instance.getUri().getAuthority())
                .containsExactly(second));

        for (int i = 0; i < 4; i++) {
            assertThat(balanced(service)).isEqualTo("second");
        }
        if (service.equals("health-check")) {
            assertThat(healthChecks)
                    .as("the setting of a single client applies")
                    .hasPositiveValue();
        }
    }

    /** With Spring's configuration "weighted", the weights must not be applied a second time. */
    @ParameterizedTest
    @ValueSource(strings = {"shares", "weighted-shares"})
    void balancerGivesEachInstanceItsShare(String service) {
        registry.register(service, first);
        registry.register(
                Instance.of(new ServiceName(service), HostPort.parse(second))
                        .withWeight(25)
                        .withMetadata(Map.of("weight", "100")),
                List.of());
        eventually(() -> assertThat(instances(service)).hasSize(2));

        assertThat(Stream.generate(() -> balanced(service)).limit(50).filter("second"::equals))
                .hasSizeBetween(8, 12);
    }

    @Test
    void idThatNamesNoServiceFindsTheConceptOnceItIsLoaded() throws IOException {
        eventually(() -> assertThat(instances("delivery")).isEmpty());
        offer("delivery");

        eventually(() -> assertThat(balanced("delivery")).isEqualTo("first"));
        eventually(() -> assertThat(balanced("DELIVERY")).isEqualTo("first"));
        assertThat(instances("delivery")).hasSize(1);
        assertThat(reactiveInstances("delivery")).hasSize(1);
        assertThat(listed()).as("the gateway must not open a route").doesNotContain("delivery");
    }

    @Test
    void serviceHidesTheConceptOfItsNameUntilItDeregisters() throws IOException {
        offer("mail");
        eventually(() -> assertThat(balanced("mail")).isEqualTo("first"));

        var service = registry.register("mail", second);
        Instance up = service.instance();
        for (Instance unused : List.of(up.withWeight(0), up.withStatus(InstanceStatus.DRAINING))) {
            service.update(up);
            eventually(() -> assertThat(balanced("mail")).isEqualTo("second"));
            service.update(unused);
            eventually(() -> assertThat(instances("mail")).isEmpty());
        }

        service.close();
        eventually(() -> assertThat(balanced("mail")).isEqualTo("first"));
    }

    @Test
    void serviceOfAnotherDiscoveryClientHidesTheConcept() throws IOException {
        offer("freight");
        eventually(() -> assertThat(gateway.getBean(WatchedServices.class).instances("freight"))
                .hasSize(1));

        assertThat(balanced("freight")).isEqualTo("second");
        assertThat(Stream.concat(instances("freight").stream(), reactiveInstances("freight")))
                .extracting(instance -> instance.getUri().getAuthority())
                .containsExactly(second, second);
    }

    private Stream<ServiceInstance> reactiveInstances(String service) {
        return gateway.getBean(ReactiveDiscoveryClient.class)
                .getInstances(service)
                .toStream();
    }

    @Test
    void refreshUpdatesTheRegistrationAndNamesWhatNeedsARestart() throws IOException {
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        ((Logger) LoggerFactory.getLogger("io.tagbahn.spring.RegistrationRefresh")).addAppender(log);
        eventually(() -> assertThat(tagged("http://example.org/Entrance")).hasSize(1));

        refresh("weight=7", "metadata.version=2", "namedPorts.admin=9090", "tags[0]=beta", "host=10.0.0.9");

        eventually(() -> assertThat(tagged("beta")).singleElement().satisfies(instance -> {
            assertThat(instance.weight()).isEqualTo(7);
            assertThat(instance.metadata()).containsEntry("version", "2");
            assertThat(instance.namedPorts()).containsEntry("admin", 9090);
            assertThat(instance.host()).hasToString("127.0.0.1");
        }));
        assertThat(tagged("http://example.org/Entrance")).hasSize(1);
        assertThat(log.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .containsExactly("restart the application to apply the change of tagbahn.registration.host");

        assertThatThrownBy(() -> refresh("weight=-1")).isInstanceOf(RestClientResponseException.class);
        assertThat(tagged("beta")).extracting(Instance::weight).containsExactly(7);

        setStatus("OUT_OF_SERVICE");
        refresh();
        assertThat(routed("actuator/serviceregistry")).contains("OUT_OF_SERVICE");
        setStatus("UP");
        eventually(
                () -> assertThat(tagged("gateway")).extracting(Instance::weight).containsExactly(100));
        // This query is new to the client, which retains the instances of earlier results for a while after a restart.
        InstanceQuery beta =
                InstanceQuery.builder().all(List.of("gateway", "beta")).build();
        assertThat(registry.query(beta).instances()).isEmpty();
    }

    private void refresh(String... properties) throws IOException {
        Files.write(
                settings,
                Stream.concat(Stream.of("enabled=true"), Stream.of(properties))
                        .map("tagbahn.registration."::concat)
                        .toList());
        RestClient.create().post().uri(url("/actuator/refresh")).retrieve().toBodilessEntity();
    }

    private List<Instance> tagged(String tag) {
        return registry.query(InstanceQuery.builder().all(tag).build()).instances().stream()
                .map(RankedInstance::instance)
                .toList();
    }

    @Test
    void registrationIsABeanAndIsAnnounced() {
        Registration own = gateway.getBean(Registration.class);

        assertThat(own.getServiceId()).isEqualTo("gateway");
        assertThat(own.getUri()).hasToString(url(""));
        assertThat(gateway.getBean(Application.class).events).containsExactly("registering gateway", "registered");
    }

    @Test
    void actuatorRefusesAnUndefinedStatusAsABadRequest() {
        assertThatThrownBy(() -> setStatus("SLEEPY"))
                .isInstanceOfSatisfying(
                        RestClientResponseException.class,
                        error -> assertThat(error.getStatusCode().value()).isEqualTo(400));
        assertThat(routed("actuator/serviceregistry")).contains("UP");
    }

    @ParameterizedTest
    @CsvSource({"OUT_OF_SERVICE, UP", "DOWN, CANCEL_OVERRIDE", "starting, UP", "UNKNOWN, UP"})
    void actuatorTakesTheInstanceOutOfServiceAndBack(String status, String back) {
        eventually(() -> assertThat(instances("gateway")).hasSize(1));

        setStatus(status);
        assertThat(routed("actuator/serviceregistry")).contains("OUT_OF_SERVICE");
        eventually(() -> assertThat(instances("gateway")).isEmpty());

        setStatus(back);
        eventually(() -> assertThat(instances("gateway")).hasSize(1));
    }

    private void setStatus(String status) {
        RestClient.create()
                .post()
                .uri(url("/actuator/serviceregistry"))
                .contentType(MediaType.APPLICATION_JSON)
                .body("{\"status\":\"" + status + "\"}")
                .retrieve()
                .toBodilessEntity();
    }

    @Test
    void applicationIsHealthyWithAndWithoutItsRegistry() {
        assertThat(healthWithoutRegistry)
                .contains("\"UNKNOWN\"", "\"registry\"")
                .doesNotContain("\"DOWN\"");
        assertThat(routed("actuator/health/discoveryComposite"))
                .contains("\"UP\"")
                .doesNotContain("UNKNOWN");
        eventually(() -> assertThat(routed("actuator/health/tagbahn")).contains("\"status\":\"UP\""));
    }

    private static void eventually(Runnable assertion) {
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(20))
                // The first list, or the balancer's first instance, has not arrived yet.
                .ignoreExceptionsMatching(error -> error instanceof NotReady || error instanceof IllegalStateException)
                .untilAsserted(assertion::run);
    }

    private List<String> listed() {
        return gateway.getBean(DiscoveryClient.class).getServices();
    }

    private List<ServiceInstance> instances(String service) {
        return gateway.getBean(DiscoveryClient.class).getInstances(service);
    }

    private String url(String path) {
        return "http://127.0.0.1:" + gateway.getEnvironment().getProperty("local.server.port") + path;
    }

    private String balanced(String service) {
        return get(gateway.getBean("balanced", RestClient.Builder.class).build(), "http://" + service + "/who");
    }

    private String routed(String path) {
        return get(RestClient.create(), url("/" + path));
    }

    /** Returns the body, or the status code of an error. */
    private static String get(RestClient client, String url) {
        try {
            return String.valueOf(client.get().uri(url).retrieve().body(String.class));
        } catch (RestClientResponseException e) {
            return String.valueOf(e.getStatusCode().value());
        }
    }
}
