// SPDX-License-Identifier: Apache-2.0
package org.example.cards;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.tagbahn.client.SemanticIndex;
import io.tagbahn.junit.TagbahnExtension;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT)
@DirtiesContext
class CardsTest {

    @RegisterExtension
    static final TagbahnExtension tagbahn =
            new TagbahnExtension().withTaxonomy(Path.of("../../../examples/shop/shop.yaml"));

    @DynamicPropertySource
    static void registry(DynamicPropertyRegistry properties) {
        properties.add("tagbahn.registries", tagbahn::address);
    }

    @Test
    void checkoutKeepsWorkingWhileTheRegistryIsDown(@Autowired Cards cards, @Autowired MeterRegistry meters) {
        await().ignoreExceptions().until(() -> cards.checkout().block(), "paid by card"::equals);
        // Inference in the client runs Jena on the library versions that Spring Boot manages.
        assertThat(SemanticIndex.over(tagbahn.client())
                        .discover("https://shop.example/ns#payment")
                        .instances())
                .hasSize(1);
        await().ignoreExceptions()
                .until(() ->
                        meters.get("tagbahn.client.registration.alive").gauge().value() == 1);

        tagbahn.stop();

        assertThat(cards.checkout().block()).isEqualTo("paid by card");
    }
}
