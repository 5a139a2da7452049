// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.LeaseConfig;
import io.tagbahn.client.Registration;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.RegistryException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class TagbahnExtensionIT {

    private static final Path SHOP = Path.of("..", "..", "examples", "shop");

    @RegisterExtension
    static final TagbahnExtension tagbahn = new TagbahnExtension()
            .withTaxonomy(SHOP.resolve("shop.yaml"))
            .withSetting("node.id", "under-test")
            .withClient(config -> config.withLease(LeaseConfig.defaults().withDuration(Duration.ofSeconds(2))));

    @Test
    @Order(1)
    void stoppedNodeIsAnOutage(RegistryClient client, TagbahnExtension extension) {
        client.register("wallet", "127.0.0.1:9002");
        client.discover("wallet");
        extension.stop();

        assertThatThrownBy(client::status).isInstanceOf(RegistryException.class);
    }

    @Test
    @Order(2)
    void nextTestFindsTheNodeRunning() throws IOException {
        assertThat(tagbahn.client().status().ready()).isTrue();
        assertThatThrownBy(() -> tagbahn.client().discover("wallet")).isInstanceOf(NoPeersAvailable.class);
        try (InputStream body = tagbahn.httpUri().resolve("v1/members").toURL().openStream()) {
            assertThat(new String(body.readAllBytes(), StandardCharsets.UTF_8)).contains("under-test");
        }
    }

    @Test
    void restartKeepsTheAddressesAndTheTaxonomy() {
        String addresses = tagbahn.address() + tagbahn.httpUri();
        try (Registration cards = tagbahn.client().register("cards", "127.0.0.1:9001")) {
            tagbahn.restart();

            assertThat(tagbahn.address() + tagbahn.httpUri()).isEqualTo(addresses);
            try (RegistryClient other = RegistryClient.connect(tagbahn.address())) {
                await().atMost(Duration.ofSeconds(60))
                        .ignoreExceptionsInstanceOf(RegistryException.class)
                        .untilAsserted(() -> assertThat(
                                        other.semanticDiscover("payment").instances())
                                .extracting(instance -> instance.address())
                                .containsExactly(cards.instance().address()));
            }
        }
    }

    @Test
    void uploadsRdfUnderTheIriThatItDeclares() {
        try (TagbahnExtension other = new TagbahnExtension().withTaxonomy(SHOP.resolve("shop.ttl"))) {
            other.start();

            assertThat(other.client().ontologies().list())
                    .extracting(ontology -> ontology.iri().value())
                    .containsExactly("https://shop.example/ns");
        }
    }

    @Test
    void mistakesNameTheirCause(@TempDir Path folder) throws IOException {
        Path broken = Files.writeString(
                folder.resolve("broken.yaml"), "ontology: https://x.example/ns\nconcepts:\n  a: {is-a: nothing}\n");
        TagbahnExtension plain = new TagbahnExtension();

        assertThatIllegalStateException().isThrownBy(plain::client).withMessageContaining("@RegisterExtension");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> plain.withSetting("node.listen", "127.0.0.1:1"))
                .withMessageContaining("node.listen");
        assertThatIllegalStateException()
                .isThrownBy(plain.withSetting("lease.mni", "1s")::start)
                .withMessageContaining("lease.mni");
        assertThatIllegalStateException()
                .isThrownBy(plain.withTaxonomy(folder.resolve("absent.yaml"))::start)
                .withMessageContaining("absent.yaml");
        assertThatIllegalStateException()
                .isThrownBy(plain.withTaxonomy(broken)::start)
                .withMessageContainingAll("broken.yaml", "nothing");
    }

    @Nested
    class InAnInstanceField {

        @RegisterExtension
        final TagbahnExtension own = new TagbahnExtension();

        @RepeatedTest(2)
        void eachTestGetsAnEmptyNode() {
            assertThat(own.address()).isNotEqualTo(tagbahn.address());
            assertThat(own.client().allNames().names()).isEmpty();
            own.client().register("wallet", "127.0.0.1:9002");
        }
    }
}
