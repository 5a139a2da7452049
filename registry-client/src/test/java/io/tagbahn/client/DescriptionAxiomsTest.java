// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import io.tagbahn.testsupport.FreePorts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.jena.riot.Lang;
import org.apache.jena.riot.RDFParser;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The client has the registry check the axioms that the tags of a description leave out. */
final class DescriptionAxiomsTest {

    private static final String PREFIXES = "PREFIX : <urn:shop:> PREFIX rdfs: <http://www.w3.org/2000/01/rdf-schema#> ";
    private static final String FACTS = ":acme a :my-card ; :offers [ :fee 0.25 ] . ";
    private static final String AXIOM = ":my-card rdfs:subClassOf :payment .";
    private static final String CARDS = ":card rdfs:subClassOf :payment . ";
    private static final Instance ACME = Instance.of(new ServiceName("acme"), HostPort.parse("192.0.2.1:80"));

    @TempDir
    private Path folder;

    private final int port = FreePorts.next();
    private Node node;
    private RegistryClient registry;

    @BeforeEach
    void start() {
        node = TestNodes.start(folder.resolve("first"), port, Map.of("node.drain", "0s"));
        RegistryClientConfig config = TestClients.patient(node);
        registry = RegistryClient.connect(config.withLease(config.lease().withDuration(Duration.ofSeconds(3))));
        put(CARDS);
    }

    @AfterEach
    void stop() {
        registry.close();
        node.close();
    }

    private static byte[] bytes(String turtle) {
        return (PREFIXES + turtle).getBytes(StandardCharsets.UTF_8);
    }

    private static List<Tag> tags(String turtle) {
        return Description.read("acme.ttl", bytes(turtle)).tags();
    }

    private void put(String turtle) {
        try (RegistryClient operator = RegistryClient.connect(TestClients.patient(node))) {
            operator.ontologies().put(new OntologyFile(new Iri("urn:shop"), RdfFormat.TURTLE, bytes(turtle)));
        }
    }

    private static void assertRefused(ThrowingCallable registration) {
        assertThatThrownBy(registration)
                .isInstanceOf(InvalidArgument.class)
                .hasMessageContainingAll(
                        "<urn:shop:my-card> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <urn:shop:payment>",
                        "upload it in an ontology");
    }

    @Test
    void descriptionIsRefusedUntilAnOntologySaysTheSame() {
        List<Tag> tags = tags(FACTS + AXIOM);
        Description ofModel = Description.of(RDFParser.fromString(PREFIXES + "[] a :my-card . " + AXIOM, Lang.TURTLE)
                .toModel());
        assertThat(tags).isEqualTo(tags(FACTS)).hasSameHashCodeAs(tags(FACTS));

        assertRefused(() -> registry.register(ACME, tags));
        assertRefused(() -> registry.register(ACME, ofModel.tags()));
        assertRefused(() -> registry.registerPersistent(ACME, tags));
        assertRefused(() -> registry.advertise(RegisterRequest.persistent(ACME, tags)));
        assertThat(registry.serviceNames("acme").names()).isEmpty();

        put(CARDS + ":my-card rdfs:subClassOf :card .");
        registry.register(ACME, tags);
        assertThat(registry.semanticDiscover("payment").instances()).containsExactly(ACME);
    }

    @Test
    void refusedUpdateKeepsThePreviousDescription() {
        Registration registration = registry.register(ACME, tags(FACTS));

        assertRefused(() -> registration.updateTags(tags(":acme a :my-card . " + AXIOM)));
        await().until(() -> registration.tags().equals(tags(FACTS)));
        // These tags equal the registered ones.
        assertRefused(() -> registration.updateTags(tags(FACTS + AXIOM)));

        registration.update(ACME.withWeight(7));
        assertThat(registration.tags()).isEqualTo(tags(FACTS));
    }

    @Test
    void registryWithoutOntologiesAcceptsADescriptionForGood() {
        registry.ontologies().remove(new Iri("urn:shop"));
        Registration registration = registry.register(ACME, tags(FACTS + AXIOM));

        put(CARDS);
        registration.update(ACME.withStatus(InstanceStatus.DRAINING));
        assertThat(registration.state()).isEqualTo(RegistrationState.REGISTERED);
    }

    @org.junit.jupiter.api.Tag("extended")
    @Test
    void providerReturnsToARegistryThatHasLostTheAxiom() {
        put(AXIOM);
        registry.register(ACME, tags(FACTS + AXIOM));

        node.close();
        startNodeThatKnowsOnlyCards();

        await().ignoreExceptions()
                .until(() -> registry.serviceNames("acme").names().size() == 1);
    }

    @org.junit.jupiter.api.Tag("extended")
    @Test
    void registrationThatStartsInAnOutageIsCheckedAfterIt() {
        node.close();
        Registration registration = registry.keepRegistered(ACME, tags(FACTS + AXIOM), RegistrationListener.NONE);

        startNodeThatKnowsOnlyCards();

        await().until(() -> registration.state() == RegistrationState.REFUSED);
    }

    /** Loads the ontology at another port, so that the client never meets a node without one. */
    private void startNodeThatKnowsOnlyCards() {
        Path data = folder.resolve("second");
        node = TestNodes.start(data, Map.of("node.drain", "0s"));
        put(CARDS);
        node.close();
        node = TestNodes.start(data, port, Map.of("node.drain", "0s"));
    }
}
