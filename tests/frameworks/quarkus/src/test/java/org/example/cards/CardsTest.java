// SPDX-License-Identifier: Apache-2.0
package org.example.cards;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.common.QuarkusTestResourceLifecycleManager;
import io.quarkus.test.junit.QuarkusTest;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticIndex;
import io.tagbahn.junit.TagbahnExtension;
import java.nio.file.Path;
import java.util.Map;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.Test;

@QuarkusTest
@QuarkusTestResource(CardsTest.Registry.class)
class CardsTest {

    @ConfigProperty(name = "tagbahn.registry")
    String address;

    @Test
    void applicationIsFoundByItsConcept() {
        try (RegistryClient registry = RegistryClient.connect(address)) {
            assertEquals(1, registry.semanticDiscover("payment").instances().size());
            // Inference in the client runs Jena on the library versions that Quarkus manages.
            assertEquals(
                    1,
                    SemanticIndex.over(registry)
                            .discover("https://shop.example/ns#payment")
                            .instances()
                            .size());
        }
    }

    /** Quarkus starts before JUnit's callbacks, so it has to start the node itself. */
    public static class Registry implements QuarkusTestResourceLifecycleManager {

        private final TagbahnExtension tagbahn =
                new TagbahnExtension().withTaxonomy(Path.of("../../../examples/shop/shop.yaml"));

        @Override
        public Map<String, String> start() {
            tagbahn.start();
            return Map.of("tagbahn.registry", tagbahn.address());
        }

        @Override
        public void stop() {
            tagbahn.close();
        }
    }
}
