// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.tagbahn.client.LeaseConfig;
import io.tagbahn.client.Registration;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.client.TestProviders;
import io.tagbahn.model.HealthCheck;
import io.tagbahn.model.HealthProbe;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.ListedInstance;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import io.tagbahn.testsupport.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A sole provider that is hidden until its check passes restarts, or only registers again. */
@org.junit.jupiter.api.Tag("extended")
class WarmingProviderTest {

    private static final List<Tag> TAGS = Description.read(
                    "acme.ttl", "PREFIX : <urn:shop:> :acme a :payment ; :fee 1 .".getBytes(StandardCharsets.UTF_8))
            .tags();
    private static final SparqlSelector SELECTOR = SparqlSelector.parse(TestProviders.CHEAPEST);

    @TempDir
    private Path folder;

    private final int nodePort = FreePorts.next();
    private final AtomicBoolean isWarm = new AtomicBoolean(true);
    private final AtomicInteger probes = new AtomicInteger();
    private final AtomicInteger callsWhileWarming = new AtomicInteger();
    private final Semaphore probeGate = new Semaphore(1);
    private Node node;
    private HttpServer server;
    private RegistryClient registry;
    private Instance instance;

    @BeforeEach
    void start() throws IOException {
        node = TestNodes.start(folder.resolve("first"), nodePort, Map.of());
        registry = RegistryClient.connect(
                TestClients.patient(node).withLease(LeaseConfig.defaults().withDuration(Duration.ofSeconds(6))));
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            probeGate.acquireUninterruptibly();
            probeGate.release();
            boolean warm = isWarm.get();
            if (exchange.getRequestURI().getPath().equals("/ready")) {
                probes.incrementAndGet();
            } else if (!warm) {
                callsWhileWarming.incrementAndGet();
            }
            exchange.sendResponseHeaders(warm ? 200 : 503, -1);
            exchange.close();
        });
        server.start();
        instance = Instance.of(
                        new ServiceName("cards"),
                        HostPort.parse("127.0.0.1:" + server.getAddress().getPort()))
                .withCheck(HealthCheck.of(new HealthProbe.Http("/ready", ""))
                        .every(HealthCheck.INTERVAL_MIN)
                        .withHiddenUntilPass());
    }

    @AfterEach
    void stop() {
        registry.close();
        node.close();
        server.stop(0);
    }

    private static int call(HttpCaller caller) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://cards/charge"))
                .timeout(PATIENCE)
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        return caller.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    private InstanceStatus listedStatus() {
        List<ListedInstance> found = registry.inventory().find(List.of(instance.id()));
        return found.isEmpty()
                ? InstanceStatus.DRAINING
                : found.get(0).instance().status();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void successorGetsNoCallUntilItsOwnCheckPasses(boolean hasPredecessorFailed) {
        // The predecessor's lease outlasts the test.
        registry.advertise(new RegisterRequest(
                instance, TAGS, Optional.of(Duration.ofHours(1)), RegisterMode.REPLACE, OptionalLong.empty()));
        CallerConfig config =
                CallerConfig.defaults().withSpread(SpreadConfig.defaults().withKeepWhenEmpty(Duration.ofHours(1)));
        try (HttpCaller caller = HttpCaller.of(Caller.of(registry, SELECTOR, config))) {
            await().ignoreException(NoHosts.class).until(() -> call(caller) == 200);
            if (hasPredecessorFailed) {
                isWarm.set(false);
                await().until(() -> listedStatus() == InstanceStatus.OUT_OF_SERVICE);
            }

            isWarm.set(false);
            registry.register(instance, TAGS);
            assertThat(listedStatus()).isEqualTo(InstanceStatus.OUT_OF_SERVICE);
            int earlierProbes = probes.get();
            await().until(() -> probes.get() >= earlierProbes + 4);
            await().untilAsserted(() -> assertThatThrownBy(() -> call(caller)).isInstanceOf(NoHosts.class));
            callsWhileWarming.set(0);
            int laterProbes = probes.get();
            await().until(() -> {
                assertThatThrownBy(() -> call(caller)).isInstanceOf(NoHosts.class);
                return probes.get() >= laterProbes + 4;
            });

            isWarm.set(true);
            await().ignoreException(NoHosts.class).until(() -> call(caller) == 200);
            assertThat(callsWhileWarming).hasValue(0);
        }
    }

    private Instance checkedHourly() {
        HealthCheck check = instance.check().orElseThrow();
        return instance.withCheck(check.every(HealthCheck.INTERVAL_MAX).withTimeout(HealthCheck.TIMEOUT_MAX));
    }

    @Test
    void runningProviderThatRegistersAgainIsHiddenOnlyIfItsProbeFails() {
        isWarm.set(false);
        Registration registration = registry.register(checkedHourly(), TAGS);
        await().until(() -> probes.get() > 0);
        isWarm.set(true);
        await().until(() -> listedStatus() == InstanceStatus.UP);

        probeGate.acquireUninterruptibly();
        try {
            registration.updateTags("urn:other");
            assertThat(listedStatus()).isEqualTo(InstanceStatus.UP);

            node.close();
            node = TestNodes.start(folder.resolve("empty"), nodePort, Map.of());
            await().ignoreExceptionsInstanceOf(RegistryException.class)
                    .until(() -> listedStatus() != InstanceStatus.DRAINING);
            assertThat(listedStatus()).isEqualTo(InstanceStatus.UP);
            isWarm.set(false);
        } finally {
            probeGate.release();
        }
        await().until(() -> listedStatus() == InstanceStatus.OUT_OF_SERVICE);
    }

    @Test
    void successorOfAFailingProviderIsListedOnlyOnceItPasses() {
        Instance plain = instance.withCheck(
                HealthCheck.of(new HealthProbe.Http("/ready", "")).every(HealthCheck.INTERVAL_MIN));
        isWarm.set(false);
        registry.advertise(
                new RegisterRequest(plain, TAGS, Optional.empty(), RegisterMode.REPLACE, OptionalLong.empty()));
        await().until(() -> listedStatus() == InstanceStatus.OUT_OF_SERVICE);

        registry.register(plain, TAGS);

        assertThat(listedStatus()).isEqualTo(InstanceStatus.OUT_OF_SERVICE);
        isWarm.set(true);
        await().until(() -> listedStatus() == InstanceStatus.UP);
    }
}
