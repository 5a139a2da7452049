// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SelectorTrial;
import io.tagbahn.client.TestClients;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyReader;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code discover --description} and {@link SelectorTrial}. */
final class DescriptionTrialTest {

    private static final String NS = "https://shop.example/ns#";
    private static final String PREFIX = "PREFIX : <" + NS + ">\n";
    private static final String EXAMPLE = "../examples/payments/";
    private static final String ACME = EXAMPLE + "acme.ttl";
    private static final String GLOBEX = EXAMPLE + "globex.ttl";
    private static final String CHEAPEST = "discover --sparql " + EXAMPLE + "cheapest.rq --bind currency=";
    private static final String TAXONOMY = " --ontology " + EXAMPLE + "taxonomy.yaml";
    private static final String FILES = TAXONOMY + " --description " + ACME + " --description " + GLOBEX;

    @TempDir
    private static Path folder;

    private static TestingNode node;
    private static RegistryClient client;

    @BeforeAll
    static void start() {
        node = TestingNode.start(folder.resolve("node"));
        client = TestClients.connect(node.address());
        succeed("ontology put " + EXAMPLE + "taxonomy.yaml");
        succeed("ontology put " + EXAMPLE + "shapes.ttl");
        client.register(instance("acme", 1), Description.read(Path.of(ACME)).tags());
        client.register(instance("globex", 2), Description.read(Path.of(GLOBEX)).tags());
    }

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    private static Instance instance(String service, int port) {
        return Instance.of(new ServiceName(service), HostPort.parse("127.0.0.1:" + port));
    }

    private static Outcome atNode(String line) {
        return TestingRun.at(node, line.split(" +", -1));
    }

    private static Outcome withoutNode(String line) {
        return TestingRun.of(line.split(" +", -1));
    }

    private static String succeed(String line) {
        Outcome outcome = atNode(line);
        assertThat(outcome.exitCode()).as(outcome.err()).isZero();
        return outcome.out();
    }

    private static String offer(String provider, String currency, String fee) {
        return provider + " a :card-payment ; :offers [ :currency " + currency + " ; :fee " + fee + " ] .";
    }

    private static Path save(String name, String text) throws IOException {
        return Files.writeString(folder.resolve(name), PREFIX + text);
    }

    private static Description describe(String turtle) {
        return Description.read("provider.ttl", (PREFIX + turtle).getBytes(UTF_8));
    }

    private static Ontology ontology(String file) {
        return new OntologyReader().read(Path.of(EXAMPLE, file)).ontology();
    }

    @Test
    void selectsAmongFilesWithoutANode() {
        Outcome outcome = withoutNode(CHEAPEST + ":USD" + FILES);

        assertThat(outcome.out())
                .isEqualTo(":globex-pay a :wallet-payment\n  ?fee = 0.35\n  (not registered)  " + GLOBEX + "\n");
        assertThat(outcome.err()).isEmpty();
    }

    @Test
    void filesAreExplainedAsRegisteredDescriptionsAre() {
        for (String currency : List.of(":EUR", ":USD", ":JPY")) {
            Outcome registered = atNode(CHEAPEST + currency + " --why globex");
            Outcome files = withoutNode(CHEAPEST + currency + FILES + " --why globex");

            assertThat(files.out().substring(files.out().indexOf("'globex'")).replace(GLOBEX, "globex/127.0.0.1:2"))
                    .isEqualTo(registered.out().substring(registered.out().indexOf("'globex'")));
            assertThat(files.exitCode()).isEqualTo(registered.exitCode());
        }
        assertThat(withoutNode(CHEAPEST + ":JPY" + FILES).err()).contains("no provider is left after", "--why FILE");
    }

    @Test
    void triedDescriptionReplacesTheRegisteredOneForOneCommand() throws IOException {
        String dearer = " --description " + save("dearer.ttl", offer(":acme-pay", ":EUR", "0.5"));

        assertThat(succeed(CHEAPEST + ":EUR --why acme" + dearer))
                .contains("globex/127.0.0.1:2", "acme/127.0.0.1:1 matches at rank 2 with ?fee = 0.5")
                .doesNotContain("0.25");
        assertThat(succeed(CHEAPEST + ":EUR --why dearer.ttl" + dearer)).contains("acme/127.0.0.1:1 matches");
        assertThat(succeed(CHEAPEST + ":EUR --json --description " + ACME))
                .isEqualTo(succeed(CHEAPEST + ":EUR --json"))
                .contains("acme/127.0.0.1:1");
    }

    @Test
    void newProviderAndSecondVersionRunBesideTheRegisteredOnes() throws IOException {
        for (String provider : List.of(":initech", "<>", ":acme-pay")) {
            Path file = save("new.ttl", offer(provider, ":EUR", "0.1"));

            Outcome outcome = atNode(CHEAPEST + ":EUR --why acme --description " + ACME + " --description " + file);

            assertThat(outcome.out()).contains("(not registered)  " + file, "acme/127.0.0.1:1 matches at rank 2");
            assertThat(outcome.err().contains("replaces no registered")).isEqualTo(provider.equals("<>"));
        }
    }

    @Test
    void namedPartsAndPlainTagsAreReplacedButOtherStatementsStay() throws IOException {
        List<Tag> tags = new ArrayList<>(describe(":air a :carrier ; :tariff :basic . :basic :postage 1 .")
                .tags());
        tags.add(Tag.parse("<%1$ssea> <%1$sbanned> \"yes\"".formatted(NS)));
        client.register(instance("air", 3), tags);
        client.register("rail", "127.0.0.1:4", NS + "rail", "<%1$srail> <%1$stariff> <%1$sbasic>".formatted(NS));
        client.register(
                instance("road", 5).withStatus(InstanceStatus.OUT_OF_SERVICE),
                describe(":road a :carrier ; :tariff [ :postage 0 ] .").tags());
        Path query = save("postage.rq", """
                SELECT ?provider ?postage {
                  ?provider :tariff/:postage ?postage FILTER NOT EXISTS { ?provider :banned [] }
                } ORDER BY ?postage""");

        assertThat(succeed("discover --sparql " + query
                        + " --description " + save("air.ttl", ":air a :carrier ; :tariff :basic . :basic :postage 7 .")
                        + " --description " + save("rail.ttl", ":rail a :carrier ; :tariff [ :postage 9 ] .")
                        + " --description " + save("sea.ttl", ":sea a :carrier ; :tariff [ :postage 2 ] .")))
                .isEqualTo("""
                        :air a :carrier
                          ?postage = 7
                          127.0.0.1:3  air/127.0.0.1:3
                        :rail a :carrier
                          ?postage = 9
                          127.0.0.1:4  rail/127.0.0.1:4
                        """);
    }

    @Test
    void fallbackAppliesIfNoTriedDescriptionQualifies() throws IOException {
        succeed("namespace create staging --fallback default");
        String tried = " -n staging --description " + save("staged.ttl", offer(":initech", ":USD", "3"));

        assertThat(succeed(CHEAPEST + ":USD" + tried)).contains(":initech").doesNotContain("namespace");
        assertThat(succeed(CHEAPEST + ":EUR" + tried)).contains("acme/127.0.0.1:1", "namespace default");
        assertThat(atNode(CHEAPEST + ":EUR --no-fallback" + tried).exitCode()).isEqualTo(1);
    }

    @Test
    void providerInAFallbackKeepsItsDescriptionAsItWouldAfterTheRegistration() throws IOException {
        succeed("namespace create preview --fallback default");
        Path dollars = save("dollars.ttl", offer(":acme-pay", ":USD", "0.1"));
        String tried = succeed(CHEAPEST + ":EUR -n preview --description " + dollars);

        client.inNamespace("preview")
                .register(instance("acme", 9), Description.read(dollars).tags());

        assertThat(succeed(CHEAPEST + ":EUR -n preview")).isEqualTo(tried).contains("0.25", "namespace default");
    }

    @Test
    void descriptionThatTheRegistryWouldRefuseIsRefused() throws IOException {
        String cents = " --description " + save("cents.ttl", offer(":acme-pay", ":EUR", "25"));
        String shapes = TAXONOMY + " --ontology " + EXAMPLE + "shapes.ttl";

        for (Outcome outcome :
                List.of(atNode(CHEAPEST + ":EUR" + cents), withoutNode(CHEAPEST + ":EUR" + shapes + cents))) {
            assertThat(outcome.err()).contains("cents.ttl", "not in cents");
            assertThat(outcome.exitCode()).isEqualTo(2);
        }
    }

    @Test
    void readsFilesAsPeopleSaveThem() throws IOException {
        String turtle = PREFIX + offer(":initech", ":EUR", "0.1") + "\n";
        String json = """
                {"@context": {"@vocab": "%1$s"}, "@id": "%1$sinitech", "@type": "card-payment",
                 "offers": {"currency": {"@id": "%1$sEUR"}, "fee": 0.1}}""".formatted(NS);
        for (Path file : List.of(
                Files.writeString(folder.resolve("windows.ttl"), "\uFEFF" + turtle.replace("\n", "\r\n")),
                Files.writeString(folder.resolve("wide.ttl"), turtle, UTF_16),
                Files.writeString(folder.resolve("initech.jsonld"), json))) {
            assertThat(withoutNode(CHEAPEST + ":EUR" + FILES + " --description " + file)
                            .out())
                    .startsWith(":initech a :card-payment\n  ?fee = 0.1\n");
        }
        String[] line = (CHEAPEST + ":EUR" + TAXONOMY + " --description - --provider :initech").split(" ", -1);
        assertThat(new TestingRun()
                        .input(turtle + ":other a :payment .")
                        .run(line)
                        .out())
                .startsWith(":initech");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --namespace staging       | add --registry
            --no-fallback             | add --registry
            --timeout 1s              | add --registry
            --near zone=a             | add --registry
            --why initech             | must be the file of a --description
            --provider :acme-pay      | needs exactly one --description
            --description missing.ttl | missing.ttl
            --reasoner-facts 1        | --reasoner-facts
            """)
    void noOptionIsIgnored(String options, String message) {
        Outcome outcome = withoutNode(CHEAPEST + ":EUR" + FILES + " " + options);

        assertThat(outcome.err()).contains(message);
        assertThat(outcome.exitCode()).isEqualTo(2);
    }

    @Test
    void descriptionNeedsAQuery() {
        assertThat(atNode("discover --all payment --description " + ACME).err()).contains("need --sparql");
    }

    @Test
    void trialGivesRowsBackupsAndReasons() {
        Description acme = Description.read(Path.of(ACME));
        Description globex = Description.read(Path.of(GLOBEX));
        Description yen = describe(offer(":initech", ":JPY", "1"));
        SparqlSelector offers =
                SparqlSelector.read(Path.of(EXAMPLE, "offers.rq")).withTurtle("currency", ":EUR");

        SelectorTrial trial = SelectorTrial.run(offers, List.of(ontology("taxonomy.yaml")), List.of(globex, yen, acme));

        assertThat(trial.selected()).map(row -> row.text("fee").orElseThrow()).containsExactly("0.25");
        assertThat(trial.backups()).map(row -> row.text("fee").orElseThrow()).containsExactly("0.3");
        assertThat(trial.diagnostics()).isEmpty();
        assertThat(trial.why(acme)).isEqualTo("is selected");
        assertThat(trial.why(globex)).contains("rank 2 with ?fee = 0.3", "backup 1");
        assertThat(trial.why(yen)).startsWith("fails ").contains(":JPY");
        assertThatIllegalArgumentException().isThrownBy(() -> trial.why(describe(":other a :payment .")));
    }

    @Test
    void trialTakesRulesAndThePresentTime() {
        Reasoning rules = Reasoning.rules(
                "fast.rules",
                "[(?p <%1$ssettlementDays> 1) -> (?p rdf:type <%1$sfast>)]"
                        .formatted(NS)
                        .getBytes(UTF_8));
        SparqlSelector fast =
                SparqlSelector.parse(PREFIX + "SELECT ?provider { ?provider a :fast FILTER (YEAR(NOW()) > 2000) }");
        List<Description> both = List.of(Description.read(Path.of(ACME)), Description.read(Path.of(GLOBEX)));

        assertThat(SelectorTrial.run(fast, List.of(), both, rules).selected())
                .map(row -> row.text("provider").orElseThrow())
                .containsExactly(NS + "acme-pay");
        assertThat(SelectorTrial.run(fast, List.of(), both).diagnostics()).anyMatch(text -> text.contains("fast"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ?provider :settlementDays ?d FILTER (?d < ?days)                     | ?days has no value
            ?provider a :payment FILTER NOT EXISTS { ?provider :setlementDays 5 } | did you mean
            """)
    void trialRefusesWhatACallerRefuses(String pattern, String message) {
        SparqlSelector selector = SparqlSelector.parse(PREFIX + "SELECT ?provider { " + pattern + " }");
        List<Description> acme = List.of(Description.read(Path.of(ACME)));

        assertThatThrownBy(() -> SelectorTrial.run(selector, List.of(ontology("taxonomy.yaml")), acme))
                .isInstanceOf(InvalidArgument.class)
                .hasMessageContaining(message);
    }
}
