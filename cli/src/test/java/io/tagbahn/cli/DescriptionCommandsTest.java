// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Description;
import io.tagbahn.testsupport.Carriers;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.jena.graph.Graph;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;
import org.apache.jena.riot.Lang;
import org.apache.jena.riot.RDFParser;
import org.apache.jena.sparql.core.DatasetGraph;
import org.apache.jena.sparql.core.Quad;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the commands, the node's interfaces and limited tokens do with a description. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@org.junit.jupiter.api.Tag("extended")
final class DescriptionCommandsTest {

    private static final String SHOP = "https://shop.example/ns#";
    private static final String PREFIX = "@prefix : <" + SHOP + "> .\n";
    private static final String EXAMPLES = "../examples/shop/";
    private static final String ACME = EXAMPLES + "acme.ttl";
    private static final String REGISTER = "register --once --ttl 1h --address 10.0.0.8:8080 ";
    private static final String FAST =
            "discover --concept fast-payment --with-tags --reasoner " + EXAMPLES + "fast.rules";

    private Path folder;
    private TestingShop shop;

    @BeforeAll
    void start(@TempDir Path temporary) {
        folder = temporary;
        shop = new TestingShop(folder, Map.of());
        shop.succeed("ontology put " + EXAMPLES + "shop.yaml");
        shop.succeed("ontology put " + EXAMPLES + "methods.ttl");
        assertThat(shop.succeed(REGISTER + "--name acme --id acme-1 --tag eu --description " + ACME)
                        .err())
                .isEmpty();
    }

    @AfterAll
    void stop() {
        shop.close();
    }

    private String file(String turtle) throws IOException {
        return Files.writeString(Files.createTempFile(folder, "provider", ".ttl"), PREFIX + turtle)
                .toString();
    }

    private Outcome register(String token, String name, String turtle) throws IOException {
        return TestingShop.run(
                shop.node(), token, REGISTER + "--name " + name + " --id " + name + "-1 --description", file(turtle));
    }

    private String get(String path) throws IOException, InterruptedException {
        return shop.get("http://127.0.0.1:" + shop.node().httpPort() + path);
    }

    /** Reads what {@code describe} prints as a description. */
    private Description described(String token, String id) {
        String out = TestingShop.run(shop.node(), token, "describe " + id).out();
        assertThat(out).contains("Description:").doesNotContain("~", "\u001b");
        return Description.read("printed.ttl", out.split("Description:", 2)[1].getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void printedTagsAndPrintedTurtleLoseNothing() throws IOException {
        String turtle = "<> a :shipping ; :plan <#a> . <#a> :note 'two\\nlines \\u2028 \\u001b[0m \\u200b"
                + " long".repeat(40) + "' .";
        Description expected = Description.read(Path.of(file(turtle)));

        Outcome printed = new TestingRun()
                .input("\uFEFF" + PREFIX.replace("\n", "\r\n") + turtle)
                .run("to-tags", "-");
        assertThat(printed.out().lines().map(Tag::parse)).containsExactlyElementsOf(expected.tags());
        assertThat(TestingRun.of("to-tags", "--json", file(turtle)).json().getAsJsonArray())
                .map(tag -> Tag.parse(tag.getAsString()))
                .containsExactlyElementsOf(expected.tags());

        register(shop.root(), "post", turtle);
        assertThat(described(shop.root(), "post-1")).isEqualTo(expected);
    }

    @Test
    void descriptionsAreTrigWithOneGraphForEachVersion() throws IOException {
        String parts = " :from _:d ; :to _:d ; :plan <#a> ; :hub :rome . _:d :note 'two\\nlines' . :rome a :hub .";
        List<String> versions = List.of(":dhl a :shipping ; :days 1 ;" + parts, ":dhl a :shipping ; :days 2 ;" + parts);
        shop.succeed("namespace create audit");
        assertThat(TestingShop.run(shop.node(), shop.root(), "descriptions -n audit")
                        .exitCode())
                .isOne();
        for (int i = 0; i < 3; i++) {
            shop.succeed(
                    REGISTER + "-n audit --name dhl --id dhl-" + i + " --description " + file(versions.get(i % 2)),
                    "--tag=<urn:other> <urn:is> <urn:unrelated>");
        }
        shop.succeed("set-status -n audit dhl-1 out-of-service");

        String trig = shop.succeed("descriptions -n audit").out();

        DatasetGraph printed =
                RDFParser.fromString(trig, Lang.TRIG).strict(true).toDatasetGraph();
        assertThat(printed.size()).as(trig).isEqualTo(2);
        for (String version : versions) {
            String name = Description.read(Path.of(file(version))).provider().value();
            Graph expected = RDFParser.fromString(PREFIX + version.replace("<#a>", "<" + name + "-r%23a>"), Lang.TURTLE)
                    .toGraph();
            assertThat(printed.getGraph(NodeFactory.createURI(name)).isIsomorphicWith(expected))
                    .as(trig)
                    .isTrue();
        }
        assertThat(printed.stream().map(Quad::getSubject).filter(Node::isBlank).distinct())
                .hasSize(2);
        assertThat(trig).startsWith("# Registered by dhl\n");
        assertThat(shop.succeed("descriptions -n audit --json").json().getAsJsonArray())
                .hasSize(2);
    }

    @Test
    void shapesRefuseEachMistakeWithAndWithoutANode() throws IOException {
        Path shapes = Files.writeString(folder.resolve("carriers.ttl"), Carriers.SHAPES);
        Path file = folder.resolve("carrier.ttl");
        shop.succeed("ontology put " + shapes);
        String register = "register --name swift --id swift-1 --address 10.0.0.9:80 --description " + file;
        List<String> checks = List.of("to-tags " + file + " --ontology " + shapes, register + " --dry-run");

        for (Carriers.Mistake mistake : Carriers.mistakes()) {
            Files.writeString(file, mistake.description());
            for (String command : List.of(checks.get(0), checks.get(1), register)) {
                Outcome refused = TestingShop.run(shop.node(), shop.root(), command);
                assertThat(refused.exitCode()).as("%s: %s", command, refused).isEqualTo(2);
                assertThat(refused.err()).as(command).contains(mistake.named()).containsOnlyOnce("violates");
                assertThat(refused.out()).isEmpty();
            }
        }

        String tags = new Gson()
                .toJson(Description.read(file).tags().stream()
                        .map(Tag::spelling)
                        .toList());
        Path instances = Files.writeString(
                folder.resolve("carriers.yaml"),
                "instances: [{service: swift, host: 10.0.0.9, port: 80, tags: " + tags + "}]");
        Outcome applied = TestingShop.run(shop.node(), shop.root(), "apply --dry-run --file " + instances);
        assertThat(applied.exitCode()).as("%s", applied).isEqualTo(2);
        assertThat(applied.err()).contains("violates");

        Files.writeString(file, Carriers.DOUBTFUL);
        for (String check : List.of(checks.get(0), checks.get(1), checks.get(1) + " --persistent --json")) {
            assertThat(shop.succeed(check).err()).containsOnlyOnce(Carriers.WARNING);
        }
        assertThat(TestingShop.run(shop.node(), shop.root(), "describe swift-1").exitCode())
                .isOne();
        assertThat(shop.succeed(register + " --once").err()).containsOnlyOnce(Carriers.WARNING);
        shop.succeed("deregister swift-1");
        shop.succeed("ontology remove --yes " + Carriers.IRI);
    }

    @Test
    void providerChoosesAmongSeveralRoots() throws IOException {
        String file = file(":one a :payment . :two a :shipping .");
        Outcome refused = TestingRun.of("to-tags", file);
        assertThat(refused.exitCode()).isEqualTo(2);
        assertThat(refused.err()).contains("#one", "#two");

        Outcome chosen = TestingRun.of("to-tags", file, "--provider", ":two");
        assertThat(chosen.out()).contains("#two~", "#one>");
        assertThat(chosen.err()).isEmpty();
    }

    @Test
    void optionsThatWouldBeIgnoredAreRefused() {
        Map.of(
                        REGISTER + "--name x --provider :x",
                        "--provider needs --description",
                        REGISTER + "--name x --description - --tags-file -",
                        "only one of",
                        "register --name x --address 10.0.0.8:80 --dry-run -- true",
                        "--dry-run cannot be combined with a command",
                        "discover --concept payment --without-ontology urn:x",
                        "--without-ontology needs --reasoner")
                .forEach((command, error) -> assertThat(TestingShop.run(shop.node(), shop.root(), command)
                                .err())
                        .contains(error));
    }

    @Test
    void badFileNamesItsLineAndChangesNothing() throws IOException {
        Outcome refused = register(shop.root(), "acme", ":acme-pay a :payment ;\n :settlementDays five .");

        assertThat(refused.exitCode()).isEqualTo(2);
        assertThat(refused.err()).contains(".ttl: line 3");
        assertThat(described(shop.root(), "acme-1")).isEqualTo(Description.read(Path.of(ACME)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "describe acme-1",
                FAST + " --explain",
                "discover --all payment --all eu --explain",
                "discover --concept payment --why acme"
            })
    void peopleSeeTheOriginalNames(String command) {
        Outcome outcome = shop.succeed(command);
        assertThat(outcome.out() + outcome.err()).contains("acme-pay").doesNotContain("~");
    }

    @Test
    void jsonHasTheTurtleBesideTheExactTags() throws Exception {
        String turtle = ":acme-pay a :card-payment";
        assertThat(shop.succeed("describe acme-1 --json").out()).contains(turtle, "#acme-pay~");
        assertThat(get("/v1/instances/acme-1")).contains(turtle, "#acme-pay~", "\"otherTags\":[\"eu\"]");
    }

    @Test
    void onlyTheProviderMakesAHostMatch() throws Exception {
        assertThat(register(
                                shop.root(),
                                "checkout",
                                ":till a :product-search ; :needs [ a :payment ; :settlementDays 1 ], :bank . :bank a :card-payment .")
                        .exitCode())
                .isZero();
        for (Outcome found : List.of(
                shop.succeed("discover --concept payment --mode any --subjects"),
                shop.succeed("discover --all payment"),
                shop.succeed("discover --statement", "* a <" + SHOP + "payment>"),
                shop.succeed("discover --concept payment --subjects --with-tags --reasoner rdfs"),
                shop.succeed(FAST + " --subjects"))) {
            assertThat(found.out()).contains("acme-1").doesNotContain("checkout");
        }
        String sparql =
                "PREFIX tb: <https://tagbahn.io/ns#> SELECT * { ?instance tb:tag ?tag . { ?tag tb:satisfies 'payment' }"
                        + " UNION { ?tag tb:concept <" + SHOP + "card-payment> } }";
        for (String path : List.of(
                "/v1/matches?concept=payment",
                "/v1/query?all=payment",
                "/v1/sparql?query=" + URLEncoder.encode(sparql, StandardCharsets.UTF_8))) {
            assertThat(get(path)).as(path).contains("acme").doesNotContain("checkout");
        }
    }

    @Test
    void misspeltTermOfNamedPartsGetsOneWarningAndTheirNamesGetNone() throws IOException {
        String turtle = ":van a :shipping ; :from :depot . :depot :gate 1, 2, 3 ; :for :shiping ; :by :shiping .";

        assertThat(register(shop.root(), "vans", turtle).err())
                .containsOnlyOnce("no ontology knows <" + SHOP + "shiping>")
                .doesNotContain("~", "depot>:");
    }

    /** The ontology places {@code :direct-debit} under {@code :payment}. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "concept=payment",
                "concept=card-payment tag-prefix=" + SHOP + "direct-",
                "concept=card-payment tag-prefix=<" + SHOP + "direct-debit>"
            })
    void limitThatCoversTheProviderCoversItsDescription(String limits) throws IOException {
        String token = shop.token("register,read name=debit " + limits);
        String turtle = ":direct-debit a :card-payment ; :needs [ a :shipping ; :acceptedBy <#plan> ] .";

        Outcome registered = register(token, "debit", turtle);
        assertThat(registered.exitCode()).as(registered.err()).isZero();
        assertThat(described(token, "debit-1")).isEqualTo(Description.read(Path.of(file(turtle))));

        for (String outside : List.of(
                ":direct-debit a :shipping .",
                ":acme-pay a :card-payment .",
                turtle + " :direct-debit :like :x . :x :fee 1 .")) {
            assertThat(register(token, "debit", outside).err()).contains("may not register");
        }
    }

    @Test
    void callerReadsTheWholeDescriptionOfAProviderWithinItsLimits() {
        String token = shop.token("read concept=fast-payment tag-prefix=" + SHOP + "acme-");
        assertThat(TestingShop.run(shop.node(), token, FAST).out()).contains("acme-1");

        assertThat(TestingShop.run(
                                shop.node(),
                                shop.token("read name=acme tag-prefix=" + SHOP + "giro-"),
                                "describe acme-1")
                        .out())
                .contains("acme-1")
                .doesNotContain("acme-pay");
    }

    @Test
    void denialNamesLimitsThatAllowEveryVersion() throws IOException {
        String rule = "register name=giro concept=payment ";
        String turtle = ":giro-pay a :payment, :shipping ; :accepts :EUR ; :offers [ :fee 1 ] .";
        String denial = register(shop.token(rule), "giro", turtle).err();
        String advice = denial.replaceFirst("(?s).*would need '([^']*)'.*", "$1");

        assertThat(denial).doesNotContain("~");
        assertThat(advice.split(" ", -1))
                .containsExactlyInAnyOrder(
                        "tag-prefix=" + SHOP + "giro-pay", "concept=" + SHOP + "shipping", "concept=" + SHOP + "EUR");
        assertThat(register(shop.token(rule + advice), "giro", turtle.replace('1', '2'))
                        .exitCode())
                .isZero();
        assertThat(register(shop.token("register name=giro"), "giro", turtle).exitCode())
                .isZero();
    }

    @Test
    void hiddenOntologyDoesNotReachTheReasoner() {
        String euro = "discover --concept euro-payment --reasoner owl --with-tags";
        assertThat(shop.succeed(euro).out()).contains("acme-1");
        assertThat(TestingShop.run(
                                shop.node(), shop.root(), euro + " --without-ontology <https://shop.example/methods>")
                        .exitCode())
                .isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--once", "--persistent", "--wait 1m", "-- sleep 600"})
    void axiomThatNoOntologyStatesIsRefusedEvenIfTheTokenCannotRead(String mode) throws IOException {
        String file = file(":mine a :my-card . :my-card <http://www.w3.org/2000/01/rdf-schema#subClassOf> :payment .");

        Outcome refused = TestingShop.run(
                shop.node(),
                shop.token("register name=mine"),
                "register --name mine --address 10.0.0.9:80 --tag eu --description " + file + " " + mode);

        assertThat(refused.exitCode()).isNotZero();
        assertThat(refused.err()).contains("subClassOf> <" + SHOP + "payment>", "upload it in an ontology");
        assertThat(shop.succeed("names").out()).doesNotContain("mine");
    }

    @Test
    void schemaOrgTermOfATaxonomyMatchesThatOfTheJsonLdContext() throws IOException {
        Path taxonomy = Files.writeString(folder.resolve("web.yaml"), """
                ontology: https://shop.example/web
                concepts:
                  web-api:
                    same-as: [schema:WebAPI]
                """);
        Path description = Files.writeString(folder.resolve("web.jsonld"), """
                {"@context": "https://schema.org", "@id": "https://web.example/", "@type": "WebAPI"}
                """);
        shop.succeed("ontology put " + taxonomy);
        shop.succeed(REGISTER + "--name web --id web-1 --description " + description);

        for (String concept : List.of("web-api", "https://schema.org/WebAPI", "web-api --reasoner rdfs")) {
            assertThat(shop.succeed("discover --explain --concept " + concept).out())
                    .contains("web-1", "the same as", "<https://schema.org/WebAPI>");
        }
    }
}
