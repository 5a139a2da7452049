// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.client.OntologyFile;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.TestClients;
import io.tagbahn.client.Watch;
import io.tagbahn.client.WatchListener;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.ServiceName;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.OntologyReader;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of the tutorial and the README against the tutorial's shop, and compares what they print. */
final class TutorialTest {

    private static final Path TAXONOMY = Path.of("../examples/shop/shop.yaml");
    private static final String UPLOAD = "ontology put examples/shop/shop.yaml";
    private static final String NAMED_SERVICES = "Add services that have only a name";
    private static final Pattern SERVICE = Pattern.compile("(?m)^start (\\w+) +(\\d+)$");
    private static final Pattern PROVIDER = Pattern.compile("payments\\.Provider \\S+ (\\w+) (\\S+) (\\d+)");
    private static final Pattern SESSION = Pattern.compile("(?m)^\\$ \\./tagbahn (.*)\\n((?:[^$`].*\\n)*)");

    @TempDir
    private static Path folder;

    private static TestingNode node;
    private static String tutorial;

    @BeforeAll
    static void openShop() throws IOException {
        tutorial = Files.readString(Path.of("../docs/tutorial.md"));
        node = TestingNode.start(folder.resolve("data"));
        assertThat(SERVICE.matcher(tutorial).results())
                .hasSize(6)
                .allSatisfy(service -> run("register --once --ttl 1h --name %1$s --id %1$s-1 --address 127.0.0.1:%2$s"
                        .formatted(service.group(1), service.group(2))));
        run(UPLOAD);
    }

    @AfterAll
    static void closeShop() {
        node.close();
    }

    private static String run(String command) {
        Outcome outcome =
                TestingRun.at(node, command.replace("examples/", "../examples/").split(" +"));
        assertThat(outcome.exitCode()).as(outcome.err()).isZero();
        assertThat(outcome.err()).doesNotContain("warning");
        return outcome.out();
    }

    @Test
    void commandsPrintWhatThePagesShow() throws IOException {
        assertSessions(Files.readString(Path.of("../README.md")));
        assertSessions(tutorial.substring(tutorial.indexOf(NAMED_SERVICES)));
    }

    @Test
    void querySelectsTheProviderThatTheTutorialShows() {
        try (RegistryClient client = TestClients.connect(node.address())) {
            assertThat(PROVIDER.matcher(tutorial).results())
                    .hasSize(2)
                    .allSatisfy(provider -> client.register(
                            Instance.of(
                                    new ServiceName(provider.group(1)),
                                    HostPort.parse("127.0.0.1:" + provider.group(3))),
                            Description.read(Path.of("..", provider.group(2))).tags()));

            assertSessions(tutorial.substring(0, tutorial.indexOf(NAMED_SERVICES)));
        }
    }

    private static void assertSessions(String text) {
        assertThat(SESSION.matcher(text).results())
                .isNotEmpty()
                .allSatisfy(session -> assertThat(run(session.group(1))).isEqualTo(session.group(2)));
    }

    @Test
    void turtleFormOfTheShopHoldsTheSameTriples() {
        OntologyReader reader = new OntologyReader();
        assertThat(reader.read(TAXONOMY.resolveSibling("shop.ttl"))
                        .ontology()
                        .graph()
                        .find()
                        .toList())
                .containsExactlyInAnyOrderElementsOf(
                        reader.read(TAXONOMY).ontology().graph().find().toList());
    }

    @Test
    void firstSparqlExampleFindsThePaymentServices() throws Exception {
        Matcher example = Pattern.compile("(?s)```sparql\\n(.*?)```.*?payment\\.rq\\n(.*?)```")
                .matcher(Files.readString(Path.of("../docs/reference/sparql.md")));
        assertThat(example.find()).isTrue();
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.httpPort()
                        + "/v1/sparql?query=" + URLEncoder.encode(example.group(1), StandardCharsets.UTF_8)))
                .header("Accept", "text/csv")
                .build();
        assertThat(HttpClient.newHttpClient()
                        .send(request, BodyHandlers.ofString())
                        .body())
                .isEqualToNormalizingNewlines(example.group(2));
    }

    @Test
    void tutorialShowsTheTaxonomyAndNeedsNoRdfForNamedServices() throws IOException {
        assertThat(Files.readAllLines(TAXONOMY)).hasSize(10);
        assertThat(tutorial).contains(Files.readString(TAXONOMY), UPLOAD);
        assertThat(tutorial.substring(tutorial.indexOf(NAMED_SERVICES)))
                .doesNotContainIgnoringCase("rdf", "turtle", ".ttl");
    }

    @Test
    void conceptsAreSearchedBySynonymAndFoundByInferenceInTheClient() {
        assertThat(run("concepts DELIV")).containsPattern("shipping +2 +- +express-shipping +\\(also delivery\\)");
        assertThat(run("concepts pay --limit 1 --json")).contains("\"total\":4");
        assertThat(run("discover --concept shop:payment --infer client")).isEqualTo(run("discover --concept payment"));
    }

    @Test
    void localCopyFollowsNamesThatComeAndGo() {
        try (RegistryClient client = TestClients.connect(node.address());
                SemanticCopy copy = SemanticCopy.of(client)) {
            Iri iri = new Iri("urn:mail");
            client.ontologies()
                    .put(OntologyFile.taxonomy(
                            iri, "concepts: {mail: {services: smtp}}".getBytes(StandardCharsets.UTF_8)));
            try {
                await().ignoreExceptions()
                        .until(() -> copy.discover("mail").matches().isEmpty());
                await().until(() -> TestingRun.at(node, "callers").out().contains("mail"));
                run("register --once --name smtp --id smtp-1 --address 127.0.0.1:25");
                await().until(() -> copy.discover("mail").matches().size() == 1);
                Outcome removal = TestingRun.at(node, "deregister", "--id", "smtp-1");
                assertThat(removal.exitCode()).as(removal.err()).isZero();
                assertThat(removal.err()).contains("will be left with no instance", "asks for mail");
                await().until(() -> copy.discover("mail").matches().isEmpty());
            } finally {
                client.ontologies().withForce().remove(iri);
            }
        }
    }

    @Test
    void clientWatchThatStartsBeforeItsTaxonomyRecovers() {
        List<Object> events = new CopyOnWriteArrayList<>();
        WatchListener<SemanticAnswer> listener = new WatchListener<>() {
            @Override
            public void changed(SemanticAnswer answer) {
                answer.matches().forEach(match -> events.add(match.tag()));
            }

            @Override
            public void failed(RegistryException error) {
                events.add(error.getClass());
            }
        };
        try (RegistryClient client = TestClients.connect(node.address())) {
            Watch watch = client.watch(MatchQuery.parse("late"), Optional.empty(), listener);
            await().until(() -> events.contains(InvalidArgument.class));
            Iri iri = new Iri("urn:late");
            client.ontologies()
                    .put(OntologyFile.taxonomy(
                            iri, "concepts: {late: {services: cards}}".getBytes(StandardCharsets.UTF_8)));
            await().until(() -> events.contains("cards"));
            watch.close();
            client.ontologies().withForce().remove(iri);
        }
    }

    @Test
    void errorNamesFileLineAndCause() throws IOException {
        Path file =
                Files.writeString(folder.resolve("typo.yml"), Files.readString(TAXONOMY) + "  gift: {is-a: paymnt}\n");

        Outcome outcome = TestingRun.at(node, "ontology", "put", file.toString());

        assertThat(outcome.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(outcome.err())
                .contains("typo.yml: line 11: is-a: unknown concept 'paymnt'; did you mean 'payment'?");
    }
}
