// SPDX-License-Identifier: Apache-2.0
package org.example.cards;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticIndex;
import io.tagbahn.junit.TagbahnExtension;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class CardsTest {

    @RegisterExtension
    final TagbahnExtension tagbahn = new TagbahnExtension().withTaxonomy(Path.of("../../../examples/shop/shop.yaml"));

    @Test
    void applicationIsFoundByItsConceptUntilItCloses(RegistryClient registry) {
        try (Cards cards = new Cards(tagbahn.address(), 0)) {
            assertEquals(1, registry.semanticDiscover("payment").instances().size());
            // Inference in the client runs Jena, which also depends on libthrift, on the application's version.
            assertEquals(
                    1,
                    SemanticIndex.over(registry)
                            .discover("https://shop.example/ns#payment")
                            .instances()
                            .size());
        }
        assertEquals(List.of(), registry.allNames().names());
    }
}
