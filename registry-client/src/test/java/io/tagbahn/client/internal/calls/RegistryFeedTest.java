// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.OntologyFile;
import io.tagbahn.client.RegistrationListener;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.client.calls.NoHosts;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.Iri;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import io.tagbahn.testsupport.FreePorts;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Callers and a node, over real connections. */
@Tag("extended")
final class RegistryFeedTest {

    private static final CallerConfig PATIENT = CallerConfig.defaults().withTimeout(PATIENCE);
    private static final String OBRAS = "http://example.org/obras#";

    @TempDir
    private Path folder;

    private Node node;
    private RegistryClient registry;

    @BeforeEach
    void start() {
        node = node("first", FreePorts.next());
        registry = TestClients.connect(TestNodes.address(node));
    }

    private Node node(String dataDir, int port) {
        return TestNodes.start(folder.resolve(dataDir), port, Map.of());
    }

    @AfterEach
    void stop() {
        registry.close();
        node.close();
    }

    private static String address(Caller caller) {
        return caller.call(Idempotency.IDEMPOTENT, host -> host.address().toString());
    }

    private static List<String> known(Caller caller) {
        return caller.hosts().stream()
                .map(view -> view.instance().address().toString())
                .sorted()
                .toList();
    }

    @Test
    void hostsOfServiceAreFoundAndFollowed() {
        registry.register("books", "10.0.0.5:8080");
        try (Caller books = Caller.of(registry, CallTarget.named("books"), PATIENT)) {
            assertThat(address(books)).isEqualTo("10.0.0.5:8080");
            registry.register("books", "10.0.0.6:8080");
            await().untilAsserted(() -> assertThat(known(books)).containsExactly("10.0.0.5:8080", "10.0.0.6:8080"));
        }
    }

    @Test
    void hostsThatHaveTheNameOnlyAsATagAreLeftOut() {
        registry.register("redis", "10.0.0.5:6379");
        registry.register("sessions", "10.0.0.6:8080", "redis", "cache");
        try (Caller redis = Caller.of(registry, CallTarget.named("redis"), PATIENT);
                Caller cache = Caller.of(registry, CallTarget.named("cache"), PATIENT)) {
            address(redis);
            assertThat(known(redis)).containsExactly("10.0.0.5:6379");
            assertThatThrownBy(() -> address(cache)).isInstanceOf(NoHosts.class);
        }
    }

    @Test
    void callThatComesBeforeTheHostWaitsForIt() {
        try (Caller books = Caller.of(registry, CallTarget.named("books"), PATIENT)) {
            registry.register("books", "10.0.0.5:8080");
            // The watch may have reported that the service has no instances yet.
            await().ignoreException(NoHosts.class)
                    .untilAsserted(() -> assertThat(address(books)).isEqualTo("10.0.0.5:8080"));
        }
    }

    @Test
    void serviceWithoutInstancesIsKnownToHaveNone() {
        try (Caller nobody = Caller.of(registry, CallTarget.named("nobody"), PATIENT)) {
            assertThatThrownBy(() -> address(nobody))
                    .isInstanceOf(NoHosts.class)
                    .hasMessageContaining("is available");
        }
    }

    @Test
    void tagsGiveTheDistinctUnionOfTheirHosts() {
        registry.register("books", "10.0.0.5:8080", OBRAS + "Livro", OBRAS + "Obra");
        registry.register("films", "10.0.0.6:8080", OBRAS + "Filme");
        try (Caller works =
                Caller.of(registry, CallTarget.tagged(OBRAS + "Livro", OBRAS + "Obra", OBRAS + "Filme"), PATIENT)) {
            assertThat(address(works)).startsWith("10.0.0.");
            await().untilAsserted(() -> assertThat(known(works)).containsExactly("10.0.0.5:8080", "10.0.0.6:8080"));
        }
    }

    @Test
    void hostsAreFoundByConcept() throws Exception {
        Path file = folder.resolve("obras.ttl");
        Files.writeString(
                file,
                "<" + OBRAS + "Livro> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <" + OBRAS + "Obra> .\n",
                StandardCharsets.UTF_8);
        registry.ontologies().put(OntologyFile.read(new Iri("http://example.org/obras"), file));
        registry.register("books", "10.0.0.5:8080", OBRAS + "Livro");
        try (Caller works = Caller.of(registry, CallTarget.concept(OBRAS + "Obra"), PATIENT)) {
            assertThat(address(works)).isEqualTo("10.0.0.5:8080");
        }
    }

    @Test
    void shortNameFollowsTheTaxonomy() {
        registry.register("stripe", "10.0.0.5:8080");
        registry.register("adyen", "10.0.0.6:8080");
        placeUnderPayment("stripe");
        try (Caller payment = Caller.of(registry, CallTarget.concept("payment"), PATIENT)) {
            assertThat(address(payment)).isEqualTo("10.0.0.5:8080");
            placeUnderPayment("stripe, adyen");
            await().untilAsserted(() -> assertThat(known(payment)).containsExactly("10.0.0.5:8080", "10.0.0.6:8080"));
        }
    }

    private void placeUnderPayment(String services) {
        byte[] yaml = ("concepts: {payment: {services: [" + services + "]}}").getBytes(StandardCharsets.UTF_8);
        registry.ontologies().put(OntologyFile.of(new Iri("urn:shop"), "application/yaml", yaml));
    }

    @Test
    void queryPrefersHostsFallsBackOnTheOthersAndNeverCallsExcludedOnes() {
        registry.register("books", "10.0.0.5:8080");
        registry.register("books", "10.0.0.6:8080", "pci");
        registry.register("books", "10.0.0.7:8080", "pci", "deprecated");
        InstanceQuery query = InstanceQuery.builder()
                .all("books")
                .not("deprecated")
                .prefer("pci")
                .build();
        try (Caller books = Caller.of(registry, CallTarget.query(query), PATIENT)) {
            for (int i = 0; i < 20; i++) {
                assertThat(address(books)).isEqualTo("10.0.0.6:8080");
            }
            String fallback = books.call(Idempotency.IDEMPOTENT, host -> {
                if (host.address().toString().equals("10.0.0.6:8080")) {
                    throw new ConnectException("refused");
                }
                return host.address().toString();
            });
            assertThat(fallback).isEqualTo("10.0.0.5:8080");

            registry.register("books", "10.0.0.8:8080");
            await().untilAsserted(() ->
                    assertThat(known(books)).containsExactly("10.0.0.5:8080", "10.0.0.6:8080", "10.0.0.8:8080"));
        }
    }

    @Test
    void lastListSurvivesAnOutageAndNewHostsAppearAfterAnEmptyRestart() {
        registry.register("books", "10.0.0.5:8080");
        try (Caller books = Caller.of(registry, CallTarget.named("books"), PATIENT)) {
            assertThat(address(books)).isEqualTo("10.0.0.5:8080");
            int port = node.address().getPort();
            node.close();
            for (int i = 0; i < 100; i++) {
                assertThat(address(books)).isEqualTo("10.0.0.5:8080");
            }
            node = node("second", port);
            registry.keepRegistered(TestingHosts.host(6), List.of(), RegistrationListener.NONE);
            await().untilAsserted(() -> {
                assertThat(address(books)).startsWith("10.0.0.");
                assertThat(known(books)).contains("10.0.0.6:8006");
            });
            assertThat(books.counters().noHosts()).isZero();
        }
    }
}
