// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.cli.RandomMarket.Question;
import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.TokenRequest;
import io.tagbahn.model.TokenRule;
import io.tagbahn.semantics.Description;
import io.tagbahn.server.access.Token;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.RegistryCluster;
import io.tagbahn.server.node.TestNodes;
import io.tagbahn.server.node.disk.TokenInbox;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Selections that may lack providers, because nodes have failed or a token is limited. */
@Tag("extended")
final class PartialSelectionTest {

    private static final Path EXAMPLE = Path.of("../examples/payments");
    private static final Namespace TEAM = new Namespace("team");
    private static final Map<String, String> SETTINGS = Map.of("http.listen", "127.0.0.1:0", "sparql.copy-age", "50ms");
    private static final Question OFFERS = new Question(
            "PREFIX : <https://shop.example/ns#> SELECT ?provider ?fee { ?provider :offers/:fee ?fee }",
            false,
            Map.of());

    @TempDir
    private Path folder;

    private static void deploy(RegistryClient client, String name, int port) {
        client.register(
                Instance.of(new ServiceName(name), HostPort.parse("127.0.0.1:" + port)),
                Description.read(EXAMPLE.resolve(name + ".ttl")).tags());
    }

    private static HttpResponse<String> select(Node node, Namespace namespace)
            throws IOException, InterruptedException {
        return SelectingClients.post(node, namespace, OFFERS);
    }

    private Outcome tryNewProvider(Node node, String token, String... options) throws IOException {
        Path description = Files.writeString(
                folder.resolve("initech.ttl"),
                "PREFIX : <https://shop.example/ns#> :initech a :payment ; :offers [ :currency :JPY ; :fee 9 ] .");
        Stream<String> line = Stream.of(
                "discover",
                "--registry=" + TestNodes.address(node),
                "--sparql=" + EXAMPLE.resolve("cheapest.rq"),
                "--bind=currency=:EUR",
                "--ontology=" + RandomMarket.TAXONOMY,
                "--description=" + description);
        TestingRun run = token.isEmpty() ? new TestingRun() : new TestingRun().with("TAGBAHN_TOKEN", token);
        return run.run(Stream.concat(line, Stream.of(options)).toArray(String[]::new));
    }

    @Test
    void nodeThatIsCutOffMarksItsAnswersAndThoseOfATrial() throws IOException, InterruptedException {
        try (RegistryCluster cluster = RegistryCluster.start(folder, 3, SETTINGS);
                RegistryClient client = RegistryClient.connect(TestClients.patient(cluster.node(0)))) {
            Node survivor = cluster.node(0);
            client.namespaces().put(new NamespaceInfo(TEAM, List.of(Namespace.DEFAULT)));
            deploy(client, "acme", 1);
            assertThat(select(survivor, TEAM).body()).contains("acme-pay", "\"degraded\":false");

            cluster.kill(1);
            cluster.kill(2);

            for (Namespace namespace : List.of(Namespace.DEFAULT, TEAM)) {
                await().untilAsserted(() ->
                        assertThat(select(survivor, namespace).body()).contains("acme-pay", "INCOMPLETE"));
            }
            await().untilAsserted(() -> {
                Outcome tried = tryNewProvider(survivor, "", "--json");
                assertThat(tried.out()).as(tried.err()).contains("acme-pay", "INCOMPLETE");
            });
        }
    }

    @Test
    void answerIsMarkedAfterARestartOfAllNodes() throws IOException, InterruptedException {
        try (RegistryCluster cluster = RegistryCluster.start(folder, 3, SETTINGS);
                RegistryClient client = TestClients.connect(cluster.addresses())) {
            client.advertise(new RegisterRequest(
                    Instance.of(new ServiceName("acme"), HostPort.parse("127.0.0.1:1")),
                    Description.read(EXAMPLE.resolve("acme.ttl")).tags(),
                    Optional.of(Duration.ofHours(1)),
                    RegisterMode.REPLACE,
                    OptionalLong.empty(),
                    false));
            assertThat(select(cluster.node(0), Namespace.DEFAULT).body()).contains("acme-pay", "\"degraded\":false");

            cluster.crashAndRestart(List.of(0, 1, 2));

            for (Node node : cluster.nodes()) {
                await().until(() -> select(node, Namespace.DEFAULT).statusCode() == 200);
                assertThat(select(node, Namespace.DEFAULT).body()).contains("\"degraded\":true");
            }
        }
    }

    @Test
    void returningNodeDoesNotFollowItsStaleFallbackListUnmarked() throws IOException, InterruptedException {
        try (RegistryCluster cluster = RegistryCluster.start(folder, 3, SETTINGS);
                RegistryClient client = RegistryClient.connect(TestClients.patient(cluster.node(0)))) {
            client.namespaces().put(new NamespaceInfo(TEAM, List.of(Namespace.DEFAULT)));
            deploy(client, "acme", 1);
            assertThat(select(cluster.node(2), TEAM).body()).contains("acme-pay");
            int port = cluster.node(2).address().getPort();
            cluster.kill(2);
            client.namespaces().put(new NamespaceInfo(TEAM, List.of()));

            // Unlike the cluster's own start, this one does not wait until the node is ready.
            try (Node node = TestNodes.start(
                    RegistryCluster.dataDirectory(folder, 2),
                    port,
                    Map.of("node.id", "node-2", "cluster.plain", "true", "cluster.seeds", cluster.addresses()))) {
                String answer = await().pollDelay(Duration.ZERO)
                        .until(() -> select(node, TEAM).body(), body -> body.contains("\"degraded\":false"));

                assertThat(answer).doesNotContain("acme-pay");
            }
        }
    }

    @Test
    void trialShowsNothingThatTheTokenMayNotRead() throws IOException {
        Token.Created first = Token.bootstrap(Optional.empty(), Instant.now(), new SecureRandom());
        TokenInbox.of(folder).put(first.token());
        String root = first.toNewToken(List.of()).token();
        try (Node node = TestNodes.start(folder, Map.of("access.mode", "tokens", "cluster.plain", "true"));
                RegistryClient operator =
                        RegistryClient.connect(TestClients.patient(node).withToken(root))) {
            await().ignoreExceptions()
                    .untilAsserted(
                            () -> operator.namespaces().put(new NamespaceInfo(TEAM, List.of(Namespace.DEFAULT))));
            deploy(operator, "acme", 1);
            deploy(operator, "globex", 2);
            assertThat(tryNewProvider(node, root, "--namespace=team").out()).contains("acme-pay", "0.25");

            Outcome oneProvider = tryNewProvider(
                    node, token(operator, "read tag-prefix=https://shop.example/ns#globex-"), "--why=acme");
            assertThat(oneProvider.out() + oneProvider.err())
                    .contains("globex-pay")
                    .doesNotContain("acme-pay", "0.25");

            Outcome oneNamespace = tryNewProvider(node, token(operator, "read namespace=team"), "--namespace=team");
            assertThat(oneNamespace.out() + oneNamespace.err())
                    .contains("fallback")
                    .doesNotContain("acme", "globex", "0.25");
        }
    }

    private static String token(RegistryClient operator, String rule) {
        return operator.tokens()
                .create(TokenRequest.of(TokenRule.parse(rule), Optional.empty(), Optional.empty()))
                .token();
    }
}
