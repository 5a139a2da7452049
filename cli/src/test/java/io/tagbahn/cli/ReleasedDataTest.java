// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.KeptConfig;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.TestClients;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Member;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.Scope;
import io.tagbahn.model.TokenInfo;
import io.tagbahn.model.TokenLimits;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.server.node.Node;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.assertj.core.groups.Tuple;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** A data directory and a client cache file that a release wrote (with tests/compatibility/record-data) open without loss. */
@ParameterizedClass
@MethodSource("releases")
@Tag("extended")
final class ReleasedDataTest {

    private static final String SHOP = "http://example.org/shop";
    private static final String GENRE = "<urn:book> <urn:hasGenre> <urn:horror>";
    private static final String BOOK_IS_A_PRODUCT =
            "<" + SHOP + "#Book> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <" + SHOP + "#Product>";

    /** The version that each release reported for the ontologies that it stored. */
    private static final Map<String, String> ONTOLOGY_VERSIONS = Map.ofEntries(
            Map.entry("4b4e41d", "ad17aee64499815c529c5e16f703911c"),
            Map.entry("37a0be0", "f1a347e19f71de758739effbc1651966"),
            Map.entry("f1ad5ac", "f6f727bb207ce5f14ed4b9cf174bd652"),
            Map.entry("46d2cf7b", "4536eef7dce13bc2322693392a4e690e"),
            Map.entry("d340ca40", "4536eef7dce13bc2322693392a4e690e"),
            Map.entry("f9fd6a50", "4536eef7dce13bc2322693392a4e690e"),
            Map.entry("74aad88b", "4536eef7dce13bc2322693392a4e690e"),
            Map.entry("01d94ea4", "4536eef7dce13bc2322693392a4e690e"),
            Map.entry("eee2616d", "4536eef7dce13bc2322693392a4e690e"),
            Map.entry("5b9a6aef", "4536eef7dce13bc2322693392a4e690e"),
            Map.entry("522d5a58", "4536eef7dce13bc2322693392a4e690e"),
            Map.entry("57ce9823", "c5ce6fb3aa371a736aaaaee02c10c45f"),
            Map.entry("0d03402c", "c5ce6fb3aa371a736aaaaee02c10c45f"));

    private final Path fixture;

    ReleasedDataTest(String release) {
        fixture = Released.file(release);
    }

    static Stream<String> releases() {
        return Released.since("4b4e41d");
    }

    @Test
    void dataDirectoryOpensWithoutLoss(@TempDir Path folder) throws IOException {
        Path data = folder.resolve("data");
        try (Node peer = ReleasedNodes.startPeer(fixture, folder.resolve("peer"))) {
            try (Node node = ReleasedNodes.startBeside(peer, fixture, data);
                    RegistryClient operator = connect(node, "operator")) {
                assertThat(node.id()).isEqualTo("released-1");
                eventually(() -> assertRejoined(operator, peer));
                eventually(() -> assertOntologies(operator));
                eventually(() -> assertPersistentRegistrations(node));
                eventually(() -> assertTokens(node, operator));
                eventually(() -> assertStatusOverrides(node, operator));
                assertAuditLogContinues(data);
            }
        }
    }

    /** The fixtures of the first release have no taxonomy and no persistent registrations. */
    private boolean isFirstRelease() {
        return fixture.endsWith("4b4e41d");
    }

    private void assertPersistentRegistrations(Node node) throws IOException {
        TestingRun.Outcome export =
                TestingRun.of("export", "--registry", node.advertised().toString(), "--token", token("operator"));
        assertThat(export.exitCode()).as(export.err()).isZero();
        Released.assertSameExport(
                export.out(), isFirstRelease() ? "instances: []\n" : Files.readString(fixture.resolve("export.yaml")));
    }

    @Test
    void clientCacheAnswersWhileTheRegistryIsDown(@TempDir Path folder) throws IOException {
        Path cache = Files.copy(fixture.resolve("client-cache.bin"), folder.resolve("cache"));
        try (Socket notListening = new Socket()) {
            notListening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            RegistryClientConfig config = TestClients.config()
                    .withRegistries("127.0.0.1:" + notListening.getLocalPort())
                    .withKept(KeptConfig.defaults().withFile(cache));
            try (RegistryClient client = RegistryClient.connect(config)) {
                List<Instance> books = client.discover("books").instances();
                assertThat(books).singleElement().satisfies(instance -> {
                    assertThat(instance.id()).hasToString("books-1");
                    assertThat(instance.serviceName()).hasToString("books");
                    assertThat(instance.host()).hasToString("192.0.2.1");
                    assertThat(instance.port()).isEqualTo(8080);
                    assertThat(instance.weight()).isEqualTo(7);
                    assertThat(instance.locality().zone()).contains("eu-1");
                    assertThat(instance.metadata()).isEqualTo(Map.of("title", "Bücher"));
                });
                assertThat(client.tagDiscover(SHOP + "#Book", GENRE).instances())
                        .isEqualTo(Map.of(SHOP + "#Book", books, GENRE, books));
                SemanticAnswer products = client.semanticDiscover(SHOP + "#Product");
                assertThat(products.ontologyVersion()).isEqualTo("ad17aee64499815c529c5e16f703911c");
                assertThat(products.matches()).singleElement().satisfies(match -> {
                    assertThat(match.tag()).isEqualTo(SHOP + "#Book");
                    assertThat(match.explanation()).containsExactly(BOOK_IS_A_PRODUCT);
                    assertThat(match.instances()).isEqualTo(books);
                });
            }
        }
    }

    /** No seed is configured, so only the peers file can have led to the other node. */
    private void assertRejoined(RegistryClient operator, Node peer) throws IOException {
        long incarnation = Long.parseLong(
                Files.readString(fixture.resolve("data/incarnation")).strip());
        List<Member> members = operator.members();
        assertThat(members).extracting(Member::id).containsExactlyInAnyOrder("released-1", peer.id());
        assertThat(members)
                .filteredOn(member -> member.id().equals("released-1"))
                .allMatch(member -> member.incarnation() >= incarnation);
    }

    private void assertOntologies(RegistryClient operator) throws IOException {
        List<Tuple> stored =
                new ArrayList<>(List.of(tuple(new Iri(SHOP), 1L), tuple(new Iri("http://example.org/novels"), 1L)));
        if (!isFirstRelease()) {
            boolean hasFormerName =
                    Files.readString(fixture.resolve("taxonomy.yaml")).contains("was:");
            // Since 0.8.0, each of the two equivalences is also stored as a pair of subclasses.
            long subclasses = Released.since("57ce9823").anyMatch(fixture::endsWith) ? 4 : 0;
            stored.add(tuple(new Iri("https://shop.example/ns"), (hasFormerName ? 16L : 13L) + subclasses));
        }
        assertThat(operator.ontologies().list())
                .extracting(info -> info.iri(), info -> info.triples())
                .containsExactlyInAnyOrderElementsOf(stored);
        assertThat(operator.ontologies().get(new Iri(SHOP)).document())
                .asString(StandardCharsets.UTF_8)
                .isEqualTo(BOOK_IS_A_PRODUCT + " .\n");
        assertThatThrownBy(() -> operator.ontologies().get(new Iri("http://example.org/removed")))
                .isInstanceOf(NotFound.class);
        assertThat(operator.status().ontologyVersion())
                .isEqualTo(ONTOLOGY_VERSIONS.get(fixture.getFileName().toString()));
    }

    /** Revoked and expired tokens are listed for only 90 days. */
    private void assertTokens(Node node, RegistryClient operator) throws IOException {
        assertThat(operator.tokens().list())
                .filteredOn(token -> token.note().equals(Optional.of("Bücher & más")))
                .singleElement()
                .satisfies((TokenInfo token) -> {
                    assertThat(token.scopes()).containsExactlyInAnyOrder(Scope.READ, Scope.REGISTER);
                    assertThat(token.limits())
                            .isEqualTo(new TokenLimits(
                                    List.of("books"),
                                    List.of("shop-"),
                                    List.of("urn:shop:"),
                                    List.of(new Iri(SHOP + "#Product"))));
                });
        try (RegistryClient limited = connect(node, "limited");
                RegistryClient inbox = connect(node, "inbox");
                RegistryClient revoked = connect(node, "revoked")) {
            assertThat(limited.members()).isNotEmpty();
            assertThat(inbox.tokens().list()).isNotEmpty();
            assertThatThrownBy(revoked::members).isInstanceOf(Unauthorized.class);
        }
    }

    /** Registrations are not stored. An override applies again when its instance registers. */
    private void assertStatusOverrides(Node node, RegistryClient operator) throws IOException, InterruptedException {
        String books = "{\"service\":\"books\",\"host\":\"192.0.2.1\",\"port\":80,\"leaseMillis\":600000}";
        for (String id : List.of("books-1", "books-2", "books-3")) {
            http(node, "PUT", id, books);
        }
        assertThat(http(node, "GET", "books-2", ""))
                .containsIgnoringCase("draining")
                .contains("kernel update");
        assertThat(http(node, "GET", "books-3", "")).contains("disk: größer, \\\"soon\\\"");
        assertThat(operator.discover("books").instances())
                .extracting(instance -> instance.id().toString())
                .containsExactly("books-1");
    }

    private void assertAuditLogContinues(Path data) throws IOException {
        String recorded = Files.readString(fixture.resolve("data/audit.log"));
        eventually(() -> assertThat(Files.readString(data.resolve("audit.log")))
                .as("the node adds a line for the token in the inbox")
                .startsWith(recorded)
                .hasSizeGreaterThan(recorded.length()));
    }

    private String http(Node node, String method, String instance, String body)
            throws IOException, InterruptedException {
        int port = node.httpAddress().orElseThrow().getPort();
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + port + "/v1/instances/" + instance))
                .header("Authorization", "Bearer " + token("operator"))
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .version(HttpClient.Version.HTTP_1_1)
                .build();
        return HttpClient.newHttpClient().send(request, BodyHandlers.ofString()).body();
    }

    private RegistryClient connect(Node node, String token) throws IOException {
        return RegistryClient.connect(TestClients.config()
                .withRegistries(node.advertised().toString())
                .withToken(token(token)));
    }

    private String token(String name) throws IOException {
        return ReleasedNodes.token(fixture, name);
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().ignoreExceptions().untilAsserted(assertion);
    }
}
