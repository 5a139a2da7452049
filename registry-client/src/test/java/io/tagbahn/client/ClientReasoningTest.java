// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.ReasoningLimits;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.apache.jena.rdf.model.Model;
import org.apache.jena.rdf.model.ModelFactory;
import org.apache.jena.vocabulary.RDFS;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;

/** {@link SemanticIndex} and {@link SemanticCopy} with a Jena reasoner, against a node. */
@Tag("extended")
class ClientReasoningTest {

    private static final String NS = "https://shop.example/ns#";
    private static final String CARD = ":Card :kindOf :Payment .";
    private static final String WALLET = ":Wallet :kindOf :Payment .";
    private static final String ENDLESS_GROWTH = ":counter :n 0 .";
    private static final String ENDLESS_WORK = ":a :text \"" + "a".repeat(60) + "\" .";

    private final Reasoning reasoning =
            Reasoning.rules("shop.rules", utf8("""
            [(?a :kindOf ?b) -> (?a rdfs:subClassOf ?b)]
            [(?a :n ?x) addOne(?x, ?y) -> (?a :n ?y)]
            [(?a :text ?t) regex(?t, '(.*a){30}b') -> (?a :n 0)]
            """)).withLimits(new ReasoningLimits(Duration.ofHours(1), 1_000));

    private Node node;
    private RegistryClient client;

    @BeforeEach
    void start(@TempDir Path folder) {
        node = TestNodes.start(folder);
        client = RegistryClient.connect(TestClients.patient(node));
        client.register("cards", "10.0.0.1:80", NS + "Card");
        client.register("wallets", "10.0.0.2:80", NS + "Wallet");
    }

    @AfterEach
    void stop() {
        client.close();
        node.close();
    }

    private static byte[] utf8(String body) {
        return ("@prefix : <" + NS + "> .\n" + body).getBytes(StandardCharsets.UTF_8);
    }

    private void put(String ontology) {
        client.ontologies().put(new OntologyFile(new Iri("https://shop.example/ns"), RdfFormat.TURTLE, utf8(ontology)));
    }

    private static List<String> tags(SemanticAnswer answer) {
        return answer.matches().stream().map(SemanticMatch::tag).toList();
    }

    private static void eventually(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(10)).until(condition);
    }

    private static boolean isReasoning() {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> thread.getName().equals("tagbahn-reasoner"));
    }

    @Test
    void indexReasonsOverTheRegistrysOntologies() {
        put(CARD);
        assertThat(SemanticIndex.over(client).discover(NS + "Payment").matches())
                .isEmpty();
        SemanticAnswer answer = SemanticIndex.over(client, reasoning).discover(NS + "Payment");
        assertThat(answer.ontologyVersion()).isEqualTo(client.status().ontologyVersion());
        assertThat(answer.matches()).singleElement().satisfies(match -> {
            assertThat(match.instances()).hasSize(1);
            assertThat(match.derivedSteps())
                    .containsExactly("<" + NS + "Card> <" + RDFS.subClassOf + "> <" + NS + "Payment>");
        });
    }

    @Test
    void modelReplacesTheRegistrysOntologies() {
        put(":Card <" + RDFS.subClassOf + "> :Payment .");
        Model model = ModelFactory.createDefaultModel();
        model.add(model.createResource(NS + "kindOf"), RDFS.subPropertyOf, RDFS.subClassOf);
        model.add(
                model.createResource(NS + "Wallet"),
                model.createProperty(NS + "kindOf"),
                model.createResource(NS + "Payment"));
        Reasoning inferred = Reasoning.of(ModelFactory.createRDFSModel(model));
        assertThat(tags(SemanticIndex.over(client, Reasoning.of(model)).discover(NS + "Payment")))
                .isEmpty();
        assertThat(tags(SemanticIndex.over(client, inferred).discover(NS + "Payment")))
                .containsExactly(NS + "Wallet");
        try (SemanticCopy copy = SemanticCopy.of(client, inferred)) {
            assertThat(tags(copy.discover(NS + "Payment"))).containsExactly(NS + "Wallet");
        }
    }

    @Test
    @Tag("slow")
    void failedUpdateIsVisibleUntilALaterVersionWorks() {
        put(CARD);
        try (SemanticCopy copy = SemanticCopy.of(client, reasoning)) {
            assertThat(copy.discover(NS + "Payment").degraded()).isFalse();
            put(CARD + WALLET + ENDLESS_GROWTH);
            eventually(() -> copy.reasoningFailure().isPresent());
            SemanticAnswer outdated = copy.discover(NS + "Payment");
            assertThat(tags(outdated)).containsExactly(NS + "Card");
            assertThat(outdated.degraded()).isTrue();
            assertThat(outdated.diagnostics()).anyMatch(text -> text.contains("more than 1000 facts"));
            assertThat(copy.discover(NS + "Card").degraded()).isTrue();

            put(CARD + WALLET);
            eventually(() -> copy.reasoningFailure().isEmpty());
            eventually(() -> copy.discover(NS + "Payment").matches().size() == 2);
            assertThat(copy.discover(NS + "Payment").degraded()).isFalse();
        }
    }

    @Tag("slow")
    @Test
    void queriesFailUntilAVersionWorks() {
        put(CARD + ENDLESS_GROWTH);
        assertThatThrownBy(() -> SemanticIndex.over(client, reasoning)).isInstanceOf(InvalidArgument.class);
        try (SemanticCopy copy = SemanticCopy.of(client, reasoning)) {
            assertThatThrownBy(() -> copy.awaitReady(PATIENCE)).hasMessageContaining("more than 1000 facts");
            assertThatThrownBy(() -> copy.discover(NS + "Payment"))
                    .isInstanceOf(InvalidArgument.class)
                    .hasMessageContaining("more than 1000 facts");
            put(CARD);
            eventually(() -> copy.reasoningFailure().isEmpty());
            assertThat(tags(copy.discover(NS + "Payment"))).containsExactly(NS + "Card");
        }
    }

    @Test
    void queriesAreAnsweredWhileTheReasonerRunsAndCloseStopsIt() {
        put(CARD);
        try (SemanticCopy copy = SemanticCopy.of(client, reasoning)) {
            assertThat(tags(copy.discover(NS + "Card"))).hasSize(1);
            put(CARD + ENDLESS_WORK);
            eventually(ClientReasoningTest::isReasoning);
            assertThat(tags(copy.discover(NS + "Payment"))).containsExactly(NS + "Card");
        }
        eventually(() -> !isReasoning());
    }

    /** Frameworks such as Spring reflect on every class that they are given. */
    @Test
    void clientClassesLoadAndReflectWithoutJena() throws Exception {
        URL[] withoutJena = Stream.of(SemanticIndex.class, Reasoning.class, Iri.class, Scheduler.class, Logger.class)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .toArray(URL[]::new);
        try (URLClassLoader loader = new URLClassLoader(withoutJena, ClassLoader.getPlatformClassLoader())) {
            assertThatThrownBy(() -> loader.loadClass(Model.class.getName()))
                    .isInstanceOf(ClassNotFoundException.class);
            for (Class<?> type : List.of(SemanticIndex.class, SemanticCopy.class, SemanticMatch.class)) {
                Class<?> isolated = Class.forName(type.getName(), true, loader);
                assertThat(isolated.getDeclaredMethods()).isNotEmpty();
                assertThat(isolated.getDeclaredFields()).isNotEmpty();
                assertThat(isolated.getDeclaredConstructors()).isNotEmpty();
            }
        }
    }
}
