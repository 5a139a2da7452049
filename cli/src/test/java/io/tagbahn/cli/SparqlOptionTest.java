// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.client.OntologyFile;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Iri;
import io.tagbahn.model.ServiceName;
import io.tagbahn.semantics.Description;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code discover --sparql}, and {@code --why} for inference in the client. */
final class SparqlOptionTest {

    private static final String NS = "https://shop.example/ns#";
    private static final String SHOP = "../examples/shop/";
    private static final String CHEAPEST = "--sparql " + SHOP + "cheapest.rq --bind currency=:EUR ";

    private static TestingNode node;
    private static RegistryClient client;

    @BeforeAll
    static void start(@TempDir Path folder) {
        node = TestingNode.start(folder);
        client = TestClients.connect(node.address());
        client.ontologies().put(OntologyFile.read(new Iri("https://shop.example/ns"), Path.of(SHOP, "shop.ttl")));
        client.register(
                instance("acme", 8), Description.read(Path.of(SHOP, "acme.ttl")).tags());
        client.register(
                instance("acme", 9),
                Description.read(Path.of(SHOP, "acme-slow.ttl")).tags());
    }

    private static Instance instance(String service, int host) {
        return Instance.of(new ServiceName(service), HostPort.parse("10.0.0." + host + ":8080"));
    }

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    private static Outcome discover(String options) {
        return TestingRun.at(node, ("discover " + options).split(" +", -1));
    }

    @Test
    void printsTheSelectedProviderAndItsHosts() {
        assertThat(discover(CHEAPEST + "--bind days=2").out())
                .isEqualTo(":acme-pay a :card-payment\n  10.0.0.8:8080  acme/10.0.0.8:8080\n");
        assertThat(discover(CHEAPEST + "--bind days=0").exitCode()).isEqualTo(1);
    }

    @Test
    void printsTheRow(@TempDir Path folder) throws IOException {
        Path query = Files.writeString(folder.resolve("days.rq"), "PREFIX : <" + NS + """
                > SELECT ?provider ?days ("two\\nlines" AS ?note) (:EUR AS ?currency) { ?provider :settlementDays ?days } ORDER BY ?days LIMIT 1
                """);

        assertThat(discover("--sparql " + query).out()).isEqualTo("""
                :acme-pay a :card-payment
                  ?days = 1
                  ?note = "two\\nlines"
                  ?currency = :EUR
                  10.0.0.8:8080  acme/10.0.0.8:8080
                """);
        assertThat(discover("--json --sparql " + query).out())
                .containsIgnoringWhitespaces(
                        "\"row\": {\"provider\": \"" + NS + "acme-pay\", \"days\": \"1\", \"note\": \"two\\nlines\"");
    }

    @Test
    void whyShowsTheFactsOfEachVersion() {
        assertThat(discover(CHEAPEST + "--bind days=2 --why acme").out())
                .containsSubsequence(
                        "'acme' is in the result",
                        "10.0.0.8:8080 is selected",
                        "stated: :acme-pay :settlementDays \"1\"",
                        "concluded: :acme-pay a :payment",
                        "10.0.0.9:8080 fails FILTER (?d <= ?days) with ?d = 5\n",
                        "stated: :acme-pay :settlementDays \"5\"")
                .doesNotContain("~d");
        assertThat(discover(CHEAPEST + "--bind days=5 --why acme").out()).contains("2 versions of its provider tie");
    }

    @Test
    void emptyResultNamesTheConditionThatRemovesTheLastProviders() {
        assertThat(discover(CHEAPEST + "--bind days=0").err())
                .contains("no provider is left after FILTER (?d <= ?days)\n");
        assertThat(discover(CHEAPEST + "--bind days=2").err()).doesNotContain("is left");
    }

    @Test
    void whyNamesTiesAndBackups(@TempDir Path folder) throws IOException {
        List<String> carriers =
                List.of(":air :postage 1", ":air :postage 1 ; :release 2", ":rail :postage 1", ":sea :postage 2");
        for (int i = 0; i < carriers.size(); i++) {
            String turtle = "PREFIX : <" + NS + "> " + carriers.get(i) + " ; a :carrier .";
            client.register(
                    instance("carriers", i + 1),
                    Description.read("carrier.ttl", turtle.getBytes(StandardCharsets.UTF_8))
                            .tags());
        }
        String options = "--why carriers --sparql "
                + Files.writeString(
                        folder.resolve("postage.rq"),
                        "SELECT ?provider ?postage { ?provider <" + NS
                                + "postage> ?postage } ORDER BY ?postage LIMIT 1");

        assertThat(discover(options).out())
                .contains(
                        "10.0.0.2:8080 is selected; 2 versions of its provider tie",
                        "it is backup 1, and ties with " + NS + "air, so --with-ties would select it",
                        "10.0.0.4:8080 matches at rank 2 with ?postage = 2,"
                                + " but other providers fill the limit; it is backup 2\n");
        assertThat(discover(options + " --with-ties").out())
                .contains(
                        "10.0.0.3:8080 is selected, and ties with " + NS + "air",
                        "?postage = 2, but other providers fill the limit; it is backup 1\n");
        assertThat(discover("--concept payment --with-ties").err()).contains("--with-ties needs --sparql");
    }

    @Test
    void whyGivesTheReasonForEachTagThatIsLeftOut() {
        byte[] turtle = ("<" + NS + "part> a <" + NS + "payment> .").getBytes(StandardCharsets.UTF_8);
        client.register(
                "giro",
                "10.0.0.1:1",
                Description.read("part.ttl", turtle).tags().get(0).spelling(),
                NS + "giro",
                "<%1$sgiro> <%1$sfee> \"low\"^^<http://www.w3.org/2001/XMLSchema#decimal>".formatted(NS),
                "<%1$sgiro> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <%1$spayment>".formatted(NS));
        client.register("ratings", "10.0.0.1:2", "<%1$sgiro> <%1$srating> \"good\"".formatted(NS));
        String lookup = "--concept shipping --why giro --reasoner " + SHOP + "fast.rules";

        assertThat(discover(lookup + " --with-tags").out())
                .contains(
                        "is not in the result",
                        "ill-typed",
                        "is an axiom",
                        "description is incomplete",
                        "\"good\", by another host");
        assertThat(discover(lookup).out()).contains("reads no tags without --with-tags");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --json                            | ?days has no value
            --bind days                       | must be NAME=VALUE
            --bind days=1 --bind ?days=2      | is given twice
            --bind days=1 --concept payment   | --sparql is the whole query
            --bind days=1 --infer registry    | runs in the client
            --bind days=1 --explain           | use --why
            """)
    void badOptionsAreExplained(String options, String message) {
        Outcome outcome = discover(CHEAPEST + options);

        assertThat(outcome.exitCode()).isEqualTo(2);
        assertThat(outcome.err()).contains(message);
    }
}
