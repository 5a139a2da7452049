// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import io.tagbahn.importer.kubernetes.TestingProxy.Behaviour;
import io.tagbahn.text.SystemError;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Watches a scripted API server through each kind of failure. */
@Tag("extended")
final class KubernetesSourceTest extends KubernetesFixture {

    @Test
    void watchNeedsNoWebSocketAndContinuesFromItsVersion() throws IOException {
        TestingApiServer server = plainServer();
        imported(at("http", server.port()), "");
        eventually(() -> server.watches.containsKey(SLICES));
        HttpExchange watch = Objects.requireNonNull(server.watches.remove(SLICES));

        TestingApiServer.write(watch, "{'type': 'MODIFIED', 'object': " + TestingApiServer.slice("192.0.2.2") + "}");
        awaitPod("192.0.2.2");
        watch.close();

        eventually(() -> server.watches.containsKey(SLICES));
        HttpExchange next = Objects.requireNonNull(server.watches.get(SLICES));
        assertThat(next.getRequestURI().getQuery()).endsWith("resourceVersion=2");
        server.podAddress = "192.0.2.3";
        TestingApiServer.write(next, "{'type': 'ERROR', 'object': {'code': 410}}");
        awaitPod("192.0.2.3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"import-watch", "import-probe"})
    @Tag("slow")
    void stalledThreadEndsTheContactsAndIsReported(String thread) throws IOException {
        TestingApiServer server = plainServer();
        ApiServerConfig plain = config(at("http", server.port()), "");
        CountDownLatch released = new CountDownLatch(1);
        AtomicBoolean hanging = new AtomicBoolean();
        Credentials.Source credentials = patience -> {
            if (Thread.currentThread().getName().equals(thread) && hanging.get()) {
                released.await();
            }
            return plain.credentials().current(patience);
        };
        // A watch that the server ends is continued, so the importer stays current in between.
        server.endsWatches = true;
        start(
                new ApiServerConfig(
                        plain.server(),
                        plain.proxy(),
                        plain.authority(),
                        plain.serverName(),
                        plain.insecure(),
                        plain.headers(),
                        credentials,
                        plain.account(),
                        plain.warnings()),
                IMPATIENT,
                "shop");
        watchdog.start();
        awaitPod("192.0.2.1");

        hanging.set(true);
        eventually(() -> watchdog.stalledCount() > 0);
        long lastContactNanos = feed.take().contactNanos().orElseThrow();
        assertThat(Duration.ofNanos(System.nanoTime() - lastContactNanos)).isGreaterThan(IMPATIENT.multipliedBy(10));

        released.countDown();
        eventually(
                () -> watchdog.stalledCount() == 0 && feed.take().contactNanos().orElseThrow() != lastContactNanos);
    }

    @Test
    void reloadTakesNewCredentialsButNotAnotherServer() throws IOException {
        TestingApiServer server = plainServer();
        TestingApiServer other = plainServer();
        config(at("http", server.port()), "token: first");
        List<String> reported = new CopyOnWriteArrayList<>();
        KubernetesSource source = closing(new KubernetesSource(
                Optional.of(folder.resolve("kubeconfig")),
                Map.of(),
                Set.of("shop"),
                Optional.empty(),
                INTERVAL,
                reported::add));
        source.start(feed, watchdog);
        awaitPod("192.0.2.1");

        config(at("http", server.port()), "token: second");
        source.reload();
        config(at("http", other.port()), "token: third");
        source.reload();
        assertThat(reported).anyMatch(warning -> warning.contains("restart the importer"));
        Files.writeString(folder.resolve("kubeconfig"), "{");
        source.reload();
        assertThat(reported).anyMatch(warning -> warning.contains("not a valid kubeconfig"));
        config(at("http", server.port()), "tokenFile: late, colour: red");
        source.reload();

        server.requests.clear();
        eventually(() -> server.requests.stream()
                .anyMatch(request -> "Bearer second".equals(request.getFirst("Authorization"))));
        assertThat(other.requests).isEmpty();

        Files.writeString(folder.resolve("late"), "fourth");
        eventually(() -> server.requests.stream()
                .anyMatch(request -> "Bearer fourth".equals(request.getFirst("Authorization"))));
        assertThat(reported).filteredOn(warning -> warning.contains("colour")).hasSize(1);
    }

    @Test
    void silentWatchIsReplaced() throws IOException {
        TestingApiServer server = plainServer();
        start(config(at("http", server.port()), ""), IMPATIENT, "shop");
        awaitPod("192.0.2.1");

        server.podAddress = "192.0.2.2";

        awaitPod("192.0.2.2");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            SILENT    | no complete response within \\d+ms; check the network
            RESET     | Connection reset; check the address
            NOT_HTTP  | the response is not HTTP; check that the URL
            CUT_SHORT | closed before the response was complete; check
            WEB_PAGE  | is not Kubernetes.s JSON.*; check that the URL
            """)
    void brokenConnectionIsNamed(Behaviour behaviour, String message) throws IOException {
        TestingProxy broken = closing(new TestingProxy(behaviour, 0));

        start(config(at("http", broken.port()), ""), IMPATIENT, "shop");

        awaitFailure("cannot read Kubernetes at http://127.0.0.1:\\d+: .*" + message);
    }

    @Test
    void closedPortIsNamed() throws IOException {
        TestingApiServer server = plainServer();
        server.close();

        start(config(at("http", server.port()), ""), PATIENT, "shop");

        awaitFailure(
                SystemError.connectionRefused().message() + "; check the address, and that the API server is running");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            401 | the credentials were rejected .*; replace the token
            403 | may not watch (services)?(endpointslices)? in the namespace shop; grant
            503 | status 503 .not today.; check the health
            """)
    void refusedWatchIsNamedAndIsNoContact(int status, String message) throws IOException {
        TestingApiServer server = plainServer();
        server.status = exchange -> exchange.getRequestURI().getQuery().contains("watch=true") ? status : 200;

        start(config(at("http", server.port()), "token: secret"), PATIENT, "shop");

        awaitFailure(message);
    }

    @Tag("slow")
    @Test
    void namespaceThatLosesItsRoleDoesNotStopTheOthers() throws IOException {
        TestingApiServer server = plainServer();
        start(config(at("http", server.port()), ""), PATIENT, "gone", "shop");
        awaitPod("192.0.2.1");

        server.status = exchange -> exchange.getRequestURI().getPath().contains("/gone/") ? 403 : 200;
        eventually(() -> server.watches.size() == 4);
        server.watches.values().forEach(HttpExchange::close);

        eventually(() -> feed.take().unreadable().equals(Set.of("gone")));
        assertThat(feed.take().problems()).singleElement().asString().contains("in the namespace gone");
    }
}
