// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SemanticIndex;
import io.tagbahn.client.TestClients;
import io.tagbahn.model.Namespace;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Conditional changes of a host that gets no calls, but states facts by which other hosts are selected. */
@Tag("extended")
final class SharedFactsTest {

    private static final String NS = "https://shop.example/ns#";
    private static final String PREFIXES =
            "@prefix : <" + NS + "> .\n@prefix rdfs: <http://www.w3.org/2000/01/rdf-schema#> .\n";
    private static final String IN_EU = "?provider :via ?bank . ?bank :in :EU";

    @TempDir
    private static Path folder;

    private static TestingShop shop;
    private static int namespaces;

    private final String namespace = "team-" + namespaces++;

    @BeforeAll
    static void start() throws IOException {
        shop = new TestingShop(folder, Map.of());
        shop.succeed("ontology put --iri https://shop.example/ns", write("shop.ttl", """
                :card rdfs:subClassOf :payment . :eu-payment rdfs:subClassOf :payment .
                :seatedIn rdfs:subPropertyOf :in . :acme :insuredBy :bank . :bank :in :EEA .
                :offers <http://www.w3.org/2002/07/owl#inverseOf> :soldBy .
                """));
    }

    @AfterAll
    static void stop() {
        shop.close();
    }

    @BeforeEach
    void deployProvider() throws IOException {
        shop.succeed("namespace create " + namespace);
        describe("acme", ":acme a :card ; :via :bank ; :fee 1 .");
    }

    /** The host "old" leaves, and the host "other" stays. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ?provider :via ?bank . ?bank :in :EU                       | bank in EU       | bank in US       | false
            ?provider :via ?bank . ?bank :in :EU                       | bank seatedIn EU | far in EU        | false
            ?provider :via ?bank . ?bank :in :EU                       | bank in EU       | bank seatedIn EU | true
            ?provider :via ?bank . ?bank :in :EU                       | bank in US       | bank in EU       | true
            ?provider :via ?bank . ?bank :in :EU                       | far in EU        | bank in EU       | true
            ?provider :via ?bank . ?bank :in :EEA                      | bank in EEA      | far in EU        | true
            ?provider :insuredBy/:in :EU                               | bank in EU       | far in EU        | false
            ?provider :via/:in ?area FILTER (?area = :EU)              | bank in EU       | bank in US       | false
            ?provider :via ?bank FILTER EXISTS { ?bank :in :EU }       | bank in EU       | far in EU        | false
            ?provider :via/:in+ :EU                                    | FR in EU         | bank in FR       | false
            ?provider :via/:in+ :EU                                    | far in EU        | bank in EU       | true
            ?provider a :card . :auditor :approves ?provider           | auditor approves acme | far in EU   | false
            ?provider :certifiedBy :auditor                            | acme certifiedBy auditor | far in EU | false
            ?provider :via/:in ?area BIND (STR(?area) AS ?label)       | bank in EU       | bank in US       | true
            ?provider :via/:in ?area BIND (?area = :EU AS ?ok) FILTER (?ok) | bank in EU  | bank in US       | false
            ?provider :via ?bank OPTIONAL { ?bank :in []    }          | bank in EU       | far in EU        | true
            ?provider :via ?bank FILTER NOT EXISTS { ?bank :in :US }   | bank in EU       | far in US        | true
            """)
    void hostStaysOnlyIfASelectionNeedsItsFact(String query, String leaving, String staying, boolean isSafe) {
        state("old", leaving);
        state("other", staying);
        select(query);

        Outcome outcome = run("deregister old --if-safe");

        assertThat(outcome.exitCode()).as("%s", outcome).isEqualTo(isSafe ? 0 : 2);
        assertThat(outcome.err().contains("checkout")).as("%s", outcome).isEqualTo(!isSafe);
    }

    @Test
    void describedHostLeavesOnceItsSuccessorStatesTheFact() throws IOException {
        describe("bank-1", ":bank a :institute ; :in :EU ; :version 1 .");
        select(IN_EU);
        assertThat(run("deregister bank-1 --if-safe").err()).contains("checkout", "facts");

        describe("bank-2", ":bank a :institute ; :in :EU ; :version 2 .");

        assertThat(run("deregister bank-1 --if-safe").exitCode()).isZero();
        assertThat(run("deregister bank-2 --if-safe").exitCode()).isEqualTo(2);
        assertThat(run("deregister bank-2 --if-safe --ignore-caller checkout").exitCode())
                .isZero();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ":globex a :card . [ :soldBy :globex ; :price N ] .",
                ":globex a :card . :offer-N :soldBy :globex ; :price N .",
                ":globex a :card ; :offers [ :price N ] ."
            })
    void versionLeavesAlthoughItsOfferNamesTheProvider(String description) throws IOException {
        for (String version : List.of("1", "2")) {
            String file = write("provider.ttl", description.replace("N", version));
            register("globex-" + version, "--description", file, "--provider", ":globex");
        }
        select("?offer :soldBy ?provider ; :price ?price FILTER (?price < 5)");

        assertThat(run("deregister globex-1 --if-safe").exitCode()).isZero();
        assertThat(run("deregister globex-2 --if-safe").exitCode()).isEqualTo(2);
    }

    @Test
    void hostLeavesOnceAnOntologyStatesItsFact() throws IOException {
        state("old", "bank in Asia");
        select("?provider :via/:in :Asia");
        assertThat(run("deregister old --if-safe").exitCode()).isEqualTo(2);

        shop.succeed("ontology put --iri https://shop.example/banks", write("banks.ttl", ":bank :in :Asia ."));

        assertThat(run("deregister old --if-safe").exitCode()).isZero();
        shop.succeed("ontology remove --yes https://shop.example/banks");
    }

    @Test
    void hostLeavesIfAnotherProviderDoesWithoutIt() throws IOException {
        state("old", "bank in EU");
        describe("globex", ":globex a :card ; :via [ :in :EU ] .");
        select(IN_EU);

        assertThat(run("deregister old --if-safe").exitCode()).isZero();
    }

    @Test
    void weightMayFallToZeroButTheHostMayNotBeDrainedForAShutdown() {
        state("old", "bank in EU");
        select(IN_EU);

        assertThat(run("set-weight old 0 --if-safe").exitCode()).isZero();
        assertThat(run("set-status old draining --if-safe").err()).contains("checkout");
        assertThat(run("deregister old --if-safe").exitCode()).isEqualTo(2);
    }

    @Test
    void hostStaysIfARuleNeedsItsFact() throws IOException {
        state("old", "bank in EU");
        state("other", "far in EU");
        describe("acme-2", ":acme a :card ; :via :bank ; :fee 2 .");
        Path rules = Path.of(write("eu.rules", "[(?p :via ?bank) (?bank :in :EU) -> (?p rdf:type :eu-payment)]"));
        ask(Reasoning.rules(rules), index -> index.discover("eu-payment"));

        assertThat(run("deregister other --if-safe").exitCode()).isZero();
        assertThat(run("deregister acme --if-safe").exitCode()).isZero();
        assertThat(run("deregister old --if-safe").exitCode()).isEqualTo(2);
    }

    private void select(String patterns) {
        SparqlSelector selector = SparqlSelector.parse("PREFIX : <" + NS + "> SELECT ?provider { " + patterns + " }");
        ask(Reasoning.rdfs(), index -> index.select(selector));
    }

    private void ask(Reasoning reasoning, Function<SemanticIndex, SemanticAnswer> question) {
        try (RegistryClient client =
                RegistryClient.connect(TestClients.patient(shop.node().address())
                        .withToken(shop.root())
                        .withNamespace(new Namespace(namespace))
                        .withCaller("checkout"))) {
            assertThat(question.apply(SemanticIndex.over(client, reasoning.withTags()))
                            .matches())
                    .isNotEmpty();
        }
    }

    private void state(String name, String fact) {
        register(name, "--tag", fact.replaceAll("\\w+", "<" + NS + "$0>"));
    }

    private void describe(String name, String turtle) throws IOException {
        register(name, "--description", write("provider.ttl", turtle));
    }

    private void register(String name, String... options) {
        shop.succeed(
                "register --once --ttl 1h --address 127.0.0.1:1 -n " + namespace + " --name " + name + " --id " + name,
                options);
    }

    private Outcome run(String command) {
        return TestingShop.run(shop.node(), shop.root(), command + " -n " + namespace);
    }

    private static String write(String name, String text) throws IOException {
        return Files.writeString(folder.resolve(name), PREFIXES + text).toString();
    }
}
