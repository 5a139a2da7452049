// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.client.TestShop.cheapest;
import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.tagbahn.client.calls.CallFailure;
import io.tagbahn.client.calls.CalledHost;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.HostRejected;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.client.calls.SpreadConfig;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ServiceName;
import io.tagbahn.semantics.Description;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Up to ten calls a second to the cheapest of two real HTTP servers, which stays registered whatever happens to it. */
@Tag("extended")
class BestProviderTest {

    private static final int HANG = 0;
    private static final int CALLS = 10;

    private final List<Backend> backends = new ArrayList<>();
    private Node node;
    private RegistryClient client;
    private Caller caller;
    private Backend best;
    private Backend backup;
    private int lastCall;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        node = TestNodes.start(folder);
        client = RegistryClient.connect(TestClients.patient(node));
        best = new Backend(":acme", 1, 100);
        backup = new Backend(":giro", 2, 100);
        caller = Caller.of(
                SemanticCopy.of(client, TestShop.rules("").withTags()),
                cheapest(1),
                CallerConfig.defaults().withSpread(SpreadConfig.defaults().withSlowStart(Duration.ZERO)));
        assertThat(lost(2)).isZero();
        assertThat(backup.executed).isEmpty();
    }

    @AfterEach
    void stop() {
        caller.close();
        client.close();
        node.kill();
        backends.forEach(backend -> backend.server.stop(0));
    }

    @Test
    void killedProviderLosesNoCall() {
        best.server.stop(0);

        assertThat(lost(CALLS)).isZero();
        assertThat(backup.executed).hasSize(CALLS);
    }

    @ParameterizedTest
    @ValueSource(ints = {429, 500, 503, HANG})
    void failingProviderLosesOnlyTheCallsThatOpenItsBreakerAndGetsItsCallsBack(int status) {
        best.status = status;

        // The five attempts that open the breaker take two calls, and each failed probe opens it again.
        assertThat(lost(CALLS))
                .isEqualTo(status == 429 ? 0 : 1 + caller.counters().breakersOpened());
        assertThat(backup.executed).isNotEmpty().doesNotContainAnyElementsOf(best.executed);

        best.status = 200;
        await().until(() -> lost(1) == 0 && best.executed.contains(lastCall));
        backup.executed.clear();
        assertThat(lost(3)).isZero();
        assertThat(backup.executed).isEmpty();
    }

    @Test
    void slowProviderKeepsItsCalls() {
        best.delayMillis = 500;

        assertThat(lost(4)).isZero();
        assertThat(backup.executed).isEmpty();
    }

    @Test
    void canaryWithTheSameFeeGetsItsShare() throws IOException {
        Backend canary = new Backend(":acme", 1, 5);
        await().until(() -> caller.hosts().size() == 2);

        // Requests would make the shares depend on the machine's latencies.
        List<Integer> called = Stream.generate(() -> caller.call(
                        PATIENCE,
                        Idempotency.IDEMPOTENT,
                        host -> host.instance().port()))
                .limit(2_100)
                .toList();

        assertThat(called).containsOnly(best.port, canary.port);
        assertThat(Collections.frequency(called, canary.port)).isBetween(50, 150);
    }

    private long lost(int calls) {
        List<Boolean> results = new ArrayList<>();
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(100))
                .until(() -> results.add(succeeds()) && results.size() == calls);
        return Collections.frequency(results, false);
    }

    private boolean succeeds() {
        lastCall++;
        try {
            return caller.call(PATIENCE, Idempotency.IDEMPOTENT, this::send) == 200;
        } catch (CallFailure e) {
            return false;
        }
    }

    private int send(CalledHost host) throws IOException {
        HttpURLConnection connection = (HttpURLConnection)
                URI.create("http://" + host.address() + "/?" + lastCall).toURL().openConnection(Proxy.NO_PROXY);

        connection.setReadTimeout(host.instance().port() == best.port && best.status == HANG ? 100 : 0);
        try {
            int status = connection.getResponseCode();
            if (status == 429) {
                throw new HostRejected("status 429");
            } else if (status >= 500) {
                throw new IOException("status " + status);
            }
            return status;
        } finally {
            connection.disconnect();
        }
    }

    private final class Backend {
        final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        final int port = server.getAddress().getPort();
        final Set<Integer> executed = ConcurrentHashMap.newKeySet();
        volatile int status = 200;
        volatile int delayMillis;

        Backend(String provider, int fee, int weight) throws IOException {
            backends.add(this);
            server.createContext("/", this::handle);
            server.start();
            String turtle = provider + " a :payment ; :release " + port + " ; :offers [ :fee " + fee + " ] .";
            client.register(
                    Instance.of(new ServiceName("pay"), HostPort.parse("127.0.0.1:" + port))
                            .withWeight(weight),
                    Description.read("offer.ttl", TestShop.utf8(turtle)).tags());
        }

        private void handle(HttpExchange exchange) {
            // A request on a pooled connection to a dead server counts as in flight.
            exchange.getResponseHeaders().set("Connection", "close");
            int response = status;
            if (response != 429) {
                executed.add(Integer.parseInt(exchange.getRequestURI().getQuery()));
            }
            if (response != HANG) {
                CompletableFuture.delayedExecutor(delayMillis, TimeUnit.MILLISECONDS)
                        .execute(() -> {
                            try (exchange) {
                                exchange.sendResponseHeaders(response, -1);
                            } catch (IOException e) {
                                throw new UncheckedIOException(e);
                            }
                        });
            }
        }
    }
}
