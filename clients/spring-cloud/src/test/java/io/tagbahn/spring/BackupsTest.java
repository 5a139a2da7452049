// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.tagbahn.client.Registration;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.client.TestProviders;
import io.tagbahn.client.calls.BreakerConfig;
import io.tagbahn.server.node.RegistryCluster;
import io.tagbahn.testsupport.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientException;

/** Requests to the cheapest provider, which stays registered whatever happens to it. */
class BackupsTest {

    private static final String LOST = "lost";
    private static final BreakerConfig BREAKER = BreakerConfig.defaults();
    private static final int BEST_PORT = FreePorts.next();
    private static final List<HttpServer> servers = new ArrayList<>();

    private static volatile int bestStatus;
    private static HttpServer best;
    private static RegistryCluster cluster;
    private static RegistryClient registry;
    /** The client of the best provider after its restart. */
    private static RegistryClient restarted;

    private static ConfigurableApplicationContext application;
    private static RestClient client;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        cluster = RegistryCluster.start(folder, 1, Map.of("lease.min", "10m", "lease.default", "10m"));
        registry = TestClients.connect(cluster.addresses());
        restarted = TestClients.connect(cluster.addresses());
        best = serve("best", BEST_PORT, () -> bestStatus);
        TestProviders.register(registry, "acme", "0.0005", BEST_PORT);
        TestProviders.register(registry, "giro", "2", serve("backup"));
        TestProviders.register(registry, "post", "3", serve("stable"));
        TestProviders.registerCanary(registry, "post", "3", serve("canary"));
        TestProviders.register(registry, "rival", "3", serve("rival"));
        Path settings = Files.writeString(folder.resolve("shop.yaml"), """
                tagbahn.discovery.selections:
                  cheapest: {sparql: '%1$s'}
                  tiny-fee: {sparql: '%1$s', bind: {fee: 0.0005}}
                  versions: {sparql: '%1$s', bind: {fee: 3}}
                  tied: {sparql: '%1$s', bind: {fee: 3}, ties: true}
                """.formatted(
                        Files.writeString(folder.resolve("cheapest.rq"), TestProviders.CHEAPEST)));
        application = Shop.consumer(
                cluster.addresses(), "--spring.config.import=file:" + settings, "--tagbahn.read-timeout=1m");
        client = application.getBean(RestClient.Builder.class).build();
    }

    @AfterAll
    static void stop() {
        application.close();
        servers.forEach(server -> server.stop(0));
        registry.close();
        restarted.close();
        cluster.close();
    }

    @BeforeEach
    void awaitRecovery() {
        bestStatus = 200;
        await().untilAsserted(() -> assertThat(answers("cheapest", 5)).containsOnly("best"));
    }

    private static int serve(String name) throws IOException {
        return serve(name, 0, () -> 200).getAddress().getPort();
    }

    private static HttpServer serve(String name, int port, IntSupplier status) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.getResponseHeaders().set("Connection", "close");
                exchange.sendResponseHeaders(status.getAsInt(), name.length());
                exchange.getResponseBody().write(name.getBytes(StandardCharsets.UTF_8));
            }
        });
        server.start();
        servers.add(server);
        return server;
    }

    private static String answer(String selection) {
        try {
            return String.valueOf(client.post()
                    .uri("http://" + selection + "/charge")
                    .retrieve()
                    .body(String.class));
        } catch (RestClientException e) {
            return LOST;
        }
    }

    private static List<String> answers(String selection, int count) {
        return Stream.generate(() -> answer(selection)).limit(count).toList();
    }

    @Test
    void killedProviderLosesOneRequestAndGetsThemBackWhenItRecovers() throws IOException {
        best.stop(0);

        List<String> answers = new ArrayList<>();
        await().pollInterval(Duration.ofMillis(100))
                .until(() -> answers.add(answer("cheapest")) && answers.size() == 25);
        best = serve("best", BEST_PORT, () -> bestStatus);

        assertThat(answers.subList(1, answers.size())).containsOnly("backup");
        assertThat(application.getBean(DiscoveryClient.class).getInstances("cheapest"))
                .singleElement()
                .matches(host -> host.getPort() == BEST_PORT);
        awaitRecovery();
    }

    @Test
    void anotherServiceAtTheAddressOfACrashedProviderGetsNoRequests() throws IOException {
        best.stop(0);
        await().during(Duration.ofMillis(500)).until(() -> answer("cheapest").equals("backup"));

        Registration registration = restarted.register("refunds", "127.0.0.1:" + BEST_PORT);
        HttpServer refunds = serve("refunds", BEST_PORT, () -> 200);
        List<String> answers = new ArrayList<>();
        await().pollInterval(Duration.ofMillis(100))
                .until(() -> answers.add(answer("cheapest")) && answers.size() == 25);
        refunds.stop(0);
        best = serve("best", BEST_PORT, () -> bestStatus);
        TestProviders.register(restarted, "acme", "0.0005", BEST_PORT);

        assertThat(answers).containsOnly("backup");
        awaitRecovery();
        registration.deregister();
    }

    @ParameterizedTest
    @ValueSource(ints = {429, 503})
    void failingProviderLosesOnlyTheRequestsThatOpenAndProbeItsBreaker(int status) {
        bestStatus = status;
        long beganNanos = System.nanoTime();

        List<String> answers = answers("cheapest", 30);

        int probes = (int) Duration.ofNanos(System.nanoTime() - beganNanos).dividedBy(BREAKER.openFor());
        assertThat(answers).containsOnly(LOST, "backup");
        assertThat(Collections.frequency(answers, LOST)).isLessThanOrEqualTo(BREAKER.failuresInRow() + probes);
    }

    @Test
    void errorOfTheCallerMovesNoRequest() {
        bestStatus = 404;

        assertThat(answers("cheapest", 10)).containsOnly(LOST);
    }

    @Test
    void canaryGetsItsWeightsShareAndAnotherProviderTiesOnlyOnRequest() {
        List<String> answers = answers("versions", 100);

        assertThat(answers).containsOnly("stable", "canary");
        assertThat(Collections.frequency(answers, "canary")).isBetween(17, 23);
        assertThat(answers("tied", 30)).containsOnly("stable", "canary", "rival");
    }

    @Test
    void smallNumberInYamlMatchesADecimal() {
        assertThat(answer("tiny-fee")).isEqualTo("best");
    }
}
