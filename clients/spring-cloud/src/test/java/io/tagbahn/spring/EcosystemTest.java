// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.tagbahn.client.Registration;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.model.CallerRow;
import io.tagbahn.model.CallersQuery;
import io.tagbahn.model.ChangeOptions;
import io.tagbahn.model.ChangeVerdict;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceChange;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.OutcomeUnknown;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.node.RegistryCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientResponseException;

/**
 * The library beside Spring Cloud's static discovery client, load balancer and Gateway. Runs on Spring Boot 3 here, and
 * on Spring Boot 4 in the module spring-cloud-boot4-test.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EcosystemTest {

    /** Less than the 30 s for which a suspect list retains its instances. */
    private static final Duration PATIENCE = Duration.ofSeconds(25);

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private RegistryClient registry;
    private ConfigurableApplicationContext provider;
    private ConfigurableApplicationContext gateway;
    /** The address of a plain server that responds with "plain". */
    private String plain;

    @BeforeAll
    void start(@TempDir Path folder) throws IOException {
        RegistryCluster cluster = open(RegistryCluster.start(folder, 1));
        registry = open(TestClients.connect(cluster.addresses()));
        plain = startPlainServer();
        provider = open(Shop.provider(
                cluster.addresses(),
                "spring",
                "--management.server.port=0",
                "--management.server.address=127.0.0.1",
                "--management.endpoint.health.show-details=always"));
        gateway = open(Shop.gateway(
                cluster.addresses(),
                "--tagbahn.registration.service-name=gateway",
                "--tagbahn.discovery.timeout=20s",
                "--tagbahn.discovery.heartbeat-interval=100ms",
                "--spring.cloud.gateway.server.webflux.discovery.locator.enabled=true",
                "--spring.cloud.discovery.client.simple.instances.legacy[0].uri=http://" + plain,
                "--spring.cloud.discovery.client.simple.instances.moving[0].uri=http://" + plain));
    }

    private <T extends AutoCloseable> T open(T resource) {
        opened.push(resource);
        return resource;
    }

    private String startPlainServer() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write("plain".getBytes(StandardCharsets.UTF_8));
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
    void applicationRegistersItsPortsAndReportsItsHealth() {
        Instance shop = awaitInstance("shop");
        assertThat(shop.address()).hasToString(address(provider));
        assertThat(get("http://127.0.0.1:" + shop.namedPorts().get("management") + "/actuator/health/tagbahn"))
                .contains("\"status\":\"UP\"", "\"node\":\"node-0\"");

        Instance withOnePort = awaitInstance("gateway");
        assertThat(withOnePort.address()).hasToString(address(gateway));
        assertThat(withOnePort.namedPorts()).isEmpty();
    }

    private Instance awaitInstance(String service) {
        return await().atMost(PATIENCE)
                .ignoreException(NoPeersAvailable.class)
                .until(() -> registry.discover(service).instances(), list -> list.size() == 1)
                .get(0);
    }

    @Test
    void staticAndRegisteredInstancesAreBothCalled() {
        assertThat(balanced("legacy")).isEqualTo("plain");
        eventually(() -> routed("legacy"), "plain");
        eventually(() -> routed("shop"), "spring");
        assertThat(balanced("shop")).isEqualTo("spring");
    }

    @Test
    void registeredInstanceReplacesTheStaticOneUntilItDeregisters() {
        assertThat(balanced("moving")).isEqualTo("plain");
        Registration moved = registry.register("moving", address(provider));
        eventually(() -> balanced("moving"), "spring");
        moved.close();
        eventually(() -> balanced("moving"), "plain");
    }

    @Test
    void instanceOfWeightZeroIsNotCalled() {
        ServiceName name = new ServiceName("weighted");
        registry.register(Instance.of(name, HostPort.parse(plain)).withWeight(0), List.of());
        Registration weighty = registry.register("weighted", address(provider));
        eventually(() -> balanced("weighted"), "spring");
        for (int i = 0; i < 4; i++) {
            assertThat(balanced("weighted")).isEqualTo("spring");
        }

        weighty.close();
        await().atMost(PATIENCE)
                .untilAsserted(() ->
                        assertThatThrownBy(() -> balanced("weighted")).hasMessageContaining("No instances available"));
    }

    @Test
    void gatewayAddsAndRemovesRoutesAsServicesComeAndGo() {
        assertThat(routed("reviews")).isEqualTo("404");
        Registration reviews = registry.register("reviews", plain);
        eventually(() -> routed("reviews"), "plain");
        reviews.close();
        eventually(() -> routed("reviews"), "404");
    }

    @Test
    void aServiceThatOnlyTheLocatorWatchesIsRetiredWithAWaiverAndLeavesNobodyUnmet() {
        InstanceId coupons = registry.register("coupons", plain).instance().id();
        Registration refunds = registry.register("refunds", plain);
        await().atMost(PATIENCE)
                .ignoreException(OutcomeUnknown.class)
                .untilAsserted(() -> assertThat(callers())
                        .filteredOn(CallerRow::watching)
                        .map(CallerRow::query)
                        .contains("coupons"));
        eventually(() -> routed("refunds"), "plain");

        assertThat(drain(coupons, Set.of()).strandedCallers())
                .map(CallerRow::caller)
                .containsOnly("gateway");
        assertThat(drain(coupons, Set.of("gateway")).changed()).containsExactly(coupons);
        refunds.close();

        await().atMost(PATIENCE)
                .ignoreException(OutcomeUnknown.class)
                .untilAsserted(() -> assertThat(callers())
                        .filteredOn(CallerRow::unmet)
                        .flatMap(CallerRow::unavailableServices)
                        .contains("refunds")
                        .doesNotContain("coupons"));
    }

    private List<CallerRow> callers() {
        return registry.inventory().callers(CallersQuery.ALL).callers();
    }

    private ChangeVerdict drain(InstanceId id, Set<String> ignored) {
        ChangeOptions ifSafe = new ChangeOptions(false, true, Optional.empty(), ignored, false);
        InstanceChange.Action drain = new InstanceChange.SetStatus(InstanceStatus.DRAINING, Optional.empty());
        return registry.inventory().change(new InstanceChange(List.of(id), drain, ifSafe), PATIENCE);
    }

    private static void eventually(Supplier<String> call, String expected) {
        await().atMost(PATIENCE)
                .ignoreException(IllegalStateException.class) // the balancer has no instance yet
                .untilAsserted(() -> assertThat(call.get()).isEqualTo(expected));
    }

    private static String address(ConfigurableApplicationContext application) {
        return "127.0.0.1:" + application.getEnvironment().getProperty("local.server.port");
    }

    /** Calls a service with a {@code @LoadBalanced} client. */
    private String balanced(String service) {
        return get(gateway.getBean(RestClient.Builder.class).build(), "http://" + service + "/who");
    }

    /** Calls a service through the gateway. */
    private String routed(String service) {
        return get("http://" + address(gateway) + "/" + service + "/who");
    }

    private static String get(String url) {
        return get(RestClient.create(), url);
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
