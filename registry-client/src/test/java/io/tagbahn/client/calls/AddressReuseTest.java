// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.client.TestProviders;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.Scope;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.TokenLimits;
import io.tagbahn.model.TokenRequest;
import io.tagbahn.model.TokenRule;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.server.access.Token;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.RegistryCluster;
import io.tagbahn.server.node.TestNodes;
import io.tagbahn.server.node.disk.TokenInbox;
import io.tagbahn.testsupport.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A provider crashes while it stays registered, and then another service or the provider itself listens at its address. */
@Tag("extended")
final class AddressReuseTest {

    private static final String LOST = "lost";
    private static final CallTarget ACME = CallTarget.named("acme");

    /** No heartbeat is due during a test, as if the provider's process had gone. */
    private static final Map<String, String> LONG_LEASES = Map.of("lease.min", "10m", "lease.default", "10m");

    /** Longer than an open breaker waits for its probe. */
    private static final Duration PROBED_WITHIN =
            BreakerConfig.defaults().openFor().plusSeconds(1);

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final int port = FreePorts.next();
    private final String address = "127.0.0.1:" + port;

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    private <T extends AutoCloseable> T own(T resource) {
        resources.push(resource);
        return resource;
    }

    private RegistryClient connect(Node node) {
        return own(TestClients.connect(TestNodes.address(node)));
    }

    private HttpServer serve(String name, int at) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), at), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.getResponseHeaders().set("Connection", "close");
                exchange.sendResponseHeaders(200, name.length());
                exchange.getResponseBody().write(name.getBytes(UTF_8));
            }
        });
        server.start();
        resources.push(() -> server.stop(0));
        return server;
    }

    private static String pay(HttpCaller payments) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://payments/charge"))
                .POST(BodyPublishers.ofString("1"))
                .build();
        try {
            return payments.send(request, BodyHandlers.ofString()).body();
        } catch (CallFailure e) {
            return LOST;
        }
    }

    /** Returns a caller that has called the provider, and has seen it crash. */
    private HttpCaller afterCrash(Caller caller, String meanwhile) throws IOException {
        HttpCaller payments = own(HttpCaller.of(caller));
        HttpServer acme = serve("acme", port);
        await().until(() -> pay(payments).equals("acme"));
        acme.stop(0);
        assertAnswers(payments, meanwhile, Duration.ofMillis(500));
        return payments;
    }

    private static void assertAnswers(HttpCaller payments, String expected, Duration during) {
        Stream.Builder<String> answers = Stream.builder();
        long endNanos = System.nanoTime() + during.toNanos();
        await().until(() -> {
            answers.add(pay(payments));
            return System.nanoTime() - endNanos >= 0;
        });
        assertThat(answers.build()).containsOnly(expected);
    }

    @Test
    void anotherServiceGetsNoPaymentAndTheRestartedProviderGetsThemBack(@TempDir Path folder) throws IOException {
        String nodes = own(RegistryCluster.start(folder, 3, LONG_LEASES)).addresses();
        RegistryClient registry = own(TestClients.connect(nodes));
        TestProviders.register(registry, "acme", "1", port);
        TestProviders.register(
                registry, "giro", "2", serve("giro", 0).getAddress().getPort());
        HttpCaller payments = afterCrash(Caller.of(registry, SparqlSelector.parse(TestProviders.CHEAPEST)), "giro");

        HttpServer refunds = serve("refunds", port);
        own(TestClients.connect(nodes)).register("refunds", address);
        assertAnswers(payments, "giro", PROBED_WITHIN);

        refunds.stop(0);
        serve("acme", port);
        TestProviders.register(own(TestClients.connect(nodes)), "acme", "1", port);
        await().until(() -> pay(payments).equals("acme"));
    }

    @Test
    void serviceThatListensFirstLosesThePaymentsOnceItRegisters() throws IOException {
        Node node = own(TestNodes.start(LONG_LEASES));
        RegistryClient registry = connect(node);
        registry.register("acme", address);
        HttpCaller payments = afterCrash(Caller.of(registry, ACME), LOST);
        serve("refunds", port);
        await().until(() -> pay(payments).equals("refunds"));

        connect(node).register("refunds", address);

        await().until(() -> pay(payments).equals(LOST));
        assertAnswers(payments, LOST, PROBED_WITHIN);
    }

    @Test
    void retainedSoleHostIsNotReadmitted() throws IOException {
        RegistryClient registry = connect(own(TestNodes.start(Map.of("lease.min", "2s", "lease.default", "2s"))));
        Instance acme = Instance.of(new ServiceName("acme"), HostPort.parse(address));
        Caller caller = Caller.of(registry, ACME);
        registry.advertise(new RegisterRequest(
                acme, List.of(), Optional.of(Duration.ofSeconds(2)), RegisterMode.REPLACE, OptionalLong.empty()));
        HttpCaller payments = afterCrash(caller, LOST);
        await().until(() -> registry.inventory().find(List.of(acme.id())).isEmpty());

        serve("refunds", port);
        registry.register("refunds", address);

        assertAnswers(payments, LOST, PROBED_WITHIN);
        assertThat(caller.hosts()).hasSize(1);
    }

    @Test
    void limitedTokenIsProtectedInAFallbackFromAServiceThatItMayNotSee(@TempDir Path folder) throws IOException {
        Token.Created first = Token.bootstrap(Optional.empty(), Instant.now(), new SecureRandom());
        TokenInbox.of(folder).put(first.token());
        Node node = own(TestNodes.start(
                folder,
                Map.of("access.mode", "tokens", "cluster.plain", "true", "lease.min", "10m", "lease.default", "10m")));
        RegistryClient operator = own(RegistryClient.connect(
                TestClients.patient(node).withToken(first.toNewToken(List.of()).token())));
        Namespace staging = new Namespace("staging");
        await().ignoreExceptions()
                .untilAsserted(() -> operator.namespaces().put(new NamespaceInfo(staging, List.of())));
        operator.namespaces().put(new NamespaceInfo(new Namespace("preview"), List.of(staging)));
        operator.inNamespace(staging).register("acme", address);
        TokenRule rule = new TokenRule(
                Set.of(Scope.READ),
                List.of("preview"),
                new TokenLimits(List.of("acme"), List.of(), List.of(), List.of()));
        String token = operator.tokens()
                .create(TokenRequest.of(rule, Optional.empty(), Optional.empty()))
                .token();
        HttpCaller payments = afterCrash(
                Caller.of(own(RegistryClient.connect(TestClients.patient(node).withToken(token))), ACME), LOST);

        HttpServer refunds = serve("refunds", port);
        operator.register("refunds", address);
        assertAnswers(payments, LOST, PROBED_WITHIN);

        refunds.stop(0);
        serve("acme", port);
        operator.inNamespace(staging).register("acme", address);
        await().until(() -> pay(payments).equals("acme"));
    }

    @Test
    void servicesThatShareAnAddressAreCalledAfterARestart() throws IOException {
        Node node = own(TestNodes.start(LONG_LEASES));
        RegistryClient registry = connect(node);
        registry.register("acme", address);
        registry.registerPersistent(Instance.of(new ServiceName("legacy"), HostPort.parse(address)), List.of());
        registry.register("receipts", address);
        HttpCaller legacy = afterCrash(Caller.of(registry, CallTarget.named("legacy")), LOST);
        HttpCaller unchanged = afterCrash(Caller.of(registry, ACME), LOST);

        RegistryClient restarted = connect(node);
        restarted.register("receipts", address);
        serve("acme", port);
        await().until(() -> pay(unchanged).equals("acme"));
        assertAnswers(unchanged, "acme", Duration.ofSeconds(1));

        restarted.register("acme", address);
        assertAnswers(unchanged, "acme", Duration.ofSeconds(1));
        await().until(() -> pay(legacy).equals("acme"));
    }

    @Test
    void providerThatListensLateIsNotDisplacedByItsSecondName() throws IOException, InterruptedException {
        RegistryClient registry = connect(own(TestNodes.start(LONG_LEASES)));
        registry.register("acme", address);
        HttpCaller payments = own(HttpCaller.of(Caller.of(registry, ACME)));
        assertThat(payments.awaitReady(PATIENCE)).isTrue();
        assertThat(pay(payments)).isEqualTo(LOST);

        registry.register("receipts", address);
        serve("acme", port);

        await().until(() -> pay(payments).equals("acme"));
        assertAnswers(payments, "acme", Duration.ofMillis(500));
    }

    @Test
    void hostWhoseHeartbeatIsLateIsNotDisplacedByAServiceThatWasThereBefore() throws IOException {
        RegistryClient registry = connect(own(TestNodes.start(Map.of())));
        registry.register("receipts", address);
        Instance acme = Instance.of(new ServiceName("acme"), HostPort.parse(address));
        Duration lease = Duration.ofSeconds(4);
        registry.advertise(
                new RegisterRequest(acme, List.of(), Optional.of(lease), RegisterMode.REPLACE, OptionalLong.empty()));
        HttpCaller payments = afterCrash(Caller.of(registry, ACME), LOST);

        serve("acme", port);

        await().until(() -> pay(payments).equals("acme"));
        assertAnswers(payments, "acme", lease.plusSeconds(1));
    }

    @Test
    void restartedProviderIsCalledWhileTheRegistryIsDown() throws IOException {
        Node node = own(TestNodes.start(LONG_LEASES));
        RegistryClient registry = connect(node);
        registry.registerPersistent(Instance.of(new ServiceName("acme"), HostPort.parse(address)), List.of());
        HttpCaller payments = afterCrash(Caller.of(registry, ACME), LOST);

        node.close();
        serve("acme", port);

        await().until(() -> pay(payments).equals("acme"));
    }
}
