// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.OntologyFile;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.server.node.RegistryCluster;
import io.tagbahn.testsupport.Carriers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.io.DefaultResourceLoader;

class DescriptionPropertyTest {

    private static final String ACME =
            "@prefix : <https://shop.example/ns#> .\n:acme-pay a :payment ; :settlementDays ";

    @Test
    void refreshAppliesAChangedFileButNotABadOne(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("acme pay.ttl"), ACME + "1 .");
        try (RegistryCluster cluster = RegistryCluster.start(folder, 1);
                ConfigurableApplicationContext application = Shop.consumer(
                        cluster.addresses(),
                        "--tagbahn.registration.port=8080",
                        "--tagbahn.registration.instance-id=acme-1",
                        "--tagbahn.registration.tags=eu",
                        "--tagbahn.registration.description=" + file)) {
            RegistryClient registry = application.getBean(RegistryClient.class);
            ContextRefresher refresher = application.getBean(ContextRefresher.class);
            Description first = Description.read(file);
            awaitRegistered(registry, first);

            Files.writeString(file, ACME + "five .");
            assertThatThrownBy(refresher::refresh)
                    .isInstanceOf(InvalidArgument.class)
                    .hasMessageContainingAll("tagbahn.registration.description", "acme pay.ttl", "line 2");
            awaitRegistered(registry, first);

            Files.writeString(file, ACME + "5 .");
            refresher.refresh();
            awaitRegistered(registry, Description.read(file));
        }
    }

    @Test
    void axiomThatNoOntologyStatesIsRefusedAtTheStartAndOnARefresh(@TempDir Path folder) throws IOException {
        String axiom = " :payment <http://www.w3.org/2000/01/rdf-schema#subClassOf> :service .";
        Path file = Files.writeString(folder.resolve("acme.ttl"), ACME + "1 .");
        String[] arguments = {
            "--tagbahn.registration.port=8080",
            "--tagbahn.registration.instance-id=acme-1",
            "--tagbahn.registration.tags=eu",
            "--tagbahn.registration.description=" + file
        };
        try (RegistryCluster cluster = RegistryCluster.start(folder, 1);
                ConfigurableApplicationContext application = Shop.consumer(cluster.addresses(), arguments)) {
            RegistryClient registry = application.getBean(RegistryClient.class);
            byte[] ontology = "<urn:card> a <urn:method> .".getBytes(StandardCharsets.UTF_8);
            registry.ontologies().put(new OntologyFile(new Iri("urn:shop"), RdfFormat.TURTLE, ontology));
            Description first = Description.read(file);
            awaitRegistered(registry, first);

            Files.writeString(file, ACME + "5 ." + axiom);
            assertThatThrownBy(application.getBean(ContextRefresher.class)::refresh)
                    .isInstanceOf(InvalidArgument.class)
                    .hasMessageContaining("upload it in an ontology");
            try (ConfigurableApplicationContext successor = Shop.consumer(cluster.addresses(), arguments)) {
                RegistryClient refused = successor.getBean(RegistryClient.class);
                await().until(() -> refused.registrations().isEmpty());
            }
            awaitRegistered(registry, first);
        }
    }

    @Test
    void shapesRefuseEachMistakeOnARefreshAndOneAtTheStart(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("swift.ttl"), Carriers.VALID);
        String[] arguments = {
            "--tagbahn.registration.port=8080",
            "--tagbahn.registration.instance-id=acme-1",
            "--tagbahn.registration.tags=eu",
            "--tagbahn.registration.description=" + file
        };
        try (RegistryCluster cluster = RegistryCluster.start(folder, 1);
                ConfigurableApplicationContext application = Shop.consumer(cluster.addresses(), arguments)) {
            RegistryClient registry = application.getBean(RegistryClient.class);
            byte[] shapes = Carriers.SHAPES.getBytes(StandardCharsets.UTF_8);
            registry.ontologies().put(new OntologyFile(new Iri(Carriers.IRI), RdfFormat.TURTLE, shapes));
            Description first = Description.read(file);
            awaitRegistered(registry, first);

            for (Carriers.Mistake mistake : Carriers.mistakes()) {
                Files.writeString(file, mistake.description());
                assertThatThrownBy(application.getBean(ContextRefresher.class)::refresh)
                        .isInstanceOfSatisfying(
                                InvalidArgument.class,
                                refusal -> assertThat(refusal.getMessage()).contains(mistake.named()));
            }
            try (ConfigurableApplicationContext successor = Shop.consumer(cluster.addresses(), arguments)) {
                RegistryClient refused = successor.getBean(RegistryClient.class);
                await().until(() -> refused.registrations().isEmpty());
            }
            awaitRegistered(registry, first);
        }
    }

    private static void awaitRegistered(RegistryClient registry, Description description) {
        List<String> expected = Stream.concat(
                        Stream.of("eu"), description.tags().stream().map(Tag::spelling))
                .toList();
        await().ignoreExceptions()
                .untilAsserted(() -> assertThat(registry.inventory()
                                .find(List.of(new InstanceId("acme-1")))
                                .get(0)
                                .tags())
                        .containsExactlyInAnyOrderElementsOf(expected));
    }

    @Test
    void providerChoosesAmongTheRootsOfAClassPathResource() {
        assertThatThrownBy(() -> tags("classpath:two-providers.ttl", ""))
                .hasMessageContainingAll("acme-pay", "giro-pay");
        assertThat(tags("classpath:two-providers.ttl", ":giro-pay"))
                .anyMatch(tag -> tag.spelling().startsWith("<https://shop.example/ns#giro-pay~"));
    }

    @Test
    void errorsNameTheProperty() {
        assertThat(tags("", "")).isEmpty();
        assertThatThrownBy(() -> tags("two-providers.ttl", ""))
                .hasMessageContainingAll("tagbahn.registration.description", "use classpath:NAME");
        assertThatThrownBy(() -> tags("", ":giro-pay"))
                .hasRootCauseMessage("tagbahn.registration.provider needs tagbahn.registration.description");
    }

    private static List<Tag> tags(String description, String provider) {
        Binder binder = new Binder(new MapConfigurationPropertySource(
                Map.of("registration.description", description, "registration.provider", provider)));
        return DescriptionResource.tags(
                binder.bindOrCreate("registration", TagbahnProperties.Registered.class), new DefaultResourceLoader());
    }
}
