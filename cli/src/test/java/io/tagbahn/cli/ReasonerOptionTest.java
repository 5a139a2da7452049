// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.cli.command.CaseStudy;
import io.tagbahn.client.Registration;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code discover --reasoner} against a real node, and the examples of docs/reference/matching.md. */
@Tag("extended")
final class ReasonerOptionTest {

    private static final String OBRAS = "http://example.org/obras#";
    private static final String SHOP = "https://shop.example/ns#";
    private static final String EXAMPLES = "../examples/shop/";
    private static final String SHOP_FILES =
            "--ontology=" + EXAMPLES + "shop.ttl --ontology=" + EXAMPLES + "methods.ttl --prefix==" + SHOP;

    @TempDir
    private static Path folder;

    private static TestingNode node;
    private static RegistryClient client;

    @BeforeAll
    static void startNode() {
        node = TestingNode.start(folder.resolve("data"));
        client = TestClients.connect(node.address());
        client.ontologies().put(CaseStudy.ontology());
        CaseStudy.load().entries().forEach(client::register);
        client.register("games", "172.17.0.14:8080", "<%1$sJogo> <%1$stemUmGenero> <%1$sTerror>".formatted(OBRAS));
        client.register("debit", "10.0.0.7:8080", SHOP + "direct-debit");
        client.register("invoice", "10.0.0.8:8080", SHOP + "invoice-payment");
    }

    @AfterAll
    static void stopNode() {
        client.close();
        node.close();
    }

    private static Outcome discover(String options, String... more) {
        List<String> args = new ArrayList<>(List.of(("discover " + options).split(" +", -1)));
        args.addAll(List.of(more));
        return TestingRun.at(node, args.toArray(String[]::new));
    }

    private static List<JsonObject> matches(Outcome outcome) {
        assertThat(outcome.exitCode()).as(outcome.err()).isZero();
        return outcome.json().getAsJsonObject().getAsJsonArray("matches").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--infer registry",
                "--infer client",
                "--infer client --reasoner rdfs",
                "--infer client --reasoner owl",
                "--reasoner OWL",
                "--reasoner Rdfs"
            })
    void caseStudyGivesExactlyItsTwoHostsAndNotTheGame(String options) {
        Outcome outcome = discover(options + " --json --prefix==" + OBRAS, "--statement", ":Obra :temUmGenero :Terror");
        assertThat(matches(outcome))
                .flatExtracting(match -> match.getAsJsonArray("instances").asList())
                .extracting(instance -> instance.getAsJsonObject().get("host").getAsString())
                .containsExactlyInAnyOrder("172.17.0.11", "172.17.0.12");
    }

    @ParameterizedTest
    @CsvSource({"euro-payment, owl", "fast-payment, " + EXAMPLES + "fast.rules"})
    void matchThatNeedsAReasonerIsNotFoundByDefault(String concept, String reasoner) {
        String query = SHOP_FILES + " --json --explain --concept :" + concept;
        assertThat(discover(query).exitCode()).isEqualTo(1);
        assertThat(matches(discover(query, "--reasoner", reasoner)))
                .singleElement()
                .satisfies(match -> {
                    assertThat(match.getAsJsonArray("derived").asList())
                            .extracting(JsonElement::getAsString)
                            .containsExactly("<%sdirect-debit> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <%s%s>"
                                    .formatted(SHOP, SHOP, concept));
                    assertThat(match.get("explanation")).isEqualTo(match.get("derived"));
                });
    }

    @Test
    void brokenRulesFileGivesItsLineAndTheCause() throws IOException {
        Path file = Files.writeString(
                folder.resolve("Broken.RULES"),
                "# mine\r\n[(?a rdf:type ?b)\r\n -> (?a shop:p ?b)]\r\n",
                StandardCharsets.UTF_16);
        Outcome outcome = discover("--concept urn:x --reasoner", file.toString());
        assertThat(outcome.exitCode()).isEqualTo(2);
        assertThat(outcome.err()).contains(file + ": line 3: unknown prefix 'shop:'");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--reasoner pellet | must be rdfs, owl, or a .rules file",
                "--reasoner missing.rules | missing.rules: no such file",
                "--reasoner owl --infer registry | --reasoner runs in the client",
                "--reasoner-facts 5 | --reasoner-facts needs --reasoner",
                "--reasoner owl --reasoner-facts 0 | --reasoner-facts: must be at least 1",
                "--reasoner owl --reasoner-facts 50 | --reasoner-facts: reasoning needs more than 50 facts",
                "--reasoner owl --reasoner-timeout 25h | --reasoner-timeout: must be between"
            })
    void badOptionsAreExplained(String options, String message) {
        Outcome outcome = discover("--concept urn:x " + options);
        assertThat(outcome.exitCode()).isEqualTo(2);
        assertThat(outcome.err()).contains(message);
    }

    @Test
    void documentedCommandsPrintWhatThePageShows() throws IOException {
        String[] steps = String.join("", blocks("console")).split("\\$ tagbahn ", -1);
        assertThat(steps)
                .as("the text before the first command, and four commands")
                .hasSize(5);
        try (TestingNode empty = TestingNode.start(folder.resolve("empty"))) {
            for (String step : List.of(steps).subList(1, steps.length)) {
                List<String> lines = step.lines().toList();
                Outcome outcome = TestingRun.at(
                        empty, lines.get(0).replace("examples/", "../examples/").split(" ", -1));
                assertThat(outcome.exitCode()).as(outcome.err()).isZero();
                if (lines.size() > 1) {
                    assertThat(outcome.out().lines()).containsExactlyElementsOf(lines.subList(1, lines.size()));
                }
            }
        }
    }

    @Test
    void documentedFilesAreTheShippedOnes() throws IOException {
        assertThat(Files.readString(Path.of(EXAMPLES, "methods.ttl"))).contains(blocks("turtle"));
        String rules = Files.readString(Path.of(EXAMPLES, "fast.rules"));
        assertThat(Files.readString(Path.of("../docs/guides/jena.md")))
                .contains(rules.substring(rules.indexOf("@prefix")));
    }

    @Tag("slow")
    @Test
    void documentedJavaCompiles() throws IOException {
        Path source = Files.writeString(folder.resolve("Example.java"), """
                import io.tagbahn.client.*;
                import io.tagbahn.semantics.*;
                import java.time.Duration;
                import org.apache.jena.rdf.model.*;
                import org.apache.jena.reasoner.*;
                import org.apache.jena.reasoner.rulesys.*;
                import org.apache.jena.riot.*;
                class Example { void run(RegistryClient registry) { %s } }
                """.formatted(String.join("", blocks("java"))));
        StringWriter errors = new StringWriter();
        var compiler = ToolProvider.getSystemJavaCompiler();
        try (var files = compiler.getStandardFileManager(null, null, null)) {
            List<String> options = List.of("-cp", System.getProperty("java.class.path"), "-proc:none");
            assertThat(compiler.getTask(errors, files, null, options, null, files.getJavaFileObjects(source))
                            .call())
                    .as(errors::toString)
                    .isTrue();
        }
    }

    private static List<String> blocks(String language) throws IOException {
        List<String> blocks = Pattern.compile("```" + language + "\\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(Path.of("../docs/reference/matching.md")))
                .results()
                .map(block -> block.group(1))
                .toList();
        assertThat(blocks).isNotEmpty();
        return blocks;
    }

    @Test
    void withTagsSelectsAProviderByItsOwnFacts() {
        String options = SHOP_FILES + " --concept :fast-payment --explain";
        String rules = " --reasoner " + EXAMPLES + "fast.rules";
        try (Registration acme = client.register(
                "acme",
                "10.0.0.9:8080",
                "<%1$sacme-pay> a <%1$spayment>".formatted(SHOP),
                "<%1$sacme-pay> <%1$ssettlementDays> \"1\"^^<http://www.w3.org/2001/XMLSchema#integer>"
                        .formatted(SHOP))) {
            assertThat(discover(options + rules).out()).doesNotContain("acme");
            assertThat(discover(options + rules + " --with-tags").out())
                    .contains(
                            acme.id().value(),
                            "because :acme-pay rdfs:subClassOf :fast-payment (derived by the reasoner)",
                            "because :acme-pay a :payment (a registered tag)");
        }
        assertThat(discover(options + " --with-tags").err()).contains("--with-tags needs --reasoner");
    }
}
