// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.OntologyFile;
import io.tagbahn.client.Registration;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.client.internal.runtime.Demand;
import io.tagbahn.model.CallerRow;
import io.tagbahn.model.CallersQuery;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.Iri;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.NotReady;
import io.tagbahn.server.node.RegistryCluster;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.composite.reactive.ReactiveCompositeDiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.client.discovery.health.DiscoveryClientHealthIndicator;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.web.client.ResourceAccessException;
import org.springframework.web.client.RestClient;
import reactor.core.publisher.Hooks;

/** Spring Boot applications with a registry, over real sockets. */
class SpringCloudTest {

    private static final String DRAIN = "--tagbahn.registration.drain=700ms";

    @TempDir
    private Path folder;

    private RegistryCluster cluster;
    private RegistryClient registry;
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    /** Errors that Reactor would log because no subscriber receives them. */
    private final Queue<Throwable> dropped = new ConcurrentLinkedQueue<>();

    @BeforeEach
    void start() {
        Hooks.onErrorDropped(dropped::add);
        cluster = RegistryCluster.start(folder, 1);
        registry = TestClients.connect(cluster.addresses());
    }

    @AfterEach
    void stop() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
        registry.close();
        cluster.close();
        Hooks.resetOnErrorDropped();
        assertThat(dropped).isEmpty();
    }

    private ConfigurableApplicationContext provider(String version, String... more) {
        ConfigurableApplicationContext context = Shop.provider(cluster.addresses(), version, more);
        opened.push(context);
        await().until(() -> context.getBean(TagbahnServiceRegistry.class).kept().stream()
                .allMatch(each -> each.grant().isPresent() && each.instance().status() == InstanceStatus.UP));
        return context;
    }

    private ConfigurableApplicationContext consumer(String... more) {
        ConfigurableApplicationContext context = Shop.consumer(cluster.addresses(), more);
        opened.push(context);
        return context;
    }

    private static String ask(ConfigurableApplicationContext consumer, String url) {
        return consumer.getBean(RestClient.Builder.class)
                .build()
                .get()
                .uri(url)
                .retrieve()
                .body(String.class);
    }

    @Tag("extended")
    @Test
    void applicationIsRegisteredFromItsPropertiesAndFoundByBothClients() {
        provider(
                "a",
                "--tagbahn.locality.zone=z1",
                "--tagbahn.registration.tags[0]=http://example.org/Shop",
                "--tagbahn.registration.metadata.colour=red",
                "--tagbahn.registration.weight=7",
                "--tagbahn.registration.secure=true",
                "--management.server.port=0");
        ConfigurableApplicationContext consumer = consumer();

        Instance instance = requireNonNull(registry.tagDiscover("http://example.org/Shop")
                        .instances()
                        .get("http://example.org/Shop"))
                .get(0);
        assertThat(instance.serviceName()).hasToString("shop");
        assertThat(instance.namedPorts()).containsKey("management");
        List<ServiceInstance> found = consumer.getBean(DiscoveryClient.class).getInstances("shop");
        assertThat(found).singleElement().satisfies(one -> {
            assertThat(one.getInstanceId()).isEqualTo(instance.id().toString());
            assertThat(one.getUri()).hasToString("https://127.0.0.1:" + instance.port());
            assertThat(one.isSecure()).isTrue();
            assertThat(one.getMetadata())
                    .containsEntry("zone", "z1")
                    .containsEntry("colour", "red")
                    .containsEntry("weight", "7");
        });
        ReactiveDiscoveryClient reactive = consumer.getBean(ReactiveDiscoveryClient.class);
        assertThat(reactive.getInstances("shop").collectList().block(PATIENCE)).hasSameElementsAs(found);
        assertThat(reactive.getServices().collectList().block(PATIENCE)).containsExactly("shop");
        assertThat(consumer.getBean(DiscoveryClient.class).getServices()).containsExactly("shop");
        assertThat(consumer.getBean(DiscoveryClient.class).getInstances("nobody"))
                .isEmpty();
    }

    @Tag("extended")
    @Test
    void loadBalancerCallsCurrentInstancesByNameAndByConcept() throws Exception {
        Path works = Files.writeString(
                folder.resolve("works.ttl"),
                "<http://example.org/Bookshop> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <http://example.org/Shop> .",
                StandardCharsets.UTF_8);
        registry.ontologies().put(OntologyFile.read(new Iri("http://example.org/shops"), works));
        ConfigurableApplicationContext a = provider("a", DRAIN, "--tagbahn.registration.concepts=Bookshop");
        ConfigurableApplicationContext consumer = consumer("--tagbahn.discovery.meanings.anyshop=Shop");
        await().until(() ->
                !consumer.getBean(DiscoveryClient.class).getInstances("anyshop").isEmpty());
        assertThat(ask(consumer, "http://shop/who")).isEqualTo("a");
        assertThat(ask(consumer, "http://anyshop/who")).isEqualTo("a");

        provider("b");
        await().until(() -> ask(consumer, "http://shop/who").equals("b"));
        a.close();
        assertThat(ask(consumer, "http://shop/who")).isEqualTo("b");
        assertThat(ask(consumer, "http://shop/who")).isEqualTo("b");
        assertThat(consumer.getBean(DiscoveryClient.class).getServices()).contains("shop", "anyshop");
    }

    @Test
    void loadBalancerStaysInItsZoneIfConfigured() {
        provider("near", "--tagbahn.locality.zone=z1");
        provider("far", "--tagbahn.locality.zone=z2");
        ConfigurableApplicationContext consumer =
                consumer("--tagbahn.locality.zone=z1", "--spring.cloud.loadbalancer.configurations=zone-preference");
        for (int i = 0; i < 6; i++) {
            assertThat(ask(consumer, "http://shop/who")).isEqualTo("near");
        }
    }

    @Test
    void applicationIsNotDiscoverableWhileItRefusesTraffic() {
        ConfigurableApplicationContext a = provider("a");
        assertThat(registry.discover("shop").instances()).hasSize(1);

        AvailabilityChangeEvent.publish(a, ReadinessState.REFUSING_TRAFFIC);
        assertThatThrownBy(() -> registry.discover("shop")).isInstanceOf(NoPeersAvailable.class);

        AvailabilityChangeEvent.publish(a, ReadinessState.ACCEPTING_TRAFFIC);
        assertThat(registry.discover("shop").instances()).hasSize(1);
    }

    @Tag("extended")
    @Test
    void applicationDrainsAndDeregistersBeforeItsServerStops() {
        ConfigurableApplicationContext a = provider("a", DRAIN);
        String direct = "http://" + registry.discover("shop").instances().get(0).address() + "/who";
        provider("b");
        ConfigurableApplicationContext consumer = consumer();
        await().until(() -> ask(consumer, "http://shop/who").equals("a"));

        Thread closing = new Thread(a::close, "closing");
        closing.start();
        await().pollInterval(Duration.ofMillis(5))
                .until(() -> consumer.getBean(DiscoveryClient.class)
                                .getInstances("shop")
                                .size()
                        == 1);
        assertThat(RestClient.create().get().uri(direct).retrieve().body(String.class))
                .as("still served, by its address")
                .isEqualTo("a");
        assertThat(ask(consumer, "http://shop/who")).isEqualTo("b");
        assertThat(ask(consumer, "http://shop/who")).isEqualTo("b");
        await().until(() -> !closing.isAlive());
        assertThat(registry.discover("shop").instances()).hasSize(1);
        assertThatThrownBy(
                        () -> RestClient.create().get().uri(direct).retrieve().body(String.class))
                .isInstanceOf(ResourceAccessException.class);
    }

    @Test
    void supersededApplicationStandsByAndReturnsWithItsOwnData() {
        TagbahnHealthIndicator health = provider(
                        "a", "--tagbahn.registration.lease=3s", "--tagbahn.registration.metadata.colour=red")
                .getBean(TagbahnHealthIndicator.class);
        Registration successor = supersede();
        await().until(() -> health.health().getDetails().containsValue("STANDBY"));
        assertThat(health.health().getStatus()).isEqualTo(Status.UNKNOWN);

        successor.close();

        await().until(() -> health.health().getStatus().equals(Status.UP));
        assertThat(awaitShop().metadata()).containsEntry("colour", "red");
    }

    @Test
    void supersededApplicationIsDownIfStandbyIsOff() {
        TagbahnHealthIndicator health = provider(
                        "a", "--tagbahn.registration.lease=3s", "--tagbahn.registration.standby=false")
                .getBean(TagbahnHealthIndicator.class);
        supersede();
        await().until(() -> health.health().getStatus().equals(Status.DOWN));
        assertThat(health.health().getDetails()).containsValue("SUPERSEDED");
    }

    private Registration supersede() {
        return registry.register("shop", awaitShop().address().toString());
    }

    private Instance awaitShop() {
        return await().ignoreException(NoPeersAvailable.class)
                .until(() -> registry.discover("shop").instances(), found -> !found.isEmpty())
                .get(0);
    }

    private boolean isGone() {
        try {
            return registry.discover("shop").instances().isEmpty();
        } catch (NoPeersAvailable e) {
            return true;
        }
    }

    @Tag("extended")
    @Test
    void outageKeepsTheLastInstancesAndReportsHealthUnknown() {
        ConfigurableApplicationContext provider = provider("a");
        ConfigurableApplicationContext consumer = consumer(
                "--tagbahn.discovery.timeout=300ms",
                "--tagbahn.discovery.heartbeat-interval=100ms",
                "--spring.cloud.discovery.client.simple.instances.legacy[0].uri=" + uri(provider));
        await().ignoreException(NotReady.class)
                .until(() -> ask(consumer, "http://shop/who").equals("a"));
        assertThat(consumer.getBean(DiscoveryClient.class).getServices()).containsExactly("shop", "legacy");
        HealthIndicator health = consumer.getBean(TagbahnHealthIndicator.class);
        await().until(() -> health.health().getStatus().equals(Status.UP));

        cluster.kill(0);
        assertThat(ask(consumer, "http://shop/who")).isEqualTo("a");
        await().until(() -> health.health().getStatus().equals(Status.UNKNOWN));
        assertThat(provider.getBean(DiscoveryClientHealthIndicator.class).health())
                .as("Spring Cloud's own indicator, whose DOWN would restart the application")
                .extracting(Health::getStatus)
                .isEqualTo(Status.UP);
        assertThatThrownBy(() -> consumer.getBean(DiscoveryClient.class).getInstances("another"))
                .isInstanceOf(NotReady.class)
                .hasMessageContaining("another");
        assertThatThrownBy(() -> ask(consumer, "http://another/who")).isInstanceOf(NotReady.class);

        assertThat(ask(consumer, "http://legacy/who")).as("a static instance").isEqualTo("a");
        assertThat(consumer.getBean(DiscoveryClient.class).getInstances("legacy"))
                .hasSize(1);
        assertThat(consumer.getBean(ReactiveDiscoveryClient.class)
                        .getInstances("legacy")
                        .toIterable())
                .hasSize(1);
        assertThat(consumer.getBean(DiscoveryClient.class).getServices()).containsExactly("shop", "legacy");
    }

    @Test
    void firstListingWaitsForTheRegistry() {
        CompletableFuture<List<String>> listed = listDuringAnOutage(
                consumer("--tagbahn.discovery.meanings.anyshop=Shop", "--tagbahn.discovery.heartbeat-interval=1h"));

        cluster.start(0);

        assertThat(listed).succeedsWithin(PATIENCE).isEqualTo(List.of("anyshop"));
    }

    @Test
    void firstListingEndsWhenTheClientIsClosed() {
        ConfigurableApplicationContext consumer =
                consumer("--tagbahn.discovery.timeout=1h", "--tagbahn.discovery.heartbeat-interval=1h");
        CompletableFuture<List<String>> listed = listDuringAnOutage(consumer);

        consumer.getBean(RegistryClient.class).close();

        assertThat(listed).succeedsWithin(PATIENCE).isEqualTo(List.of());
    }

    /** Stops the node, starts a listing, and returns it once its first read has failed. */
    private CompletableFuture<List<String>> listDuringAnOutage(ConfigurableApplicationContext consumer) {
        RegistryClient client = consumer.getBean(RegistryClient.class);
        cluster.stop(0);
        long failed = client.counters().failed();
        CompletableFuture<List<String>> listed = consumer.getBean(ReactiveDiscoveryClient.class)
                .getServices()
                .collectList()
                .toFuture();
        await().pollInterval(Duration.ofMillis(5)).until(() -> client.counters().failed() > failed);
        return listed;
    }

    @Test
    void unknownConceptIsNamedInsteadOfATimeout() {
        DiscoveryClient client = consumer(
                        "--tagbahn.discovery.timeout=300ms", "--tagbahn.discovery.meanings.typo=paymnt")
                .getBean(DiscoveryClient.class);
        await().untilAsserted(() -> assertThatThrownBy(() -> client.getInstances("typo"))
                .isInstanceOf(NotReady.class)
                .hasMessageContaining("'paymnt'"));
    }

    @Test
    void healthNamesAConceptUntilItIsOffered() throws Exception {
        TagbahnHealthIndicator health =
                provider("a", "--tagbahn.registration.concepts=Kiosk").getBean(TagbahnHealthIndicator.class);
        await().untilAsserted(() -> assertThat(health.health().getDetails())
                .containsKey("node")
                .hasEntrySatisfying(
                        "concept Kiosk", reason -> assertThat(reason).asString().contains("'Kiosk'")));
        assertThat(health.health().getStatus()).isEqualTo(Status.UNKNOWN);

        Path stalls = Files.writeString(
                folder.resolve("stalls.ttl"),
                "<http://example.org/Kiosk> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <http://example.org/Stall> .",
                StandardCharsets.UTF_8);
        registry.ontologies().put(OntologyFile.read(new Iri("http://example.org/stalls"), stalls));

        await().until(() -> health.health().getStatus().equals(Status.UP));
    }

    @Test
    void healthChecksDoNotCallTheRegistry() {
        ConfigurableApplicationContext provider = provider("a", "--tagbahn.discovery.heartbeat-interval=1h");
        RegistryClient client = provider.getBean(RegistryClient.class);
        long before = client.counters().calls();

        for (int i = 0; i < 100; i++) {
            assertThat(provider.getBean(TagbahnHealthIndicator.class).health().getDetails())
                    .containsValue("REGISTERED");
            assertThat(provider.getBean(DiscoveryClientHealthIndicator.class).health())
                    .isNotNull();
        }

        assertThat(client.counters().calls() - before).as("only heartbeats").isLessThan(50);
    }

    private static String uri(ConfigurableApplicationContext application) {
        return "http://127.0.0.1:" + application.getEnvironment().getProperty("local.server.port");
    }

    @Test
    void blockingClientWithALowerOrderTakesPrecedence() {
        provider("registered");
        ConfigurableApplicationContext fixed = provider("static", "--tagbahn.registration.service-name=other");
        ConfigurableApplicationContext consumer = consumer(
                "--tagbahn.discovery.order=1",
                "--spring.cloud.discovery.reactive.enabled=false",
                "--spring.cloud.discovery.client.simple.instances.shop[0].uri=" + uri(fixed));
        assertThat(ask(consumer, "http://shop/who")).isEqualTo("static");
        assertThat(ask(consumer, "http://other/who")).isEqualTo("static");
    }

    @Test
    void listenerIsToldOfNewServicesBesideAnotherAutoRegistration() {
        ConfigurableApplicationContext application = Shop.run(
                Listening.class,
                WebApplicationType.NONE,
                cluster.addresses(),
                "none",
                "--tagbahn.discovery.heartbeat-interval=100ms");
        opened.push(application);
        Set<Object> values = application.getBean(Listening.class).values;
        await().until(() -> values.size() == 1);

        registry.register("books", "127.0.0.1:1");
        await().until(() -> values.size() == 2);
    }

    /** Collects the values of heartbeat events. Like an application with Eureka, it has a second auto-registration. */
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Listening {
        private final Set<Object> values = ConcurrentHashMap.newKeySet();

        @EventListener
        void heartbeat(HeartbeatEvent event) {
            values.add(event.getValue());
        }

        @Bean
        AutoServiceRegistration otherRegistration() {
            return new AutoServiceRegistration() {};
        }
    }

    @Test
    void watchLimitEvictsTheLeastRecentlyUsedService() {
        provider("a");
        ConfigurableApplicationContext consumer = consumer("--tagbahn.discovery.services-max=2");
        DiscoveryClient client = consumer.getBean(DiscoveryClient.class);
        for (String id : List.of("shop", "one", "two", "three", "shop")) {
            assertThat(client.getInstances(id)).hasSize(id.equals("shop") ? 1 : 0);
            assertThat(consumer.getBean(WatchedServices.class).size()).isLessThanOrEqualTo(2);
        }
    }

    @Test
    void anApplicationStartsBeforeItsRegistry() {
        cluster.stop(0);
        ConfigurableApplicationContext a = Shop.provider(cluster.addresses(), "a");
        opened.push(a);
        cluster.start(0);
        await().until(() -> !isGone());
    }

    @Test
    void applicationsOwnClientIsLeftAloneWhenDisabled() {
        ConfigurableApplicationContext off = Shop.withOwnClient(cluster.addresses(), "--tagbahn.enabled=false");
        opened.push(off);
        assertThat(off.getBeansOfType(RegistryClient.class)).containsOnlyKeys("own");
        assertThat(off.getBeanDefinitionNames()).noneMatch(name -> name.startsWith("tagbahn"));
    }

    @Test
    void nothingHappensWhenDisabled() {
        assertThat(consumer("--tagbahn.registration.enabled=false").getBeansOfType(TagbahnAutoRegistration.class))
                .isEmpty();
        ConfigurableApplicationContext off = consumer("--tagbahn.enabled=false");
        assertThat(off.getBeansOfType(RegistryClient.class)).isEmpty();
        ConfigurableApplicationContext quiet =
                Shop.provider(cluster.addresses(), "a", "--spring.cloud.discovery.enabled=false");
        opened.push(quiet);
        assertThat(quiet.getBeansOfType(TagbahnAutoRegistration.class)).isEmpty();
        assertThat(quiet.getBeansOfType(TagbahnDiscoveryClient.class)).isEmpty();
        assertThat(isGone()).isTrue();
    }

    @Test
    void goingThroughAllServicesShowsNoDemandForAny() {
        AtomicLong nanos = new AtomicLong();
        List.of("cards", "wallet").forEach(service -> registry.register(service, "127.0.0.1:80"));
        try (WatchedServices services = new WatchedServices(
                registry,
                new TagbahnProperties.Discovery(0, PATIENCE, 10, Map.of(), PATIENCE, Map.of()),
                new DefaultResourceLoader(),
                nanos::get)) {
            ReactiveDiscoveryClient client = new ReactiveCompositeDiscoveryClient(
                    new ArrayList<>(List.of(new TagbahnReactiveDiscoveryClient(registry, services, 0))));
            Runnable refreshRoutes = () -> assertThat(client.getServices()
                            .flatMap(id -> client.getInstances(id).collectList())
                            .collectList()
                            .block(PATIENCE))
                    .hasSize(2);
            refreshRoutes.run();

            nanos.addAndGet(Demand.IDLE_AFTER.toNanos());
            refreshRoutes.run();
            client.getInstances("wallet").blockLast(PATIENCE);
            List.of("cards", "wallet").forEach(service -> registry.register(service, "127.0.0.1:81")); // ends the polls

            await().untilAsserted(() -> assertThat(
                            registry.inventory().callers(CallersQuery.ALL).callers())
                    .filteredOn(CallerRow::watching)
                    .extracting(CallerRow::query)
                    .containsExactly("wallet"));
        }
    }
}
