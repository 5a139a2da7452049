// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.client.OntologyFile;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticIndex;
import io.tagbahn.client.TestClients;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.server.node.RegistryCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Changes of ontologies without any option, on three nodes of which one is down. Each case has an ontology of its own. */
@Tag("extended")
final class HarmfulChangeTest {

    private static final String ONTOLOGY = """
            :payment a owl:Class . :card a owl:Class . :wallet a owl:Class . :premium a owl:Class . :unused a owl:Class .
            :card rdfs:subClassOf :payment . :wallet rdfs:subClassOf :payment . :card rdfs:subClassOf :premium .
            :cardFee rdfs:subPropertyOf :fee . :bankOf owl:inverseOf :via . :Euro owl:sameAs :EUR . :bank :in :EU .
            # more
            """;

    private static final HttpClient HTTP = HttpClient.newHttpClient();

    @TempDir
    private static Path folder;

    private static RegistryCluster cluster;
    private static int shops;

    private final String shop = "shop" + shops++;
    private final String iri = "https://" + shop + ".example/ns";

    @BeforeAll
    static void start() {
        cluster = RegistryCluster.start(folder, 3, Map.of("http.listen", "127.0.0.1:0"));
        cluster.awaitReady();
        cluster.kill(2);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            premium                                          | :card rdfs:subClassOf :premium . | | loses its last host
            payment                                          | :card rdfs:subClassOf :payment . | |
            payment                                          | rdfs:subClassOf :payment         | a owl:Class | loses its last host
            payment                                          | :unused a owl:Class .            | |
            payment                                          | '# more'  | :crypto rdfs:subClassOf :payment . |
            payment                                          | :card     | :credit | is removed, but is still used by the service
            ?provider a :premium                             | :card rdfs:subClassOf :premium . | | loses its last host
            ?provider a :premium                             | :card rdfs:subClassOf :premium   | :wallet rdfs:subClassOf :premium |
            ?provider a :payment                             | :card rdfs:subClassOf :payment . | |
            ?provider a :payment ; :fee ?fee FILTER (?fee<2) | :card rdfs:subClassOf :payment . | | loses its last host
            ?provider a :payment OPTIONAL { ?provider a :premium } | :card rdfs:subClassOf :premium . | |
            { ?provider a :premium } UNION { ?provider a :unused } | subClassOf :premium | subClassOf :unused |
            { ?provider a :premium } UNION { ?provider a :unused } | :unused a owl:Class . | | is removed, but is still used by the query
            ?provider :fee ?fee FILTER (?fee<2)              | :cardFee rdfs:subPropertyOf :fee . | | loses its last host
            ?provider :fee []                                | :cardFee rdfs:subPropertyOf :fee . | |
            ?provider :fee ?fee FILTER (?fee<2)              | subPropertyOf :fee | subPropertyOf :cost . :cost rdfs:subPropertyOf :fee |
            ?provider :fee ?fee FILTER (?fee<2)              | :cardFee rdfs:sub  | :walletFee rdfs:sub |
            ?provider a :card OPTIONAL { ?provider :fee [] }   | :cardFee rdfs:subPropertyOf :fee . | |
            [] :bankOf ?provider                             | :bankOf owl:inverseOf :via . | | loses its last host
            ?provider :accepts :EUR                          | :Euro owl:sameAs :EUR .      | | loses its last host
            ?provider :via/:in :EU                           | :bank :in :EU .              | | loses its last host
            ?provider :via ?bank FILTER EXISTS { ?bank :in :EU } | :bank :in :EU | :other :in :EU | loses its last host
            ?provider :via/:in :EU                           | :bank :in :EU | :renamed :in :EU ; owl:sameAs :bank |
            """)
    void uploadIsRefusedOnlyIfItIsKnownToDoHarm(String query, String from, @Nullable String to, @Nullable String harm)
            throws IOException {
        open();
        ask(query);
        String changed = ONTOLOGY.replace(from, to == null ? "" : to);
        String file = write(changed);

        Outcome preview = run("ontology put --dry-run", file);
        Outcome outcome = run("ontology put", file);

        assertThat(preview.exitCode()).isZero();
        assertThat(preview.err().contains("unless it is forced"))
                .as("%s", preview)
                .isEqualTo(harm != null);
        assertThat(outcome.exitCode()).as("%s", outcome).isEqualTo(harm == null ? 0 : 2);
        if (harm != null) {
            assertThat(outcome.err()).contains(harm, "nothing was changed", "--yes");
            assertThat(outcome.out()).contains(", refused", "Breaking changes:");
            assertThat(stored()).endsWith(ONTOLOGY);
            succeed("ontology put --yes", file);
        }
        assertThat(stored()).endsWith(changed);
    }

    @ParameterizedTest
    @CsvSource({":suspended true", "a :suspended"})
    void providerWithABackupIsSuspendedAndRestored(String mark) throws IOException {
        open();
        ask("?provider a :payment FILTER NOT EXISTS { ?provider " + mark + " }");
        String suspensions = "https://" + shop + ".example/suspended";
        Path file = Files.writeString(folder.resolve("suspended.ttl"), prefixes() + ":acme " + mark + " .\n");

        succeed("ontology put --iri " + suspensions, file.toString());
        succeed("ontology remove " + suspensions);
    }

    @Test
    void providerLosesItsApprovalIfAnotherOnesSuspensionEnds() throws IOException {
        open();
        String approved = ONTOLOGY + ":purse :approved true .\n";
        succeed("ontology put", write(approved + ":purse :suspended true . :acme :approved true ."));
        ask("?provider :approved true FILTER NOT EXISTS { ?provider :suspended true }");

        assertThat(run("ontology put", write(approved + ":purse :suspended true ."))
                        .err())
                .contains("loses its last host");
        succeed("ontology put", write(approved));
    }

    @Test
    void axiomIsRemovedOnceAnotherDescriptionDoesWithoutIt() throws IOException {
        open();
        ask("?provider :fee ?fee FILTER (?fee<2)");
        Path next = Files.writeString(folder.resolve("next.ttl"), prefixes() + ":acme a :card ; :fee 1 .");
        succeed(
                "register --once --ttl 1h --address 10.0.0.1:2 --name " + shop + "-acme --description",
                next.toString());

        succeed("ontology put", write(ONTOLOGY.replace(":cardFee rdfs:subPropertyOf :fee .", "")));
    }

    @Test
    void conceptIsRenamedWithItsFormerName() throws IOException {
        String taxonomy = "ontology: " + iri + "\nprefix: " + shop + "\nconcepts:\n  %s\n";
        Path file = folder.resolve("taxonomy.yaml");
        succeed(
                "ontology put",
                Files.writeString(file, taxonomy.formatted("mail: {}")).toString());
        succeed("register --once --ttl 1h --address 10.0.0.1:1 --name letters --concept " + shop + ":mail");
        ask("mail");
        Path provider = Files.writeString(folder.resolve("provider.ttl"), prefixes() + ":courier a :mail .");
        succeed("register --once --ttl 1h --address 10.0.0.1:1 --name courier --description", provider.toString());
        ask("?provider a :mail");

        Files.writeString(file, taxonomy.formatted("post: {}"));
        assertThat(run("ontology put", file.toString()).out()).contains(", refused", "under 'was'");
        Files.writeString(file, taxonomy.formatted("post: {was: mail}"));
        succeed("ontology put", file.toString());
    }

    @Test
    void ignoredCallerIsNotProtected() throws IOException {
        open();
        ask("premium");

        succeed(
                "ontology put --ignore-caller checkout",
                write(ONTOLOGY.replace(":card rdfs:subClassOf :premium .", "")));
    }

    @Test
    void removalIsRefusedThroughEveryInterface() throws IOException, InterruptedException {
        open();

        assertThat(run("ontology remove " + iri).exitCode()).isEqualTo(2);
        assertThat(http("DELETE", "", "")).startsWith("409").contains("unsafe-change", "still used", "set force");
        assertThat(http("PUT", "", prefixes() + ":other a owl:Class .")).startsWith("409");
        withClient(client -> {
            assertThatThrownBy(() -> client.ontologies().remove(new Iri(iri)))
                    .isInstanceOfSatisfying(
                            InvalidArgument.class, e -> assertThat(e.field()).isEqualTo("force"));
            OntologyFile emptied = OntologyFile.read(new Iri(iri), Path.of(write(":other a owl:Class .")));
            assertThatThrownBy(() -> client.ontologies().put(emptied)).hasMessageContaining("still used");
        });
        assertThat(stored()).endsWith(ONTOLOGY);

        assertThat(http("DELETE", "&force=true&ifSafe=true", "")).startsWith("409");
        assertThat(http("DELETE", "&force=true", "")).startsWith("204");
        succeed("ontology put", write(ONTOLOGY));
        withClient(client -> client.ontologies().withForce().remove(new Iri(iri)));
        assertThat(run("ontology get " + iri).exitCode()).isNotZero();
    }

    @Test
    void documentThatLostItsLineBreaksIsRefused() throws IOException, InterruptedException {
        String whole = prefixes() + ":card a owl:Class .\n# Wallets\n:wallet a owl:Class .\n";
        String joined = whole.replace("\n", "");

        assertThat(http("PUT", "", joined)).startsWith("409").contains("--data-binary");
        assertThat(http("PUT", "", whole)).startsWith("200");
        assertThat(http("PUT", "", joined)).startsWith("409");
        assertThat(stored()).isEqualTo(whole);
        assertThat(http("PUT", "", joined.replace("# Wallets", " "))).startsWith("200");
        assertThat(http("PUT", "&force=true", joined)).startsWith("200");
        assertThat(send("POST", "/v1/tags", prefixes().replace("\n", "") + ":acme a :card . # Fees :acme :fee 1 ."))
                .startsWith("400")
                .contains("--data-binary");
    }

    private void open() throws IOException {
        succeed("ontology put", write(ONTOLOGY));
        for (String provider : List.of(
                "acme a :card ; :cardFee 1 ; :via :bank ; :accepts :Euro", "purse a :wallet ; :fee 3 ; :walletFee 1")) {
            Path file = Files.writeString(folder.resolve("provider.ttl"), prefixes() + ":" + provider + " .");
            String name = shop + "-" + provider.split(" ", 2)[0];
            succeed("register --once --ttl 1h --address 10.0.0.1:1 --name " + name + " --description", file.toString());
        }
    }

    /** @param query a concept, or the pattern of a selector */
    private void ask(String query) {
        withClient(client -> {
            if (query.contains("?")) {
                SparqlSelector selector =
                        SparqlSelector.parse("PREFIX : <" + iri + "#> SELECT ?provider { " + query + " }");
                assertThat(SemanticIndex.over(client, Reasoning.rdfs().withTags())
                                .select(selector)
                                .matches())
                        .isNotEmpty();
            } else {
                client.semanticDiscover(iri + "#" + query);
            }
        });
    }

    private static void withClient(Consumer<RegistryClient> use) {
        try (RegistryClient client =
                RegistryClient.connect(TestClients.patient(address()).withCaller("checkout"))) {
            use.accept(client);
        }
    }

    private static String address() {
        return cluster.node(0).advertised().toString();
    }

    private String prefixes() {
        return """
                @prefix : <%s#> .
                @prefix rdfs: <http://www.w3.org/2000/01/rdf-schema#> .
                @prefix owl: <http://www.w3.org/2002/07/owl#> .
                """.formatted(iri);
    }

    private String write(String axioms) {
        try {
            return Files.writeString(
                            folder.resolve(shop + ".ttl"), prefixes() + "<" + iri + "> a owl:Ontology .\n" + axioms)
                    .toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String stored() {
        return succeed("ontology get " + iri).out();
    }

    private static Outcome run(String command, String... more) {
        List<String> arguments = new ArrayList<>(List.of(command.split(" ")));
        arguments.addAll(List.of(more));
        arguments.addAll(List.of("--timeout", "2m", "--registry", address()));
        return TestingRun.of(arguments.toArray(String[]::new));
    }

    private static Outcome succeed(String command, String... more) {
        Outcome outcome = run(command, more);
        assertThat(outcome.exitCode()).as("%s: %s", command, outcome).isZero();
        return outcome;
    }

    private String http(String method, String parameters, String body) throws IOException, InterruptedException {
        return send(method, "/v1/ontologies/-?iri=" + iri + parameters, body);
    }

    /** Returns the status and the body. */
    private static String send(String method, String path, String body) throws IOException, InterruptedException {
        int port = cluster.node(0).httpAddress().orElseThrow().getPort();
        HttpResponse<String> response = HTTP.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                        .header("Content-Type", "text/turtle")
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }
}
