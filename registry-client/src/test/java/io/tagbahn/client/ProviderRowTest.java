// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.client.calls.NotSent;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Literal;
import io.tagbahn.model.ServiceName;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that each way of selecting gives the row that has placed a provider. */
@Tag("extended")
final class ProviderRowTest {

    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String PREFIX = "PREFIX : <urn:trip:> ";
    private static final String OFFERS = PREFIX + """
            SELECT ?provider ?fee ?note ?user {
              ?provider :offers [ :fee ?fee ; :seats ?seats ] OPTIONAL { ?provider :note ?note } FILTER (?party <= ?seats && ?user != "")
            } ORDER BY ?fee
            """;

    @TempDir
    private Path folder;

    private Node node;
    private RegistryClient registry;

    @BeforeEach
    void start() {
        node = TestNodes.start(folder.resolve("node"), Map.of("node.drain", "0s"));
        registry = RegistryClient.connect(TestClients.patient(node));
        register(
                "alpha",
                1,
                ":alpha :offers [ :fee 1.0 ; :seats 2 ], [ :fee 5.0 ; :seats 9 ] ; :note 'two\\nlines # row'@en");
        register("beta", 2, ":beta :offers [ :fee 3.0 ; :seats 9 ]");
    }

    @AfterEach
    void stop() {
        node.close();
        registry.close();
    }

    private Registration register(String name, int port, String turtle) {
        return registry.register(
                Instance.of(new ServiceName(name), HostPort.parse("127.0.0.1:" + port)),
                Description.read("facts.ttl", (PREFIX + turtle + " ; a :supplier .").getBytes(UTF_8))
                        .tags());
    }

    private static SparqlSelector forParty(String query, int party) {
        return SparqlSelector.parse(query).with("party", party).with("user", "secret-user");
    }

    private static List<String> texts(SemanticAnswer answer, String variable) {
        return answer.rows().stream()
                .map(row -> row.text(variable).orElse("none"))
                .toList();
    }

    @Test
    void indexAndCopyGiveTheFirstRowOfEachProviderForEveryValue() {
        SemanticIndex index = SemanticIndex.over(registry, Reasoning.rdfs().withTags());
        assertThat(List.copyOf(index.select(forParty(OFFERS, 1))
                        .rows()
                        .getFirst()
                        .terms()
                        .entrySet()))
                .containsExactly(
                        Map.entry("provider", new Iri("urn:trip:alpha")),
                        Map.entry("fee", Literal.of("1", new Iri("http://www.w3.org/2001/XMLSchema#integer"))),
                        Map.entry("note", Literal.inLanguage("two\nlines # row", "en")),
                        Map.entry("user", Literal.of("secret-user")));
        try (SemanticCopy copy = SemanticCopy.of(registry, Reasoning.rdfs().withTags())) {
            // The later values select from stored rows.
            for (int i = 0; i < 200; i++) {
                SparqlSelector values = forParty(OFFERS, 1 + i % 4).with("user", "user-" + i / 3);
                SemanticAnswer answer = copy.select(values);

                assertThat(texts(answer, "fee")).isEqualTo(i % 4 < 2 ? List.of("1", "3") : List.of("3", "5"));
                assertThat(texts(answer, "user")).containsOnly("user-" + i / 3);
                assertThat(answer.rows()).isEqualTo(index.select(values).rows());
            }
        }
    }

    @Test
    void rowsThatTieAreChosenByTheirValuesEvenIfOneIsUnbound() {
        register(
                "gamma",
                3,
                ":gamma :offers [ :fee 0.1 ; :seats 9 ; :label 'b' ], [ :fee 0.1 ; :seats 9 ; :label 'a' ], [ :fee 0.2 ], [ :fee 0.2 ; :label 'c' ]");
        SemanticIndex index = SemanticIndex.over(registry, Reasoning.rdfs().withTags());
        String query = PREFIX
                + "SELECT * { ?provider :offers ?offer . ?offer :fee ?fee OPTIONAL { ?offer :label ?label } } ORDER BY ?fee LIMIT 1";

        assertThat(texts(index.select(SparqlSelector.parse(query.replace("*", "?provider ?label"))), "label"))
                .containsExactly("a");
        assertThat(index.select(SparqlSelector.parse(query)).rows().getFirst().terms())
                .containsOnlyKeys("provider", "offer", "fee", "label");
    }

    @Test
    void rowOfAProviderWithoutANameSelectsOnlyThatProvider() {
        register("gamma", 3, "<> :offers [ :fee 0.1 ; :seats 9 ]");
        register("delta", 4, "<> :offers [ :fee 0.2 ; :seats 9 ]");
        SemanticIndex index = SemanticIndex.over(registry, Reasoning.rdfs().withTags());
        String second = texts(index.select(forParty(OFFERS, 1)), "provider").get(1);

        assertThat(index.select(forParty(OFFERS, 1).with("provider", new Iri(second)))
                        .instances())
                .extracting(host -> host.serviceName().value())
                .containsExactly("delta");
    }

    @Test
    void cacheFileKeepsTheRowsOfProvidersAndBackupsButNoBoundValue() throws IOException {
        Path file = folder.resolve("cache");
        RegistryClientConfig config =
                TestClients.patient(node).withKept(KeptConfig.defaults().withFile(file));
        List<Object> live = observe(config);
        assertThat(live.toString()).contains("fee=1&", "fee=3&", "two%0Alines", "user=secret-user");
        assertThat(live.get(0)).asString().startsWith("selected urn:trip:alpha~d");
        assertThat(live.get(1)).asString().startsWith("backup urn:trip:beta~d");
        assertThat(Files.readString(file, ISO_8859_1)).doesNotContainIgnoringCase("secret-user");

        node.close();

        assertThat(observe(config.withCall(CallConfig.defaults()).withInference(InferenceConfig.defaults())))
                .isEqualTo(live);
    }

    @Test
    void calledHostHasTheNewVersionEvenIfItsRowStaysTheSame() {
        Registration gamma = register("gamma", 3, ":gamma :offers [ :fee 0.1 ; :seats 9 ]");
        try (Caller caller = Caller.of(registry, forParty(OFFERS, 1))) {
            for (int revision = 0; revision < 3; revision++) {
                String turtle = ":gamma :offers [ :fee 0.1 ; :seats 9 ] ; a :supplier ; :revision " + revision + " .";
                Description description = Description.read("facts.ttl", (PREFIX + turtle).getBytes(UTF_8));
                gamma.updateTags(description.tags());

                await().untilAsserted(() -> {
                    ProviderRow row = caller.call(PATIENCE, Idempotency.IDEMPOTENT, host -> host.row());
                    assertThat(description.tags().toString())
                            .contains("<" + row.version().orElseThrow() + ">");
                });
            }
        }
    }

    private static String described(ProviderRow row) {
        return (row.isBackup() ? "backup " : "selected ") + row.version().orElseThrow() + " " + row.toQueryString();
    }

    private static List<Object> observe(RegistryClientConfig config) {
        SparqlSelector best = forParty(OFFERS + "LIMIT 1", 1);
        SparqlSelector booking = forParty(OFFERS, 1).with("provider", new Iri("urn:trip:beta"));
        try (RegistryClient client = RegistryClient.connect(config);
                SemanticCopy copy = SemanticCopy.of(client, Reasoning.rdfs().withTags());
                Caller caller = Caller.of(copy, best)) {
            await().until(() -> !caller.hosts().isEmpty());
            assertThat(copy.select(forParty(OFFERS.replace("?note ?user", "?note (UCASE(?user) AS ?loud)"), 1))
                            .rows()
                            .toString())
                    .contains("fee")
                    .doesNotContain("SECRET-USER");
            return List.of(
                    caller.call(PATIENCE, Idempotency.IDEMPOTENT, host -> described(host.row())),
                    caller.call(PATIENCE, Idempotency.IDEMPOTENT, host -> {
                        if (host.address().port() == 1) {
                            throw new NotSent("refused");
                        }
                        return described(host.row());
                    }),
                    caller.call(
                            booking,
                            PATIENCE,
                            Idempotency.IDEMPOTENT,
                            host -> host.row().toQueryString()),
                    copy.select(forParty(OFFERS, 3)).rows());
        }
    }
}
