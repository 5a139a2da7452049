// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.CallerMetrics;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The meters of a client and a caller, against a real node. */
@Tag("extended")
class ClientMetricsTest {

    private static final String ALIVE = "tagbahn.client.registration.alive";

    private static Node node;

    private final MeterRegistry meters = new SimpleMeterRegistry();

    @BeforeAll
    static void start(@TempDir Path folder) {
        node = TestNodes.startWithStoppedClock(folder);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().pollInterval(Duration.ofMillis(10)).ignoreExceptions().untilAsserted(assertion);
    }

    private double value(String name, String... tags) {
        return meters.get(name).tags(tags).meter().measure().iterator().next().getValue();
    }

    @Test
    void registrationIsAliveUntilItIsSupersededAndHasAGaugeUntilItIsClosed() {
        try (RegistryClient client = RegistryClient.connect(TestClients.patient(node)
                        .withLease(LeaseConfig.defaults().withDuration(Duration.ofSeconds(3))));
                RegistryClient successor = RegistryClient.connect(TestClients.patient(node));
                ClientMetrics metrics = new ClientMetrics(client, "shop")) {
            client.namespaces().put(new NamespaceInfo(new Namespace("staging"), List.of()));
            Registration earlier = client.register("books", "10.0.0.1:1");
            metrics.bindTo(meters);
            RegistryClient staging = client.inNamespace("staging");
            staging.register("books", "10.0.0.1:1");
            eventually(() -> assertThat(value(ALIVE, "namespace", "")).isEqualTo(1));
            eventually(() -> assertThat(value(ALIVE, "namespace", "staging")).isEqualTo(1));

            staging.close();
            successor.register("books", "10.0.0.1:1");

            eventually(() -> assertThat(earlier.state()).isEqualTo(RegistrationState.SUPERSEDED));
            eventually(() -> assertThat(meters.find(ALIVE).gauges()).hasSize(1));
            assertThat(value(ALIVE, "service", "books", "id", earlier.id().value()))
                    .isZero();
            earlier.close();
            eventually(() -> assertThat(meters.find(ALIVE).gauges()).isEmpty());
        }
    }

    @Test
    void outageShowsInTheAgeOfLookupsAndWatches() throws IOException {
        try (TcpProxy link = new TcpProxy(node.address());
                RegistryClient provider = RegistryClient.connect(TestClients.patient(node));
                RegistryClient client = RegistryClient.connect(TestClients.patient(link.address())
                        .withCall(
                                CallConfig.defaults().withReadTimeout(PATIENCE).withAttemptsMax(1)));
                ClientMetrics metrics = new ClientMetrics(client, "shop")) {
            metrics.bindTo(meters);
            provider.register("cards", "10.0.0.1:2");
            client.discover("cards");
            Watch closed = client.watch(List.of("cards"), peers -> {});
            client.watch(List.of("cards"), peers -> {});
            Timer staleAge = meters.get("tagbahn.client.stale.age").timer();
            assertThat(staleAge.count()).isZero();

            link.cut();

            Duration age = client.discover("cards").freshness().age();
            assertThat(staleAge.count()).isEqualTo(1);
            assertThat(staleAge.totalTime(TimeUnit.NANOSECONDS)).isPositive().isEqualTo((double) age.toNanos());
            assertThat(value("tagbahn.client.calls", "outcome", "failed")).isPositive();
            eventually(() -> assertThat(value("tagbahn.client.watches.stale")).isEqualTo(2));
            assertThat(value("tagbahn.client.watches.stale.age")).isPositive();
            closed.close();
            eventually(() -> assertThat(value("tagbahn.client.watches.stale")).isEqualTo(1));

            link.restore();

            eventually(() -> assertThat(value("tagbahn.client.watches.stale")).isZero());
            assertThat(value("tagbahn.client.watches.stale.age")).isZero();
        }
    }

    @Test
    void blockedMeterFilterDoesNotDelayRegistrations() {
        Semaphore proceed = new Semaphore(0);
        meters.config().meterFilter(new MeterFilter() {
            @Override
            public Meter.Id map(Meter.Id id) {
                if (id.getName().equals(ALIVE)) {
                    proceed.acquireUninterruptibly();
                }
                return id;
            }
        });
        try (RegistryClient client = RegistryClient.connect(TestClients.patient(node));
                ClientMetrics metrics = new ClientMetrics(client, "shop")) {
            metrics.bindTo(meters);
            try {
                Registration first = client.register("mail", "10.0.0.1:3");
                eventually(() -> assertThat(proceed.hasQueuedThreads()).isTrue());
                client.register("mail", "10.0.0.1:4");
                first.deregister();
            } finally {
                proceed.release(100);
            }
            eventually(() -> assertThat(value(ALIVE, "id", "mail/10.0.0.1:4")).isEqualTo(1));
        }
    }

    @Test
    void callerCountsOutcomesAndHosts() {
        try (Caller caller = Caller.of(
                        List.of(SimulatedClient.instance("cards", 1)),
                        CallTarget.named("cards"),
                        CallerConfig.defaults().withTimeout(PATIENCE));
                CallerMetrics metrics = new CallerMetrics(caller, "cards")) {
            metrics.bindTo(meters);

            caller.call(Idempotency.IDEMPOTENT, host -> "paid");
            caller.call(Idempotency.IDEMPOTENT, host -> "paid");
            assertThatThrownBy(() -> caller.call(Idempotency.IDEMPOTENT, host -> Integer.parseInt("two")))
                    .isInstanceOf(NumberFormatException.class);

            assertThat(value("tagbahn.caller.calls", "name", "cards", "outcome", "answered"))
                    .isEqualTo(2);
            assertThat(value("tagbahn.caller.calls", "outcome", "failed")).isEqualTo(1);
            assertThat(value("tagbahn.caller.attempts", "distance", "other")).isEqualTo(3);
            assertThat(value("tagbahn.caller.hosts", "state", "available")).isEqualTo(1);
            assertThat(value("tagbahn.caller.hosts", "state", "ejected")).isZero();
        }
        assertThat(meters.getMeters()).isEmpty();
    }

    @Test
    void manualListsEveryMeterAndClosingRemovesThem() throws IOException {
        PrometheusMeterRegistry prometheus = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        String page = Files.readString(Path.of("../docs/reference/client-metrics.md"));
        try (RegistryClient client = RegistryClient.connect(TestClients.patient(node));
                Caller caller = Caller.of(client, CallTarget.named("wallet"));
                ClientMetrics ofClient = new ClientMetrics(client, "shop");
                CallerMetrics ofCaller = new CallerMetrics(caller, "wallet")) {
            ofClient.bindTo(prometheus);
            ofCaller.bindTo(prometheus);
            client.register("wallet", "10.0.0.1:5");

            eventually(() -> assertThat(firstGroups("(?m)^# TYPE (\\w+?)(?:_max)? ", prometheus.scrape()))
                    .isEqualTo(firstGroups("(?m)^\\| `(\\w+)` \\|", page)));
        }
        assertThat(prometheus.getMeters()).isEmpty();
    }

    private static Set<String> firstGroups(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .collect(Collectors.toSet());
    }
}
