// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SemanticIndex;
import io.tagbahn.client.TestClients;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Listings and conditional changes beside callers that select with OWL, rules and SPARQL. */
@Tag("extended")
final class InferringCallersTest {

    private static final String PREFIXES = """
            @prefix : <https://shop.example/ns#> .
            @prefix rdfs: <http://www.w3.org/2000/01/rdf-schema#> .
            @prefix owl: <http://www.w3.org/2002/07/owl#> .
            """;

    private static final String SHOP = """
            <https://shop.example/ns> a owl:Ontology .
            :card rdfs:subClassOf :payment .
            :wallet a owl:Class .
            :fast-payment a owl:Class .
            :clearingDays rdfs:subPropertyOf :days .
            :policy :daysMax 2 .
            :euro-offer owl:equivalentClass [ a owl:Restriction ; owl:onProperty :currency ; owl:hasValue :EUR ] .
            :dollar-offer owl:equivalentClass [ a owl:Restriction ; owl:onProperty :currency ; owl:hasValue :USD ] .
            :euro-payment owl:equivalentClass [ owl:intersectionOf
                (:payment [ a owl:Restriction ; owl:onProperty :offers ; owl:someValuesFrom :euro-offer ]) ] .
            # more
            """;

    private static final SparqlSelector SOON = SparqlSelector.parse(
            "PREFIX : <https://shop.example/ns#>\nSELECT ?provider {\n ?provider a :payment ; :days ?d FILTER (?d < 5) }");

    @TempDir
    private static Path folder;

    private static TestingShop shop;

    @BeforeAll
    static void start() throws IOException {
        shop = new TestingShop(folder, Map.of());
        shop.succeed("ontology put", write("shop.ttl", SHOP));
        deploy("default", "acme", "a :card ; :clearingDays 1 ; :offers [ :currency :EUR ]");
        deploy("default", "purse", "a :wallet");
        String rule = "[(?p :clearingDays ?d) (:policy :daysMax ?m) le(?d, ?m) -> (?p rdf:type :fast-payment)]";
        ask("by-owl", shop.root(), Reasoning.owl(), index -> index.discover("euro-payment"));
        ask(
                "by-rule",
                shop.root(),
                Reasoning.rules(Path.of(write("fast.rules", rule))),
                index -> index.discover("fast-payment"));
        ask("by-query", shop.root(), Reasoning.rdfs(), index -> index.select(SOON));
    }

    @AfterAll
    static void stop() {
        shop.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            hasValue :EUR            | hasValue :Euro                                     | by-owl
            hasValue :USD            | hasValue :Dollar                                   |
            :daysMax 2               | :daysMax 0                                         | by-rule
            subPropertyOf :days      | subPropertyOf :time                                | by-query
            subClassOf :payment      | subClassOf :plastic                                | by-owl by-query
            subClassOf :payment      | subClassOf :mid . :mid rdfs:subClassOf :payment    |
            :wallet a owl:Class      | :wallet rdfs:subClassOf :payment                   | by-query
            '# more'                 | :crypto rdfs:subClassOf :payment                 . |
            '# more'                 | :payment rdfs:subClassOf :finance                . |
            '# more'                 | :euro-payment rdfs:label "In euros"              . |
            :euro-offer owl:equi     | :x owl:equivalentClass [ owl:intersectionOf (:payment :dollar-offer) ] . :euro-offer owl:equi |
            """)
    void uploadIsRefusedForTheCallersWhoseDefinitionsChange(String from, String to, @Nullable String harmed)
            throws IOException {
        String file = write("changed.ttl", SHOP.replace(from, to));

        Outcome outcome = run(shop.root(), "ontology put --dry-run --if-safe", file);

        assertThat(Stream.of("by-owl", "by-query", "by-rule")
                        .filter(outcome.out()::contains)
                        .collect(Collectors.joining(" ")))
                .as("%s", outcome)
                .isEqualTo(harmed == null ? "" : harmed);
        assertThat(outcome.exitCode()).as("%s", outcome).isEqualTo(harmed == null ? 0 : 2);
    }

    @Test
    void refusalNamesTheTermAndCanBeWaived() throws IOException {
        String file = write("changed.ttl", SHOP.replace(":EUR", ":Euro"));

        assertThat(run(shop.root(), "ontology put --if-safe", file).out())
                .contains(
                        "The selection euro-payment of the caller by-owl depends on the definition of <https://shop.example/ns#euro-offer>");
        shop.succeed("ontology put --dry-run --if-safe --ignore-caller by-owl", file);
    }

    @Test
    void refusalListsAQueryOnceHoweverManyValuesItHas() throws IOException {
        shop.succeed("namespace create amounts");
        deploy("amounts", "lender", "a :loan ; :limit 1000");
        String token = shop.token("read namespace=amounts");
        String query = "PREFIX : <https://shop.example/ns#>\n"
                + "SELECT ?provider { ?provider :limit ?limit . :policy :daysMax [] FILTER (?%s <= ?limit) }";
        SparqlSelector byAmount =
                SparqlSelector.read(Files.writeString(folder.resolve("amount.rq"), query.formatted("amount")));
        SparqlSelector bySum = SparqlSelector.read(Files.writeString(folder.resolve("sum.rq"), query.formatted("sum")));
        ask("by-amount", token, Reasoning.rdfs(), index -> {
            IntStream.range(1, 150).forEach(amount -> index.select(byAmount.with("amount", amount)));
            return index.select(byAmount.with("amount", 150));
        });
        ask("by-sum", token, Reasoning.rdfs(), index -> index.select(bySum.with("sum", 5)));
        String file = write("changed.ttl", SHOP.replace(":daysMax 2", ":daysMax 0"));

        Outcome outcome = run(shop.root(), "ontology put --dry-run --if-safe", file);

        assertThat(outcome.out())
                .containsOnlyOnce("amount.rq")
                .contains(
                        "The selection --sparql amount.rq of the caller by-amount depends on",
                        "The selection --sparql sum.rq --bind sum=… of the caller by-sum depends on");
        assertThat(outcome.exitCode()).isEqualTo(2);
    }

    @Test
    void questionsAreShownAsTheyWereAskedToReadersWhoMaySeeThem() {
        assertThat(shop.succeed("callers acme").out())
                .contains("by-owl (infers)", "euro-payment", "SELECT ?provider { ?provider a :payment")
                .doesNotContain("~d");
        assertThat(run(shop.root(), "deregister acme --if-safe").err())
                .contains("by-rule in default asks for fast-payment (thrift, infers")
                .doesNotContain("~d");
        assertThat(run(shop.token("read name=acme"), "callers").out())
                .contains("by-query")
                .doesNotContain("SELECT");
    }

    @Test
    void anotherTokenReplacesAReportOnlyOnceTheFirstHasEnded() throws IOException {
        shop.succeed("namespace create stage");
        String first = shop.token("read namespace=stage");
        deploy("stage", "old", "a :card ; :days 1");
        ask("by-query", first, Reasoning.rdfs(), index -> index.select(SOON));
        deploy("stage", "new", "a :card ; :days 2");
        ask(
                "by-query",
                shop.token("read namespace=stage tag-prefix=https://shop.example/"),
                Reasoning.rdfs(),
                index -> index.select(SOON));
        assertThat(run(shop.root(), "deregister old --if-safe -n stage").err())
                .contains("not yet judged the description of new");

        shop.succeed("token revoke " + first.split("_", 3)[1]);

        shop.succeed("deregister old --if-safe -n stage");
        assertThat(run(shop.root(), "deregister new --if-safe -n stage").exitCode())
                .isEqualTo(2);
    }

    @Test
    void refusalSaysThatTheCallersTokenCannotReadADescription() throws IOException {
        shop.succeed("namespace create narrow");
        deploy("narrow", "seen", "a :card ; :days 1");
        deploy("narrow", "hidden", "a :card ; :days 2");
        String token = shop.token("read namespace=narrow tag-prefix=https://shop.example/ns#seen");
        ask("by-query", token, Reasoning.rdfs(), index -> index.select(SOON));

        assertThat(run(shop.root(), "deregister seen --if-safe -n narrow").err())
                .contains("token of the caller by-query cannot read the description of hidden", "tag-prefix")
                .doesNotContain("Try again");
    }

    @Test
    void selectorReadsOnlyTheDescriptionsThatItsTokenCovers() throws IOException {
        shop.succeed("namespace create limited");
        deploy("limited", "model-a", "a :wallet ; :price 2");
        deploy("limited", "other", "a :wallet ; :price 1");
        String query = writePriceQuery();

        Outcome covered = run(
                shop.token("read namespace=limited concept=wallet tag-prefix=https://shop.example/ns#model-"),
                "discover --sparql",
                query);
        Outcome hidden =
                run(shop.token("read namespace=limited concept=wallet"), "discover --why model-a --sparql", query);

        assertThat(covered.out()).contains("model-a").doesNotContain("other");
        assertThat(hidden.out()).contains("the token may not read it");
        assertThat(hidden.err()).contains("is unknown", "a limited token");
    }

    @Test
    void selectionOfAPersonIsNeverUnmet() throws IOException {
        shop.succeed("namespace create trial");
        deploy("trial", "gone", "a :wallet ; :price 2");
        shop.succeed("discover -n trial --sparql", writePriceQuery());
        shop.succeed("deregister gone -n trial");
        run(shop.root(), "discover -n trial --sparql", writePriceQuery());

        assertThat(shop.succeed("callers -n trial --json").out())
                .contains("price.rq")
                .doesNotContain("\"unmet\":true");
    }

    @Test
    void reasonerThatFindsNothingWithoutTheTagsSuggestsThem() {
        String rules = folder.resolve("fast.rules").toString();

        assertThat(run(shop.root(), "discover --concept fast-payment --reasoner", rules)
                        .err())
                .contains("--with-tags");
    }

    private static String writePriceQuery() throws IOException {
        return Files.writeString(
                        folder.resolve("price.rq"), "SELECT ?provider { ?provider <https://shop.example/ns#price> [] }")
                .toString();
    }

    private static void ask(
            String caller, String token, Reasoning reasoning, Function<SemanticIndex, SemanticAnswer> question) {
        try (RegistryClient client = RegistryClient.connect(
                TestClients.patient(shop.node().address()).withToken(token).withCaller(caller))) {
            assertThat(question.apply(SemanticIndex.over(client, reasoning.withTags()))
                            .matches())
                    .isNotEmpty();
        }
    }

    private static void deploy(String namespace, String name, String facts) throws IOException {
        shop.succeed(
                "register --once --ttl 1h --address 127.0.0.1:1 -n " + namespace + " --name " + name + " --id " + name
                        + " --description",
                write("provider.ttl", ":" + name + " " + facts + " ."));
    }

    private static Outcome run(String token, String command, String... more) {
        return TestingShop.run(shop.node(), token, command, more);
    }

    private static String write(String name, String text) throws IOException {
        return Files.writeString(folder.resolve(name), PREFIXES + text).toString();
    }
}
