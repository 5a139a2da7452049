// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyReader;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import io.tagbahn.testsupport.Carriers;
import io.tagbahn.testsupport.LoggedWarnings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** What a Java provider sees of the shapes that its description violates. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class DescriptionShapesTest {

    private static final Instance SWIFT = Instance.of(new ServiceName("swift"), HostPort.parse("192.0.2.1:80"));
    private static final byte[] SHAPES = Carriers.SHAPES.getBytes(UTF_8);

    private Node node;
    private RegistryClient registry;

    @BeforeAll
    void start(@TempDir Path folder) {
        node = TestNodes.start(folder, Map.of("node.drain", "0s"));
        RegistryClientConfig config = TestClients.patient(node);
        registry = RegistryClient.connect(config.withLease(config.lease().withDuration(Duration.ofSeconds(3))));
        registry.ontologies().put(new OntologyFile(new Iri(Carriers.IRI), RdfFormat.TURTLE, SHAPES));
    }

    @AfterAll
    void stop() {
        registry.close();
        node.close();
    }

    private static Description read(String turtle) {
        return Description.read("carrier.ttl", turtle.getBytes(UTF_8));
    }

    private static void assertRefused(Carriers.Mistake mistake, ThrowingCallable call) {
        assertThatThrownBy(call, "%s", mistake)
                .isInstanceOfSatisfying(
                        InvalidArgument.class,
                        refusal -> assertThat(refusal.getMessage()).contains(mistake.named()));
    }

    @Test
    void unitTestFindsEachMistakeWithoutANode() {
        List<Ontology> shapes = List.of(new OntologyReader().read(SHAPES).ontology());

        for (Carriers.Mistake mistake : Carriers.mistakes()) {
            assertRefused(mistake, () -> read(mistake.description()).check(shapes));
        }
        assertThat(read(Carriers.VALID).check(shapes)).isEmpty();
        assertThat(read(Carriers.DOUBTFUL).check(shapes))
                .singleElement()
                .asString()
                .contains(Carriers.WARNING);
    }

    @Test
    void refusedProviderGivesUp() {
        for (Carriers.Mistake mistake : Carriers.mistakes()) {
            List<Tag> tags = read(mistake.description()).tags();
            assertRefused(mistake, () -> registry.register(SWIFT, tags));
            Registration kept = registry.keepRegistered(SWIFT, tags, RegistrationListener.NONE);
            await().until(() -> kept.state() == RegistrationState.REFUSED);
        }
        assertThat(registry.inventory().find(List.of(SWIFT.id()))).isEmpty();
    }

    @org.junit.jupiter.api.Tag("extended")
    @Test
    void refusedUpdateLeavesTheFormerDescriptionServing() {
        List<Tag> valid = read(Carriers.VALID).tags();
        try (Registration registration = registry.register(SWIFT, valid)) {
            for (Carriers.Mistake mistake : Carriers.mistakes()) {
                assertRefused(
                        mistake,
                        () -> registration.updateTags(
                                read(mistake.description()).tags()));
                assertThat(registry.inventory()
                                .find(List.of(SWIFT.id()))
                                .getFirst()
                                .tags())
                        .containsExactlyInAnyOrderElementsOf(
                                valid.stream().map(Tag::spelling).toList());
            }
            long refusedAtNanos = System.nanoTime();
            await().until(() -> registration.lease().view().renewedAtNanos() - refusedAtNanos > 500_000_000);
            assertThat(registration.state()).isEqualTo(RegistrationState.REGISTERED);
        }
    }

    @org.junit.jupiter.api.Tag("extended")
    @Test
    void refusedDescriptionAtTheSizeLimitLeavesNoPartBehind() {
        String zones = IntStream.range(1, Description.STATEMENTS_MAX)
                .mapToObj(Integer::toString)
                .collect(Collectors.joining(", "));
        List<Tag> tags = read("PREFIX : <https://freight.example/ns#> :big a :carrier ; :zone " + zones + " .")
                .tags();
        Instance big = SWIFT.withId(new InstanceId("big"));

        assertThatThrownBy(() -> registry.register(big, tags)).hasMessageContaining("sh:in");
        assertThat(registry.inventory().find(List.of(big.id())).size()).isZero();
    }

    @Test
    void newDescriptionIsCheckedAlthoughItTakesSeveralCalls() {
        Carriers.Mistake mistake = Carriers.mistakes().getFirst();
        RegistryClientConfig config = TestClients.patient(node);
        try (RegistryClient client =
                RegistryClient.connect(config.withLease(config.lease().withTagsPerCallMax(3)))) {
            assertRefused(
                    mistake,
                    () -> client.register(
                            SWIFT.withId(new InstanceId("split")),
                            read(mistake.description()).tags()));
        }
    }

    @Test
    void updateIsCheckedAlthoughTheRegistryHasLostTheInstance() {
        Carriers.Mistake mistake = Carriers.mistakes().getFirst();
        Instance lost = SWIFT.withId(new InstanceId("lost"));
        try (Registration registration =
                        registry.register(lost, read(Carriers.VALID).tags());
                RegistryClient operator = RegistryClient.connect(TestClients.patient(node))) {
            operator.deregister(lost.id());
            assertRefused(
                    mistake,
                    () -> registration.updateTags(read(mistake.description()).tags()));
        }
    }

    @Test
    void warningsAreLoggedOnceForEachDescription() {
        try (LoggedWarnings logged = new LoggedWarnings("io.tagbahn.client");
                Registration registration =
                        registry.register(SWIFT, read(Carriers.VALID).tags())) {
            registration.updateTags(read(Carriers.DOUBTFUL).tags());
            registration.update(SWIFT.withWeight(7));
            registration.update(SWIFT.withWeight(8));
            assertThat(logged.containing(Carriers.WARNING)).hasSize(1);
        }
    }
}
